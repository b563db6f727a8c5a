using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>A registered group that has a quota.</summary>
/// <param name="Setting">The quota of a storage's group; null for its default, and for typed groups.</param>
internal sealed record LimitedGroup(string Name, bool IsTyped, long? Setting = null);

/// <summary>Adds up the states on this silo, keeps the quotas in the logs of their groups up to date, and warns before a quota is reached.</summary>
internal sealed class QuotaWatch(
    SiloNodes nodes, IEnumerable<LimitedGroup> groups, IOptions<RaftGrainsOptions> options, IServiceProvider services, [Clock] TimeProvider time)
    : SiloWorker(time), ISiloWarnings
{
    private const int MaxWarnings = 5;
    private const int MaxTendedAtOnce = 32;

    private static readonly TimeSpan BusyPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>A silo that has just started does not know all its nodes yet.</summary>
    private static readonly TimeSpan WakingTime = TimeSpan.FromSeconds(15);

    /// <summary>Keeps the share of the processor small on a silo with thousands of nodes.</summary>
    private static readonly TimeSpan PausePerNode = TimeSpan.FromMicroseconds(300);

    private readonly Dictionary<string, WatchedGroup> _groups = groups.DistinctBy(static group => group.Name).ToDictionary(
        static group => group.Name,
        group => new WatchedGroup(group.Name, group.IsTyped, group.IsTyped && options.Value.Quotas.TryGetValue(group.Name, out long bytes) ? bytes : group.Setting),
        StringComparer.Ordinal);

    private readonly List<WatchedGroup> _tended = [];
    private readonly long _createdAt = time.GetTimestamp();
    private volatile string[] _warnings = [];
    private long _lastBytes;

    public IEnumerable<string> Warnings => _warnings;

    private long Memory => options.Value.MemoryBytes ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    private long Budget => QuotaPolicy.BudgetOf(Memory);

    /// <summary>The room that this silo has for a restore of some groups. Any thread may ask.</summary>
    /// <exception cref="IOException">The files cannot be used.</exception>
    public async Task<SiloRoom> RoomForAsync(string[] restored)
    {
        (QuotaPolicy policy, List<Copy> copies) = Measure();
        ILookup<string, Copy> local = copies.ToLookup(static copy => copy.Name, StringComparer.Ordinal);
        long others = policy.Used - restored.SelectMany(group => local[group]).Sum(static copy => copy.Memory);
        double granted = restored.Select(group => _groups.GetValueOrDefault(group)).Sum(group =>
            group?.Setting is { } quota ? (double)quota * Math.Max(1, local[group.Name].Count()) * QuotaPolicy.WeightOf(default, group.IsTyped) : 0);
        long disk = services.GetService<FileDisks>() is { } disks ? await disks.MeasureAsync() : long.MaxValue;
        return new SiloRoom(
            QuotaPolicy.RestoreLimitOf(Memory, granted) - others, QuotaPolicy.TrialLimitOf(Memory) - policy.Used, disk, Array.ConvertAll(restored, group => local[group].Count()))
        {
            TakesNodes = options.Value.HoldsNodes,
        };
    }

    /// <inheritdoc cref="QuotaPolicy.LimitsOf"/>
    public IEnumerable<StateLimit> LimitsOf(string silo)
    {
        (QuotaPolicy policy, List<Copy> copies) = Measure();
        return policy.LimitsOf(silo, [.. Describe(copies).Where(static one => !one.Group.IsTyped).Select(static one => (one.Watched.Name, one.Group))]);
    }

    /// <summary>The size of a node's state, and its quota or 0. Any thread may ask.</summary>
    public (long StateBytes, long QuotaBytes) SizeOf(NodeServer node)
    {
        StateUse use = UseOf(node.Core);
        return (use.Bytes, use.Quota?.Bytes ?? _groups.GetValueOrDefault(node.Group)?.Wish ?? 0);
    }

    protected override async Task RunAsync(CancellationToken stop)
    {
        while (_groups.Count > 0 && !stop.IsCancellationRequested)
        {
            // A burst must not fill a small budget between two looks.
            TimeSpan idle = TimeSpan.FromSeconds(Math.Clamp((double)Budget / (1 << 30), 0.2, 1));
            await DelayAsync((Look(stop) ? BusyPeriod : idle) + (PausePerNode * nodes.Count), stop);
        }
    }

    private static StateUse UseOf(RaftNode? core) => core?.StateMachine is IHasQuota machine ? machine.Use : new StateUse(core?.Snapshot?.EstimatedBytes ?? 0, null);

    /// <summary>The groups with a quota that have running nodes among the copies.</summary>
    private IEnumerable<(WatchedGroup Watched, LocalGroup Group)> Describe(List<Copy> copies)
    {
        foreach (IGrouping<string, Copy> ofOneGroup in copies.Where(copy => copy.Core?.StateMachine is IHasQuota && _groups.ContainsKey(copy.Name)).GroupBy(static copy => copy.Name))
        {
            // A copy that is catching up has a small state and an old quota.
            (WatchedGroup watched, Copy best) = (_groups[ofOneGroup.Key], ofOneGroup.MaxBy(static copy => copy.Core!.LastApplied));
            RaftNode core = best.Core!;
            yield return (watched, new LocalGroup([.. ofOneGroup.Select(static copy => copy.Core!.Id).OrderBy(id => id != core.Id)], best.IsTyped, best.Use, watched.Setting)
            {
                IsAsleep = core.IsAsleep && watched.TendedBytes == best.Use.Bytes + best.Use.Unmeasured,
                IsReplaying = best.IsReplaying,
                Members = core.SharedMembership,
            });
        }
    }

    /// <returns>Whether a state has changed its size, or may have.</returns>
    private bool Look(CancellationToken stop)
    {
        (QuotaPolicy policy, List<Copy> copies) = Measure();
        (WatchedGroup Watched, LocalGroup Group)[] limited = [.. Describe(copies)];
        _tended.RemoveAll(static watched => watched.Tending.IsCompleted);
        List<string> warnings = [];
        if (QuotaPolicy.IsNear(policy.Used, policy.Budget) && Array.Exists(limited, static one => one.Group.Setting is null))
        {
            warnings.Add(FormattableString.Invariant($"its states are near their default quota: they take {policy.Used >> 20} of {policy.Budget >> 20} MiB of memory"));
        }

        foreach ((WatchedGroup watched, LocalGroup group) in limited)
        {
            long quota = group.Use.Quota?.Bytes ?? (watched.Wish = policy.WishFor(group));
            if (warnings.Count < MaxWarnings && QuotaPolicy.IsNear(group.Use.Bytes, quota))
            {
                warnings.Add(FormattableString.Invariant($"group '{watched.Name}' is near its quota: it has {group.Use.Bytes} of {quota} bytes"));
            }

            Tend(watched, policy, group, stop);
        }

        _warnings = [.. warnings];
        long bytes = copies.Sum(static copy => copy.Use.Bytes + copy.Use.Unmeasured);
        long change = Math.Abs(bytes - _lastBytes);
        _lastBytes = bytes;
        return change > policy.Budget / 1_000 || _tended.Count > 0;
    }

    /// <returns>The policy for the memory in use, and all nodes of the silo.</returns>
    private (QuotaPolicy Policy, List<Copy> Copies) Measure()
    {
        List<Copy> copies = [];
        bool isLoading = Time.GetElapsedTime(_createdAt) < WakingTime;
        foreach (NodeServer server in nodes.All)
        {
            isLoading |= server.IsLoading;
            RaftNode? core = server.Core;
            copies.Add(new Copy(server.Group, core, core is { HasCaughtUp: false }, UseOf(core)));
        }

        return (new QuotaPolicy(Budget, copies.Sum(static copy => copy.Memory)) { IsLoading = isLoading }, copies);
    }

    /// <summary>Does not wait, so that a group without a majority delays no other.</summary>
    private void Tend(WatchedGroup watched, QuotaPolicy policy, LocalGroup group, CancellationToken stop)
    {
        if (!QuotaTender.HasWork(policy, group))
        {
            watched.TendedBytes = group.IsReplaying ? 0 : group.Use.Bytes + group.Use.Unmeasured;
        }
        else if (_tended.Count < MaxTendedAtOnce && !_tended.Contains(watched))
        {
            watched.Tender ??= new QuotaTender(GroupClients.Create(services, watched.Name));
            (watched.Tending = watched.Tender.TendAsync(policy, group, stop)).Ignore();
            _tended.Add(watched);
        }
    }

    /// <param name="Name">The name of its group.</param>
    /// <param name="Core">Null while the node does not run.</param>
    private readonly record struct Copy(string Name, RaftNode? Core, bool IsReplaying, StateUse Use)
    {
        public bool IsTyped => Core?.StateMachine is IHasStandby;

        public long Memory => QuotaPolicy.MemoryOf(Use, IsTyped);
    }

    /// <param name="setting">Its quota in the settings; null for the default.</param>
    private sealed class WatchedGroup(string name, bool isTyped, long? setting)
    {
        public string Name => name;

        public bool IsTyped => isTyped;

        public long? Setting => setting;

        /// <summary>The quota that it would get, while its log has none. Other threads read it.</summary>
        public long Wish { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        /// <summary>Its size when it last needed nothing. A group may wake, grow and fall asleep between two looks.</summary>
        public long TendedBytes { get; set; }

        public QuotaTender? Tender { get; set; }

        public Task Tending { get; set; } = Task.CompletedTask;
    }
}
