using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Contract;

/// <content>Faults for one kind of message.</content>
public abstract partial class FaultContract
{
    [Theory]
    [InlineData("cut")]
    [InlineData("clog")]
    [InlineData("link")]
    public Task A_fault_for_entries_lets_votes_pass(string kind) => WithSteadyGroupAsync(3, async group =>
    {
        NodeId leader = (await group.ConvergedAsync()).Leader;
        NodeId[] others = await group.NodesAsync(leader);
        NodeStatus before = (await group.Group.GetStatusAsync()).Node(others[0]);
        await group.Group.InjectAsync([Aimed(kind, leader, others[0], MessageTypes.Entries)]);
        await group.SetAsync("x", 1);

        // Only the vote of the node without the entry can elect the leader again.
        await group.Group.CrashAsync(others[1]);
        await group.Group.StepDownAsync(leader);
        await group.Group.CampaignAsync(leader, forced: true);
        GroupStatus status = await group.WaitAsync("the vote", now => now.Leader == leader && now.Node(leader).Term > before.Term);
        Assert.Equal(before.LastIndex, status.Node(others[0]).LastIndex);

        await group.Group.InjectAsync([new LinkFault.Mend(new(leader, others[0], OneWay: true, MessageTypes.Entries))]);
        await group.SetAsync("x", 2);
    });

    [Theory]
    [InlineData("cut")]
    [InlineData("clog")]
    [InlineData("link")]
    public Task A_fault_for_heartbeats_lets_entries_pass(string kind) => WithGroupAsync(3, async group =>
    {
        // Without heartbeats the timers run down, and an election adds an entry. So they must outlast the test, however long it takes.
        await group.BePatientAsync(
            Options with { ElectionTimeoutMin = TimeSpan.FromMinutes(1), ElectionTimeoutMax = TimeSpan.FromMinutes(2) });
        NodeId leader = (await group.ConvergedAsync()).Leader;
        NodeId[] others = await group.NodesAsync(leader);
        await group.Group.CrashAsync(others[1]);
        await group.Group.InjectAsync([Aimed(kind, leader, others[0], MessageTypes.Heartbeat)]);

        long index = await group.SetAsync("x", 1);
        await group.Lab.DelayAsync(Options.HeartbeatInterval * 4);

        // Only a heartbeat could tell the follower of the commit.
        NodeStatus follower = (await group.Group.GetStatusAsync()).Node(others[0]);
        Assert.Equal((index, index - 1), (follower.LastIndex, follower.CommitIndex));
    });

    private static LinkFault Aimed(string kind, NodeId from, NodeId to, MessageTypes messages) => kind switch
    {
        "cut" => new LinkFault.Cut(new(from, to, OneWay: true, messages)),
        "clog" => new LinkFault.Clog(new(from, to, OneWay: true, messages)),
        _ => LinkFault.Disturb.Of(from, to, oneWay: true, new LinkFaults(Drop: 1) { Messages = messages }),
    };
}
