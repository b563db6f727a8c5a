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
    public void A_drain_leaves_the_free_silo_to_a_node_that_shares_one() =>
        Assert.Equal(["n2 A>C SharedSilo"], new Reported("ABC", "AAB") { Roster = new Roster().With("B", SiloMark.Drained) }.PlanAfter(TimeSpan.Zero));

    [Fact]
    public void A_seat_that_the_other_founders_cannot_spare_stays_and_the_drain_says_so()
    {
        (NodeId a, NodeId b, NodeId c) = (NodeId.Of(1), NodeId.Of(2), NodeId.Of(3));
        NodeReport follower = new(ClusterView.Founders, b, IsRunning: true, Term: 1) { Membership = Membership.Of(a, b, c), IsSettled = true };
        NodeReport leader = follower with { Id = a, Followers = [new(b, "B", false, false), new(c, "C", true, false)] };
        SiloReport[] reports = [new(new("A"), [leader]), new(new("B"), [follower]), new(new("D"), []) { CanTakeSeat = true }];
        ClusterView view = new([ClusterView.Founders], ["A", "B", "D"], reports, new KeeperReport(new Roster().With("B", SiloMark.Drained)));

        KeeperPlan plan = new Keeper(new KeeperOptions()).Plan(view, TimeSpan.Zero);

        Assert.Empty(plan.Repairs);
        Assert.Equal("its founding seat waits for a majority of current copies without n2", plan.Obstacles["B"]);
    }

    [Fact]
    public void A_new_silo_gets_its_share_once_no_more_silos_come()
    {
        Reported cluster = new("ABCD", "ABC", "ABC", "ABC", "ABC");

        Assert.Empty(cluster.PlanAfter(Second));
        Assert.Equal(["n3 C>D Balance", "n2 B>D Balance", "n1 A>D Balance"], cluster.PlanAfter(Long));
    }

    [Theory]
    [InlineData("AB", "AAB")]
    [InlineData("AB", "AAABB")]
    [InlineData("AB", "AAAB")]
    [InlineData("AB", "A")]
    [InlineData("ABC", "AA")]
    public void No_move_makes_a_group_depend_on_a_further_silo(string silos, string homes) =>
        Assert.Empty(new Reported(silos, [.. Enumerable.Repeat(homes, 8)]).PlanAfter(Long));

    [Theory]
    [InlineData("AB", "AAA", "B SharedSilo")]
    [InlineData("ABC", "AAB", "C SharedSilo")]
    [InlineData("ABC", "AAABB", "C SharedSilo")]
    [InlineData("ABC", "A", "B Balance")]
    [InlineData("ABC", "AB", "C Balance")]
    public void A_move_that_adds_no_such_dependence_is_made(string silos, string homes, string move) =>
        Assert.Contains(
            new Reported(silos, [.. Enumerable.Repeat(homes, 8)]).PlanAfter(Long), one => one.EndsWith(move, StringComparison.Ordinal));

    [Theory]
    [InlineData("AB", "AAB", "B", "", "n3 B>A SiloAway")]
    [InlineData("ABC", "ABC", "C", "", "n3 C>A SiloAway")]
    [InlineData("AB", "AAB", "", "B", "n3 B>A Drain")]
    [InlineData("AB", "AAB", "", "A", "n1 A>B Drain")]
    [InlineData("ABC", "ABC", "", "C", null)]
    public void Only_a_small_cluster_shrinks_and_only_without_a_further_dependence(
        string silos, string homes, string away, string drained, string? move)
    {
        Roster roster = drained.Length == 0 ? new() : new Roster().With(drained, SiloMark.Drained);

        Assert.Equal(move, new Reported(silos, homes) { Away = away, Roster = roster, IsSmall = true }.PlanAfter(Long).SingleOrDefault());
        Assert.Empty(new Reported(silos, homes) { Away = away, Roster = roster }.PlanAfter(Long));
    }

    [Fact]
    public void No_node_is_spread_while_a_silo_stops() => Assert.Empty(new Reported("ABC", "AAB") { Stopping = "C" }.PlanAfter(Long));

    [Fact]
    public void Zones_come_before_balance()
    {
        Assert.Equal(["n2 B>D SharedZone"], new Reported("ABCD", "ABC") { Zones = "xxyz" }.PlanAfter(Long));
        Assert.Equal(["n3 C>D Balance", "n3 C>D Balance"], new Reported("ABCD", "ABC", "ABC", "ABC", "ABC") { Zones = "xyzz" }.PlanAfter(Long));
    }

    [Fact]
    public void A_lost_disk_that_the_group_cannot_spare_does_not_hold_up_the_replacement_of_a_silo() =>
        Assert.Equal(["n5 E>F SiloAway"], new Reported("ABCDEF", "ABCDE") { Behind = "C", Wiped = "D", Away = "E" }.PlanAfter(Long));

    [Fact]
    public void A_member_that_was_lost_before_it_could_vote_moves_to_a_silo_that_has_another() =>
        Assert.Equal(["n5 D>B SiloAway"], new Reported("ABCD", "AABCD") { Away = "D", Joining = "D" }.PlanAfter(Long));

    [Fact]
    public void A_founder_whose_silo_no_record_names_is_replaced_after_the_stated_time()
    {
        (ClusterView view, Keeper keeper) = (ViewWithoutThirdFounder(silo: null), new(new KeeperOptions()));

        Assert.Empty(keeper.Plan(view, TimeSpan.Zero).Repairs);
        Assert.Equal([(NodeId.Of(3), "D")], keeper.Plan(view, Long).Repairs.Select(static repair => (repair.Node, repair.To)));
    }

    /// <summary>A new group would get a home there, and run with two copies although the third silo was only slow to start.</summary>
    [Theory]
    [InlineData(null)]
    [InlineData("C")]
    public void The_silo_of_a_founder_is_reported_as_away_only_if_it_has_a_name(string? silo) =>
        Assert.Equal(silo is null ? [] : [silo], new Keeper(new KeeperOptions()).Plan(ViewWithoutThirdFounder(silo), Long).AwayFor.Keys);

    /// <param name="silo">Where the leader believes it to be.</param>
    private static ClusterView ViewWithoutThirdFounder(string? silo)
    {
        (NodeId a, NodeId b, NodeId c) = (NodeId.Of(1), NodeId.Of(2), NodeId.Of(3));
        NodeReport follower = new(ClusterView.Founders, b, IsRunning: true, Term: 1) { Membership = Membership.Of(a, b, c), IsSettled = true };
        NodeReport leader = follower with { Id = a, Followers = [new(b, null, false, false), new(c, silo, true, false)] };
        SiloReport[] reports = [new(new("A"), [leader]), new(new("B"), [follower]), new(new("D"), []) { CanTakeSeat = true }];
        return new ClusterView([ClusterView.Founders], ["A", "B", "D"], reports, KeeperReport.None);
    }
}
