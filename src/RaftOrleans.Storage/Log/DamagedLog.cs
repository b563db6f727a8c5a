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

    /// <summary>A file in the subdirectory, which says that the cluster has been healthy without the damaged logs.</summary>
    private const string ReleaseName = "replaced";

    /// <summary>Where earlier damaged logs wait for that. They are few, so that a bad disk does not fill up with them.</summary>
    private static readonly string[] EarlierNames = [$"{DirectoryName}-1", $"{DirectoryName}-2"];

    /// <summary>Whether a directory has a damaged log that may hold the last copy of some data.</summary>
    public static bool IsNeeded(string directory) =>
        Directory.Exists(Path.Combine(directory, DirectoryName)) && !File.Exists(Path.Combine(directory, DirectoryName, ReleaseName));

    /// <summary>Lets the next damaged log replace the present ones. They stay needed if the disk fails.</summary>
    public static void TryRelease(string directory)
    {
        try
        {
            File.WriteAllBytes(Path.Combine(directory, DirectoryName, ReleaseName), []);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The caller tries again.
        }
    }

    /// <exception cref="StorageDamagedException">A move has begun and not ended.</exception>
    public static void RequireNoMark(IStorageFiles files)
    {
        if (files.List().Contains(MarkName))
        {
            throw new StorageDamagedException($"the log in {files.Path} is damaged, and a part of it has been moved to the subdirectory '{DirectoryName}'");
        }
    }

    /// <summary>Moves the log, or continues a move that a crash has interrupted. Other files in the directory stay.</summary>
    /// <exception cref="IOException">All places have damaged logs that are still needed.</exception>
    public static void SetAside(IStorageFiles files)
    {
        if (!files.List().Contains(MarkName))
        {
            MakeRoom(files.Path);
            files.Open(MarkName).Dispose();
        }

        // A killed process may have left the mark unsynchronised.
        files.CreateDirectory(DirectoryName);
        files.SyncNames();
        StateEngines.MoveAll(files, DirectoryName);
        foreach (string name in files.List().Where(IsOfLog))
        {
            files.Rename(name, Path.Combine(DirectoryName, name));
        }

        files.SyncNames();
        files.Delete(MarkName);
        files.SyncNames();
    }

    public static bool IsOfLog(string name) => name == LogEnd.Name || SegmentStart.NumberOf(name) is not null || SnapshotFile.NumberOf(name) is not null;

    private static void MakeRoom(string directory)
    {
        (string last, string[] earlier) = (Path.Combine(directory, DirectoryName), Array.ConvertAll(EarlierNames, name => Path.Combine(directory, name)));
        if (IsNeeded(directory))
        {
            Directory.Move(last, Array.Find(earlier, static path => !Path.Exists(path)) ?? throw new IOException(
                $"the log in {directory} is damaged again, and the cluster has not been healthy since the three earlier ones in '{DirectoryName}' and"
                + $" '{string.Join("', '", EarlierNames)}'. They may hold the last copy of data. Move them away, and check the disk"));
        }
        else if (Directory.Exists(last))
        {
            Array.ForEach([.. earlier.Where(Directory.Exists), last], static path => Directory.Delete(path, recursive: true));
        }
    }
}
