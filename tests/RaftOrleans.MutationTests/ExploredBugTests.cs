using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.MutationTests;

public sealed class ExploredBugTests
{
    [Theory]
    [InlineData(2, 4, 0, 0, false, SafetyProperty.LeaderCompleteness, 19)]
    [InlineData(3, 1, 0, 1, true, SafetyProperty.Monotonicity, 4)]
    [InlineData(4, 1, 0, 0, true, SafetyProperty.CommittedOnQuorum, 8)]
    [InlineData(5, 1, 0, 0, true, SafetyProperty.CommittedOnQuorum, 8)]
    [InlineData(6, 2, 0, 1, true, SafetyProperty.Monotonicity, 8)]
    [InlineData(10, 1, 0, 0, false, SafetyProperty.CommittedOnQuorum, 7)]
    [InlineData(11, 3, 0, 0, false, SafetyProperty.LeaderCompleteness, 13)]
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

        Assert.Contains(bug, KillTableDocument.Explored);
        Assert.Equal(ExplorationEnding.Violation, report.Ending);
        Assert.NotNull(report.Way);
        Assert.Equal((property, steps), (report.Way.Violation.Property, report.Way.Steps.Count));
        Assert.DoesNotContain(TraceChecker.Check(report.Way.Trace), static problem => problem.Problem.StartsWith("message", StringComparison.Ordinal));
    }
}
