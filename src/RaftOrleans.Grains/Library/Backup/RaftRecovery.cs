namespace RaftOrleans;

/// <summary>Makes a backup from the files of the silos that have survived the loss of a majority. <c>raft recover</c> is built on it.</summary>
/// <remarks>
/// Writes that only the lost silos had are gone, and writes whose outcome was unknown may take effect. Groups can end at different moments, so a transaction over
/// several groups may be applied in part.
/// </remarks>
public sealed class RaftRecovery
{
    private readonly SurvivingFiles _files;
    private readonly string _first;
    private readonly string _listing;

    private RaftRecovery(string first, string listing, SurvivingFiles files)
    {
        (_first, _listing, _files, Damages, KnowsAllGroups) = (first, listing, files, [.. files.Damages], files.HasList);
        Groups = files.Groups.ConvertAll(static group =>
            new RecoveredGroup(group.Name, group.Specification?.StateMachine, group.Copy?.Place ?? group.Archived?.Path, group.Index)
            {
                HasLosses = group.HasLosses,
            });
    }

    /// <summary>The groups that the files know of, in order. Those of grain directories are left out, because they start empty.</summary>
    public IReadOnlyList<RecoveredGroup> Groups { get; }

    /// <summary>Whether the files have the list of groups. Otherwise a group without a node on these silos is lost without being named.</summary>
    public bool KnowsAllGroups { get; }

    /// <summary>Which files are damaged. The recovery reads around the damage, and <see cref="Losses"/> says what it has cost.</summary>
    public IReadOnlyList<string> Damages { get; }

    /// <summary>The groups, writes and states that are lost or may be stale. The backup keeps this list. The words may change.</summary>
    public IReadOnlyList<string> Losses => _files.Losses;

    /// <summary>The data that is left out, because a restore, a recovery or a snapshot replaced it. The words may change.</summary>
    public IReadOnlyList<string> Unused => _files.Unused;

    /// <summary>Hears how far the backup is written, as with <see cref="IRaftBackup.WithProgress"/>. Default null.</summary>
    public IProgress<string>? Progress { get; set; }

    /// <summary>Tests give the first directory a small disk.</summary>
    internal (long Free, long Total)? Space { get; set; }

    /// <summary>Reads data directories, and chooses the most recent copy of each group. It changes nothing, and holds their data in memory, except for states in RocksDB.</summary>
    /// <param name="directories">The directories of <see cref="RaftSiloOptions.Data"/>, or copies of them from any moments.
    /// Of one that has not served since a recovery, the files from before that recovery count.
    /// The logs that a silo has set aside in them are read too.</param>
    /// <param name="cluster">The directory of <see cref="RaftSiloOptions.Cluster"/> if it is not where the files say.</param>
    /// <exception cref="LabException">A directory has no log, their clusters or histories differ, or they have no data.</exception>
    /// <exception cref="IOException">A directory cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">A directory cannot be read.</exception>
    /// <exception cref="NotSupportedException">A directory has states in RocksDB, and the program lacks the package for them.</exception>
    public static Task<RaftRecovery> PlanAsync(IReadOnlyList<string> directories, string? cluster = null) =>
        PlanAsync(directories, cluster, ReadableFile.OpenShared);

    /// <summary>Plans a recovery from directories that have different histories of a group.</summary>
    /// <param name="preferred">The directory or disk whose history counts, as a refusal or <see cref="Losses"/> names it.</param>
    /// <inheritdoc cref="PlanAsync(IReadOnlyList{string}, string)"/>
    public static Task<RaftRecovery> PlanPreferringAsync(string preferred, IReadOnlyList<string> directories, string? cluster = null) =>
        PlanAsync(directories, cluster, ReadableFile.OpenShared, SurvivingFiles.FullPathOf(preferred));

    /// <summary>Estimates whether the first directory has room for <see cref="ApplyAsync"/> and for the start that follows.</summary>
    /// <returns>What its disk lacks, with the remedy; null if it has room, or if its size is unknown.</returns>
    /// <exception cref="DirectoryNotFoundException">The directory is gone.</exception>
    public string? FindLackOfRoom()
    {
        using IStorageFiles files = DirectoryFiles.LookAt(_first);
        return (Space ?? files.Space) is var (free, size) ? FindLackOfRoom(free + PendingRecovery.BytesIn(_first), size) : null;
    }

    /// <summary>Writes the backup to a file, and leaves the directories as they are.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The file cannot be written.</exception>
    public Task<BackupInfo> SaveAsync(string path, CancellationToken cancellationToken = default) =>
        WholeFile.WriteAsync(path, file => RecoveredArchive.WriteAsync(
            _files.Groups, KnowsAllGroups, file, Guid.NewGuid(), _files.Cluster, _files.Version, HostClock.Time.GetUtcNow(),
            new ByteProgress(Progress), cancellationToken, Losses));

