using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

[Tier(Tier.Gate)]
public class ExhaustiveSearchTests
{
    private static readonly ExplorationBounds Small = new() { Terms = 2, Crashes = 0 };

    [Theory]
    [Tier(Tier.Gate)]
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
