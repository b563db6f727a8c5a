using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

[Collection(nameof(SharedCluster))]
[Tier(Tier.Gate)]
public sealed class LeadershipSituationTests(SharedCluster shared)
{
    [Fact]
    public async Task A_leader_needs_both_remaining_nodes_to_remove_itself()
    {
        (RaftTestGroup group, NodeStatus leader, NodeStatus first, NodeStatus second) = await shared.ElectAsync();
        await group.Control.ClogAsync(first, leader, MessageTypes.AppendEntriesReply);
        Task<ProposalAnswer> removal = group.RequestOnAsync(leader, new MembershipRequest(new() { Removed = [leader.Id] }));
        await group.Steps.UntilAsync(s => s.Nodes.All(node => node.DurableIndex == 2));
        await group.Steps.ForAsync(TimeSpan.FromMilliseconds(100));
        Assert.Equal(1, (await group.GetStatusAsync()).Node(leader.Id).CommitIndex);

        await group.Control.ReleaseAsync(first, leader);
        Assert.Equal(ProposalOutcome.Applied, (await group.Steps.UntilAnsweredAsync(removal)).Outcome);
        GroupStatus status = await group.Steps.UntilAsync(s => s.Leader == first.Id || s.Leader == second.Id);
        Assert.Equal([first.Id, second.Id], status.Node(status.Leader).Membership!.Voters.ToArray());
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }

    [Fact]
    public async Task A_node_that_has_not_heard_of_its_promotion_casts_the_deciding_vote()
    {
        (RaftTestGroup group, NodeStatus leader, NodeStatus first, NodeStatus second) = await shared.ElectAsync();
        NodeId learner = await group.Control.Group.AddNodeAsync();
        MembershipRequest join = new(new() { Learners = [learner] });
        await group.Steps.UntilAnsweredAsync(group.RequestOnAsync(leader, join));
        _ = group.RequestOnAsync(leader, new MembershipRequest(new() { Voters = [learner] }));
        await group.Steps.UntilAsync(s => s.Node(leader.Id).Membership!.Voters.Contains(learner));
        await group.Control.CutAsync(leader, (await group.GetStatusAsync()).Node(learner), MessageTypes.Entries);
        await group.Control.CutAsync(first, leader, MessageTypes.AppendEntriesReply);
        await group.Steps.UntilAsync(s => s.Nodes.Count(node => node.Membership!.Voters.Contains(learner)) == 3);

        await group.Control.CrashAsync(leader);
        GroupStatus status = await group.Steps.UntilAsync(s => s.Leader == first.Id || s.Leader == second.Id);
        Assert.Equal(status.Leader, status.Node(learner).VotedFor);
        Assert.DoesNotContain(learner, status.Node(learner).Membership!.Voters);

        status = await group.Steps.UntilAsync(s => s.Node(learner).CommitIndex == s.Node(first.Id).LastIndex);
        Assert.Contains(learner, status.Node(learner).Membership!.Voters);
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }

    [Fact]
    public async Task A_successor_takes_over_only_when_its_delayed_snapshot_has_arrived()
    {
        (RaftTestGroup group, NodeStatus leader, NodeStatus first, _) = await shared.ElectAsync();
        await group.Control.IsolateAsync(first);
        ProposalAnswer missed = await group.Steps.UntilAnsweredAsync(group.SetOnAsync(leader, "x", 1));
        await group.Control.Group.TakeSnapshotAsync(leader.Id);
        await group.Steps.UntilAsync(s => s.Node(leader.Id).SnapshotIndex == missed.Index);
        await group.Control.HealAsync();
        await group.Control.ClogAsync(leader, first, MessageTypes.InstallSnapshot);

        Task<ProposalAnswer> transfer = group.RequestOnAsync(leader, new TransferRequest(first.Id));
        await group.Steps.ForAsync(TimeSpan.FromMilliseconds(100));
        Assert.All((await group.GetStatusAsync()).Nodes, node => Assert.Equal(leader.Term, node.Term));

        await group.Control.ReleaseAsync(leader, first);
        Assert.Equal(ProposalOutcome.Applied, (await group.Steps.UntilAnsweredAsync(transfer)).Outcome);
        GroupStatus status = await group.Steps.UntilAsync(s => s.Leader == first.Id);
        Assert.Equal(missed.Index, status.Node(first.Id).SnapshotIndex);
        Assert.Equal("1", (await group.Steps.UntilAnsweredAsync(group.GetOnAsync(first, "x", ReadConsistency.Linearizable))).Value);
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }

    [Fact]
    public async Task A_leader_takes_writes_again_if_its_successor_never_gets_the_signal_to_start()
    {
        (RaftTestGroup group, NodeStatus leader, NodeStatus first, _) = await shared.ElectAsync();
        await group.Control.CutAsync(leader, first, MessageTypes.TimeoutNow);
        Task<ProposalAnswer> transfer = group.RequestOnAsync(leader, new TransferRequest(first.Id));
        Task<ProposalAnswer> write = group.SetOnAsync(leader, "x", 1);
        await group.Steps.ForAsync(TimeSpan.FromMilliseconds(100));
        Assert.False(transfer.IsCompleted);
        Assert.Equal(1, (await group.GetStatusAsync()).Node(leader.Id).LastIndex);

        Assert.Equal(ProposalOutcome.Refused, (await group.Steps.UntilAnsweredAsync(transfer)).Outcome);
        Assert.Equal(ProposalOutcome.Applied, (await group.Steps.UntilAnsweredAsync(write)).Outcome);
        Assert.All((await group.GetStatusAsync()).Nodes, node => Assert.Equal(leader.Term, node.Term));
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }

    [Fact]
    public async Task Two_survivors_that_encourage_each_other_tie_once_and_settle_it_in_the_next_term()
    {
        (RaftTestGroup group, NodeStatus leader, NodeStatus first, NodeStatus second) = await shared.ElectAsync();
        await group.Control.CrashAsync(leader);
        await group.Control.ClogAsync(first, second, MessageTypes.PreVoteReply);
        await group.Control.ClogAsync(second, first, MessageTypes.PreVoteReply);
        await group.Steps.UntilAsync(s => s.Nodes.Count(node => node.Role == Role.PreCandidate) == 2);
        await group.Steps.ForAsync(TimeSpan.FromMilliseconds(5));

        await group.Control.ReleaseAsync(first, second);
        await group.Control.ReleaseAsync(second, first);
        GroupStatus status = await group.Steps.UntilAsync(s => s.Nodes.Count(node => node.Role == Role.Candidate) == 2);
        Assert.Equal(leader.Term + 1, status.Node(first.Id).Term);
        Assert.Equal(leader.Term + 1, status.Node(second.Id).Term);

        status = await group.Steps.UntilAsync(s => s.Leader == first.Id || s.Leader == second.Id);
        Assert.Equal(leader.Term + 2, status.Node(status.Leader).Term);
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }
}
