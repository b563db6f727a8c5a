using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

/// <summary>What a healed group owes without a write, beside removed nodes, and when its leader fails.</summary>
public sealed class RecoveryTests
{
    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);

    private static readonly SearchPlan Plain = SearchPlan.Draw(1) with
    {
        Nodes = 3,
        Options = RaftOptions.Default,
        World = WorldOptions.Default,
        Faults = FaultKinds.None,
        FaultTime = TimeSpan.FromSeconds(2),
        HasStuckDisk = false,
        LeaseReads = 0,
    };

    private static readonly SearchPlan Calm = Plain with { FaultTime = 400 * Millisecond, Moves = SearchMoves.Calm };

    [Fact]
    public void A_leader_that_sends_snapshots_only_beside_writes_fails_only_without_clients()
    {
        SearchPlan plan = Plain with { Options = Plain.Options with { SnapshotTrailing = 0 } };
        IEnumerable<SearchPlan> plans = Enumerable.Range(1, 6).Select(seed => plan with { Seed = seed });

        Assert.All(plans, static one => Assert.Empty(Run(one, SendNoSnapshotOfWholeLog).Violations));
        Assert.Contains(
            plans.SelectMany(static one => Run(one with { Moves = SearchMoves.Idle }, SendNoSnapshotOfWholeLog).Violations),
            static violation => violation.Conflict.StartsWith("without a write, the nodes have not", StringComparison.Ordinal));

        static void SendNoSnapshotOfWholeLog(SimulatedGroup group) => group.Stepped += static (node, output) =>
            output.Messages.RemoveAll(sent => sent is InstallSnapshot && node.Log.Base == node.Log.Last);
    }

    [Fact]
    public void A_client_of_an_idle_group_does_not_repeat_the_command_of_its_session()
    {
        SearchPlan plan = Plain with { Moves = SearchMoves.Idle, Sessions = 1, Reads = 0 };
        SearchWorld run = SearchWorld.Begin(plan, null, new SearchObserver());
        run.World.At(plan.FaultTime / 2, () => run.Group.Members.ToList().ForEach(run.Group.Crash));
        run.World.RunUntil(plan.FaultTime);
        int writes = 0;
        run.Group.Stepped += (_, output) => writes += output.Proposals.Count;

        run.World.RunUntil(3 * plan.FaultTime);

        Assert.Equal((0, true), (writes, run.Group.Leader is not null));
    }

    [Fact]
    public void Each_member_of_an_idle_group_must_answer_a_read()
    {
        SearchResult result = Run(Plain with { Moves = SearchMoves.Idle }, static group => group.Stepped += (node, output) =>
            output.Reads.RemoveAll(_ => node.Id.Number == 2));

        Assert.StartsWith("without a write, n2 answers no read", Assert.Single(result.Violations).Conflict, StringComparison.Ordinal);
    }

    [Fact]
    public void A_leader_must_wait_a_whole_timeout_for_its_quorum()
    {
        SearchResult result = Run(Plain, static group =>
        {
            foreach (SimulatedLink link in group.Links)
            {
                link.Carrier = static message => message is AppendEntriesReply ? null : Millisecond;
            }

            group.Stepped += static (node, _) =>
            {
                foreach (Progress peer in node.Peers)
                {
                    peer.Contacted(TimeSpan.FromDays(-1), 0);
                }
            };
        });

        Violation violation = result.Violations[0];
        Assert.Equal("a leader waits 300 ms for a majority", violation.Fact);
        Assert.EndsWith("after it has won term 1 (rule 'check quorum')", violation.Conflict, StringComparison.Ordinal);
    }

    [Fact]
    public void The_bound_of_a_failover_grows_with_each_split_vote()
    {
        RaftOptions options = new() { LeaderStickiness = false, LeaseDriftBound = 1, ElectionTimeoutMax = 300 * Millisecond };
        CostBounds bounds = new(options, latency: 2 * Millisecond, sync: Millisecond, peers: 2);

        // A round takes 7 ms.
        Assert.Equal(new CostBound(328 * Millisecond, 1, null, null), bounds.Failover(contested: 0));
        Assert.Equal(new CostBound(956 * Millisecond, 3, null, null), bounds.Failover(contested: 2));
    }

    [Fact]
    public void A_failover_that_wastes_terms_passes_its_bound()
    {
        // Only the failover has a PreVote beside a crashed node.
        SearchResult result = Run(Calm, static group => group.Stepped += (node, _) =>
            group.Costs += new GroupCosts { Terms = node.Role == Role.PreCandidate && HasCrashedLeader(group) ? 10 : 0 });

        Violation violation = Assert.Single(result.Violations);
        Assert.Equal(SafetyProperty.Cost, violation.Property);
        Assert.StartsWith("a failover with ", violation.Fact, StringComparison.Ordinal);

        static bool HasCrashedLeader(SimulatedGroup group) => group.Nodes.Any(static node => node.Core is null);
    }

    [Fact]
    public void A_failover_has_round_trips_longer_than_heartbeats_if_elections_have_time_for_that()
    {
        Assert.Equal(TimeSpan.Zero, DelayAtEnd(Calm.Options with { HeartbeatInterval = 70 * Millisecond }));
        Assert.Equal(11 * Millisecond, DelayAtEnd(Calm.Options with { HeartbeatInterval = 20 * Millisecond }));

        static TimeSpan DelayAtEnd(RaftOptions options)
        {
            SimulatedGroup? ended = null;
            SearchResult result =
                SearchRun.Execute(Calm with { Options = options }, null, new SearchObserver { AtEnd = group => ended = group });
            Assert.Empty(result.Violations);
            return ended!.Links.First().Faults.Delay;
        }
    }

    /// <summary>The removed n1 deposes each leader before a snapshot has reached the voters of a joint membership.</summary>
    [Fact]
    [Tier(Tier.Gate)]
    public void A_removed_node_is_stopped_while_a_later_change_is_in_progress()
    {
        SearchPlan plan = SearchPlan.Draw(8_034_041);
        plan = plan.WithFaults((plan.Faults | FaultKinds.MembershipChanges) & ~(FaultKinds.Wipes | FaultKinds.BitRot)) with
        {
            Moves = SearchMoves.AnyMembers | SearchMoves.RareCalls | SearchMoves.Witness,
        };

        Assert.Equal(SafetyProperty.Liveness, SearchRun.Execute(plan with { World = plan.World with { Revision = 3 } }).Failure?.Property);
        Assert.Empty(SearchRun.Execute(plan).Violations);
    }

    [Theory]
    [InlineData(true, ProcessState.Running)]
    [InlineData(false, ProcessState.Crashed)]
    public void A_removed_node_keeps_running_where_the_options_protect_the_leader(bool preVote, ProcessState state)
    {
        SimulatedGroup? ended = null;
        SearchObserver observer = new()
        {
            AtBegin = static group => group.World.At(TimeSpan.FromSeconds(1), () =>
                group.ChangeMembership(group.Leader!.Id, new MembershipChange { Removed = [group.Leader.Id] }, static _ => { })),
            AtEnd = group => ended = group,
        };
        SearchPlan plan =
            Plain with { Faults = FaultKinds.MembershipChanges, Schedule = [], Options = Plain.Options with { PreVote = preVote } };

        Assert.Empty(SearchRun.Execute(plan, null, observer).Violations);
        Assert.Equal(state, ended!.Nodes.Single(node => !ended.Leader!.Core!.Membership.Contains(node.Id)).Process);
    }

    private static SearchResult Run(SearchPlan plan, Action<SimulatedGroup> tamper) =>
        SearchRun.Execute(plan, null, new SearchObserver { AtBegin = tamper });
}
