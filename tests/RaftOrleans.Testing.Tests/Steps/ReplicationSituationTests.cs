using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

[Collection(nameof(SharedCluster))]
[Tier(Tier.Gate)]
public sealed class ReplicationSituationTests(SharedCluster shared)
{
    [Fact]
    public async Task A_follower_counts_for_the_majority_again_although_its_receipt_for_a_snapshot_was_lost()
    {
        (RaftTestGroup group, NodeStatus leader, NodeStatus first, NodeStatus second) = await shared.ElectAsync();
        await group.Control.IsolateAsync(first);
        ProposalAnswer missed = await group.Steps.UntilAnsweredAsync(group.SetOnAsync(leader, "x", 1));
        await group.Control.Group.TakeSnapshotAsync(leader.Id);
        await group.Steps.UntilAsync(s => s.Node(leader.Id).SnapshotIndex == missed.Index);

        await group.Control.HealAsync();
        await group.Control.CutAsync(first, leader, MessageTypes.InstallSnapshotReply);
        await group.Steps.UntilAsync(s => s.Node(first.Id).SnapshotIndex == missed.Index);
        await group.Control.CutAsync(first, leader, MessageTypes.AppendEntriesReply);
        await group.Steps.ForAsync(TimeSpan.FromMilliseconds(100));
        Assert.Single((await group.GetStatusAsync()).Node(leader.Id).Peers, peer => peer.MatchIndex < missed.Index);

        await group.Control.HealAsync();
        await group.Control.CrashAsync(second);
        Assert.Equal(ProposalOutcome.Applied, (await group.Steps.UntilAnsweredAsync(group.SetOnAsync(leader, "y", 2))).Outcome);
        Assert.Equal("1", (await group.GetOnAsync(first, "x", ReadConsistency.Stale)).Value);
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }

    [Fact]
    public async Task A_write_has_an_unknown_outcome_if_a_snapshot_covers_its_place_in_the_log()
    {
        (RaftTestGroup group, NodeStatus leader, NodeStatus first, _) = await shared.ElectAsync();
        await group.Control.IsolateAsync(leader);
        Task<ProposalAnswer> stranded = group.SetOnAsync(leader, "stranded", 1);
        await group.Control.CampaignAsync(first);
        await group.Steps.UntilAsync(s => s.Node(first.Id).Role == Role.Leader);
        ProposalAnswer kept = await group.Steps.UntilAnsweredAsync(group.SetOnAsync(first, "x", 2));
        await group.Control.Group.TakeSnapshotAsync(first.Id);
        await group.Steps.UntilAsync(s => s.Node(first.Id).SnapshotIndex == kept.Index);
        Assert.False(stranded.IsCompleted);

        await group.Control.HealAsync();
        await group.Steps.UntilAsync(s => s.Node(leader.Id).SnapshotIndex == kept.Index && s.Node(leader.Id).LastApplied == kept.Index);
        Assert.Equal(ProposalOutcome.Unknown, (await group.Steps.UntilAnsweredAsync(stranded)).Outcome);
        Assert.Equal("2", (await group.GetOnAsync(leader, "x", ReadConsistency.Stale)).Value);
        Assert.Null((await group.GetOnAsync(leader, "stranded", ReadConsistency.Stale)).Value);
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }

    [Fact]
    public async Task A_learner_that_only_a_crashed_leader_knew_of_can_join_under_the_next_one()
    {
        (RaftTestGroup group, NodeStatus leader, NodeStatus first, NodeStatus second) = await shared.ElectAsync();
        NodeId learner = await group.Control.Group.AddNodeAsync();
        MembershipRequest join = new(new() { Learners = [learner] });
        await group.Control.CutAsync(leader, first, MessageTypes.Entries);
        await group.Control.CutAsync(leader, second, MessageTypes.Entries);
        Task<ProposalAnswer> lost = group.RequestOnAsync(leader, join);
        await group.Steps.UntilAsync(s => s.Node(learner).DurableIndex == 2);
        await group.Steps.ForAsync(TimeSpan.FromMilliseconds(100));
        Assert.False(lost.IsCompleted);

        await group.Control.CrashAsync(leader);
        await group.Control.CampaignAsync(first);
        GroupStatus status = await group.Steps.UntilAsync(s => s.Node(first.Id).CommitIndex == 2);
        Assert.Empty(status.Node(first.Id).Membership!.Learners);

        ProposalAnswer joined = await group.Steps.UntilAnsweredAsync(group.RequestOnAsync(first, join));
        Assert.Equal(ProposalOutcome.Applied, joined.Outcome);
        await group.Steps.UntilAsync(s => s.Node(learner).LastApplied == joined.Index);
        Assert.Equal(leader.Term + 1, Assert.Single(await group.Control.Group.ReadLogAsync(learner, from: 2, count: 1)).Term);
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }

