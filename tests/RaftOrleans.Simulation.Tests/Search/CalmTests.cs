using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

/// <summary>A healed group keeps the bounds of its costs, and each bound can be passed.</summary>
public sealed class CalmTests
{
    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);

    private static readonly SearchPlan Plan = SearchPlan.Draw(1) with
    {
        Nodes = 3,
        Options = RaftOptions.Default,
        World = WorldOptions.Default,
        Faults = FaultKinds.None,
        FaultTime = TimeSpan.FromMilliseconds(400),
        HasStuckDisk = false,
        LeaseReads = 0,
        Moves = SearchMoves.Calm,
    };

    [Fact]
    public void The_bounds_follow_from_the_options_and_the_logs()
    {
        RaftOptions options =
            new() { HeartbeatInterval = 50 * Millisecond, LeaseDriftBound = 1, MaxInflightMessages = 4, MaxEntriesPerMessage = 2 };
        CostBounds bounds = new(options, latency: 2 * Millisecond, sync: Millisecond, peers: 2);

        // A round takes 2 * 2 + 3 * 1 ms. Each peer may get one heartbeat, and reply to that and to an earlier one.
        Assert.Equal(new CostBound(4 * Millisecond, 0, 4 + 6, 0), bounds.Read());
        Assert.Equal(new CostBound(21 * Millisecond, 0, 40 + 6, 200), bounds.Writes(count: 10, bytes: 10));

        // Two heartbeats, three rounds for probes, and two for 16 entries in windows of 8.
        Assert.Equal(135 * Millisecond, bounds.Repair(entries: 16, bytes: 10, snapshot: 0).Time);
    }

    [Fact]
    public void The_real_node_keeps_every_bound()
    {
        long calmWrites = Run(static _ => { }).Committed - SearchRun.Execute(Plan with { Moves = SearchMoves.None }).Committed;

        // One before the follower's read, one alone, a burst, those that a follower misses, and the entries of two further leaders.
        Assert.Equal(1 + 1 + 24 + 24 + 2, calmWrites);
        Assert.Empty(Run(static _ => { }).Violations);
    }

    [Fact]
    public void A_slow_answer_passes_the_time() => AssertCosts("a read at the leader may take 4 ms", static group =>
    {
        foreach (SimulatedLink link in group.Links)
        {
            link.Carrier = static _ => 3 * Millisecond;
        }
    });

    [Fact]
    public void Heartbeats_that_are_sent_three_times_pass_the_messages() =>
        AssertCosts("a rest of two election timeouts may take 58 messages", Repeats(static append => append.Entries.IsEmpty));

    /// <summary>
    /// The command has 12 bytes. The rules stop real repetitions and elections earlier, so these two tests change the counts.
    /// </summary>
    [Fact]
    public void More_than_one_copy_for_each_follower_passes_the_bytes() => AssertCosts("a write may take 24 bytes", static group =>
        group.Stepped += (_, output) => group.Costs += new GroupCosts { Bytes = output.Applied.Count });

    [Fact]
    public void An_election_without_a_fault_passes_the_terms() => AssertCosts("a read at the leader may take 0 new terms", static group =>
        group.Stepped += (_, output) => group.Costs += new GroupCosts { Terms = output.Reads.Count });

    [Fact]
    public void A_group_that_gets_stuck_between_the_tasks_is_not_passed()
    {
        SearchResult result = Run(static group => group.Stepped += (_, output) =>
        {
            // The only crash of this run is that of the follower which is to be repaired.
            if (group.Nodes.Any(static node => node.Process == ProcessState.Crashed) && group.World.Now > Plan.FaultTime)
            {
                output.Proposals.Clear();
            }
        });

        Violation violation = Assert.Single(result.Violations);
        Assert.Equal((SafetyProperty.Liveness, "a write is never applied"), (violation.Property, violation.Conflict));
    }

    /// <summary>Its snapshot has 535 pieces, and a heartbeat comes before the answer to each.</summary>
    [Fact]
    public void Heartbeats_that_are_shorter_than_a_round_trip_may_repeat_a_piece_twice()
    {
        SearchPlan plan = new SwarmSearchOptions().PlanOf(163_428);

        Assert.True(plan.Options.HeartbeatInterval < 2 * plan.World.LatencyMin && plan.Moves.HasFlag(SearchMoves.Calm));
        Assert.Empty(SearchRun.Execute(plan).Violations);
    }

    /// <summary>When its faults end, the removed n4 still leads an old term.</summary>
    [Fact]
    public void A_removed_node_need_not_follow_the_leader()
    {
        SearchPlan plan = new SwarmSearchOptions().PlanOf(1_049_787);

        Assert.True(plan.Faults.HasFlag(FaultKinds.MembershipChanges) && plan.Moves.HasFlag(SearchMoves.Calm));
        Assert.Empty(SearchRun.Execute(plan).Violations);
    }

    [Fact]
    public void A_node_of_the_user_may_cost_anything()
    {
        SimulatedGroupSettings settings = new() { Guest = static _ => new BuiltInNode(), StateMachine = static () => new GuestStore() };

        Assert.False(CalmCheck.Fits(new World(1).CreateGroup(settings)));
    }

    /// <summary>
    /// A change that makes the node more costly moves a sum, even if it breaks no rule. So does one that makes the search tamer.
    /// </summary>
    [Fact]
    [Tier(Tier.Gate)]
    public void The_sums_of_a_search_stay_within_a_tenth()
    {
        GroupCosts sums = SwarmSearch.Run(new SwarmSearchOptions { Runs = 500 }).Coverage.Costs;

        AssertNear(6_300, sums.Terms);
        AssertNear(1_060_000, sums.Messages);
        AssertNear(4_500_000, sums.Bytes);
        AssertNear(12_500, sums.Refusals);
        AssertNear(128, sums.FailedTransfers);

        static void AssertNear(long usual, long found) => Assert.InRange(found, usual * 0.9, usual * 1.1);
    }

    private static SearchResult Run(Action<SimulatedGroup> tamper) =>
        SearchRun.Execute(Plan, null, new SearchObserver { AtBegin = tamper });

    private static Action<SimulatedGroup> Repeats(Func<AppendEntries, bool> isRepeated) => group => group.Stepped += (_, output) =>
    {
        AppendEntries[] copies = [.. output.Messages.OfType<AppendEntries>().Where(isRepeated)];
        output.Messages.AddRange([.. copies, .. copies]);
    };

    private static void AssertCosts(string bound, Action<SimulatedGroup> tamper)
    {
        Violation violation = Assert.Single(Run(tamper).Violations);

        Assert.Equal((SafetyProperty.Cost, $"without faults, {bound}"), (violation.Property, violation.Fact));
    }
}
