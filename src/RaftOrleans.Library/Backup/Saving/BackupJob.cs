namespace RaftOrleans.Library;

/// <summary>The caller's side of one backup: it cuts all groups, and streams their images into an archive.</summary>
internal sealed class BackupJob(IBackupCluster cluster, TimeProvider time, CancellationToken cancellationToken)
{
    private static readonly TimeSpan KeepEvery = TimeSpan.FromSeconds(30);

    private readonly JobSteps _steps = new(cluster, time, cancellationToken);
    private long _keptAt;

    public ByteProgress Progress { get => _steps.Progress; init => _steps.Progress = value; }

    /// <param name="restart">Empties the output for another attempt; null if that is impossible.</param>
    public async Task<BackupInfo> SaveAsync(Guid id, Stream output, Action? restart)
    {
        try
        {
            return restart is null ? await WriteAsync(id, await _steps.RetryAsync(CutAllAsync), output) : await _steps.RetryAsync(async () =>
            {
                restart();
                return await WriteAsync(id, await CutAllAsync(), output);
            });
        }
        finally
        {
            await _steps.EndAsync();
        }
    }

    private async Task<(DateTimeOffset Time, CutGroup[] Groups, int Version)> CutAllAsync()
    {
        (DateTimeOffset began, string[] groups) = (time.GetUtcNow(), _steps.Site.Groups);
        CutGroup[] cut = await _steps.CutAsync([.. groups.Except(_steps.Withdrawn)]);

        // A write to a new group, or in the format of a new version, may have come before the cut.
        BackupSite after = await cluster.DescribeAsync();
        return after.Groups.SequenceEqual(groups, StringComparer.Ordinal)
            ? (began, cut, after.Version)
            : throw new LabException(LabFailure.Unavailable, "groups keep being created or deleted");
    }

    private async Task<BackupInfo> WriteAsync(Guid id, (DateTimeOffset Time, CutGroup[] Groups, int Version) cut, Stream output)
    {
        await using ArchiveWriter archive = new(output)
        {
            Version = cut.Version,
            Progress = Progress,
            Losses = _steps.Withdrawn is [] ? null : [.. _steps.Withdrawn.Select(static group =>
                $"group '{group}' is not saved, because too few running silos have its state machine; its nodes keep their data")],
            Lives = cut.Groups.ToDictionary(static group => group.Specification.Name, static group => group.Life),
        };
        Progress.Begin("saved", cut.Groups.Sum(static group => group.Bytes));
        _keptAt = time.GetTimestamp();
        foreach (CutGroup group in cut.Groups.OrderBy(static group => group.Specification.Name, StringComparer.Ordinal))
        {
            await archive.AddAsync(group.Specification.Name, group.Specification, group.Index, offset => ReadAsync(group, offset), cancellationToken);
        }

        return (await archive.FinishAsync(id, _steps.Site.Cluster, cut.Time, _steps.Hold, cancellationToken)).ToInfo();
    }

    private async Task<ReadOnlyMemory<byte>> ReadAsync(CutGroup group, long offset)
    {
        if (time.GetElapsedTime(_keptAt) > KeepEvery)
        {
            _keptAt = time.GetTimestamp();
            await _steps.KeepAsync();
        }

        return await _steps.Silo(group.Silo).ReadAsync(group.Specification.Name, offset);
    }
}
