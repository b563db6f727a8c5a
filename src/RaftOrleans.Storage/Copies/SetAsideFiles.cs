namespace RaftOrleans.Storage;

/// <summary>Data that no node uses, and that may be the last copy.</summary>
/// <param name="Name">A subdirectory of the data directory, or a disk in its log.</param>
internal sealed record KeptItem(string Name, long Bytes, string Reason);

/// <summary>What the product has set aside in a data directory, and keeps until a command names it.</summary>
internal static class SetAsideFiles
{
    public const string BeforeRecovery = "before-recovery-";
    public const string FailedStart = "failed-start-";
    public const string RecoveryPending = "recovery.pending";
    public const string RecoveryArchive = "recovery.backup";
    public const string RestoredArchive = "recovered.backup";

    /// <summary>The subdirectories that have a log with its snapshots and stores.</summary>
    public static string[] LogsIn(string data) =>
    [
        .. DamagedLog.AllIn(data),
        .. Directory.GetDirectories(data, $"{BeforeRecovery}*").Order(StringComparer.Ordinal),
        .. Directory.GetDirectories(data, $"{FailedStart}*").Order(StringComparer.Ordinal),
    ];

    /// <param name="log">The log in use. Without it, any stores may be in use too.</param>
    public static KeptItem[] DirectoriesIn(string data, Guid? log) =>
    [
        .. LogsIn(data).Concat(log is { } own ? StateEngines.FindOthers(data, own) : [])
            .Select(static path => new KeptItem(Path.GetFileName(path), DiskAccount.BytesIn(path), ReasonOf(path))),
    ];

    /// <summary>Only reads, so the silo may run.</summary>
    public static KeptItem[] List(string data)
    {
        using DirectoryFiles files = DirectoryFiles.LookAt(data);
        LogRecovery log = LogRecovery.RunToDamage(files, out StorageDamagedException? damage);
        return
        [
            .. DirectoriesIn(files.Path, damage is null ? log.Log : null),
            .. log.Streams.Values.Where(static disk => FormerDisks.IsKept(disk.Name)).Select(disk => new KeptItem(
                disk.Name, disk.LiveBytes + BytesOf(files, log.Log!.Value, disk.Head.Snapshot), "a disk that its group does not know")),
        ];
    }

    /// <summary>Deletes an item of <see cref="List"/>.</summary>
    /// <exception cref="StorageInUseException">It is a disk, and the silo runs.</exception>
    /// <exception cref="IOException">A recovery or a move is incomplete, and may need it.</exception>
    public static async Task DeleteAsync(string data, KeptItem item)
    {
        if (Array.Find([RecoveryPending, RecoveryArchive, DamagedLog.MarkName], name => File.Exists(Path.Combine(data, name))) is { } mark)
        {
            throw new IOException($"{item.Name} may still be needed, because {Path.Combine(data, mark)} exists. Start the silo first");
        }

        string path = Path.Combine(data, item.Name);
        if (FormerDisks.IsKept(item.Name))
        {
            using WriteAheadLog log = WriteAheadLog.Open(data);
            await new FileNodeStorage(log, item.Name).ClearAsync();
        }
        else if (LogsIn(data).Contains(path))
        {
            DeleteLog(path);
        }
        else
        {
            DiskSync.DeleteDirectory(path, recursive: true);
        }
    }

    /// <summary>Moves the log with its snapshots and stores, or continues after a crash. Other files stay.</summary>
    public static void MoveLog(IStorageFiles files, string subdirectory, string? alsoMoved = null)
    {
        files.CreateDirectory(subdirectory);
        files.SyncNames();
        StateEngines.MoveAll(files, subdirectory);
        foreach (string name in files.List().Where(name => DamagedLog.IsOfLog(name) || name == alsoMoved))
        {
            files.Rename(name, Path.Combine(subdirectory, name));
        }

        files.SyncNames();
    }

    /// <summary>Deletes only the product's files. Those that identify the log go last, so that this continues after a crash.</summary>
    public static void DeleteLog(string subdirectory)
    {
        if (new DirectoryInfo(subdirectory) is { LinkTarget: not null } link)
        {
            // Its target may be the directory of another silo.
            DiskSync.DeleteDirectory(link.FullName);
            return;
        }

        Array.ForEach(StateEngines.AllIn(subdirectory), static stores => DiskSync.DeleteDirectory(stores, recursive: true));
        IEnumerable<FileInfo> own = new DirectoryInfo(subdirectory).GetFiles().Where(static file =>
            DamagedLog.IsOfLog(file.Name) || DamagedLog.IsNote(file.Name)
            || file.Name is RestoredArchive or RecoveryArchive or DirectoryFiles.LockName);
        foreach (FileInfo file in own.OrderBy(static file => (file.Name == LogEnd.Name, SegmentStart.NumberOf(file.Name))))
        {
            DiskSync.Delete(file.FullName);
        }

        if (!Directory.EnumerateFileSystemEntries(subdirectory).Any())
        {
            DiskSync.DeleteDirectory(subdirectory);
        }
    }

    private static string ReasonOf(string path) => Path.GetFileName(path) switch
    {
        var name when name.StartsWith(BeforeRecovery, StringComparison.Ordinal) => "the files from before a recovery",
        var name when name.StartsWith(FailedStart, StringComparison.Ordinal) => "the files of a start that failed after a recovery",
        var name when name.StartsWith(DamagedLog.DirectoryName, StringComparison.Ordinal) =>
            $"a damaged log; {DamagedLog.WhyKept(path) ?? "the silo has not compared it with the cluster yet"}",
        _ => "the stores of a log that is gone",
    };

    private static long BytesOf(IStorageFiles files, Guid log, SnapshotReference? snapshot)
    {
        try
        {
            return snapshot is { Length: <= StoreReference.MaxBytes } file
                && StoreReference.NameIn(SnapshotFile.Read(files, file)) is { } store
                ? DiskAccount.BytesIn(Path.Combine(StateEngines.DirectoryOf(files.Path, log), store))
                : snapshot?.Length ?? 0;
        }
        catch (Exception lost) when (lost is StorageDamagedException or DirectoryNotFoundException)
        {
            return 0;
        }
    }
}
