using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>A registered group that has a quota.</summary>
/// <param name="Setting">The quota of a storage's group; null for its default, and for typed groups.</param>
internal sealed record LimitedGroup(string Name, bool IsTyped, long? Setting = null);

/// <summary>Adds up the states on this silo, keeps the quotas in the logs of their groups up to date, and warns before a quota is reached.</summary>
internal sealed class QuotaWatch(SiloNodes nodes, IEnumerable<LimitedGroup> groups, IOptions<RaftGrainsOptions> options, IServiceProvider services)
    : SiloWorker, ISiloWarnings
{
    private const int MaxWarnings = 5;
    private const int MaxTendedAtOnce = 32;

    private static readonly TimeSpan BusyPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>A silo that has just started does not know all its nodes yet.</summary>
    private static readonly TimeSpan WakingTime = TimeSpan.FromSeconds(15);

    /// <summary>Keeps the share of the processor small on a silo with thousands of nodes.</summary>
    private static readonly TimeSpan PausePerNode = TimeSpan.FromMicroseconds(300);

    private readonly Dictionary<string, LimitedGroup> _groups = groups.DistinctBy(static group => group.Name).ToDictionary(
        static group => group.Name,
        group => group.IsTyped && options.Value.Quotas.TryGetValue(group.Name, out long bytes) ? group with { Setting = bytes } : group,
        StringComparer.Ordinal);

    private readonly ConcurrentDictionary<string, long> _wishes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, QuotaTender> _tenders = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Task> _tending = new(StringComparer.Ordinal);

    /// <summary>The size of each group when it last needed nothing. A group may wake, grow and fall asleep between two looks.</summary>
    private readonly Dictionary<string, long> _tendedSizes = new(StringComparer.Ordinal);
    private readonly long _createdAt = Stopwatch.GetTimestamp();
    private volatile string[] _warnings = [];
    private long _lastBytes;

    public IEnumerable<string> Warnings => _warnings;

    /// <summary>The size of a node's state, and its quota or 0. Any thread may ask.</summary>
    public (long StateBytes, long QuotaBytes) SizeOf(NodeServer node) =>
        UseOf(node.Core) is var use && use.Quota is { } logged ? (use.Bytes, logged.Bytes) : (use.Bytes, _wishes.GetValueOrDefault(node.Group));

    protected override Task RunAsync(CancellationToken stop) => _groups.Count == 0 ? Task.CompletedTask : Task.Run(
        async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                // A burst must not fill a small budget between two looks.
                long budget = QuotaPolicy.BudgetOf(options.Value.MemoryBytes ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
                TimeSpan idle = TimeSpan.FromSeconds(Math.Clamp((double)budget / (1 << 30), 0.2, 1));
                await DelayAsync((await LookAsync(budget, stop) ? BusyPeriod : idle) + (PausePerNode * nodes.Count), stop);
            }
        },
        CancellationToken.None);

    private static StateUse UseOf(RaftNode? core) => core?.StateMachine is IHasQuota machine ? machine.Use : new StateUse(core?.Snapshot?.EstimatedBytes ?? 0, null);

    /// <returns>Whether a state has changed its size, or may have.</returns>
    private async Task<bool> LookAsync(long budget, CancellationToken stop)
    {
        List<(NodeServer Server, RaftNode Core, StateUse Use)> running = [];
        (long used, long bytes) = (0, 0);
        foreach (NodeServer server in nodes.All)
        {
            if (server.Core is { } core && UseOf(core) is var use)
            {
                used += use.Bytes * QuotaPolicy.WeightOf(isTyped: core.StateMachine is IHasStandby);
                bytes += use.Bytes + use.Unmeasured;
                running.Add((server, core, use));
            }
        }

        QuotaPolicy policy = new(budget, used) { IsLoading = Stopwatch.GetElapsedTime(_createdAt) < WakingTime || nodes.All.Any(static node => node.IsLoading) };
        _tending.Where(static work => work.Value.IsCompleted).ToList().ForEach(done => _tending.Remove(done.Key));
        List<string> warnings = [];
        bool hasDefaults = false;
        foreach (var copies in running.Where(node => node.Core.StateMachine is IHasQuota && _groups.ContainsKey(node.Server.Group)).GroupBy(static node => node.Server.Group))
        {
            // A copy that is catching up has a small state and an old quota.
            (NodeServer server, RaftNode core, StateUse use) = copies.MaxBy(static node => node.Core.LastApplied);
            LimitedGroup limited = _groups[copies.Key];
            LocalGroup group = new([.. copies.Select(static node => node.Core.Id).OrderBy(id => id != core.Id)], core.StateMachine is IHasStandby, use, limited.Setting)
            {
                IsAsleep = core.IsAsleep && _tendedSizes.GetValueOrDefault(copies.Key) == use.Bytes + use.Unmeasured,
                Members = use.Quota is null ? Membership.None : await server.GetMembershipAsync().WaitAsync(stop),
            };
            long quota = use.Quota?.Bytes ?? (_wishes[copies.Key] = policy.WishFor(group));
            if (QuotaPolicy.IsNear(use.Bytes, quota))
            {
                warnings.Add(FormattableString.Invariant($"group '{copies.Key}' is near its quota: it has {use.Bytes} of {quota} bytes"));
            }

            hasDefaults |= limited.Setting is null;
            Tend(copies.Key, policy, group, stop);
        }

        if (hasDefaults && QuotaPolicy.IsNear(used, policy.Budget))
        {
            warnings.Insert(0, FormattableString.Invariant($"its states are near their default quota: they take {used >> 20} of {policy.Budget >> 20} MiB of memory"));
        }

        _warnings = [.. warnings.Take(MaxWarnings)];
        return Math.Abs(bytes - Interlocked.Exchange(ref _lastBytes, bytes)) > policy.Budget / 1_000 || _tending.Count > 0;
    }

    /// <summary>Does not wait, so that a group without a majority delays no other.</summary>
    private void Tend(string name, QuotaPolicy policy, LocalGroup group, CancellationToken stop)
    {
        if (!QuotaTender.HasWork(policy, group))
        {
            _tendedSizes[name] = group.Use.Bytes + group.Use.Unmeasured;
        }
        else if (_tending.Count < MaxTendedAtOnce && !_tending.ContainsKey(name))
        {
            QuotaTender tender = _tenders.GetValueOrDefault(name) ?? (_tenders[name] = new QuotaTender(GroupClients.Create(services, name)));
            (_tending[name] = tender.TendAsync(policy, group, stop)).Ignore();
        }
    }
}
