using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Simulation.Tests.Copies;

namespace RaftOrleans.Simulation.Tests.Cluster;

public sealed class ClusterHealthTests
{
    [Theory]
    [InlineData("ABC", "ABC", ClusterHealth.Healthy, 1, true)]
    [InlineData("ABCDE", "ABCDE", ClusterHealth.Healthy, 2, true)]
    [InlineData("ABC", "AABBC", ClusterHealth.Healthy, 1, true)]
    [InlineData("ABC", "AAB", ClusterHealth.Degraded, 0, false)]
    [InlineData("ABC", "A", ClusterHealth.Degraded, 0, true)]
    [InlineData("A", "AAA", ClusterHealth.Healthy, 0, true)]
    [InlineData("AB", "AAB", ClusterHealth.Healthy, 0, true)]
    public void Health_counts_the_silos_that_a_group_can_lose(string silos, string homes, ClusterHealth health, int losses, bool mayStop)
    {
        ClusterReport report = new Reported(silos, homes).View.Report;

        Assert.Equal((health, losses, mayStop), (report.Health, report.LossesSurvived, report.MayStopSilo));
    }

    [Theory]
    [InlineData("C", "", "", "", "n3 on silo 'C' is away with its silo")]
    [InlineData("", "C", "", "", "n3 on silo 'C' is catching up")]
    [InlineData("", "", "C", "", "n3 on silo 'C' has lost its disk")]
    [InlineData("", "", "", "BC", "silo 'B' cannot reach silo 'C'")]
    [InlineData("A", "", "", "", "its nodes are electing a leader")]
    public void A_group_that_cannot_lose_a_silo_degrades_the_cluster_and_holds_a_rollout(string away, string behind, string wiped, string cut, string reason)
    {
        ClusterReport report = new Reported("ABC", "ABC") { Away = away, Behind = behind, Wiped = wiped, Cut = cut }.View.Report;

        Assert.Equal((ClusterHealth.Degraded, 0, false), (report.Health, report.LossesSurvived, report.MayStopSilo));
        Assert.Contains($"group 'group-0': {reason}", report.Summary, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("BC", "", 1)]
    [InlineData("", "C", 0)]
    [InlineData("", "", 0)]
    public void A_cut_link_is_named_with_the_step_that_ends_the_outage_but_a_lost_silo_is_no_cut_link(string cut, string away, int warnings)
    {
        ClusterReport report = new Reported("ABC", "ABC") { Away = away, Cut = cut }.View.Report;

        Assert.Equal(warnings, report.Warnings.Count);
        Assert.All(report.Warnings, static warning => Assert.Matches("silos 'B' and 'C' is cut.*stop one of the two", warning));
    }

    [Theory]
    [InlineData(null, "is catching up, and has 120 of 1300 MiB")]
    [InlineData("it has no room", "is catching up, but it has no room")]
    public void A_refill_says_how_far_it_is_or_why_it_waits(string? lack, string words)
    {
        NodeStatus node = new() { Id = NodeId.Of(1), Health = NodeHealth.Running, Membership = Membership.Of(NodeId.Of(1), NodeId.Of(2)) };
        NodeStatus refilled = node with { Id = NodeId.Of(2), IsBehind = true, SnapshotFailure = lack, Refill = lack is null ? new(120 << 20, 1_300 << 20) : null };
        SiloReport[] reports = [new(new("A"), [NodeReport.Of("g", node with { Role = Role.Leader }, _ => "B")]), new(new("B"), [NodeReport.Of("g", refilled, _ => "A")])];

        Assert.Contains($"n2 on silo 'B' {words}", new ClusterView(["g"], ["A", "B"], reports, KeeperReport.None).Report.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void One_group_without_a_majority_makes_the_cluster_unhealthy_and_is_named_first()
    {
        ClusterReport report = new Reported("ABCDE", "ABD", "CDE", "ABC") { Away = "DE" }.View.Report;

        Assert.Equal(ClusterHealth.Unhealthy, report.Health);
        Assert.Equal([("group-1", false), ("group-0", true)], report.Troubles.Select(static group => (group.Name, group.HasMajority)));
    }

    [Fact]
    public void A_group_without_a_majority_names_the_silos_of_its_missing_nodes()
    {
        ClusterReport report = ViewOfLastFollower(KeeperReport.None).Report;

        Assert.Equal(
            "1 group on 3 silos, no majority in 1 group; group 'g': it has no majority; n1 on silo 'A' is away with its silo; n3 on silo 'C' is away with its silo"
                + "; start silo 'A' or 'C'",
            report.Summary);
        Assert.Equal([("A", false, 1), ("B", true, 1), ("C", false, 1)], report.Silos.Select(static silo => (silo.Name, silo.IsRunning, silo.Nodes)));
    }

    [Fact]
    public void A_silo_that_answers_is_not_named_for_a_node_that_it_does_not_report() => Assert.Equal(
        "it has no majority; n1 on silo 'A' is away with its silo; n3 does not run; start silo 'A'",
        Assert.Single(ViewOfLastFollower(KeeperReport.None, new SiloReport(new("C"), [])).Report.Troubles).Reason);

    [Fact]
    public void A_silent_silo_may_not_go_because_a_follower_believes_the_missing_nodes_to_be_elsewhere() =>
        Assert.False(ViewOfLastFollower(new KeeperReport(new Roster().With("D", SiloMark.Removed))).MayGo("D"));

    /// <summary>A silo is gone, and only the leader has the entry that ends the joint membership with its node.</summary>
    [Fact]
    public void A_membership_counts_only_once_it_is_committed()
    {
        (NodeId a, NodeId b, NodeId gone, NodeId d) = (NodeId.Of(1), NodeId.Of(2), NodeId.Of(3), NodeId.Of(4));
        Membership next = Membership.Of(a, b, d);
        NodeReport follower = new("g", b, IsRunning: true, Term: 1) { Membership = next with { Outgoing = [a, b, gone] } };
        NodeReport leader = follower with
        {
            Id = a,
            Membership = next,
            EarlierMembership = follower.Membership,
            Followers = [new(b, "B", false, false), new(d, "D", false, false)],
        };
        SiloReport[] reports = [new(new("A"), [leader]), new(new("B"), [follower]), new(new("D"), [follower with { Id = d }])];

        ClusterReport report = new ClusterView(["g"], ["A", "B", "D"], reports, KeeperReport.None).Report;

        Assert.Equal((ClusterHealth.Degraded, 0), (report.Health, report.LossesSurvived));
    }

    [Fact]
    public void A_node_with_an_older_disk_is_no_copy_before_its_leader_has_noticed_that() =>
        Assert.Equal(ClusterHealth.Degraded, new Reported("ABC", "ABC") { Unmatched = "C" }.View.Report.Health);

    [Fact]
    public void A_node_that_catches_up_is_no_copy_before_its_disk_has_the_entries()
    {
        TallyGroup test = new();
        SimulatedNode late = test.Followers[0];
        test.Group.Crash(late.Id);
        long index = test.Send().Index;
        test.Send();
        test.Group.Restart(late.Id);
        late.StallDisk(TimeSpan.MaxValue);

        test.Until(() => late.Core!.Log.LastIndex >= index);
        Assert.True(SimulatedStatus.Of(late, test.World.Now).IsBehind);

        late.HealDisk();
        test.Until(() => !SimulatedStatus.Of(late, test.World.Now).IsBehind);
    }

    [Theory]
    [InlineData("C", "", "", false, "silo 'C' to return, or for Raft:ReplaceAfter to pass")]
    [InlineData("BC", "", "", false, "a majority")]
    [InlineData("A", "", "C", false, "a majority")]
    [InlineData("", "B", "C", false, "a majority of current copies without n3")]
    [InlineData("", "", "C", true, "the end of maintenance")]
    [InlineData("", "", "C", false, "its turn")]
    public void Health_names_what_a_repair_waits_for(string away, string behind, string wiped, bool isInMaintenance, string wait)
    {
        Reported cluster = new("ABC", "ABC") { Away = away, Behind = behind, Wiped = wiped, Roster = new Roster { IsInMaintenance = isInMaintenance } };

        Assert.EndsWith($"; its repair waits for {wait}", Assert.Single(cluster.View.Report.Troubles).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_group_that_promotes_its_third_voter_is_not_said_to_share_a_silo()
    {
        (NodeId a, NodeId b, NodeId c) = (NodeId.Of(1), NodeId.Of(2), NodeId.Of(3));
        NodeReport follower = new("g", b, IsRunning: true, Term: 1) { Membership = Membership.Of(a, b, c) };
        NodeReport leader = follower with
        {
            Id = a,
            EarlierMembership = Membership.Of(a, b) with { Joining = [c] },
            Followers = [new(b, "B", false, false), new(c, "C", false, false)],
        };
        SiloReport[] reports = [new(new("A"), [leader]), new(new("B"), [follower]), new(new("C"), [follower with { Id = c }])];

        Assert.Equal("its members are changing", Assert.Single(new ClusterView(["g"], ["A", "B", "C"], reports, KeeperReport.None).Report.Troubles).Reason);
    }

    [Fact]
    public void A_founder_that_does_not_answer_is_not_looked_for_on_the_silo_of_its_predecessor()
    {
        (NodeId a, NodeId before, NodeId c) = (NodeId.Of(1), NodeId.Of(2), NodeId.Of(3));
        NodeReport follower = new(ClusterView.Founders, c, IsRunning: true, Term: 1) { Membership = Membership.Of(a, before.NextIncarnation(), c), IsSettled = true };
        NodeReport leader = follower with { Id = a, Followers = [new(before.NextIncarnation(), null, true, false), new(c, null, false, false)] };
        SiloReport[] reports = [new(new("A"), [leader]), new(new("B"), [follower with { Id = before }]), new(new("C"), [follower])];
        Roster roster = new Roster { Seats = new Roster().Seats.Add("n2", "B") }.With("D", SiloMark.Removed);

        ClusterView view = new([ClusterView.Founders], ["A", "B", "C"], reports, new KeeperReport(roster));

        Assert.Equal(["A", null, "C"], view.Groups[0].Members.Select(static member => member.Silo));
        Assert.False(view.MayGo("D"));
    }

    [Fact]
    public void A_silent_silo_may_not_go_while_another_has_only_claimed_its_seat()
    {
        (NodeId a, NodeId b, NodeId c) = (NodeId.Of(1), NodeId.Of(2), NodeId.Of(3));
        NodeReport follower = new(ClusterView.Founders, c, IsRunning: true, Term: 1) { Membership = Membership.Of(a, b, c), IsSettled = true };
        NodeReport leader = follower with { Id = a, Followers = [new(b, "B", true, false), new(c, "C", false, false)] };
        NodeReport claim = follower with { Id = b.NextIncarnation(), Membership = Membership.None };
        SiloReport[] reports = [new(new("A"), [leader]), new(new("C"), [follower]), new(new("D"), [claim])];

        Assert.False(new ClusterView([ClusterView.Founders], ["A", "B", "C", "D"], reports, new KeeperReport(new Roster().With("B", SiloMark.Removed))).MayGo("B"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_silent_silo_may_go_from_a_group_without_a_leader_only_if_its_removal_is_committed(bool isCommitted)
    {
        (NodeId b, NodeId c, NodeId d) = (NodeId.Of(2), NodeId.Of(3), NodeId.Of(4));
        NodeReport follower = new("g", b, IsRunning: true, Term: 1) { Membership = Membership.Of(b, c, d), IsSettled = isCommitted };
        SiloReport[] reports = [new(new("B"), [follower]), new(new("C"), [follower with { Id = c }]), new(new("D"), [follower with { Id = d }])];

        Assert.Equal(isCommitted, new ClusterView(["g"], ["B", "C", "D"], reports, new KeeperReport(new Roster().With("A", SiloMark.Removed))).MayGo("A"));
    }

    [Theory]
    [InlineData("BC", true, ClusterHealth.Healthy)]
    [InlineData("BC", false, ClusterHealth.Degraded)]
    [InlineData("", true, ClusterHealth.Degraded)]
    public void Workers_without_nodes_leave_a_small_cluster_healthy(string workers, bool isSmall, ClusterHealth health) =>
        Assert.Equal(health, new Reported("ABC", "AAA") { Workers = workers, IsSmall = isSmall }.View.Report.Health);

    [Fact]
    public void A_group_that_shares_a_silo_holds_a_rollout_while_a_drain_has_not_ended()
    {
        ClusterReport report = new Reported("ABC", "AAB", "ABC") { Roster = new Roster().With("C", SiloMark.Drained) }.View.Report;

        Assert.False(report.MayStopSilo);
        Assert.EndsWith("waits for a third silo that takes nodes: start one, or resume a drained one", Assert.Single(report.Troubles).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Five_nodes_allow_a_stop_while_one_is_away()
    {
        ClusterReport report = new Reported("ABCDE", "ABCDE") { Away = "E" }.View.Report;

        Assert.Equal((ClusterHealth.Degraded, 1, true), (report.Health, report.LossesSurvived, report.MayStopSilo));
    }

    [Theory]
    [InlineData("ABD", "", false)]
    [InlineData("ABC", "", true)]
    [InlineData("ABC", "ABC", false)] // No silo can tell where the nodes of the group are.
    public void A_drained_silo_may_go_only_if_no_group_can_need_it(string homes, string away, bool mayGo) =>
        Assert.Equal(mayGo, new Reported("ABCD", homes) { Away = away, Roster = new Roster().With("D", SiloMark.Drained) }.View.MayGo("D"));

    [Theory]
    [InlineData(SiloMark.None, null)]
    [InlineData(SiloMark.Drained, "it is the primary")]
    public void A_silo_whose_process_is_needed_may_not_go_and_a_drain_names_the_reason(SiloMark mark, string? obstacle)
    {
        SiloReport report = new(new SiloTraits("A"), []) { WhyNeeded = "it is the primary" };

        ClusterSilo silo = Assert.Single(new ClusterView([], ["A"], [report], new KeeperReport(new Roster().With("A", mark))).Report.Silos);

        Assert.Equal((false, obstacle), (silo.MayGo, silo.Obstacle));
    }

    /// <summary>Of a group on the silos A, B and C, only the follower on B reports.</summary>
    private static ClusterView ViewOfLastFollower(KeeperReport keeper, params SiloReport[] others)
    {
        NodeStatus follower = new() { Id = NodeId.Of(2), Health = NodeHealth.Running, Membership = Membership.Of(NodeId.Of(1), NodeId.Of(2), NodeId.Of(3)) };
        SiloReport report = new(new("B"), [NodeReport.Of("g", follower, static peer => $"{"ABC"[peer.Number - 1]}") with { IsSettled = true }]);
        return new ClusterView(["g"], ["B"], [report, .. others], keeper);
    }
}
