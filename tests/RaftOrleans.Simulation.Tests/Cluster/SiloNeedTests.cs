using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests.Cluster;

/// <summary>Each test lists the silos that must wait with their stop.</summary>
public sealed class SiloNeedTests
{
    [Theory]
    [InlineData("ABC", "ABC", "")]
    [InlineData("ABC", "AAB", "A")]
    [InlineData("AB", "AAB", "")] // No wait can give these two groups a reserve.
    [InlineData("ABC", "A", "")]
    public void A_silo_of_a_complete_group_waits_only_for_a_reserve_that_can_come(string silos, string homes, string needed) =>
        Assert.Equal(needed, Needed(new Reported(silos, homes).View));

    [Theory]
    [InlineData("C", "", "", "", "", "AB")]
    [InlineData("", "C", "", "", "", "AB")]
    [InlineData("", "", "C", "", "", "AB")]
    [InlineData("", "", "", "BC", "", "A")]
    [InlineData("", "", "", "", "C", "AB")]
    [InlineData("", "BC", "", "", "", "A")]
    [InlineData("C", "B", "", "", "", "AB")]
    [InlineData("A", "", "", "", "", "BC")]
    public void The_silos_that_a_majority_needs_wait_but_not_the_one_in_trouble(
        string away, string behind, string wiped, string cut, string stopping, string needed) =>
        Assert.Equal(needed, Needed(
            new Reported("ABCD", "ABC") { Away = away, Behind = behind, Wiped = wiped, Cut = cut, Stopping = stopping }.View));

    [Theory]
    [InlineData("E", "")]
    [InlineData("DE", "ABC")]
    [InlineData("CDE", "")]
    public void Only_the_last_majority_is_kept(string away, string needed) =>
        Assert.Equal(needed, Needed(new Reported("ABCDE", "ABCDE") { Away = away }.View));

    [Fact]
    public void A_learner_cannot_lead_two_voters_that_are_cut_off_from_each_other() =>
        Assert.Equal("A", Needed(new Reported("ABCD", "ABCD") { Learners = "D", Cut = "BC" }.View));

    /// <summary>A silo gets no report across its cut link.</summary>
    [Theory]
    [InlineData("BC", "", "A")]
    [InlineData("BC", "C", "AB")]
    [InlineData("AB", "", "BC")]
    [InlineData("AB", "B", "ABC")] // B has no report of a leader.
    public void One_end_of_a_cut_link_may_stop_if_the_leader_hears_the_other(string cut, string behind, string needed)
    {
        ClusterView whole = new Reported("ABC", "ABC") { Cut = cut, Behind = behind }.View;

        Assert.Equal(needed, string.Concat(whole.Silos.Where(silo =>
            new SiloNeed(Without(whole, whole.ReportOf(silo)!.Unheard), silo).Reason is not null)));
    }

    /// <summary>The leader still calls the node of C current, but B has no report of C.</summary>
    [Theory]
    [InlineData("ABC", "BC", false)]
    [InlineData("ABC", "", true)]
    [InlineData("AB", "BC", true)]
    public void The_word_of_the_leader_counts_only_for_an_active_silo_behind_a_cut_link(string active, string cut, bool waits)
    {
        ClusterView others = new Reported("ABC", "ABC") { Away = "C", Cut = cut }.View;
        ClusterView view = new(["group-0"], [.. active.Select(static silo => $"{silo}")], others.Reports, KeeperReport.None);

        Assert.Equal(waits, new SiloNeed(view, "B").Reason is not null);
    }

    /// <summary>A, D and E do not reach each other. B has no report of C, so it cannot know whom C reaches.</summary>
    [Fact]
    public void A_silo_behind_a_cut_link_does_not_count_as_the_next_leader()
    {
        IEnumerable<SiloReport> reports = new Reported("ABCDE", "ABCDE") { Away = "C", Cut = "ADE" }.View.Reports
            .Select(static report => report.Silo.Name == "B" ? report with { Unheard = ["C"] } : report);
        ClusterView view = new(["group-0"], ["A", "B", "C", "D", "E"], reports, KeeperReport.None);

        Assert.Equal("group 'group-0' needs it for its majority", new SiloNeed(view, "B").Reason);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("B", "it has not reported its nodes in time")]
    public void A_silo_that_hangs_may_stop_if_the_others_serve(string behind, string? reason) =>
        Assert.Equal(reason, new SiloNeed(Without(new Reported("ABC", "ABC") { Behind = behind }.View, ["C"]), "C").Reason);

