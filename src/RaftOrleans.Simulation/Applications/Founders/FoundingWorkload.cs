namespace RaftOrleans.Simulation;

/// <summary>
/// Founding silos start in any order, crash, lose disks and get old ones back, while questions and answers are lost or late. Each runs
/// <see cref="Founding"/>, the library's client and a real node.
/// </summary>
internal sealed class FoundingWorkload : ApplicationWorkload
{
    public override string Name => "founding";

    public override int Weight => 5;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("any-founder-founds", "each founder creates the list of disks when all have answered", FoundingChecks.OneCluster, new AnyCreatesList()),
        new("late-list-counts", "a founder takes a list from a late answer after it has denied having one", FoundingChecks.OneCluster, new CountsLateAnswer()),
        new("lost-disk-unnoticed", "a founder with an empty disk returns as the member that it was", FoundingChecks.NewMember, new IgnoresLostDisk()),
        new("old-disk-unnoticed", "a founder does not check whether another disk has taken its place", FoundingChecks.NewMember, new IgnoresOldDisk()),
    ];

    /// <summary>The founders have faults of their own, because their group does not exist at first.</summary>
    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random) => plan with
    {
        Faults = ApplicationFaults.None,
        Nodes = plan.Nodes with
        {
            Nodes = random.NextInt32(10) switch { < 6 => 3, < 9 => 5, _ => 1 + random.NextInt32(7) },
            Faults = FaultKinds.None,
            FaultTime = TimeSpan.FromSeconds(3 + random.NextInt32(25)),
            Options = LibraryDefaults.Options,
        },
    };

    public override async Task RunAsync(ApplicationWorld world)
    {
        FounderCluster cluster = new(world);
        await cluster.Faults.RunAsync();
        for (TimeSpan end = world.Now + TimeSpan.FromMinutes(1); !Array.TrueForAll(cluster.Machines, cluster.Checks.IsMember);)
        {
            world.Require(world.Now < end, FoundingChecks.AllMembers, () => $"a minute after the last fault: {string.Join("; ", cluster.Machines.AsEnumerable())}");
            await world.DelayAsync(TimeSpan.FromMilliseconds(200));
        }

        if (cluster.Machines.Length > 1 && world.Random.Chance(0.1))
        {
            // The founders cannot recover from this. They must not begin a new cluster or return as their old members.
            cluster.Faults.LoseMajority();
            await world.DelayAsync(TimeSpan.FromSeconds(8));
        }
    }

    private sealed class AnyCreatesList : FoundingRules
    {
        public override bool MayCreateList(int founder) => true;
    }

    private sealed class CountsLateAnswer : FoundingRules
    {
        public override bool CountsAnswer(bool hasDeniedSince) => true;
    }

    private sealed class IgnoresLostDisk : FoundingRules
    {
        public override bool IsFirstMember(Guid listed, Guid log) => true;
    }

    private sealed class IgnoresOldDisk : FoundingRules
    {
        public override bool ChecksPlace() => false;
    }
}
