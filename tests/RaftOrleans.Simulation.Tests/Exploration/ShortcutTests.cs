using System.Collections.Immutable;
using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

/// <summary>The search is not told of these bugs, so its shortcuts could hide them.</summary>
[Tier(Tier.Gate)]
public class ShortcutTests
{
    private static readonly ExplorationBounds Small = new() { Terms = 2, Writes = 0, Crashes = 0, MaxStates = 20_000 };

    [Theory]
    [InlineData(3, 0, 0)]
    [InlineData(2, 1, 1)]
    public void The_shortcuts_are_right_for_the_real_node(int terms, int writes, int crashes)
    {
        ExplorationReport report = ExhaustiveSearch.Run(Small with { Terms = terms, Writes = writes, Crashes = crashes });

        Assert.Null(report.Doubt);
        Assert.Equal(ExplorationEnding.Exhausted, report.Ending);
    }

    [Fact]
    public void A_node_that_counts_a_skipped_message_is_searched_without_skipping()
    {
        ExplorationReport report = ExhaustiveSearch.Run(Small with { Terms = 3, Rules = new CountsOldReplies() });

        Assert.Equal(SearchShortcut.Detours, report.Doubt?.Shortcut);
        Assert.True(report.Bounds.IsThorough);
    }

    [Fact]
    public void A_node_that_favors_a_name_is_searched_under_all_names()
    {
        ExplorationReport report = ExhaustiveSearch.Run(Small with { Terms = 1, Rules = new DislikesThirdNode() });

        Assert.Equal(SearchShortcut.Renaming, report.Doubt?.Shortcut);
        Assert.False(report.Bounds.MergesRenamed);
    }

    [Fact]
    public void A_node_that_depends_on_more_than_its_content_gets_no_proof()
    {
        ExplorationReport report = ExhaustiveSearch.Run(Small with { Terms = 1, IsThorough = true, Rules = new GrowsTired() });

        Assert.Equal(ExplorationEnding.Inconclusive, report.Ending);
        Assert.Equal(SearchShortcut.Content, report.Doubt?.Shortcut);
    }

    private sealed class CountsOldReplies : SafetyRules
    {
        public override bool CountsReply(long replyTerm, long currentTerm) => true;
    }

    private sealed class DislikesThirdNode : SafetyRules
    {
        public override bool CountsItself(ImmutableArray<NodeId> voters, NodeId self) => self.Number != 3;
    }

    private sealed class GrowsTired : SafetyRules
    {
        private int _asked;

        public override bool IsUpToDate(LogPosition candidate, LogPosition voter) => ++_asked < 5 && base.IsUpToDate(candidate, voter);
    }
}
