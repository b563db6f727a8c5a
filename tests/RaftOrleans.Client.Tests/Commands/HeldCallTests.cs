using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

/// <summary>A call by hand on grains counts only the time in which its group is not held.</summary>
[Collection(nameof(GrainHost))]
[Tier(Tier.Long)]
public sealed class HeldCallTests(GrainHost host)
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(3), Patience = TimeSpan.FromMinutes(1);
    private static readonly NodeId N1 = NodeId.Of(1), N2 = NodeId.Of(2), N3 = NodeId.Of(3);
    private static readonly ReadOnlyMemory<byte> Command = KeyValueCommand.Set("x", "1");

    /// <summary>A plain call starts later and has a longer timeout. It gives up, and those by hand do not.</summary>
    [Fact]
    public async Task A_hold_that_begins_after_the_call_stops_its_timeout()
    {
        ILabGroup group = await host.NewGroupAsync();
        await Task.WhenAll(group.ClogAsync(N1, N2), group.ClogAsync(N1, N3));
        (ILab lab, ILabGroup byHand) = ManualLab.For(host.Lab, group);
        Task<ProposalAnswer> writing = byHand.ProposeAsync(Command, within: Within);
        Task<bool> waiting = lab.WaitUntilAsync(() => Task.FromResult(writing.IsCompleted), Within);

        await host.Lab.ClockOf(group.Name).PauseAsync();
        ProposalAnswer plain = await group.ProposeAsync(Command, within: Within + TimeSpan.FromSeconds(1));
        await group.HealAsync();
        await host.Lab.ClockOf(group.Name).ResumeAsync();

        Assert.NotEqual(ProposalOutcome.Applied, plain.Outcome);
        Assert.Equal(ProposalOutcome.Applied, (await writing.WaitAsync(Patience)).Outcome);
        Assert.True(await waiting.WaitAsync(Patience));
    }

    [Fact]
    public async Task The_end_of_a_hold_starts_the_timeout_and_the_outcome_is_that_of_the_client()
    {
        (ILabGroup cut, ILabGroup dead) = (await host.NewGroupAsync(), await host.NewGroupAsync());
        await Task.WhenAll(cut.CrashAsync(N2), cut.CrashAsync(N3), dead.CrashAsync(N1), dead.CrashAsync(N2), dead.CrashAsync(N3));
        await Task.WhenAll(host.Lab.ClockOf(cut.Name).PauseAsync(), host.Lab.ClockOf(dead.Name).PauseAsync());
        Task<ProposalAnswer[]> writing = Task.WhenAll(
            ManualLab.For(host.Lab, cut).Group.ProposeAsync(Command, N1, Within),
            ManualLab.For(host.Lab, dead).Group.ProposeAsync(Command, via: null, Within));

        // A plain call counts real time, so the hold outlasts the timeout.
        await cut.ProposeAsync(Command, within: Within + TimeSpan.FromSeconds(1));
        Assert.False(writing.IsCompleted);
        await Task.WhenAll(host.Lab.ClockOf(cut.Name).ResumeAsync(), host.Lab.ClockOf(dead.Name).ResumeAsync());

        ProposalAnswer[] answers = await writing.WaitAsync(Patience);
        Assert.Equal([ProposalOutcome.Unknown, ProposalOutcome.NotLeader], answers.Select(static answer => answer.Outcome));
    }
}
