namespace RaftOrleans.Simulation.Tests.Cluster;

/// <summary>Silo B stops in order.</summary>
public sealed class StopPlanTests
{
    private const string Takes = "its stop takes the majority of 2 groups until it returns";

    [Theory]
    [InlineData("ABC", "ABC", "", "", false, null)]
    [InlineData("AB", "AAB", "", "", true, null)]
    [InlineData("AB", "BBA", "", "", true, "n2 B>A")]
    [InlineData("ABC", "ABC", "C", "", true, "n3 C>A")]
    [InlineData("ABC", "ABC", "", "C", true, "n2 B>A")]
    [InlineData("ABCD", "ABC", "C", "", false, "n3 C>D")]
    [InlineData("ABC", "B", "", "", false, "n1 B>A")]
    [InlineData("ABC", "ABC", "", "AC", true, null)]
    public void A_node_moves_only_if_the_silos_that_stay_need_it(
        string silos, string homes, string away, string stopping, bool isSmall, string? move)
    {
        StopPlan plan = new(new Reported(silos, homes) { Away = away, Stopping = stopping, IsSmall = isSmall }.View, "B");

        Assert.Equal(move, plan.Moves.Select(static one => $"{one.Node} {one.From}>{one.To}").SingleOrDefault());
        Assert.Equal((move is null ? 0 : 1, null), (plan.Awaited, plan.Warning));
    }

    [Fact]
    public void One_disk_gets_no_majority_where_the_operator_wants_three_silos()
    {
        StopPlan plan = new(new Reported("ABC", "ABC") { Away = "C" }.View, "B");

        Assert.Empty(plan.Moves);
        Assert.EndsWith("start another silo that holds nodes first", plan.Warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("B", 0)]
    [InlineData("AB", 1)]
    public void When_the_founders_stop_only_another_founder_gets_a_majority(string founders, int moves)
    {
        StopPlan plan = new(new Reported("AB", founders, "BBA") { HasFounders = true, IsSmall = true }.View, "B");

        Assert.Equal((moves, moves == 0), (plan.Moves.Count, plan.RisksData));
    }

    [Theory]
    [InlineData(true, false, 0, $"{Takes}; to avoid that, list three silos in Raft:Members and start them")]
    [InlineData(false, true, 0, $"{Takes}; end the maintenance first, so that nodes can move")]
    [InlineData(false, false, 1 << 30, "its stop may end before the majority of 2 groups has moved; drain it first")]
    [InlineData(false, false, 0, null)]
    public void The_report_says_beforehand_what_a_stop_cannot_keep(bool hasFounders, bool isInMaintenance, long bytes, string? warning)
    {
        Roster roster = new() { IsInMaintenance = isInMaintenance };
        Reported cluster = new("AB", "B", "BBA") { HasFounders = hasFounders, IsSmall = true, Roster = roster, StateBytes = bytes };

        Assert.Equal([null, warning], cluster.View.Report.Silos.Select(static silo => silo.StopWarning));
    }

    [Fact]
    public void Maintenance_is_named_first_if_two_founders_could_hand_over()
    {
        Roster roster = new() { IsInMaintenance = true };
        StopPlan plan = new(new Reported("AB", "AB", "BBA") { HasFounders = true, IsSmall = true, Roster = roster }.View, "B");

        Assert.EndsWith("end the maintenance first, so that nodes can move", plan.Warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "", "", "D")]
    [InlineData("D", "", "", "A")]
    [InlineData("", "D", "", "A")]
    [InlineData("", "", "D", "A")]
    [InlineData("", "", "AD", "D")]
    public void The_target_is_the_silo_that_is_likeliest_to_work(string lacking, string failed, string warned, string target)
    {
        Reported cluster = new("ABCD", "ABC")
        {
            Away = "C",
            IsSmall = true,
            Lacking = lacking,
            Failed = failed,
            Warned = warned,
        };

        Assert.Equal(target, Assert.Single(new StopPlan(cluster.View, "B").Moves).To);
    }

    [Fact]
    public void A_target_that_fails_is_followed_by_the_next_until_each_has_failed_three_times()
    {
        ClusterView view = new Reported("ABCD", "ABC") { Away = "C", IsSmall = true }.View;
        (MoveFailures failures, string targets) = (new(), "");

        while (new StopPlan(view, "B", failures).Moves is [var move] && targets.Length < 10)
        {
            failures.NoteAbandoned(move);
            targets += move.To;
        }

        Assert.Equal("DADADA", targets);
        Assert.Contains("the log of silo 'A'", new StopPlan(view, "B", failures).Warning, StringComparison.Ordinal);
    }

    [Fact]
    public void The_warning_names_the_class_that_the_only_other_silo_lacks()
    {
        StopPlan plan = new(new Reported("AB", "BBB") { IsSmall = true, Lacking = "A" }.View, "B");

        Assert.Equal((0, true), (plan.Awaited, plan.RisksData));
        Assert.Contains("register the state machine 'Tally' on silo 'A'", plan.Warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("C", true)]
    public void The_only_founder_is_needed_where_journals_are_loaded(string journals, bool isNeeded)
    {
        StopPlan plan = new(new Reported("ABC", "B", "ABC") { HasFounders = true, IsSmall = true, Journals = journals }.View, "B");

        Assert.Equal((isNeeded, isNeeded), (plan.RisksData, plan.Warning!.Contains("no journal", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_lone_silo_leaves_nothing_behind_to_warn_of() =>
        Assert.Null(Assert.Single(new Reported("B", "B", "BBB") { HasFounders = true }.View.Report.Silos).StopWarning);
}
