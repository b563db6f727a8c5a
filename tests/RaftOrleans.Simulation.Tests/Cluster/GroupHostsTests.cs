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
    public void A_silo_that_reports_no_classes_is_tried_and_then_passed_over(string failed, string move) =>
        Assert.Equal([move], new Reported("ABCDE", "ABD") { Earlier = "C", Failed = failed, Away = "D" }.PlanAfter(Long));

    [Fact]
    public void The_control_of_an_earlier_program_gets_no_reason_for_which_it_would_replace_a_working_node_in_place() =>
        Assert.Equal(["n3 A>C SharedZone"], new Reported("AC", "AAA") { Earlier = "C" }.PlanAfter(Long));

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
    public void Health_names_the_silo_of_an_earlier_program_on_which_a_new_node_has_failed()
    {
        ClusterReport report = new Reported("ABC", "AAB") { Earlier = "C", Failed = "C" }.View.Report;

        Assert.True(report.MayStopSilo);
        Assert.Contains($"{Remedy}, or read the log there", report.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void A_silo_without_the_class_is_no_problem_beside_enough_others()
    {
        ClusterReport report = new Reported("ABCD", "ABD") { Lacking = "C" }.View.Report;

        Assert.Equal(ClusterHealth.Healthy, report.Health);
        Assert.DoesNotContain("register", report.Summary, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Tally", "ABC", "A")]
    [InlineData("Tally", "BC", "B")]
    [InlineData(StateMachineRegistry.Documents, "ABC", "ABC")]
    public void A_new_group_goes_to_the_silos_that_surely_have_its_class(string machine, string hosts, string chosen)
    {
        SiloTraits[] traits = [new("A") { Machines = ["Tally"] }, new("B"), new("C") { Machines = [] }];

        HostList surest = new HostList([.. hosts.Select(static silo => $"{silo}")], traits).Surest(machine, KeeperRules.Correct);

        Assert.Equal(chosen, string.Concat(surest.Names));
    }
}
