namespace RaftOrleans.Storage;

/// <summary>Moves a damaged log into a subdirectory, so that a new log can begin. The directory itself may be a mount point, which cannot be renamed.</summary>
/// <remarks>
/// A part of a log could look like an older log. So a mark is durable before the first file moves, and no log opens while the mark exists.
/// </remarks>
internal static class DamagedLog
{
    /// <summary>The subdirectory. It holds the last damaged log only, so that a bad disk does not fill up with them.</summary>
    public const string DirectoryName = "damaged";

    public const string MarkName = "log.damaged";

    /// <exception cref="StorageDamagedException">A move has begun and not ended.</exception>
    public static void RequireNoMark(IStorageFiles files)
    {
        if (files.List().Contains(MarkName))
        {
            throw new StorageDamagedException($"the log in {files.Path} is damaged, and a part of it has been moved to the subdirectory '{DirectoryName}'");
        }
    }

    /// <summary>Moves the log, or continues a move that a crash has interrupted. Other files in the directory stay.</summary>
    public static void SetAside(IStorageFiles files)
    {
        if (!files.List().Contains(MarkName))
        {
            files.DeleteDirectory(DirectoryName);
            files.Open(MarkName).Dispose();
        }

        // A killed process may have left the mark unsynchronised.
        files.CreateDirectory(DirectoryName);
        files.SyncNames();
        foreach (string name in files.List().Where(IsOfLog))
        {
            files.Rename(name, Path.Combine(DirectoryName, name));
        }

        files.SyncNames();
        files.Delete(MarkName);
        files.SyncNames();
    }

    public static bool IsOfLog(string name) => name == LogEnd.Name || SegmentStart.NumberOf(name) is not null || SnapshotFile.NumberOf(name) is not null;
}
