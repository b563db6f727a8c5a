using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>A registered group that has a quota.</summary>
/// <param name="Setting">The quota of a storage's group; null for its default, and for typed groups.</param>
internal sealed record LimitedGroup(string Name, bool IsTyped, long? Setting = null);

/// <summary>Adds up the states on this silo, keeps the quotas in the logs of their groups up to date, and warns before a quota is reached.</summary>
internal sealed class QuotaWatch(
    SiloNodes nodes,
    IEnumerable<LimitedGroup> groups,
    IOptions<RaftGrainsOptions> options,
    IServiceProvider services,
    [Clock] TimeProvider time,
    WriteAheadLog? log = null,
    DiskWatch? disk = null)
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

    /// <summary>Whether new copies of storage groups go to the disk.</summary>
    private bool UsesEngine => log?.Stores.IsInUse == true;

    /// <summary>The engine's memory lies outside the heap, and a limit of the heap alone may leave room for it. So it takes half at most.</summary>
    private long Memory => options.Value.MemoryBytes is var all && UsesEngine
        ? all - Math.Min(log!.Stores.MemoryBytes, all / 2)
        : all;

    private DiskRoom Disk => disk?.Room ?? DiskRoom.Unlimited;

    /// <summary>The room that this silo has for a restore of some groups. Any thread may ask.</summary>
    /// <exception cref="IOException">The files cannot be used.</exception>
    public async Task<SiloRoom> RoomForAsync(string[] restored)
    {
        (QuotaPolicy memory, _, List<Copy> copies) = Measure();
        ILookup<string, Copy> local = copies.ToLookup(static copy => copy.Name, StringComparer.Ordinal);
        long others = memory.Used - restored.SelectMany(group => local[group]).Sum(static copy => copy.Memory);
        double granted = restored.Where(group => !GoesToDisk(group)).Select(group => _groups.GetValueOrDefault(group)).Sum(group =>
            group?.Setting is { } quota ? (double)quota * Math.Max(1, local[group.Name].Count()) * QuotaPolicy.WeightOf(default, group.IsTyped) : 0);
        long free = disk is null ? long.MaxValue : await disk.MeasureForRestoreAsync();
        return new SiloRoom(
            QuotaPolicy.RestoreLimitOf(Memory, granted) - others, QuotaPolicy.TrialLimitOf(Memory) - memory.Used, free, Array.ConvertAll(restored, group => local[group].Count()))
        {
            TakesNodes = options.Value.HoldsNodes,
            OnDisk = Array.ConvertAll(restored, GoesToDisk),
        };
    }

    /// <summary>Says why the silo has no room for a leader's snapshot of a storage group, or returns null. Any thread may ask.</summary>
    public string? FindLack(string group, long bytes)
    {
        Copy[] others = [.. Measure().Copies.Where(copy => copy.Name != group)];
        IEnumerable<Refill> running = others.Where(copy => GoesToDisk(copy.Name) == UsesEngine)
            .Select(static copy => copy.Core?.IncomingSnapshot is var (received, size) ? new Refill(received, size) : null).OfType<Refill>();
        return UsesEngine
            ? RefillRoom.FindLackOnDisk(bytes, Disk, running)
            : RefillRoom.FindLackInMemory(bytes, Memory, others.Sum(static copy => copy.Memory), running);
    }

    /// <inheritdoc cref="QuotaPolicy.LimitsOf"/>
    public IEnumerable<StateLimit> LimitsOf(string silo) => Describe(Measure()).Where(static one => !one.Group.IsTyped)
        .GroupBy(static one => one.Policy, static one => (one.Watched.Name, one.Group))
        .SelectMany(storages => storages.Key.LimitsOf(silo, [.. storages]));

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
            TimeSpan idle = TimeSpan.FromSeconds(Math.Clamp((double)QuotaPolicy.BudgetOf(Memory) / (1 << 30), 0.2, 1));
            await DelayAsync((Look(stop) ? BusyPeriod : idle) + (PausePerNode * nodes.Count), stop);
        }
    }

    private static StateUse UseOf(RaftNode? core) => core?.StateMachine is IHasQuota machine ? machine.Use : new StateUse(core?.Snapshot?.EstimatedBytes ?? 0, null);

    private bool GoesToDisk(string group) => FileDisks.IsOfStorage(group) && UsesEngine;

    /// <summary>A copy is in memory until its first snapshot, but only the disk limits its growth.</summary>
    private bool FollowsDisk(Copy copy) => copy.Use.IsOnDisk || GoesToDisk(copy.Name);

    /// <summary>The groups with a quota that have running nodes here, each with the policy for its place.</summary>
    private IEnumerable<(WatchedGroup Watched, QuotaPolicy Policy, LocalGroup Group)> Describe(Usage usage)
    {
        IEnumerable<Copy> limited = usage.Copies.Where(copy => copy.Core?.StateMachine is IHasQuota && _groups.ContainsKey(copy.Name));
        foreach (IGrouping<string, Copy> ofOneGroup in limited.GroupBy(static copy => copy.Name))
        {
            // A copy that is catching up has a small state and an old quota.
            (WatchedGroup watched, Copy best) = (_groups[ofOneGroup.Key], ofOneGroup.MaxBy(static copy => copy.Core!.LastApplied));
            RaftNode core = best.Core!;
            NodeId[] local = [.. ofOneGroup.Select(static copy => copy.Core!.Id).OrderBy(id => id != core.Id)];
            yield return (watched, FollowsDisk(best) ? usage.Disk : usage.Memory, new LocalGroup(local, best.IsTyped, best.Use, watched.Setting)
            {
                IsAsleep = core.IsAsleep && watched.TendedBytes == best.Use.Bytes + best.Use.Unmeasured,
                IsReplaying = best.IsReplaying,
                Members = core.SharedMembership,
                IsSetterAway = best.Use.Quota is { } quota && core.IsAway(quota.Setter),
            });
        }
    }

    /// <returns>Whether a state has changed its size, or may have.</returns>
    private bool Look(CancellationToken stop)
    {
        Usage usage = Measure();
        (WatchedGroup Watched, QuotaPolicy Policy, LocalGroup Group)[] limited = [.. Describe(usage)];
        _tended.RemoveAll(static watched => watched.Tending.IsCompleted);
        List<string> warnings =
            [.. limited.Where(static one => one.Group.Setting is null).Select(static one => one.Policy).Distinct()
                .Where(static policy => policy.Warning is not null)
                .Select(policy => policy.Warning + (policy.IsOfDisk ? disk?.Leftovers : ""))];
        foreach ((WatchedGroup watched, QuotaPolicy policy, LocalGroup group) in limited)
        {
            long quota = group.Use.Quota?.Bytes ?? (watched.Wish = policy.WishFor(group));
            if (warnings.Count < MaxWarnings && QuotaPolicy.IsNear(group.Use.Bytes, quota))
            {
                string origin = group.Use.Quota is { Setter: > 0 and var setter } && group.Nodes.All(node => node.Number != setter) ? $", as the silo of n{setter} has set" : "";
                warnings.Add(FormattableString.Invariant($"group '{watched.Name}' is near its quota: it has {group.Use.Bytes} of {quota} bytes{origin}"));
            }

            Tend(watched, policy, group, stop);
        }

        _warnings = [.. warnings];
        long bytes = usage.Copies.Sum(static copy => copy.Use.Bytes + copy.Use.Unmeasured);
        long change = Math.Abs(bytes - _lastBytes);
        _lastBytes = bytes;
        return change > usage.Memory.Budget / 1_000 || _tended.Count > 0;
    }

    private Usage Measure()
    {
        List<Copy> copies = [];
        bool isLoading = Time.GetElapsedTime(_createdAt) < WakingTime;
        foreach (NodeServer server in nodes.All)
        {
            isLoading |= server.Status.IsLoading;
            RaftNode? core = server.Core;
            copies.Add(new Copy(server.Group, core, core is { HasCaughtUp: false }, UseOf(core)));
        }

        return new Usage(
            new QuotaPolicy(QuotaPolicy.BudgetOf(Memory), copies.Sum(static copy => copy.Memory)) { IsLoading = isLoading },
            QuotaPolicy.OfDisk(Disk, copies.Where(FollowsDisk).Sum(static copy => copy.Use.Bytes)) with { IsLoading = isLoading },
            copies);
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

    /// <param name="Copies">All nodes of the silo.</param>
    private sealed record Usage(QuotaPolicy Memory, QuotaPolicy Disk, List<Copy> Copies);

    /// <param name="Name">The name of its group.</param>
    /// <param name="Core">Null while the node does not run.</param>
    private readonly record struct Copy(string Name, RaftNode? Core, bool IsReplaying, StateUse Use)
    {
        public bool IsTyped => Core?.StateMachine is IHasStandby;

        public long Memory => Use.IsOnDisk ? 0 : QuotaPolicy.MemoryOf(Use, IsTyped);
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
