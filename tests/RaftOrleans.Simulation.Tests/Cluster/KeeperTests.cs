using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests.Cluster;

public sealed class KeeperTests
{
    private static readonly TimeSpan Long = new KeeperOptions().ReplaceAfter;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_lost_disk_is_replaced_at_once_and_one_node_of_a_group_at_a_time() =>
        Assert.Equal(["n4 D>D DiskLost"], new Reported("ABCDE", "ABCDE") { Wiped = "DE" }.PlanAfter(TimeSpan.Zero));

    [Fact]
    public void A_silo_that_is_away_is_replaced_after_the_stated_time_if_another_can_take_its_nodes()
    {
        Assert.Empty(new Reported("ABCD", "ABC") { Away = "C" }.PlanAfter(Long - Second));
        Assert.Equal(["n3 C>D SiloAway"], new Reported("ABCD", "ABC") { Away = "C" }.PlanAfter(Long));
        Assert.Empty(new Reported("ABC", "ABC") { Away = "C" }.PlanAfter(Long));
    }

    [Fact]
    public void Maintenance_stops_all_but_a_drain()
    {
        Roster roster = new() { IsInMaintenance = true };

        Assert.Empty(new Reported("ABCD", "ABC", "ABD", "AAB") { Away = "C", Wiped = "D", Roster = roster }.PlanAfter(Long));
        Assert.Equal(["n3 C>D Drain"], new Reported("ABCD", "ABC") { Roster = roster.With("C", SiloMark.Drained) }.PlanAfter(TimeSpan.Zero));
    }

    [Theory]
    [InlineData("ABC", "ABC", false)]
    [InlineData("ABCD", "ABCDA", true)]
    public void A_drain_puts_two_nodes_on_one_silo_only_if_the_group_survives_its_loss(string silos, string homes, bool isPossible)
    {
        KeeperPlan plan = new Keeper(new KeeperOptions()).Plan(new Reported(silos, homes) { Roster = new Roster().With("C", SiloMark.Drained) }.View, TimeSpan.Zero);

        Assert.Equal((isPossible, isPossible), (plan.Repairs.Count == 1, !plan.Obstacles.ContainsKey("C")));
    }

    [Fact]
    public void A_new_silo_gets_its_share_once_no_more_silos_come()
    {
        Reported cluster = new("ABCD", "ABC", "ABC", "ABC", "ABC");

        Assert.Empty(cluster.PlanAfter(Second));
        Assert.Equal(["n3 C>D Balance", "n2 B>D Balance", "n1 A>D Balance"], cluster.PlanAfter(Long));
    }

    [Fact]
    public void Zones_come_before_balance()
    {
        Assert.Equal(["n2 B>D SharedZone"], new Reported("ABCD", "ABC") { Zones = "xxyz" }.PlanAfter(Long));
        Assert.Equal(["n3 C>D Balance", "n3 C>D Balance"], new Reported("ABCD", "ABC", "ABC", "ABC", "ABC") { Zones = "xyzz" }.PlanAfter(Long));
    }

    [Theory]
    [InlineData(NodeHealth.Running, false, true)]
    [InlineData(NodeHealth.Running, true, false)]
    [InlineData(NodeHealth.Unreachable, false, false)]
    public void A_node_gives_up_its_disk_only_while_the_others_are_a_current_majority(NodeHealth health, bool isBehind, bool begins)
    {
        (NodeId first, NodeId second, NodeId third) = (NodeId.Of(1), NodeId.Of(2), NodeId.Of(3));
        NodeStatus leader = new()
        {
            Id = first,
            Health = NodeHealth.Running,
            Role = Role.Leader,
            Membership = Membership.Of(first, second, third),
            Peers = [new(second, 1, 2, "replicate", 0) { IsBehind = isBehind }, new(third, 1, 2, "replicate", 0) { HasForgotten = true }],
        };
        GroupStatus status = new("g", TimeSpan.Zero, [leader, new() { Id = second, Health = health }, new() { Id = third, Health = NodeHealth.Running, Silo = "C" }]);

        Replacement? replacement = Replacement.Begin(new NodeRepair("g", third, "C", "C", RepairReason.Forgot), status, new NodeNumber[3], KeeperRules.Correct, out _);

        Assert.Equal(begins ? third.NextIncarnation() : null, replacement?.New);
    }
}
