using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Contract;

/// <content>What an observer sees of elections and messages.</content>
public abstract partial class GroupContract
{
    [Fact]
    public Task Followers_say_when_they_would_stand_and_a_leader_who_voted_for_it() => WithGroupAsync(3, async group =>
    {
        GroupStatus status = await group.ConvergedAsync();
        NodeStatus leader = status.Node(status.Leader);

        Assert.Null(leader.ElectionAt);
        Assert.Contains(leader.Id, leader.Votes);
        Assert.InRange(leader.Votes.Count, 2, 3);
        foreach (NodeStatus follower in status.Nodes.Where(node => node != leader))
        {
            Assert.Empty(follower.Votes);
            Assert.NotNull(follower.ElectionAt);
            Assert.InRange(follower.ElectionAt.Value, TimeSpan.Zero, status.Time + Options.ElectionTimeoutMax + TimeSpan.FromSeconds(1));
        }
    }, Options with { SleepAfter = TimeSpan.FromHours(1) });

    [Fact]
    public Task A_candidate_that_is_cut_off_has_its_own_vote_only() => WithSteadyGroupAsync(3, async group =>
    {
        NodeId follower = (await group.NodesAsync((await group.LeaderAsync()).Id))[0];
        await group.Group.PartitionAsync([[follower]]);
        await group.Group.CampaignAsync(follower, forced: true);

        GroupStatus status = await group.WaitAsync("it to stand for election", status => status.Node(follower).Role != Role.Follower);
        Assert.Equal([follower], status.Node(follower).Votes);
    });

    [Fact]
    public Task An_observer_sees_the_messages_that_arrive() => WithSteadyGroupAsync(3, async group =>
    {
        NodeId leader = (await group.LeaderAsync()).Id;
        NodeId follower = (await group.NodesAsync(leader))[0];

        await group.WaitAsync(
            "a heartbeat and an answer to be seen",
            status => status.Node(follower).Received.Any(message => message.From == leader && message.Kind == MessageKind.Heartbeat)
                && status.Node(leader).Received.Any(message => message.From == follower && message.Kind == MessageKind.AppendReply));
        await group.Group.CrashAsync(follower);
        Assert.Empty((await group.Group.GetStatusAsync()).Node(follower).Received);
    });
}