    [Theory]
    [InlineData(null, null)]
    [InlineData("the list of groups cannot be read", "it has not reported its nodes in time")]
    public void A_silo_that_hangs_does_not_wait_for_a_group_that_is_known_to_be_elsewhere(string? doubt, string? reason)
    {
        ClusterView others = new Reported("ABCDE", "ABC", "ADE") { Away = "CDE" }.View;
        ClusterView view = new(["group-0", "group-1"], ["A", "B", "C"], others.Reports, KeeperReport.None) { Doubt = doubt };

        Assert.Equal(reason, new SiloNeed(view, "C").Reason);
    }

    [Fact]
    public void A_silo_that_hangs_waits_if_it_may_lead_a_group() =>
        Assert.NotNull(new SiloNeed(Without(new Reported("ABC", "CAB").View, ["C"]), "C").Reason);

    [Fact]
    public void The_reason_names_a_silo_that_still_runs_but_is_about_to_stop() => Assert.Equal(
        "group 'group-0' needs it for its majority, and silo 'C' is about to stop",
        new SiloNeed(new Reported("ABC", "ABC") { Stopping = "C" }.View, "A").Reason);

    [Fact]
    public void A_group_without_a_majority_does_not_free_a_silo_that_another_group_needs()
    {
        ClusterView view = new Reported("ABCD", "ACD", "ABC") { Away = "CD" }.View;

        Assert.Equal("group 'group-1' needs it for its majority", new SiloNeed(view, "A").Reason);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("B", false)]
    public void A_silo_that_only_answers_late_may_complete_a_majority(string unheard, bool waits)
    {
        SiloReport own = new Reported("ABC", "ABC").View.ReportOf("A")! with { Unheard = [unheard] };
        ClusterView view = new(["group-0"], ["A", "B"], [own], KeeperReport.None);

        Assert.Equal(waits, new SiloNeed(view, "A").Reason is not null);
        Assert.Equal("it has not reported its nodes in time", new SiloNeed(view, "B").Reason);
    }

    [Theory]
    [InlineData(RepairReason.SiloAway, "", "AF")]
    [InlineData(RepairReason.SiloAway, "F", "")]
    [InlineData(RepairReason.Balance, "", "")]
    public void The_leader_and_the_new_member_wait_for_a_repair_that_advances(RepairReason reason, string wiped, string needed)
    {
        ClusterView before = new Reported("ABCDEF", "ABCDEF") { Away = "E", Joining = "F", Wiped = wiped }.View;
        KeeperReport keeper = KeeperReport.None with { Repairs = [new NodeRepair("group-0", NodeId.Of(5), "E", "F", reason)] };

        Assert.Equal(needed, Needed(new ClusterView(["group-0"], ["A", "B", "C", "D", "F"], before.Reports, keeper)));
    }

    [Theory]
    [InlineData("ABCDF", "AF")]
    [InlineData("ABCD", "")]
    public void A_repair_counts_while_the_new_member_only_answers_late(string active, string needed)
    {
        ClusterView others = new Reported("ABCDEF", "ABCDEF") { Away = "EF", Joining = "F" }.View;
        NodeRepair repair = new("group-0", NodeId.Of(5), "E", "F", RepairReason.SiloAway);
        KeeperReport keeper = KeeperReport.None with { Repairs = [repair] };

        Assert.Equal(needed, Needed(new ClusterView(["group-0"], [.. active.Select(static silo => $"{silo}")], others.Reports, keeper)));
    }

    private static ClusterView Without(ClusterView view, IEnumerable<string> silent) =>
        new(["group-0"], [.. view.Silos], view.Reports.ExceptBy(silent, static report => report.Silo.Name), KeeperReport.None);

    private static string Needed(ClusterView view) => string.Concat(view.Silos.Where(silo => new SiloNeed(view, silo).Reason is not null));
}
