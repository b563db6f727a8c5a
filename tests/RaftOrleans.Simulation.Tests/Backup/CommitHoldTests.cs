using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

public sealed class CommitHoldTests
{
    private static readonly TimeSpan Hold = TimeSpan.FromMilliseconds(80);

    private readonly World _world = new(seed: 1);
    private readonly SimulatedGroup _group;
    private readonly SimulatedNode _leader;

    public CommitHoldTests()
    {
        // Without CheckQuorum, a leader that is cut off never learns that it is deposed.
        _group = _world.CreateGroup(
            new SimulatedGroupSettings { StateMachine = static () => new CounterMachine(), Options = new RaftOptions { CheckQuorum = false, Leases = false } });
        Run(TimeSpan.FromSeconds(2));
        _leader = _group.Leader!;
    }

    [Fact]
    public void A_write_waits_for_the_release_and_is_not_in_the_image()
    {
        LogPosition? held = Ask((core, now) => core.CommitHold.Begin(Hold, now));
        Func<bool> isAnswered = Write(_leader);
        Run(Hold / 2);
        Assert.False(isAnswered());

        HeldState state = Ask((core, now) => core.CommitHold.Release(held, now))!;
        Assert.Null(_leader.Core!.CommitHold.HasLedThrough(state));
        Run(Hold / 4);

        Assert.Equal((true, false, held!.Value, true), (isAnswered(), state.HasAdvanced, state.Image.Last, _leader.Core.CommitHold.HasLedThrough(state) == true));
    }

    [Fact]
    public void A_hold_runs_out_and_a_second_one_does_not_prolong_it()
    {
        LogPosition? held = Ask((core, now) => core.CommitHold.Begin(Hold, now));
        Func<bool> isAnswered = Write(_leader);
        Run(Hold - TimeSpan.FromMilliseconds(1));
        Ask((core, now) => core.CommitHold.Begin(Hold, now));
        Assert.False(isAnswered());
        Run(TimeSpan.FromMilliseconds(2));

        Assert.True(isAnswered());
        Assert.True(Ask((core, now) => core.CommitHold.Release(held, now))!.HasAdvanced);
    }

    [Fact]
    public void A_deposed_leader_is_never_confirmed()
    {
        _group.Links.Where(link => link.From == _leader.Id || link.To == _leader.Id).ToList().ForEach(static link => link.Cut());
        Run(TimeSpan.FromSeconds(3));
        Assert.NotEqual(_leader, _group.Leader);

        LogPosition? held = Ask((core, now) => core.CommitHold.Begin(Hold, now));
        HeldState state = Ask((core, now) => core.CommitHold.Release(held, now))!;
        Run(TimeSpan.FromSeconds(1));
        Assert.Null(_leader.Core!.CommitHold.HasLedThrough(state));

        _group.Links.ToList().ForEach(static link => link.Restore());
        Run(TimeSpan.FromSeconds(1));
        Assert.False(_leader.Core.CommitHold.HasLedThrough(state));
    }

    [Fact]
    public void A_follower_holds_nothing() => Assert.Null(_group.Nodes.First(node => node != _leader).Core!.CommitHold.Begin(Hold, _world.Now));

    private void Run(TimeSpan time) => _world.RunUntil(_world.Now + time);

    private Func<bool> Write(SimulatedNode node)
    {
        bool isAnswered = false;
        _group.Propose(node.Id, CounterMachine.Add(1), answer => isAnswered = answer.Outcome == ProposalOutcome.Applied);
        return () => isAnswered;
    }

    private T? Ask<T>(Func<RaftNode, TimeSpan, T> ask)
    {
        T? answer = default;
        _leader.Input("backup", (core, now) => answer = ask(core, now));
        return answer;
    }
}
