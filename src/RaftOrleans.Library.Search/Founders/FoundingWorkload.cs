namespace RaftOrleans.Library.Search;

/// <summary>
/// Founding silos start in any order, crash, lose disks and get old ones back, while questions and answers are lost or late. Then their seats
/// move under the same faults. Each silo runs <see cref="Founding"/>, the library's client and a real node.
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
        new("seat-moves-without-majority", "a founder is removed while another one lacks its disk", FoundingChecks.AllMembers, new RemovesAnyTime()),
        new("seat-announced-early", "a silo enters itself in the table of seats before it is a member", FoundingChecks.SeatKept, new AnnouncesEarly()),
        new("moved-seat-claimed", "a former founder claims the seat that has moved away from it", FoundingChecks.SeatStays, new ReturnsToAnySeat()),
        new("founds-although-forbidden", "founders without their volumes create a cluster against their settings", FoundingChecks.OneCluster, new IgnoresSetting()),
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
        bool movesSeats = world.Random.Chance(0.5);
        FounderCluster cluster = new(world, others: movesSeats ? 1 + world.Random.NextInt32(4) : 0);
        await cluster.Faults.RunAsync();
        await cluster.UntilAsync(() => cluster.Holders.Length == cluster.Seats, FoundingChecks.AllMembers, "the last fault");
        if (movesSeats)
        {
            await new SeatMoves(cluster).RunAsync();
        }
        else if (cluster.Seats > 1 && world.Random.Chance(0.2))
        {
            // The founders cannot recover from this. They must not begin a new cluster or return as their old members.
            cluster.Faults.LoseMajority();
            await world.DelayAsync(TimeSpan.FromSeconds(8));
        }
        else if (world.Random.Chance(0.3))
        {
            cluster.Faults.ForgetVolumes();
            await world.DelayAsync(TimeSpan.FromSeconds(8));
        }
    }

    private sealed class AnyCreatesList : FoundingRules
    {
        public override bool MayCreateList(int founder) => true;
    }

    private sealed class IgnoresSetting : FoundingRules
    {
        public override bool IsForbidden(bool isForbiddenBySettings) => false;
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
        public override bool MayReplace(FoundingRecord record, NodeId member) => true;
    }

    private sealed class RemovesAnyTime : FoundingRules
    {
        public override bool MayRemove(bool othersHaveMajority) => true;
    }

    private sealed class AnnouncesEarly : FoundingRules
    {
        public override bool MayAnnounce(bool isCommittedMember) => true;
    }

    private sealed class ReturnsToAnySeat : FoundingRules
    {
        public override bool MayReturn(bool isOwnSeat) => true;
    }
}
