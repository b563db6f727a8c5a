namespace RaftOrleans.Grains;

/// <summary>What a recovery leaves in a data directory. Each step can be repeated after a crash, and none deletes a log.</summary>
/// <remarks>
/// The archive first appears as <c>recovery.pending</c>. The old log then moves into a subdirectory, and the archive becomes <c>recovery.backup</c>, which the next
/// start restores. A part of a log could look like an older log, so no log opens before the move has ended.
/// </remarks>
internal static class RecoveryFiles
{
    public const string PendingName = KeptFiles.RecoveryPending;
    public const string ArchiveName = KeptFiles.RecoveryArchive;

    private const string AsidePrefix = KeptFiles.BeforeRecovery;

    public static string? FindArchive(string directory) => Path.Combine(directory, ArchiveName) is var path && File.Exists(path) ? path : null;

    /// <summary>The recovery that waits beside the log of a silo; null if there is none, or if the silo has no files.</summary>
    public static string? FindArchive(WriteAheadLog? log) => log is null ? null : FindArchive(log.Path);

    /// <summary>Where the log of the lost cluster is.</summary>
    /// <remarks>A log beside an archive belongs to a start that has failed, unless the last recovery was restored.</remarks>
    public static string FindOldLog(string directory) =>
        FindArchive(directory) is not null && FindLastAside(directory) is { } old
            && !File.Exists(Path.Combine(old, KeptFiles.RestoredArchive))
            ? old
            : directory;

    /// <summary>Ends a recovery that was interrupted, before the log of a directory is opened.</summary>
    public static void Continue(string directory)
    {
        if (File.Exists(Path.Combine(directory, PendingName)))
        {
            using DirectoryFiles files = DirectoryFiles.Take(directory);
            SetLogAside(files);
        }
    }

    /// <returns>The subdirectory with the log of the lost cluster.</returns>
    public static string SetLogAside(IStorageFiles files)
    {
        bool isFailedStart = FindOldLog(files.Path) != files.Path;
        string aside = NameAfter(Path.Combine(files.Path, PendingName), isFailedStart ? KeptFiles.FailedStart : AsidePrefix);

        // The order keeps the answer of FindOldLog after a crash.
        if (isFailedStart)
        {
            KeptFiles.MoveLog(files, aside, alsoMoved: DamagedLog.MarkName);
            MoveArchive(files, aside);
        }
        else
        {
            MoveArchive(files, aside);
            KeptFiles.MoveLog(files, aside, alsoMoved: DamagedLog.MarkName);
        }

        files.Rename(PendingName, ArchiveName);
        files.SyncNames();
        return FindOldLog(files.Path);
    }

    /// <summary>Moves a restored archive to the log from which it was made.</summary>
    /// <returns>Its new path.</returns>
    public static string PutAway(string archive)
    {
        string kept = Path.Combine(FindOldLog(Path.GetDirectoryName(archive)!), KeptFiles.RestoredArchive);
        File.Move(archive, kept, overwrite: true);
        return kept;
    }

    private static string? FindLastAside(string directory) =>
        Directory.GetDirectories(directory, $"{AsidePrefix}*").Where(HasLog).Max(StringComparer.Ordinal);

    /// <summary>An earlier recovery may have read directories that are gone by now, so its archive stays.</summary>
    private static void MoveArchive(IStorageFiles files, string aside)
    {
        if (FindArchive(files.Path) is not null)
        {
            files.CreateDirectory(aside);
            files.Rename(ArchiveName, Path.Combine(aside, ArchiveName));
        }
    }

    private static bool HasLog(string directory) => Directory.EnumerateFiles(directory).Any(static path => DamagedLog.IsOfLog(Path.GetFileName(path)));

    /// <summary>The same name at each repetition.</summary>
    public static string NameAfter(string archive, string prefix) =>
        FormattableString.Invariant($"{prefix}{File.GetLastWriteTimeUtc(archive):yyyyMMdd'T'HHmmssfff'Z'}");
}
