using RaftOrleans.Consensus;
using RaftOrleans.Lab.Contract;
using RaftOrleans.Simulation.Tests.Copies;

namespace RaftOrleans.Simulation.Tests;

/// <summary>Large states, of which each node keeps a second instance.</summary>
[Tier(Tier.Gate)]
public class StandbyTests
{
    private static readonly TimeSpan StateTime = TimeSpan.FromSeconds(2);
    private static readonly RaftOptions Options = new() { StandbyBytes = 1, SnapshotTrailing = 0 };

    [Theory]
    [InlineData(1, 0, 150)]
    [InlineData(0, 1_000, 5_000)]
    public void No_call_waits_for_a_snapshot_or_a_digest(long standbyBytes, int minMilliseconds, int maxMilliseconds)
    {
        TallyGroup test = Start(Options with { StandbyBytes = standbyBytes, SnapshotEntries = 5 });
        (SimulatedNode leader, long term) = (test.Leader, test.Leader.Core!.Term);
        List<double> waits = [];
        List<long> sums = [];
        int sent = 0;
        for (TimeSpan step = TimeSpan.FromMilliseconds(50); step * sent < TallyGroup.Minute; sent++)
        {
            TimeSpan at = test.World.Now;
            test.Group.Propose(leader.Id, "add"u8.ToArray(), answer => sums.Add(Tally.SumIn(answer.Result)));
            test.Group.Read(leader.Id, "sum"u8.ToArray(), ReadConsistency.Linearizable, _ => waits.Add((test.World.Now - at).TotalMilliseconds));
            test.Run(step);
        }

        test.Until(() => sums.Count == sent && waits.Count == sent);
        Assert.InRange(waits.Max(), minMilliseconds, maxMilliseconds);
        Assert.Equal(Enumerable.Range(1, sent).Select(static count => 3L * count), sums);
        Assert.InRange(leader.Core!.ComparedIndex, sent / 2, long.MaxValue);
        Assert.InRange(leader.Core.Snapshot!.Last.Index, sent / 2, long.MaxValue);
        Assert.Equal(term, leader.Core.Term);
        Assert.Empty(test.Differences);
    }

    [Fact]
    public void A_follower_gathers_entries_until_a_heartbeat_or_a_query()
    {
        TallyGroup test = Start(new RaftOptions { CompareInterval = TimeSpan.Zero, ElectionTimeoutMin = StateTime * 10, ElectionTimeoutMax = StateTime * 20, HeartbeatInterval = StateTime * 5 });
        SimulatedNode follower = test.Group.Nodes.First(node => node != test.Leader);
        long committed = SendUntilBehind();

        long? read = null;
        test.Group.Read(follower.Id, "sum"u8.ToArray(), ReadConsistency.Stale, answer => read = answer.Index);
        test.Until(() => read is not null);
        Assert.InRange(read!.Value, committed, long.MaxValue);

        SendUntilBehind();
        test.Run(StateTime * 6);
        Assert.Equal(test.Leader.Core!.LastApplied, follower.Core!.LastApplied);

        long SendUntilBehind()
        {
            for (int sent = 0; follower.Core!.CommitIndex - follower.Core.LastApplied < 10; sent++)
            {
                Assert.InRange(sent, 0, 30);
                test.Send();
            }

            return follower.Core.CommitIndex;
        }
    }

