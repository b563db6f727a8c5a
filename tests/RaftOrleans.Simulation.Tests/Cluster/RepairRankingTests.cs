using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests.Cluster;

public sealed class RepairRankingTests
{
    private static readonly NodeId First = NodeId.Of(1), Second = NodeId.Of(2), Third = NodeId.Of(3), Fourth = NodeId.Of(4);
    private static readonly GroupRecord Record = new() { Group = new GroupSpecification { Name = "g", Nodes = 3 } };
    private static readonly GroupRecord Moving = Record.Begin(new Replacement(new NodeRepair("g", Third, "C", "D", RepairReason.Balance), Fourth));

    [Theory]
    [InlineData(NodeHealth.Running, false, true)]
    [InlineData(NodeHealth.Running, true, false)]
    [InlineData(NodeHealth.Unreachable, false, false)]
    public void A_node_gives_up_its_disk_only_while_the_others_are_a_current_majority(NodeHealth health, bool isBehind, bool begins)
    {
        NodeStatus leader = Leader(Membership.Of(First, Second, Third), Peer(Second) with { IsBehind = isBehind }, Peer(Third) with { HasForgotten = true });

        RepairStep step = Next(Record, [leader, Node(Second) with { Health = health }, Node(Third)], new NodeRepair("g", Third, "C", "C", RepairReason.Forgot));

        Assert.Equal(begins ? Third.NextIncarnation() : null, (step as RepairStep.Begin)?.Replacement.New);
    }

    [Fact]
    public void A_lost_disk_goes_before_the_move_that_the_keeper_proposes()
    {
        NodeStatus lost = Node(Second) with { Health = NodeHealth.Crashed, Stop = NodeStop.DiskLost };
        NodeStatus[] nodes = [Leader(Membership.Of(First, Second, Third), Peer(Second), Peer(Third)), lost, Node(Third)];

        Assert.Equal(Second.NextIncarnation(), Assert.IsType<RepairStep.Begin>(Next(Record, nodes, Moving.Replacement!.Repair)).Replacement.New);
        Assert.IsType<RepairStep.None>(Next(Record, nodes));
    }

    [Fact]
    public void A_control_that_has_missed_the_end_of_its_move_deletes_no_later_node_with_the_old_number()
    {
        NodeId later = Third.NextIncarnation();
        NodeStatus leader = Leader(Membership.Of(First, later, Fourth), Peer(later), Peer(Fourth)) with { MembershipIndex = 9, CommitIndex = 9 };

        Assert.Equal(new RepairStep.End(NodeId.None), Next(Moving, [leader, Node(Second), Node(later), Node(Fourth)]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_move_is_abandoned_if_waiting_cannot_end_it(bool hasNewMemberForgotten)
    {
        NodeStatus leader = Leader(
            Membership.Of(First, Second, Third) with { Learners = [Fourth] },
            Peer(First) with { HasForgotten = !hasNewMemberForgotten },
            Peer(Second),
            Peer(Fourth) with { HasForgotten = hasNewMemberForgotten }) with
        { Id = Third, MembershipIndex = 5, CommitIndex = 5 };
        NodeStatus second = Node(Second) with { Health = hasNewMemberForgotten ? NodeHealth.Running : NodeHealth.Unreachable };

        RepairStep step = Next(Moving, [Node(First), second, leader, Node(Fourth) with { LastApplied = 5 }]);

        Assert.Equal([Fourth], Assert.IsType<MembershipRequest>(Assert.IsType<RepairStep.Ask>(step).Request).Change.Removed.AsEnumerable());
    }

    [Fact]
    public void A_copy_that_an_earlier_version_has_only_wiped_becomes_a_member()
    {
        NodeId wiped = Third.NextIncarnation();
        GroupRecord earlier = Record with { Incarnations = Record.Incarnations.Add(3, 1), Differing = Record.Differing.Add(3, 0) };

        RepairStep step = Next(earlier.WithEarlierWipe(), [Leader(Membership.Of(First, Second, Third), Peer(Second), Peer(Third)), Node(Second), Node(wiped)]);

        MembershipChange change = Assert.IsType<MembershipRequest>(Assert.IsType<RepairStep.Ask>(step).Request).Change;
        Assert.Equal((Third, wiped), (Assert.Single(change.Removed), Assert.Single(change.Voters)));
    }

    private static RepairStep Next(GroupRecord record, NodeStatus[] nodes, NodeRepair? proposal = null) =>
        new RepairRanking(record, new GroupStatus("g", TimeSpan.Zero, nodes), KeeperRules.Correct) { Proposal = proposal, MayHost = static _ => true }.Next();

    private static NodeStatus Node(NodeId id) => new() { Id = id, Health = NodeHealth.Running, Silo = $"{(char)('A' + id.Number - 1)}" };

    private static NodeStatus Leader(Membership members, params PeerStatus[] peers) => Node(First) with { Role = Role.Leader, Membership = members, Peers = peers };

    private static PeerStatus Peer(NodeId id) => new(id, 1, 2, "replicate", 0);
}
