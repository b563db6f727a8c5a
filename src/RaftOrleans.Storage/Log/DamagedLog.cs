using System.Text;

namespace RaftOrleans.Storage;

/// <summary>Moves a damaged log into a subdirectory, so that a new log can begin. The directory itself may be a mount point, which cannot be renamed.</summary>
/// <remarks>
/// A part of a log could look like an older log. So a mark is durable before the first file moves, and no log opens while the mark exists.
/// </remarks>
internal static class DamagedLog
{
    /// <summary>The subdirectory with the last damaged log.</summary>
    public const string DirectoryName = "damaged";

    public const string MarkName = "log.damaged";

    /// <summary>A file in the subdirectory, which says why only a command may delete it.</summary>
    private const string KeptName = "kept";

    /// <summary>Where earlier damaged logs are kept. They are few, so that a bad disk does not fill up with them.</summary>
    private static readonly string[] EarlierNames = [$"{DirectoryName}-1", $"{DirectoryName}-2"];

    /// <summary>The subdirectories with damaged logs, the last one at the end.</summary>
    public static string[] AllIn(string directory) =>
        [.. EarlierNames.Append(DirectoryName).Select(name => Path.Combine(directory, name)).Where(Directory.Exists)];

    /// <summary>Notes that the cluster lacks data of a damaged log. After further snapshots, no comparison shows that.</summary>
    public static void Keep(string subdirectory, string reason)
    {
        string path = Path.Combine(subdirectory, KeptName);
        using FileStream file = PrivateFile.Open(path, FileMode.Create);
        file.Write(Encoding.UTF8.GetBytes(reason));
        DiskSync.SyncData(file.SafeFileHandle, path);
        DiskSync.SyncNames(subdirectory);
    }

    /// <returns>Null before <see cref="Keep"/>.</returns>
    public static string? WhyKept(string subdirectory) =>
        Path.Combine(subdirectory, KeptName) is var path && File.Exists(path) ? File.ReadAllText(path) : null;

    /// <summary>Earlier releases wrote the file <c>replaced</c>.</summary>
    public static bool IsNote(string name) => name is KeptName or MarkName or "replaced";

    /// <exception cref="StorageDamagedException">A move has begun and not ended.</exception>
    public static void RequireNoMark(IStorageFiles files)
    {
        if (files.List().Contains(MarkName))
        {
            throw new StorageDamagedException($"the log in {files.Path} is damaged, and a part of it has been moved to the subdirectory '{DirectoryName}'");
        }
    }

    /// <summary>Moves the log, or continues a move that a crash has interrupted. Other files in the directory stay.</summary>
    /// <exception cref="IOException">All places have damaged logs.</exception>
    public static void SetAside(IStorageFiles files)
    {
        if (!files.List().Contains(MarkName))
        {
            MakeRoom(files.Path);
            files.Open(MarkName).Dispose();
        }

        // A killed process may have left the mark unsynchronised. The move begins with a sync.
        SetAsideFiles.MoveLog(files, DirectoryName);
        files.Delete(MarkName);
        files.SyncNames();
    }

    public static bool IsOfLog(string name) => name == LogEnd.Name || SegmentStart.NumberOf(name) is not null || SnapshotFile.NumberOf(name) is not null;

    private static void MakeRoom(string directory)
    {
        (string last, string[] earlier) = (Path.Combine(directory, DirectoryName), Array.ConvertAll(EarlierNames, name => Path.Combine(directory, name)));
        if (Directory.Exists(last))
        {
            DiskSync.Move(last, Array.Find(earlier, static path => !Path.Exists(path)) ?? throw new IOException(
                $"the log in {directory} is damaged again, and three earlier ones are kept in '{DirectoryName}' and"
                + $" '{string.Join("', '", EarlierNames)}'. They may hold the last copy of data. Move them away, or delete them with"
                + " raft kept, and check the disk"));
        }
    }
}
