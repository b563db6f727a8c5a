using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Contract;

/// <content>The actions that REST, dashboard and scenarios share, and the faults that they leave in force.</content>
public abstract partial class FaultContract
{
    [Fact]
    public Task Isolate_is_one_change_that_keeps_earlier_cuts_unless_it_replaces_them() => WithGroupAsync(4, async group =>
    {
        await group.Group.CutAsync(NodeId.Of(3), NodeId.Of(2), oneWay: true);

        await group.Group.IsolateAsync([NodeId.Of(1)]);

        Assert.Equal(["partition n1 | n2,n3,n4", "cut n3 -> n2"], await FaultsAsync(group));
        Assert.Equal(
            ["n3 -> n2", "n1 isolated"],
            await group.Group.EventsAsync(follow: false).Where(line => line.Kind == LabEventKind.Network).Select(line => line.Details).ToListAsync());
        await group.Group.IsolateAsync([NodeId.Of(4)], replacesCuts: true);
        Assert.Equal(["partition n1,n2,n3 | n4"], await FaultsAsync(group));
        Assert.Equal(LabFailure.NotFound, (await Assert.ThrowsAsync<LabException>(() => group.Group.IsolateAsync([NodeId.Of(9)]))).Reason);
        await Assert.ThrowsAsync<LabException>(() => group.Group.CutAsync(NodeId.Of(1), NodeId.None));
    });

    [Fact]
    public Task A_forced_candidate_begins_a_term_or_the_reason_is_given() => WithGroupAsync(3, async group =>
    {
        foreach (bool leads in (bool[])[false, true])
        {
            GroupStatus before = await group.ConvergedAsync();
            NodeStatus node = before.Nodes.First(node => node.Id == before.Leader == leads);
            await group.Group.ForceCandidateAsync(node);
            await group.WaitAsync("a leader in a new term", status => !status.Leader.IsNone && status.Node(status.Leader).Term > node.Term);
        }

        NodeId added = await group.Group.AddNodeAsync();
        await group.Group.PauseAsync(NodeId.Of(1));
        GroupStatus now = await group.WaitAsync("the new node to run", status => status.Node(added).Health == NodeHealth.Running);
        Assert.Equal("n4 cannot start an election, because it is not a member, and only voters can", await RefusalAsync(added));
        Assert.Equal("n1 cannot start an election, because it is paused", await RefusalAsync(NodeId.Of(1)));

        async Task<string> RefusalAsync(NodeId node) => (await Assert.ThrowsAsync<LabException>(() => group.Group.ForceCandidateAsync(now.Node(node)))).Message;
    });

    [Fact]
    public Task Every_fault_in_force_has_a_line() => WithGroupAsync(3, async group =>
    {
        await group.ConvergedAsync();
        NodeId[] nodes = await group.NodesAsync();
        Assert.Empty(await FaultsAsync(group));

        await group.Group.InjectAsync(
            NetworkActions.Between(nodes, nodes, oneWay: false).Select(link => new LinkFault.Disturb(link, new LinkFaults(Drop: 0.25))));
        await group.Group.ClogAsync(nodes[2], nodes[0]);
        await group.Group.CrashAsync(nodes[0]);
        await group.Group.SlowAsync(nodes[0], TimeSpan.FromMilliseconds(2));
        await group.Group.SetDiskAsync(nodes[0], new DiskFaults(Full: true));
        await group.Group.SetClockAsync(nodes[1], new ClockFaults(Drift: 0.1));
        await group.Group.PauseAsync(nodes[2]);

        Assert.Equal(
            [
                "clogged n1 <-> n3", "drop 0.25 on all links", "n1 is crashed", "n1 takes 2ms for every input", "disk of n1: is full",
                "clock of n2: runs 10 % fast", "n3 is paused",
            ],
            await FaultsAsync(group));
    });

    private static async Task<IReadOnlyList<string>> FaultsAsync(GroupUnderTest group) => FaultsInForce.Of(
        await group.WaitAsync("all nodes to answer", status => status.Nodes.All(node => node.Health != NodeHealth.Unreachable)),
        await group.Group.GetNetworkAsync());
}
