using System.Globalization;

namespace RaftOrleans.Grains;

/// <summary>What a recovery leaves in a data directory. Each step can be repeated after a crash, and none deletes a log.</summary>
/// <remarks>
/// The archive first appears as <c>recovery.pending</c>. The old log then moves into a subdirectory, and the archive becomes <c>recovery.backup</c>, which the next
/// start restores. A part of a log could look like an older log, so no log opens before the move has ended.
/// </remarks>
internal static class RecoveryFiles
{
    public const string PendingName = SetAsideFiles.RecoveryPending;
    public const string ArchiveName = SetAsideFiles.RecoveryArchive;

    private const string AsidePrefix = SetAsideFiles.BeforeRecovery;
    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";

    public static string? FindArchive(string directory) => Path.Combine(directory, ArchiveName) is var path && File.Exists(path) ? path : null;

    /// <summary>The recovery that waits beside the log of a silo; null if there is none, or if the silo has no files.</summary>
    public static string? FindArchive(WriteAheadLog? log) => log is null ? null : FindArchive(log.Path);

    /// <summary>The log from which the waiting archive was made; null if no recovery waits for the end of its restore.</summary>
    public static string? FindOldLog(string directory) =>
        (FindArchive(directory) is not null || IsMovingFailedStart(directory)) && FindLastAside(directory) is { } old
            && !File.Exists(Path.Combine(old, SetAsideFiles.RestoredArchive))
            ? old
            : null;

    /// <summary>Whether the log beside a waiting archive has no write. Each group serves as soon as it is restored.</summary>
    public static bool IsFailedStart(string directory) =>
        FindOldLog(directory) is not null && (IsMovingFailedStart(directory) || ServedCopies.In(directory).Count == 0);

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
        bool isFailedStart = IsFailedStart(files.Path);
        string aside = NameAfter(Path.Combine(files.Path, PendingName), isFailedStart ? SetAsideFiles.FailedStart : AsidePrefix);

        // The archive goes first, so that IsFailedStart never judges a part of a log.
        MoveArchive(files, aside);
        SetAsideFiles.MoveLog(files, aside, alsoMoved: DamagedLog.MarkName);
        DiskSync.Move(Path.Combine(files.Path, PendingName), Path.Combine(files.Path, ArchiveName));
        return FindOldLog(files.Path) ?? files.Path;
    }

    /// <summary>Moves a restored archive to the log from which it was made.</summary>
    /// <returns>Its new path.</returns>
    public static string PutAway(string archive)
    {
        string directory = Path.GetDirectoryName(archive)!;
        string kept = Path.Combine(FindOldLog(directory) ?? directory, SetAsideFiles.RestoredArchive);
        DiskSync.Move(archive, kept);
        return kept;
    }

    /// <summary>The time for a new subdirectory. Their names give their order, also after the clock was set back.</summary>
    /// <remarks>Some file systems round a time to two seconds.</remarks>
    public static DateTime NextTime(string directory, DateTime now) => SetAsideFiles.LogsIn(directory)
        .Select(static path => DateTime.TryParseExact(
            path[(path.LastIndexOf('-') + 1)..], TimeFormat, CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out DateTime time) ? time.AddSeconds(2) : default)
        .Append(now).Max();

    private static bool IsMovingFailedStart(string directory) => Path.Combine(directory, PendingName) is var pending
        && File.Exists(pending) && Directory.Exists(Path.Combine(directory, NameAfter(pending, SetAsideFiles.FailedStart)));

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

    private static bool HasLog(string directory) => StateEngines.StoresIn(directory).Any()
        || Directory.EnumerateFiles(directory).Any(static path => DamagedLog.IsOfLog(Path.GetFileName(path)));

    /// <summary>The same name at each repetition.</summary>
    public static string NameAfter(string archive, string prefix) =>
        prefix + File.GetLastWriteTimeUtc(archive).ToString(TimeFormat, CultureInfo.InvariantCulture);
}
