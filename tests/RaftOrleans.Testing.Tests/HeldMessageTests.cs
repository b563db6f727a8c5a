using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftTests;

public sealed class HeldMessageTests
{
    [Fact]
    public async Task A_write_commits_only_when_a_follower_has_it()
    {
        await using var cluster = await RaftTestCluster.StartAsync();
        var group = await cluster.CreateHeldGroupAsync(nodes: 3);

        // Each new leader commits an empty entry, so the write below is entry 2.
        var status = await group.Steps.UntilAsync(s => s.Nodes.All(node => node.CommitIndex == 1));
        var leader = status.Node(status.Leader);
        var followers = status.Nodes.Where(node => node.Role == Role.Follower).ToList();

        // Do not await the write yet: it cannot finish until the test takes steps.
        var write = group.SetOnAsync(leader, "x", 1);
        var first = await group.Steps.UntilPendingAsync(step => step.Type == MessageTypes.Entries && step.Node == followers[0].Id);
        var second = await group.Steps.UntilPendingAsync(step => step.Type == MessageTypes.Entries && step.Node == followers[1].Id);
        var delayed = await group.Steps.DelayAsync(first);
        await group.Steps.DropAsync(second);

        // The leader's own disk is no majority.
        status = await group.Steps.UntilAsync(s => s.Node(leader.Id).DurableIndex == 2);
        Assert.Equal(1, status.Node(leader.Id).CommitIndex);
        Assert.False(write.IsCompleted);

        await group.Steps.DeliverAsync(delayed);
        Assert.Equal(ProposalOutcome.Applied, (await group.Steps.UntilAnsweredAsync(write)).Outcome);
        Assert.Equal(1, (await group.GetStatusAsync()).Node(followers[1].Id).LastIndex);
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }
}