    /// <summary>Prepares the first directory so that its silo founds a new cluster with the recovered data. Its old files move to a subdirectory.</summary>
    /// <returns>That subdirectory.</returns>
    /// <exception cref="IOException">The silo runs, has run since the plan, or the directory lacks room or cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory cannot be written.</exception>
    public async Task<string> ApplyAsync(CancellationToken cancellationToken = default)
    {
        using DirectoryFiles files = DirectoryFiles.Take(_first);
        if (ListingOf(_first) != _listing)
        {
            throw new IOException($"the files in {files.Path} have changed since they were read; repeat the recovery");
        }

        if (FindLackOfRoom() is { } lack)
        {
            throw new IOException($"nothing was changed, because {lack}");
        }

        await PendingRecovery.WriteAsync(files, async path =>
        {
            await SaveAsync(path, cancellationToken);
            CloseFiles();
        });
        return RecoveryFiles.SetLogAside(files);
    }

    /// <param name="open">Opens the files of a damaged directory. Tests give it bad sectors.</param>
    internal static async Task<RaftRecovery> PlanAsync(
        IReadOnlyList<string> directories, string? cluster, Func<string, Stream> open, string? preferred = null)
    {
        ArgumentNullException.ThrowIfNull(directories);
        ArgumentOutOfRangeException.ThrowIfZero(directories.Count, nameof(directories));
        if (cluster is not null && !Directory.Exists(cluster))
        {
            throw new DirectoryNotFoundException($"there is no directory {Path.GetFullPath(cluster)}");
        }

        string listing = ListingOf(directories[0]);
        SurvivingFiles files = new(preferred);
        try
        {
            await files.ReadAsync(directories, cluster, open);
            return files.Groups.Exists(static group => group.HasData)
                ? new RaftRecovery(directories[0], listing, files)
                : throw new LabException(LabFailure.Invalid, ExplainNoData(directories, files));
        }
        catch (StorageDamagedException newer) when (newer.IsNewerFormat)
        {
            files.Dispose();
            throw new LabException(LabFailure.Invalid, $"{newer.Message}; recover it with the newer RaftOrleans", newer);
        }
        catch
        {
            files.Dispose();
            throw;
        }
    }

    internal string? FindLackOfRoom(long free, long size = 0) => RecoveryRoom.FindLack(_files, _first, free, size);

    internal void CloseFiles() => _files.Dispose();

    private static string ExplainNoData(IReadOnlyList<string> directories, SurvivingFiles files) =>
        directories.Select(FindSnapshotsWithoutLog).FirstOrDefault(static found => found is not null) is { } place
            ? $"'{place}' has snapshots, but their log is gone, and only it says which node each belongs to."
                + " Keep them, and put the files *.log back, or restore a backup"
            : "these files hold no data of any group" + string.Concat(files.Damages.Take(1).Select(static damage => $": {damage}"))
                + string.Concat(files.Unplaced.Take(1).Select(static path => $". No file says which group {path} belongs to; keep it"))
                + string.Concat(files.Losses.Concat(files.Unused).Select(static line => $"; {line}"));

    /// <summary>A silo that has started without its log has moved the snapshots to a subdirectory.</summary>
    private static string? FindSnapshotsWithoutLog(string directory) => Array.Find(
        [directory, Path.Combine(directory, DamagedLog.DirectoryName)],
        static place => Directory.Exists(place) && Directory.GetFiles(place).Select(static file => Path.GetFileName(file)).ToArray() is var names
            && names.Any(static name => SnapshotFile.NumberOf(name) is not null) && names.All(static name => SegmentStart.NumberOf(name) is null));

    private static string ListingOf(string directory) => string.Join('\n', new DirectoryInfo(directory).EnumerateFiles()
        .Where(static file => DamagedLog.IsOfLog(file.Name))
            .Select(static file => FormattableString.Invariant($"{file.Name} {file.Length} {file.LastWriteTimeUtc.Ticks}")).Order(StringComparer.Ordinal));
}

/// <summary>What a recovery has found of one group.</summary>
/// <param name="Name">Its name.</param>
/// <param name="StateMachine">The name of its state machine; null if the files do not say it. The application must then register the group.</param>
/// <param name="Directory">Where its most recent copy is; null if none has survived, and its data is lost.</param>
/// <param name="Index">The last entry of that copy.</param>
public sealed record RecoveredGroup(string Name, string? StateMachine, string? Directory, long Index)
{
    /// <summary>Whether <see cref="RaftRecovery.Losses"/> names it.</summary>
    public bool HasLosses { get; init; }
}
