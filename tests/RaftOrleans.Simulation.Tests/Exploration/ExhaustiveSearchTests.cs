using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

public class ExhaustiveSearchTests
{
    private static readonly ExplorationBounds Small = new() { Terms = 2, Crashes = 0 };

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_small_group_is_explored_to_the_end(int cores)
    {
        ExplorationReport report = ExhaustiveSearch.Run(Small with { Cores = cores });

        Assert.Equal(ExplorationEnding.Exhausted, report.Ending);
        Assert.Null(report.Way);
        Assert.Equal(1_408, report.Progress.States);
        Assert.Equal(new ReachedBounds(Terms: 2, Writes: 1, Crashes: 0, Committed: 3), report.Reached);
    }

    [Fact]
    public void A_search_that_ends_early_says_why()
    {
        ExplorationReport full = ExhaustiveSearch.Run(Small with { MaxStates = 100 });
        Assert.Equal(ExplorationEnding.TooManyStates, full.Ending);
        Assert.InRange(full.Progress.Waiting, 1, 1_000);

        ExplorationReport interrupted = ExhaustiveSearch.Run(Small, null, new CancellationToken(canceled: true));
        Assert.Equal(ExplorationEnding.Interrupted, interrupted.Ending);
    }

    [Theory]
    [Trait("Long", "true")]
    [InlineData(2, 4, 19)]
    [InlineData(11, 3, 13)]
    public void A_known_bug_that_needs_several_terms_is_found(int bug, int terms, int steps) =>
        A_known_bug_is_found_by_a_short_way(bug, terms, writes: 0, crashes: 0, slowDisks: false, SafetyProperty.LeaderCompleteness, steps);

    [Theory]
    [InlineData(3, 1, 0, 1, true, SafetyProperty.Monotonicity, 4)]
    [InlineData(4, 1, 0, 0, true, SafetyProperty.CommittedOnQuorum, 8)]
    [InlineData(5, 1, 0, 0, true, SafetyProperty.CommittedOnQuorum, 8)]
    [InlineData(6, 2, 0, 1, true, SafetyProperty.Monotonicity, 8)]
    [InlineData(10, 1, 0, 0, false, SafetyProperty.CommittedOnQuorum, 7)]
    [InlineData(12, 1, 0, 0, false, SafetyProperty.CommittedOnQuorum, 1)]
    [InlineData(23, 1, 0, 1, false, SafetyProperty.Monotonicity, 2)]
    [InlineData(29, 2, 1, 0, false, SafetyProperty.LogMatching, 8)]
    [InlineData(32, 1, 0, 1, false, SafetyProperty.Monotonicity, 6)]
    [InlineData(37, 2, 0, 1, true, SafetyProperty.Monotonicity, 4)]
    public void A_known_bug_is_found_by_a_short_way(
        int bug, int terms, int writes, int crashes, bool slowDisks, SafetyProperty property, int steps)
    {
        ExplorationReport report = ExhaustiveSearch.Run(new ExplorationBounds
        {
            Terms = terms,
            Writes = writes,
            Crashes = crashes,
            SlowDisks = slowDisks,
            Broken = BrokenRule.Find($"{bug}"),
            MaxStates = 100_000,
        });

        Assert.Contains(bug, Lab.KillTableDocument.Explored);
        Assert.Equal(ExplorationEnding.Violation, report.Ending);
        Assert.NotNull(report.Way);
        Assert.Equal((property, steps), (report.Way.Violation.Property, report.Way.Steps.Count));
        Assert.DoesNotContain(TraceChecker.Check(report.Way.Trace), static problem => problem.Problem.StartsWith("message", StringComparison.Ordinal));
    }

    [Fact]
    public void Two_leaders_of_one_term_need_four_nodes_if_a_vote_counts_twice()
    {
        ExplorationBounds bounds = new() { Terms = 1, Writes = 0, Crashes = 0, Broken = BrokenRule.Find("33") };

        Assert.Equal(ExplorationEnding.Exhausted, ExhaustiveSearch.Run(bounds).Ending);
        Assert.Equal(SafetyProperty.ElectionSafety, ExhaustiveSearch.Run(bounds with { Nodes = 4 }).Way!.Violation.Property);
    }

    [Theory]
    [InlineData(12, 0)]
    [InlineData(23, 1)]
    [InlineData(32, 1)]
    public void A_search_that_leaves_nothing_out_finds_the_same_violation(int bug, int crashes)
    {
        ExplorationBounds bounds = new() { Terms = 1, Writes = 0, Crashes = crashes, Broken = BrokenRule.Find($"{bug}") };

        ExplorationReport quick = ExhaustiveSearch.Run(bounds);
        ExplorationReport full = ExhaustiveSearch.Run(bounds with { IsThorough = true, MergesRenamed = false, AnswersAtOnce = false });

        Assert.Equal(full.Way!.Violation.Property, quick.Way!.Violation.Property);
        Assert.Equal(full.Way.Steps.Count, quick.Way.Steps.Count);
    }
}