    [Fact]
    public async Task A_read_on_a_follower_waits_until_the_new_leader_knows_what_is_committed()
    {
        (RaftTestGroup group, NodeStatus leader, NodeStatus first, NodeStatus second) = await shared.ElectAsync();
        ProposalAnswer written = await group.Steps.UntilAnsweredAsync(group.SetOnAsync(leader, "x", 1));
        await group.Control.IsolateAsync(leader);
        await group.Control.ClogAsync(second, first, MessageTypes.AppendEntriesReply);
        await group.Control.CampaignAsync(first);
        GroupStatus status = await group.Steps.UntilAsync(s => s.Node(second.Id).Leader == first.Id);
        Assert.True(status.Node(first.Id).CommitIndex < written.Index);

        Task<KeyValueRead> read = group.GetOnAsync(second, "x", ReadConsistency.Linearizable);
        await group.Steps.ForAsync(TimeSpan.FromMilliseconds(100));
        Assert.False(read.IsCompleted);

        await group.Control.ReleaseAsync(second, first);
        Assert.Equal("1", (await group.Steps.UntilAnsweredAsync(read)).Value);
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }

    [Fact]
    public async Task A_second_wait_finds_the_next_message_instead_of_the_delayed_one()
    {
        (RaftTestGroup group, _, NodeStatus follower, _) = await shared.ElectAsync();
        PendingStep delayed = await group.Steps.DelayAsync(await group.Steps.UntilPendingAsync(IsHeartbeat));

        PendingStep next = await group.Steps.UntilPendingAsync(IsHeartbeat);

        Assert.NotEqual(delayed.Id, next.Id);
        Assert.Contains(await group.Steps.GetPendingAsync(), step => step.Id == delayed.Id);

        bool IsHeartbeat(PendingStep step) => step.Type == MessageTypes.Heartbeat && step.Node == follower.Id;
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task A_delayed_message_is_lost_by_a_cut_that_has_healed_but_not_by_a_clog(bool isCut, int newEntries)
    {
        (RaftTestGroup group, NodeStatus leader, NodeStatus follower, _) = await shared.ElectAsync();
        long before = (await group.GetStatusAsync()).Node(follower.Id).LastIndex;
        Task<ProposalAnswer> write = group.SetOnAsync(leader, "x", 1);
        PendingStep delayed = await group.Steps.DelayAsync(
            await group.Steps.UntilPendingAsync(step => step.Type == MessageTypes.Entries && step.Node == follower.Id));
        if (isCut)
        {
            await group.Control.CutAsync(leader, follower, MessageTypes.Entries);
            await group.Control.HealAsync();
        }
        else
        {
            await group.Control.ClogAsync(leader, follower, MessageTypes.Entries);
        }

        await group.Steps.DeliverAsync(delayed);

        Assert.Equal(before + newEntries, (await group.GetStatusAsync()).Node(follower.Id).LastIndex);
        await group.Steps.UntilAnsweredAsync(write);
    }

    [Fact]
    public async Task A_follower_that_gets_no_entries_answers_no_read_even_if_an_old_permission_arrives_twice()
    {
        (RaftTestGroup group, NodeStatus leader, NodeStatus first, _) = await shared.ElectAsync();
        await group.Steps.UntilAnsweredAsync(group.SetOnAsync(leader, "x", 1));
        Task<KeyValueRead> early = group.GetOnAsync(first, "x", ReadConsistency.Linearizable);
        PendingStep permission = await group.Steps.UntilPendingAsync(step => step.Type == MessageTypes.ReadIndexReply);
        PendingStep copy = await group.Steps.DelayAsync(await group.Steps.DuplicateAsync(permission));
        Assert.Equal("1", (await group.Steps.UntilAnsweredAsync(early)).Value);

        await group.Control.CutAsync(leader, first, MessageTypes.Entries);
        await group.Steps.UntilAnsweredAsync(group.SetOnAsync(leader, "x", 2));
        Task<KeyValueRead> late = group.GetOnAsync(first, "x", ReadConsistency.Linearizable);
        await group.Steps.DeliverAsync(copy);
        await group.Steps.ForAsync(TimeSpan.FromMilliseconds(100));
        Assert.False(late.IsCompleted);
        Assert.Equal("1", (await group.GetOnAsync(first, "x", ReadConsistency.Stale)).Value);

        await group.Control.HealAsync();
        Assert.Equal("2", (await group.Steps.UntilAnsweredAsync(late)).Value);
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }
}
