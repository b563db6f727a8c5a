namespace RaftOrleans;

/// <summary>Saves all groups of a running cluster at one moment, and restores them. Silos and Orleans clients have it as a service.</summary>
public interface IRaftBackup
{
    /// <summary>Saves a backup. The file appears, or replaces an older one, only when it is complete. If a silo fails meanwhile, the backup starts again.</summary>
    /// <remarks>It leaves out <see cref="ClusterReport.WithdrawnGroups"/>, and names them in <see cref="BackupInfo.Losses"/>.</remarks>
    /// <exception cref="LabException">A group has no leader, silos fail for a minute, or the cluster has not finished its upgrade.</exception>
    /// <exception cref="IOException">The file cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The file cannot be written.</exception>
    Task<BackupInfo> SaveAsync(string path, CancellationToken cancellationToken = default);

    /// <summary>Writes a backup to a stream, which need not be seekable and stays open. After a failure, it holds no valid backup.</summary>
    /// <exception cref="LabException">A group has no leader, a silo fails meanwhile, or the cluster has not finished its upgrade.</exception>
    Task<BackupInfo> SaveToStreamAsync(Stream destination, CancellationToken cancellationToken = default);

    /// <summary>Verifies a backup, and then gives the groups its data. Repeat the call if it is interrupted; until then, some groups do not answer.</summary>
    /// <exception cref="LabException">
    /// <see cref="LabFailure.Invalid"/> if the file is damaged or does not fit the application or its silos, and <see cref="LabFailure.Conflict"/> if a group has data. Nothing
    /// has changed then.
    /// </exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The file cannot be read.</exception>
    Task<RestoreResult> RestoreAsync(string path, RestoreOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>The same from a stream, which must be seekable and stays open.</summary>
    /// <exception cref="LabException">See <see cref="RestoreAsync"/>.</exception>
    /// <exception cref="ArgumentException">The stream is not seekable.</exception>
    Task<RestoreResult> RestoreFromStreamAsync(Stream source, RestoreOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Gives the groups of an incomplete restore the data that they had before it. Repeat the call if it is interrupted.</summary>
    /// <returns>These groups. They lose what was written since the restore began.</returns>
    /// <exception cref="LabException">No restore is incomplete, or most of the silos with the earlier data do not answer.</exception>
    Task<IReadOnlyList<string>> UndoRestoreAsync(CancellationToken cancellationToken = default) => throw new NotSupportedException();

    /// <summary>The same service, whose calls report how far they are after every 16 MiB, as in <c>saved 48 of 900 MiB</c>. The words may change.</summary>
    IRaftBackup WithProgress(IProgress<string> progress) => this;
}

/// <summary>What a backup holds.</summary>
/// <param name="Id">A random number of this backup.</param>
/// <param name="Cluster">The identity of the cluster; empty if <c>raft recover</c> has written the file.</param>
/// <param name="Time">Every write that was acknowledged before this time is in the backup.</param>
/// <param name="Groups">The groups, in order.</param>
public sealed record BackupInfo(Guid Id, Guid Cluster, DateTimeOffset Time, IReadOnlyList<BackupGroup> Groups)
{
    /// <summary>The limit for the pause of writes: 80 ms, unless the silos were too slow for that.</summary>
    public TimeSpan MaxPause { get; init; }

    /// <summary>Whether it was made from surviving files. Its groups may then end at different moments, and lack writes from before <see cref="Time"/>.</summary>
    public bool IsRecovered => Cluster == Guid.Empty;

    /// <summary>The withdrawn groups that it lacks, or what its recovery has listed as lost or stale. The words may change.</summary>
    public IReadOnlyList<string> Losses { get; init; } = [];

    /// <summary>Verifies every byte of a backup. It needs no cluster.</summary>
    /// <exception cref="LabException">The file is damaged, cut off, no backup, or of a newer format.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The file cannot be read.</exception>
    public static async Task<BackupInfo> InspectAsync(string path, CancellationToken cancellationToken = default)
    {
        await using FileStream file = File.OpenRead(path);
        using ArchiveReader archive = await ArchiveReader.OpenAsync(file, cancellationToken);
        await archive.VerifyAsync(cancellationToken);
        return archive.Manifest.ToInfo();
    }
}

/// <summary>One group in a backup.</summary>
/// <param name="Name">Its name.</param>
/// <param name="StateMachine">The name of its state machine; null if the surviving files did not say it.</param>
/// <param name="Index">The last entry that the backup covers.</param>
/// <param name="Bytes">The size of its snapshot and entries before compression.</param>
public sealed record BackupGroup(string Name, string? StateMachine, long Index, long Bytes);

/// <summary>What a restore may do.</summary>
public sealed record RestoreOptions
{
    /// <summary>The groups to restore; empty for all of the backup. Other groups of the cluster continue.</summary>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>Whether groups that have data lose it. Otherwise the restore is refused.</summary>
    public bool Replace { get; init; }
}

/// <summary>The outcome of a restore. A majority of the nodes of each group has stored the data.</summary>
/// <param name="Backup">The backup.</param>
/// <param name="Restored">The groups that this call has restored.</param>
/// <param name="Unchanged">The groups that an earlier call had restored from the same backup. They keep what was written since.</param>
/// <param name="Skipped">Recovered groups whose state machine neither the files nor the application name.</param>
public sealed record RestoreResult(BackupInfo Backup, IReadOnlyList<string> Restored, IReadOnlyList<string> Unchanged, IReadOnlyList<string> Skipped);
