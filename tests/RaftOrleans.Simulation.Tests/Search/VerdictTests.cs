using System.Text;
using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

/// <summary>Every run of a search ends with a verdict.</summary>
public sealed class VerdictTests
{
    private static readonly SearchPlan Calm = SearchPlan.Draw(1) with { Nodes = 3, Faults = FaultKinds.None, HasStuckDisk = false };

    [Fact]
    public void An_exception_of_any_type_is_a_violation_that_can_be_shrunk()
    {
        SearchPlan small = Shrinker.Shrink(Calm, null, 10, null, static (plan, _) => SearchRun.Execute(plan, new Throws()));

        Violation violation = SearchRun.Execute(small, new Throws()).Violations[0];
        Assert.Equal(SafetyProperty.NodeIntegrity, violation.Property);
        Assert.EndsWith("Throws.MayCommit threw NotSupportedException: no commits", violation.Conflict, StringComparison.Ordinal);
        Assert.True(small.FaultTime < Calm.FaultTime);
    }

    [Fact]
    public void An_interrupt_is_no_verdict() => Assert.Throws<OperationCanceledException>(
        static () => RunWith(static group => group.World.After(TimeSpan.Zero, static () => throw new OperationCanceledException())));

    [Fact]
    public void A_broken_invariant_of_a_node_is_a_violation()
    {
        Violation violation = RunWith(static group => group.Stepped += static (node, _) =>
        {
            if (node.Role == Role.Leader)
            {
                node.Peers[0].Contacted(TimeSpan.Zero, round: long.MaxValue);
            }
        });

        Assert.Equal(SafetyProperty.NodeIntegrity, violation.Property);
        Assert.Contains("has broken an invariant", violation.Conflict, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "it has more, which is a flood")]
    [InlineData(3, "wait, which is a flood")]
    public void A_flood_of_events_is_a_violation(int successors, string conflict)
    {
        Violation violation = RunWith(group => Spread(group.World, successors));

        Assert.Equal(SafetyProperty.Liveness, violation.Property);
        Assert.EndsWith(conflict, violation.Conflict, StringComparison.Ordinal);
    }

    /// <summary>A wiped node gets 2,000 entries in pairs, and its leader sends the window again whenever a pair is overtaken.</summary>
    [Fact]
    [Tier(Tier.Gate)]
    public void A_long_repair_over_a_link_that_reorders_is_no_flood()
    {
        SearchResult result = SearchRun.Execute(new SwarmSearchOptions().PlanOf(1_029_283));

        Assert.Empty(result.Violations);
        Assert.InRange(result.Events, 400_000, long.MaxValue);
    }

    [Fact]
    public void An_exception_in_an_event_of_a_library_run_is_a_violation()
    {
        ApplicationPlan plan = ApplicationCatalog.Draw(1, ApplicationCatalog.All[0]);

        Violation violation = Assert.Single(ApplicationWorld.Execute(plan, null, new FailingLog()).Violations);
        Assert.Equal("no exception", violation.Fact);
    }

    private static Violation RunWith(Action<SimulatedGroup> tamper) =>
        SearchRun.Execute(Calm, null, new SearchObserver { AtBegin = tamper }).Violations[0];

    private static void Spread(World world, int successors)
    {
        for (int i = 0; i < successors; i++)
        {
            world.After(TimeSpan.Zero, () => Spread(world, successors));
        }
    }

    private sealed class Throws : SafetyRules
    {
        public override bool MayCommit(long entryTerm, long currentTerm) => throw new NotSupportedException("no commits");
    }

    /// <summary>Throws inside the first delivery of a message.</summary>
    private sealed class FailingLog : StringWriter
    {
        public override void Write(StringBuilder? value)
        {
            if (value?.ToString().Contains(" receive ", StringComparison.Ordinal) == true)
            {
                throw new NotSupportedException("no deliveries");
            }
        }
    }
}
