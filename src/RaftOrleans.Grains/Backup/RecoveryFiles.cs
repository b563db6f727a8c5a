namespace RaftOrleans.Grains;

/// <summary>What a recovery leaves in a data directory. Each step can be repeated after a crash, and none deletes a file.</summary>
/// <remarks>
/// The archive first appears as <c>recovery.pending</c>. The old log then moves into a subdirectory, and the archive becomes <c>recovery.backup</c>, which the next
/// start restores. A part of a log could look like an older log, so no log opens before the move has ended.
/// </remarks>
internal static class RecoveryFiles
{
    public const string PendingName = "recovery.pending";
    public const string ArchiveName = "recovery.backup";

    public static string? FindArchive(string directory) => Path.Combine(directory, ArchiveName) is var path && File.Exists(path) ? path : null;

    /// <summary>Ends a recovery that was interrupted, before the log of a directory is opened.</summary>
    public static void Continue(string directory)
    {
        if (File.Exists(Path.Combine(directory, PendingName)))
        {
            using DirectoryFiles files = DirectoryFiles.Take(directory);
            SetLogAside(files);
        }
    }

    /// <returns>The subdirectory that has the log now.</returns>
    public static string SetLogAside(IStorageFiles files)
    {
        string aside = AsideOf(Path.Combine(files.Path, PendingName));
        files.CreateDirectory(aside);
        files.SyncNames();
        foreach (string name in files.List().Where(static name => DamagedLog.IsOfLog(name) || name is DamagedLog.MarkName or ArchiveName))
        {
            files.Rename(name, Path.Combine(aside, name));
        }

        files.SyncNames();
        files.Rename(PendingName, ArchiveName);
        files.SyncNames();
        return Path.Combine(files.Path, aside);
    }

    /// <summary>Moves a restored archive to the log from which it was made.</summary>
    /// <returns>Its new path.</returns>
    public static string PutAway(string archive)
    {
        string aside = Directory.CreateDirectory(Path.Combine(Path.GetDirectoryName(archive)!, AsideOf(archive))).FullName;
        string kept = Path.Combine(aside, "recovered.backup");
        File.Move(archive, kept, overwrite: true);
        return kept;
    }

    private static string AsideOf(string archive) => FormattableString.Invariant($"before-recovery-{File.GetLastWriteTimeUtc(archive):yyyyMMdd'T'HHmmssfff'Z'}");
}
