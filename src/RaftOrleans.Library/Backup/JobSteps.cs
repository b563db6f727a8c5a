namespace RaftOrleans.Library;

/// <summary>The steps that a <see cref="BackupJob"/> and a <see cref="RestoreJob"/> share. It remembers which silos keep something for its job.</summary>
internal sealed class JobSteps(IBackupCluster cluster, TimeProvider time, CancellationToken cancellationToken)
{
    /// <summary>How long a step may fail before the job does.</summary>
    public static readonly TimeSpan RetryFor = TimeSpan.FromMinutes(1);

    /// <summary>How long writes wait at most. The rest of 100 ms is for the timer that ends the hold.</summary>
    public static readonly TimeSpan FirstHold = TimeSpan.FromMilliseconds(80);

    /// <summary>Silos that cannot reach each other in that time would never get a backup, so after so many attempts the hold doubles with each.</summary>
    private const int ShortHolds = 10;

    private static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(250);

    /// <summary>An election is over before this, and is not worth a report or another survey.</summary>
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(10);

    private readonly SortedSet<string> _used = new(StringComparer.Ordinal);
    private int _attempts;
    private int _choices;
    private int _holds;

    public ByteProgress Progress { get; set; } = new(null);

    /// <summary>The latest description of the cluster.</summary>
    public BackupSite Site { get; private set; } = null!;

    /// <inheritdoc cref="ClusterReport.WithdrawnGroups"/>
    public IReadOnlyList<string> Withdrawn { get; private set; } = [];

    /// <summary>How long the latest cut could hold the commits.</summary>
    public TimeSpan Hold { get; private set; }

    /// <summary>Runs a step with a new description of the cluster, and repeats it while silos do not answer.</summary>
    public async Task<T> RetryAsync<T>(Func<Task<T>> step)
    {
        for (long? failingSince = null; ; await Task.Delay(RetryAfter, time, cancellationToken))
        {
            try
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (Site is null || (failingSince is { } since && time.GetElapsedTime(since) >= ReportAfter))
                {
                    Withdrawn = await cluster.FindWithdrawnAsync();
                }

                Site = Site is null || failingSince is not null ? await DescribeAsync() : Site;
                T result = await step();
                if (failingSince is not null)
                {
                    Progress.EndWait();
                }

                return result;
            }
            catch (LabException failure)
                when (failure.Reason is LabFailure.Unavailable or LabFailure.TimedOut && time.GetElapsedTime(failingSince ??= time.GetTimestamp()) < RetryFor)
            {
                // The next attempt may find other silos and leaders.
                if (time.GetElapsedTime(failingSince.Value) >= ReportAfter)
                {
                    Progress.Wait(failure.Message);
                }
            }
        }
    }

    /// <summary>One attempt to cut some groups.</summary>
    public async Task<CutGroup[]> CutAsync(string[] groups)
    {
        _used.UnionWith(Site.Silos.Keys);
        Hold = _holds < ShortHolds ? FirstHold : TimeSpan.FromTicks(Math.Min(MaxHold.Ticks, FirstHold.Ticks << Math.Min(_holds - ShortHolds + 1, 8)));
        CutResult cut = await AnySilo().CutAsync(new CutRequest(++_attempts, groups, Site.Silos, Hold));
        _holds += cut.HasHeld ? 1 : 0;
        return cut.Obstacle is null ? cut.Groups : throw new LabException(LabFailure.Unavailable, cut.Obstacle);
    }

    public IBackupSilo Silo(string name)
    {
        _used.Add(name);
        return Site.Silos.TryGetValue(name, out string? address) ? cluster.Silo(address) : throw new LabException(LabFailure.Unavailable, $"silo '{name}' is not active");
    }

    /// <summary>Another silo for each attempt, because one may hang.</summary>
    public IBackupSilo AnySilo() => Silo(Site.Silos.Keys.ElementAtOrDefault(_choices++ % Math.Max(1, Site.Silos.Count)) ?? "");

    /// <summary>Has all active silos drop what they hold of replaced data. One that joins later has read the new data.</summary>
    /// <inheritdoc cref="IBackupSilo.ForgetAsync" path="/param"/>
    /// <returns>False if one has failed that may be too old for it.</returns>
    public Task<bool> ForgetAsync(string[] groups, string[]? grainTypes) => RetryAsync(async () =>
    {
        Site = await DescribeAsync();
        Task all = Task.WhenAll(Site.Silos.Keys.Select(name => Silo(name).ForgetAsync(groups, grainTypes)));
        await Task.WhenAny(all);
        if (all.Exception is not null && Site.Version < ClusterVersions.WholeStates)
        {
            Progress.Advise("grains may keep their earlier states on a silo that has failed or runs an earlier release; restart the silos");
            return false;
        }

        await all;
        return true;
    });

    /// <summary>Tells the silos that the job still runs.</summary>
    public Task KeepAsync() => TellAllAsync(static silo => silo.KeepAsync());

    /// <summary>Frees the memory of the silos. One that does not hear it does so after a while.</summary>
    public Task EndAsync() => TellAllAsync(static silo => silo.EndAsync());

    private async Task<BackupSite> DescribeAsync()
    {
        BackupSite site = await cluster.DescribeAsync();
        if (site.Version == 0)
        {
            throw new LabException(LabFailure.Unavailable, "the silo that answers has not joined its cluster yet");
        }

        return site.Version >= VersionRange.Current.Min ? site : throw new LabException(
            LabFailure.Unsupported,
            $"the cluster has version {site.Version}, and this program supports {VersionRange.Current}; use the console of its release");
    }

    private Task<bool> TellAllAsync(Func<IBackupSilo, Task> call) =>
        ClusterCut.CompletesAsync(Task.WhenAll(_used.Where(name => Site.Silos.ContainsKey(name)).ToArray().Select(name => call(Silo(name)))), MaxHold, time);
}
