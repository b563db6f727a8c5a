using System.Text.Json;

namespace RaftOrleans.Simulation;

/// <summary>
/// Silos with several groups crash, lose disks, come, and are drained, while clients write. The library's survey, keeper and replacements look after the
/// groups, and an operator believes what health and drain say.
/// </summary>
internal sealed class RepairWorkload : ApplicationWorkload
{
    private static readonly TimeSpan RepairedWithin = TimeSpan.FromSeconds(90);

    public override string Name => "repair";

    public override int Weight => 3;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("lagging-copy-counts", "health counts a node that runs, however far it is behind", RepairChecks.TrueHealth, new CountsLaggingCopy()),
        new("shared-silo-unnoticed", "health counts nodes instead of silos", RepairChecks.TrueHealth, new IgnoresSharedSilo()),
        new("forgetful-node-stays", "a node that has forgotten entries is not replaced", RepairChecks.Repaired, new KeepsForgetfulNode()),
        new("deleted-before-commit", "a moved node is deleted before its removal is committed", RepairChecks.MemberKept, new TrustsAnyMembership()),
        new("drained-too-early", "a drained silo may go as soon as it has no leaders", RepairChecks.Drained, new LetsFollowersGo()),
    ];

    /// <summary>The silos have faults of their own, which strike all their nodes together.</summary>
    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        plan = OverloadWorkload.Calm(plan);
        RaftOptions options = plan.Nodes.Options with { SleepAfter = plan.Nodes.Options.ElectionTimeoutMin, SnapshotEntries = 5 + random.NextInt32(40), SnapshotTrailing = 3 };
        return plan with { Nodes = plan.Nodes with { FaultTime = TimeSpan.FromSeconds(5 + random.NextInt32(20)), Options = options } };
    }

    public override async Task RunAsync(ApplicationWorld world)
    {
        KeptCluster cluster = new(world, new KeeperOptions { ReplaceAfter = TimeSpan.FromSeconds(4), BalanceAfter = TimeSpan.FromSeconds(1) });
        RepairChecks checks = new(cluster);
        RepairFaults faults = new(cluster, checks, zones: world.Random.Chance(0.7) ? 0 : 2 + world.Random.NextInt32(3));
        Found(cluster, faults);
        cluster.StartKeeper();
        world.Spawn(checks.WatchAsync);
        Task healed = faults.RunAsync();
        Task[] writers = [.. cluster.Groups.Select(group => WriteAsync(world, group, healed))];
        for (TimeSpan end = TimeSpan.MaxValue; ; await world.DelayAsync(world.Random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(1.5))))
        {
            ClusterView view = await cluster.SurveyAsync();
            checks.Surveyed(view);
            faults.Surveyed(view);
            end = healed.IsCompleted && end == TimeSpan.MaxValue ? world.Now + RepairedWithin : end;
            if (healed.IsCompleted && cluster.IsIdle && IsSettled(view, cluster))
            {
                break;
            }

            world.Require(
                world.Now < end,
                RepairChecks.Repaired,
                () => $"{RepairedWithin.TotalSeconds} s after the last fault: {view.Report.Summary}; {string.Join("; ", RepairsFor(view, cluster))}");
        }

        checks.Settled();
        await Task.WhenAll([healed, .. writers]);
    }

    internal static void Found(KeptCluster cluster, RepairFaults faults, int maxGroups = 3)
    {
        DeterministicRandom random = cluster.Run.Random;
        for (int silos = 3 + random.NextInt32(3); silos > 0; silos--)
        {
            cluster.AddSilo(faults.NextZone());
        }

        // Some groups were created before all silos were there.
        int first = random.Chance(0.3) ? 1 + random.NextInt32(3) : cluster.Silos.Count;
        for (int groups = 1 + random.NextInt32(maxGroups); groups > 0; groups--)
        {
            (int nodes, int start) = (random.NextInt32(20) switch { 0 => 1, < 5 => 5, _ => 3 }, random.NextInt32(first));
            SimulatedGroupSettings settings = new()
            {
                Name = FormattableString.Invariant($"group-{groups}"),
                Options = cluster.Run.Plan.Nodes.Options,
                StateMachine = static () => new CounterMachine(),
            };
            cluster.Groups.Add(new KeptGroup(cluster, settings, Enumerable.Range(start, nodes).Select(place => cluster.Silos[place % first])));
        }
    }

    /// <summary>A group of one node is never healthy.</summary>
    private static bool IsSettled(ClusterView view, KeptCluster cluster) =>
        view.Groups.All(group => group.IsSettled && group.IsComplete && (view.TroubleOf(group) is null || group.Members.Count == 1))
        && view.Silos.SequenceEqual(cluster.Hosts.Select(static silo => silo.Name).Order(StringComparer.Ordinal), StringComparer.Ordinal)
        && !RepairsFor(view, cluster).Any();

    private static IEnumerable<NodeRepair> RepairsFor(ClusterView view, KeptCluster cluster) =>
        new Keeper(cluster.Options with { BalanceAfter = TimeSpan.Zero }).Plan(view, TimeSpan.Zero).Repairs
            .Concat(view.Keeper.Repairs).Concat(cluster.Groups.Select(static group => group.Replacement?.Repair).OfType<NodeRepair>());

    /// <summary>Adds one at a time. Each answer must count all earlier commands, and none twice.</summary>
    internal static async Task WriteAsync(ApplicationWorld world, KeptGroup group, Task healed)
    {
        SimulatedProcess process = new(world.World, (int)group.Group.Number);
        GroupClient client = new(group.Name, new SimulatedTransport(process, group.Name, () => group.Group), process, new ClientOptions());
        TimeSpan pause = world.Random.NextTime(TimeSpan.FromMilliseconds(300), TimeSpan.FromSeconds(4));
        (long last, long sent) = (0, 0);
        for (bool isDone = false; !isDone;)
        {
            await process.DelayAsync(world.Random.NextTime(TimeSpan.Zero, pause));
            bool isLast = healed.IsCompleted;
            try
            {
                sent++;
                using JsonDocument answer = JsonDocument.Parse(await client.SendAsync(CounterMachine.Add(1), CancellationToken.None));
                long value = answer.RootElement.GetProperty("value").GetInt64();
                world.Require(value > last && value <= sent, "acknowledged", () => $"command {sent} of group '{group.Name}' was answered {value} after {last}");
                (last, isDone, world.CommittedElsewhere) = (value, isLast, world.CommittedElsewhere + 1);
            }
            catch (Exception failure) when (failure is TimeoutException or OutcomeUnknownException)
            {
                world.Note("a command has an unknown outcome");
            }
        }
    }

    private sealed class CountsLaggingCopy : KeeperRules
    {
        public override bool CountsAsCopy(MemberState state) => state is MemberState.Current or MemberState.Behind;
    }

    private sealed class IgnoresSharedSilo : KeeperRules
    {
        public override bool AreLostTogether(MemberView one, MemberView other) => one == other;
    }

    private sealed class KeepsForgetfulNode : KeeperRules
    {
        public override bool MustBeReplaced(MemberState state) => state == MemberState.DiskLost;
    }

    private sealed class TrustsAnyMembership : KeeperRules
    {
        public override bool IsFinal(NodeStatus leader) => true;
    }

    private sealed class LetsFollowersGo : KeeperRules
    {
        public override bool MayGo(bool isNeeded, bool hasLeaders) => !hasLeaders;
    }
}
