using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests.Cluster;

/// <summary>Some silos lack the state machine of the groups.</summary>
public sealed class GroupHostsTests
{
    private const string Remedy = "register the state machine 'Tally' on silo 'C'";

    private static readonly TimeSpan Long = new KeeperOptions().ReplaceAfter;

    [Theory]
    [InlineData("AC", "AAA", "", null)]
    [InlineData("ABC", "AAB", "", null)]
    [InlineData("ABCD", "AAB", "", "n2 A>D SharedSilo")]
    [InlineData("ABCD", "ABD", "D", null)]
    [InlineData("ABCDE", "ABD", "D", "n3 D>E SiloAway")]
    [InlineData("ABCD", "ABC", "", "n3 C>D Drain")]
    public void No_node_goes_to_a_silo_that_lacks_its_class_or_stays_there(string silos, string homes, string away, string? move) =>
        Assert.Equal(move, new Reported(silos, homes) { Lacking = "C", Away = away }.PlanAfter(Long).SingleOrDefault());

    [Theory]
    [InlineData("", "n3 D>C SiloAway")]
    [InlineData("C", "n3 D>E SiloAway")]
    public void A_silo_on_which_a_new_node_has_failed_is_passed_over(string failed, string move) =>
        Assert.Equal([move], new Reported("ABCDE", "ABD") { Failed = failed, Away = "D" }.PlanAfter(Long));

    [Theory]
    [InlineData("AC", "AAA", "", ClusterHealth.Healthy)]
    [InlineData("ABC", "AAB", "", ClusterHealth.Degraded)]
    [InlineData("ABCD", "ABD", "D", ClusterHealth.Degraded)]
    public void Health_names_the_remedy_and_a_rollout_waits_only_for_a_lost_silo(
        string silos, string homes, string away, ClusterHealth health)
    {
        ClusterReport report = new Reported(silos, homes) { Lacking = "C", Away = away }.View.Report;

        Assert.Equal((health, away == ""), (report.Health, report.MayStopSilo));
        Assert.Equal(2, report.Summary.Split(Remedy).Length);
    }

    [Fact]
    public void A_silo_without_the_class_is_no_problem_beside_enough_others()
    {
        ClusterReport report = new Reported("ABCD", "ABD") { Lacking = "C" }.View.Report;

        Assert.Equal(ClusterHealth.Healthy, report.Health);
        Assert.DoesNotContain("register", report.Summary, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ABC", "ABC", "C", false)]
    [InlineData("ABC", "AABBC", "C", false)]
    [InlineData("ABC", "ABC", "BC", true)]
    [InlineData("ABC", "ABC", "ABC", true)]
    [InlineData("ABCDE", "ABCDE", "CDE", true)]
    [InlineData("A", "AAA", "A", true)]
    public void No_step_of_a_rollback_waits_for_the_class(string silos, string homes, string lacking, bool isWithdrawn)
    {
        ClusterView view = new Reported(silos, homes) { Lacking = lacking }.View;

        Assert.Equal((ClusterHealth.Degraded, true), (view.Report.Health, view.Report.MayStopSilo));
        Assert.Equal(isWithdrawn ? ["group-0"] : [], view.Report.WithdrawnGroups);
        Assert.All(view.Report.Silos, silo => Assert.Equal((null, false), (new SiloNeed(view, silo.Name).Reason, silo.HoldsRollout)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_rollout_waits_until_a_node_has_moved_to_a_third_silo_with_its_class_unless_maintenance_is_on(bool isInMaintenance)
    {
        Reported cluster = new("ABCD", "ABC") { Lacking = "C", Roster = new Roster { IsInMaintenance = isInMaintenance } };

        Assert.Equal(isInMaintenance, cluster.View.Report.MayStopSilo);
    }

    [Theory]
    [InlineData("C", "AB", false)]
    [InlineData("C", "B", false)]
    [InlineData("BC", "A", true)]
    [InlineData("CD", "AB", true)]
    public void A_group_is_not_withdrawn_while_a_silo_has_its_class_and_the_return_of_others_may_give_it_a_majority(
        string lacking, string away, bool isWithdrawn)
    {
        ClusterReport report = new Reported("ABCD", "ABC") { Lacking = lacking, Away = away }.View.Report;

        Assert.Equal((isWithdrawn, !isWithdrawn), (report.WithdrawnGroups.Count > 0, report.Health == ClusterHealth.Unhealthy));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("C", false)]
    public void A_withdrawn_group_holds_up_neither_the_version_nor_the_drain_of_another_silo_once_all_its_nodes_report(
        string away, bool isKnown)
    {
        ClusterView view = new Reported("ABCD", "ABC") { Lacking = "ABCD", Away = away }.View;

        Assert.Equal(isKnown, VersionGate.FindCommon(view, GateRules.Correct).Obstacle is null);
        Assert.Equal((true, !isKnown), (view.Groups[0].MayNeed("A"), view.Groups[0].MayNeed("D")));
    }
}
