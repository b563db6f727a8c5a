using RaftOrleans.Consensus;
using RaftOrleans.Lab.Contract;
using RaftOrleans.Simulation.Tests.Copies;

namespace RaftOrleans.Simulation.Tests;

/// <summary>States that take several election timeouts to write or read.</summary>
[Tier(Tier.Gate)]
public class LentStateTests
{
    private static readonly TimeSpan StateTime = TimeSpan.FromSeconds(2);
    private static readonly RaftOptions Uncompared = new() { CompareInterval = TimeSpan.Zero, SnapshotTrailing = 0 };

    [Theory]
    [InlineData(null, true)]
    [InlineData("snapshot-in-turn", false)]
    public void A_leader_keeps_its_term_while_it_writes_its_state(string? bug, bool keepsTerm)
    {
        TallyGroup test = new(Uncompared, stateTime: StateTime, host: bug is null ? null : BrokenRule.Find(bug)!.Host);
        (SimulatedNode leader, long term) = (test.Leader, test.Leader.Core!.Term);

        test.Group.TakeSnapshot(leader.Id);
        test.Run(2 * StateTime);

        Assert.NotNull(leader.Core!.Snapshot);
        Assert.Equal(keepsTerm, leader.Core.Term == term);
    }

    [Fact]
    public void Commands_are_committed_during_a_snapshot_and_all_calls_are_answered_after_it()
    {
        TallyGroup test = new(Uncompared, stateTime: StateTime);
        SimulatedNode leader = test.Leader;
        List<ProposalAnswer> written = [];
        List<ReadAnswer> read = [];
        test.Group.TakeSnapshot(leader.Id);

        test.Group.Propose(leader.Id, "add"u8.ToArray(), written.Add);
        test.Until(() => leader.Core!.CommitIndex == leader.Core.Log.LastIndex);
        test.Group.Read(leader.Id, "sum"u8.ToArray(), ReadConsistency.Linearizable, read.Add);
        test.Group.Read(leader.Id, "sum"u8.ToArray(), ReadConsistency.Stale, read.Add);
        test.Run(StateTime / 3);
        Assert.Equal((0, 0), (written.Count, read.Count));

        test.Run(StateTime);
        Assert.Equal(ProposalOutcome.Applied, Assert.Single(written).Outcome);
        Assert.Equal([(ReadOutcome.Answered, 3), (ReadOutcome.Answered, 3L)], read.Select(static answer => (answer.Outcome, Tally.SumIn(answer.Result))));
        Assert.Empty(test.Group.Violations);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_answers_its_leader_while_it_installs_a_snapshot(bool isFreezable)
    {
        TallyGroup test = new(Uncompared, create: (_, faults) => isFreezable ? new FreezableTally(faults) : new Tally(faults), stateTime: StateTime);
        (SimulatedNode leader, SimulatedNode behind, long term) = (test.Leader, test.Followers[0], test.Leader.Core!.Term);
        test.Group.Crash(behind.Id);
        test.Send();
        test.Group.TakeSnapshot(leader.Id);
        test.Until(() => leader.Core!.Snapshot is not null);
        test.Group.Restart(behind.Id);

        // The leader now needs the answers of this follower.
        test.Group.Crash(test.Followers[1].Id);

        Assert.Equal(ProposalOutcome.Applied, test.Send().Outcome);
        test.Until(() => behind.Core!.LastApplied == leader.Core!.LastApplied);
        Assert.Equal((6, term, Role.Leader), (test.SumOf(behind), leader.Core!.Term, leader.Core.Role));
        Assert.Empty(test.Group.Violations);
    }

    [Fact]
    public void Snapshots_and_digests_leave_a_busy_state_to_its_commands_most_of_the_time()
    {
        TallyGroup test = new(new RaftOptions { SnapshotEntries = 5 }, stateTime: StateTime);
        (SimulatedNode leader, long term) = (test.Leader, test.Leader.Core!.Term);
        (int sent, int prompt) = (0, 0);
        for (TimeSpan step = TimeSpan.FromMilliseconds(20); step * sent < TallyGroup.Minute; sent++)
        {
            TimeSpan at = test.World.Now;
            test.Group.Propose(leader.Id, "add"u8.ToArray(), _ => prompt += test.World.Now - at < 5 * step ? 1 : 0);
            test.Run(step);
        }

        Assert.InRange(prompt, sent / 2, sent);
        Assert.InRange(leader.Core!.ComparedIndex, sent / 2, long.MaxValue);
        Assert.InRange(leader.Core.Snapshot!.Last.Index, sent / 2, long.MaxValue);
        Assert.Equal(term, leader.Core.Term);
        Assert.Empty(test.Differences);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_copy_that_differs_is_found_with_lent_states_and_the_group_sleeps_again(bool leads)
    {
        TallyGroup test = new(TallyGroup.Sleepy, stateTime: TimeSpan.FromMilliseconds(350));
        SimulatedNode wrong = leads ? test.Leader : test.Followers[0];
        test.FaultsOf(wrong).Drift = 1;

        test.Send();

        test.UntilReplaced(wrong);
        test.Until(() => test.World.NextEvent is null, 10 * TallyGroup.Minute);
        Assert.All(test.Group.Nodes, node => Assert.Equal(3, test.SumOf(node)));
    }

    [Fact]
    public void A_leader_takes_no_more_commands_than_may_wait_for_its_state()
    {
        TallyGroup test = new(Uncompared with { MaxUncommittedBytes = 300 }, stateTime: StateTime);
        List<ProposalOutcome> outcomes = [];
        test.Group.TakeSnapshot(test.Leader.Id);

        for (int i = 0; i < 4; i++)
        {
            test.Group.Propose(test.Leader.Id, new byte[100], answer => outcomes.Add(answer.Outcome));
            test.Until(() => test.Leader.Core!.CommitIndex == test.Leader.Core.Log.LastIndex);
        }

        test.Run(StateTime);
        Assert.Equal([ProposalOutcome.Busy, ProposalOutcome.Applied, ProposalOutcome.Applied, ProposalOutcome.Applied], outcomes);
        Assert.Equal(ProposalOutcome.Applied, test.Send().Outcome);
    }

    [Fact]
    public void A_repeated_command_that_arrives_while_another_is_applied_gets_its_answer_without_an_entry()
    {
        TallyGroup test = new(Uncompared, stateTime: StateTime);
        SimulatedNode leader = test.Leader;
        List<ProposalAnswer> answers = [];
        SessionOptions options = new(TallyGroup.Minute) { Key = 7 };
        test.Group.OpenSession(leader.Id, options, answers.Add);
        test.Until(() => answers.Count == 1);
        SessionCommand first = new(SessionOptions.NumberIn(answers[0]), 1, 1, "add"u8.ToArray());
        test.Group.ProposeOnce(leader.Id, first, answers.Add);
        test.Until(() => answers.Count == 2);
        test.Group.ProposeOnce(leader.Id, first with { Sequence = 2 }, answers.Add);
        test.Until(() => leader.Core!.IsStateLent);
        long last = leader.Core!.Log.LastIndex;

        test.Group.ProposeOnce(leader.Id, first, answers.Add);

        test.Until(() => answers.Count == 4);
        Assert.Equal([3, 6, 3], answers.Skip(1).Select(static answer => Tally.SumIn(answer.Result)));
        Assert.Equal(last, leader.Core.Log.LastIndex);
        Assert.Empty(test.Group.Violations);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void The_search_finds_no_violation_with_slow_states()
    {
        SwarmSearchOptions search = new();
        IEnumerable<SearchPlan> plans = Enumerable.Range(1, int.MaxValue).Select(seed => search.PlanOf(seed)).Where(static plan => plan.StateTime > TimeSpan.Zero);

        Assert.All(plans.Take(LongTests.Count(10, 60, 1000)), static plan => Assert.Empty(SearchRun.Execute(plan).Violations));
    }
}