    [Fact]
    public void A_node_has_a_standby_only_while_its_state_is_large()
    {
        TallyGroup test = Start(Options with { StandbyBytes = 1_000, CompareInterval = TimeSpan.Zero });
        List<bool> hasStandby = [];
        foreach (int bytes in new[] { 900, 1_000, 600, 400 })
        {
            test.AllFaults.ToList().ForEach(faults => faults.Padding = bytes);
            test.Send();
            TakeSnapshot(test);
            hasStandby.Add(test.Leader.Core!.HasStandby);
        }

        Assert.Equal([false, true, true, false], hasStandby);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(4, 2)]
    public void An_instance_that_differs_is_found_by_the_digest_that_ends_its_service_and_is_the_evidence(int instance, int digests)
    {
        TallyFaults wrong = new();
        TallyGroup test = Start(Options, (start, faults) => new Tally(start == instance ? wrong : faults));
        long? evidence = null;
        test.Group.Stepped += (node, _) => evidence ??= node.Halt is null ? null : Tally.SumIn(node.TryWriteState()!.Data[^sizeof(long)..]);
        wrong.Drift = 100;

        for (int i = 0; i < digests; i++)
        {
            long index = test.Send().Index;
            test.Until(() => evidence is not null || test.Leader.Core!.ComparedIndex >= index);
        }

        test.Until(() => evidence is not null);
        Assert.Equal(103 * digests, evidence);
        Assert.Contains("differs from the majority", test.Differences.First(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_standby_that_fails_is_replaced_and_its_snapshot_is_taken_all_the_same()
    {
        TallyGroup test = Start(Options with { CompareInterval = TimeSpan.Zero });
        TakeSnapshot(test);
        test.Run(3 * StateTime);
        test.Later.Applying = static _ => TallyFaults.RunOutOfMemory();
        test.Send();

        TakeSnapshot(test);

        Assert.Contains("its standby has failed", Assert.Single(test.Trace, static step => step.Kind == TraceKind.SnapshotFailed).Reason, StringComparison.Ordinal);
        Assert.Equal(3, Tally.SumIn(test.Leader.Core!.Snapshot!.Data[^sizeof(long)..]));
        Assert.True(test.Leader.Core.HasStandby);
        Assert.Empty(test.Group.Violations);
    }

    [Fact]
    public void A_snapshot_of_the_leader_replaces_the_standby_too()
    {
        TallyGroup test = Start(Options);
        SimulatedNode behind = test.Followers[0];
        test.Group.Partition([[behind.Id], [test.Leader.Id, test.Followers[1].Id]]);
        test.Send();
        TakeSnapshot(test);
        test.Group.Heal();
        test.Until(() => behind.Core!.Snapshot is not null);
        test.Run(TallyGroup.Minute);
        IStateMachine serving = behind.Core!.StateMachine;

        test.Send();

        test.Until(() => behind.Core.StateMachine != serving);
        Assert.Equal(6, test.SumOf(behind));
        Assert.Empty(test.Differences);
    }

    [Fact]
    public void A_group_compares_its_last_state_when_its_standbys_are_free_and_then_sleeps()
    {
        TallyGroup test = Start(Options with { SleepAfter = TallyGroup.Sleepy.SleepAfter });
        test.Group.TakeSnapshot(test.Leader.Id);

        long index = test.Send().Index;

        test.Until(() => test.World.NextEvent is null);
        Assert.Equal(index, test.Leader.Core!.ComparedIndex);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void The_search_finds_no_violation_with_standbys()
    {
        SwarmSearchOptions search = new();
        IEnumerable<SearchPlan> plans = Enumerable.Range(1, int.MaxValue).Select(seed => search.PlanOf(seed)).Where(HasStandby);

        Assert.All(plans.Take(LongTests.Count(5, 60, 1000)), static plan => Assert.Empty(SearchRun.Execute(plan).Violations));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void A_typed_group_keeps_its_guarantees_with_standbys()
    {
        IEnumerable<ApplicationPlan> plans = Enumerable.Range(1, int.MaxValue).Select(static seed => ApplicationCatalog.Draw(seed)).Where(static plan => HasStandby(plan.Nodes));

        Assert.All(plans.Take(LongTests.Count(3, 40, 500)), static plan => Assert.Empty(ApplicationWorld.Execute(plan, bug: null).Violations));
    }

    private static bool HasStandby(SearchPlan plan) => plan.Options.StandbyBytes != RaftOptions.Default.StandbyBytes;

    /// <summary>The first digest shows the nodes how large their state is. The three state machines after the first three are the standbys.</summary>
    private static TallyGroup Start(RaftOptions options, Func<int, TallyFaults, IStateMachine>? create = null)
    {
        TallyGroup test = new(options, create: create, stateTime: StateTime);
        test.Run(TallyGroup.Minute / 2);
        return test;
    }

    private static void TakeSnapshot(TallyGroup test)
    {
        RaftNode leader = test.Leader.Core!;
        test.Group.TakeSnapshot(leader.Id);
        test.Until(() => leader.Snapshot?.Last.Index == leader.LastApplied);
    }
}
