using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

[Tier(Tier.Gate)]
public sealed class MoveTests
{
    private static IEnumerable<SearchPlan> Plans => Enumerable.Range(1, 2_000).Select(static seed => new SwarmSearchOptions().PlanOf(seed));

    [Fact]
    public void The_real_node_survives_the_moves() =>
        Assert.Empty(
            SwarmSearch.Run(new SwarmSearchOptions { FirstSeed = LongTests.Seed, Runs = LongTests.Count(150, 2_000, 50_000) }).Failures);

    [Theory]
    [InlineData(5_586)] // A deposed leader takes the new voters for strangers.
    [InlineData(20_546)] // Many clients share a pipeline of one entry.
    [InlineData(32_307_081)] // A client pauses 2 s after each wrong node, and elections take 30 ms.
    [InlineData(34_448_949)] // A sole voter writes 23,000 entries, and its learner takes one in each round trip.
    [InlineData(37_177_096)] // A leader by transfer votes while its promise to the former leader would last.
    [InlineData(38_063_480)] // A node asks for PreVotes in the turn in which it installs a snapshot.
    public void A_correct_node_is_not_blamed_for_the_moves(long seed) =>
        Assert.Empty(SearchRun.Execute(new SwarmSearchOptions().PlanOf(seed)).Violations);

    [Fact]
    public void Some_changes_replace_all_voters() => Assert.Contains(PlansWith(SearchMoves.AnyMembers), static plan =>
    {
        bool isReplaced = false;
        Run(plan, (node, _) =>
            isReplaced |= node.Membership is { Outgoing.Length: > 1 } joint && !joint.Voters.Intersect(joint.Outgoing).Any());
        return isReplaced;
    });

    [Fact]
    public void An_aimed_fault_hits_a_run_without_scheduled_ones()
    {
        SearchPlan plan =
            SearchPlan.Draw(1) with { Nodes = 3, Faults = FaultKinds.None, HasStuckDisk = false, FaultTime = TimeSpan.FromSeconds(9) };
        plan = plan with { LeaseReads = 1, Options = plan.Options with { Leases = true, LeaderStickiness = true } };

        Assert.DoesNotContain(" crash\n", EventsOf(plan), StringComparison.Ordinal);
        Assert.Contains(" crash\n", EventsOf(plan with { Moves = SearchMoves.Aimed }), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_needs_all_voters_fails_only_where_a_minority_stays_away()
    {
        SearchPlan plan = SearchPlan.Draw(1) with { Nodes = 3, Faults = FaultKinds.None, HasStuckDisk = false };
        Assert.Empty(SearchRun.Execute(plan, new NeedsAll()).Violations);

        Violation violation = Assert.Single(SearchRun.Execute(plan with { Moves = SearchMoves.Majority }, new NeedsAll()).Violations);
        Assert.Equal(SafetyProperty.Liveness, violation.Property);
        Assert.Contains("the majority has not answered", violation.Conflict, StringComparison.Ordinal);
    }

    [Fact]
    public void Some_runs_have_long_logs() =>
        Assert.Contains(Plans.Where(static plan => plan.Clients > 5).Take(10), static plan => SearchRun.Execute(plan).Committed > 2_000);

    [Fact]
    public void A_saved_run_keeps_its_moves()
    {
        SearchResult result = SearchRun.Execute(PlansWith(SearchMoves.AnyMembers | SearchMoves.Aimed).First());

        FailingRun saved = FailingRun.Parse(FailingRun.Of(result, null).ToJson());
        Assert.Equal((result.Plan.Moves, result.EventHash), (saved.Plan.Moves, saved.Repeat().EventHash));
    }

    private static IEnumerable<SearchPlan> PlansWith(SearchMoves moves) => Plans.Where(plan => plan.Moves.HasFlag(moves)).Take(100);

    private static void Run(SearchPlan plan, Action<RaftNode, NodeOutput> watch) =>
        SearchRun.Execute(plan, null, new SearchObserver { AtBegin = group => group.Stepped += watch });

    private static string EventsOf(SearchPlan plan)
    {
        StringWriter text = new();
        SearchRun.Execute(plan, text: text);
        return text.ToString();
    }

    private sealed class NeedsAll : SafetyRules
    {
        public override int Quorum(int voters) => voters;
    }
}
