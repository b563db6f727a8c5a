using System.Text.Json;

namespace RaftOrleans.Library.Search;

/// <summary>
/// Silos with several groups crash, lose disks, come, and are drained, while clients write. The library's keeper and controls look after the
/// groups, and an operator believes what health and drain say. Every fourth seed is a <see cref="ResizeRun"/> or a
/// <see cref="ReleaseRun"/> instead.
/// </summary>
internal sealed class RepairWorkload : ApplicationWorkload
{
    public static readonly TimeSpan RepairedWithin = TimeSpan.FromSeconds(90);

    public override string Name => "repair";

    public override int Weight => 3;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("lagging-copy-counts", "health counts a node that runs, however far it is behind", RepairChecks.TrueHealth, new CountsLaggingCopy()),
        new("shared-silo-unnoticed", "health counts nodes instead of silos", RepairChecks.TrueHealth, new IgnoresSharedSilo()),
        new("forgetful-node-stays", "a node that has forgotten entries is not replaced", RepairChecks.Repaired, new KeepsForgetfulNode()),
        new("deleted-before-commit", "a moved node is deleted before its removal is committed", RepairChecks.MemberKept, new TrustsAnyMembership()),
        new("drained-too-early", "a drained silo may go as soon as it has no leaders", RepairChecks.Drained, new LetsFollowersGo()),
        .. ResizeRun.Bugs,
        ReleaseRun.Bug,
    ];

    /// <summary>The silos have faults of their own, which strike all their nodes together.</summary>
    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        plan = OverloadWorkload.Calm(plan);
        RaftOptions options = plan.Nodes.Options with { SleepAfter = plan.Nodes.Options.ElectionTimeoutMin, SnapshotEntries = 5 + random.NextInt32(40), SnapshotTrailing = 3 };
        return plan with { Nodes = plan.Nodes with { FaultTime = TimeSpan.FromSeconds(5 + random.NextInt32(20)), Options = options } };
    }

    public override Task RunAsync(ApplicationWorld world) => (world.Plan.Seed % 20) switch
    {
        19 => new ReleaseRun(world).RunAsync(),
        3 or 7 or 11 or 15 => new ResizeRun(world).RunAsync(),
        _ => RunWithFaultsAsync(world),
    };

    private static async Task RunWithFaultsAsync(ApplicationWorld world)
    {
        KeptCluster cluster = new(world);
        RepairChecks checks = new(cluster);
        RepairFaults faults = new(cluster, checks, zones: world.Random.Chance(0.7) ? 0 : 2 + world.Random.NextInt32(3));
        await FoundAsync(cluster, faults);
        Task healed = faults.RunAsync();
        Task settled = SettleAsync(cluster, checks, healed, view =>
        {
            faults.Surveyed(view);
            return true;
        });
        await Task.WhenAll([settled, .. cluster.Groups.Select(group => WriteAsync(world, group, healed))]);
    }

    /// <summary>Starts the silos, and creates the groups.</summary>
    /// <param name="hasFlaws">Whether copies may differ. Each group then has three nodes or more. In a run with stores, the last has documents.</param>
    internal static async Task FoundAsync(KeptCluster cluster, RepairFaults faults, int maxGroups = 3, bool hasFlaws = false)
    {
        // Some groups are created while the operator still wants a small cluster.
        DeterministicRandom random = cluster.Run.Random;
        int silos = 3 + random.NextInt32(3);
        AddSilos(random.Chance(0.3) && cluster.Founders is null ? 1 + random.NextInt32(3) : silos);
        for (int groups = 1 + random.NextInt32(maxGroups); groups > 0; groups--)
        {
            bool hasDocuments = groups == 1 && cluster.Run.Engines is not null;
            GroupSpecification specification = new()
            {
                Name = FormattableString.Invariant($"group-{groups}"),
                Nodes = random.NextInt32(20) switch { 0 when !hasFlaws => 1, < 5 => 5, _ => 3 },
                StateMachine = hasDocuments ? StateMachineRegistry.Documents : StateMachineRegistry.Counter,
                Options = cluster.Run.Plan.Nodes.Options,
            };
            cluster.Group(specification.Name).Flawed = hasFlaws && !hasDocuments ? NodeId.None : null;
            (await cluster.CreateAsync(specification)).Replacing += faults.Replacing;
        }

        AddSilos(silos);

        void AddSilos(int count)
        {
            cluster.KeepsSpread = count >= 3;
            while (cluster.Silos.Count < count)
            {
                cluster.AddSilo(faults.NextZone());
            }
        }
    }

    /// <summary>Checks one survey after the other, until the faults have ended and the cluster has nothing left to repair.</summary>
    /// <param name="surveyed">The operator reads a survey, and says whether it may be the last.</param>
    internal static async Task SettleAsync(KeptCluster cluster, RepairChecks checks, Task healed, Func<ClusterView, bool> surveyed)
    {
        ApplicationWorld world = cluster.Run;
        world.Spawn(checks.WatchAsync);
        for (TimeSpan end = TimeSpan.MaxValue; ; await world.DelayAsync(world.Random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(1.5))))
        {
            bool wasHealed = healed.IsCompleted;
            ClusterView view = await cluster.SurveyAsync();
            checks.Surveyed(view);
            end = wasHealed && end == TimeSpan.MaxValue ? world.Now + RepairedWithin : end;
            if (surveyed(view) && wasHealed && IsSettled(view, cluster))
            {
                break;
            }

            world.Require(
                world.Now < end,
                RepairChecks.Repaired,
                () => $"{RepairedWithin.TotalSeconds} s after the last fault: {view.Report.Summary}; {string.Join("; ", RepairsFor(view, cluster))}");
        }

        checks.Settled();
        await healed;
    }

    /// <summary>A group of one node is never healthy.</summary>
    private static bool IsSettled(ClusterView view, KeptCluster cluster) =>
        view is { Doubt: null, Report.IsInMaintenance: false, Keeper.Failed.Count: 0 }
        && view.Groups.All(group => group.IsSettled && group.IsComplete && (view.TroubleOf(group) is null || group.Members.Count == 1))
        && view.Silos.SequenceEqual(cluster.Hosts.Select(static silo => silo.Name).Order(StringComparer.Ordinal), StringComparer.Ordinal)
        && !RepairsFor(view, cluster).Any();

    private static IEnumerable<NodeRepair> RepairsFor(ClusterView view, KeptCluster cluster) =>
        new Keeper(cluster.Options with { BalanceAfter = TimeSpan.Zero }).Plan(view, TimeSpan.Zero).Repairs
            .Concat(view.Keeper.Repairs).Concat(cluster.Groups.Select(static group => group.Stored.Replacement?.Repair).OfType<NodeRepair>());

    /// <summary>Adds one at a time. Each answer must count all earlier commands since the last restore, and none twice.</summary>
    internal static async Task WriteAsync(ApplicationWorld world, KeptGroup group, Task healed)
    {
        SimulatedProcess process = new(world.World, (int)group.Group.Number);
        SimulatedTransport transport = new(process, group.Name, () => group.Group) { Neighbour = NodeId.Of(1) };
        GroupClient client = process.NewClient(group.Name, transport, new ClientOptions());
        TimeSpan pause = world.Random.NextTime(TimeSpan.FromMilliseconds(300), TimeSpan.FromSeconds(4));
        if (group.Group.StoreChecks is not null)
        {
            await new ManyDocumentsRun(world, process, new DocumentClient(client), () => group.Group.Number).RunAsync(pause, () => !healed.IsCompleted);
            return;
        }

        (long last, long sent, GroupHistory history) = (0, 0, group.History);
        for (bool isDone = false; !isDone;)
        {
            await process.DelayAsync(world.Random.NextTime(TimeSpan.Zero, pause));
            (bool isLast, GroupHistory before) = (healed.IsCompleted, group.History);
            try
            {
                sent++;
                using JsonDocument answer = JsonDocument.Parse(await client.SendAsync(CounterMachine.Add(1), CancellationToken.None));
                long value = answer.RootElement.GetProperty("value").GetInt64();
                world.Require(
                    (value > last || history != group.History) && value <= sent, "acknowledged", () => $"command {sent} of group '{group.Name}' was answered {value} after {last}");
                (last, history, isDone, world.CommittedElsewhere) = (value, before, isLast, world.CommittedElsewhere + 1);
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
