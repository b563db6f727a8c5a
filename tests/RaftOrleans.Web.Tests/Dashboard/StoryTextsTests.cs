using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>What happened, in sentences that say what happened.</summary>
public sealed class StoryTextsTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    [Theory]
    [InlineData(
        TraceKind.VoteRefused,
        1,
        "PreVote its log ends at 0@0, this one at 4@2",
        "n3 does not vote for n1 (pre-vote), because n1's log is empty, while n3's log ends with entry 4 of term 2")]
    [InlineData(
        TraceKind.VoteRefused,
        1,
        "the vote of term 2 went to n3",
        "n3 does not vote for n1, because it has voted for itself in term 2")]
    [InlineData(
        TraceKind.AppendRefused,
        1,
        "the sender's term 1 is over; this node is in term 2",
        "n3 rejects the entries after index 4, because an old leader sent the message in term 1, and n3 is already in term 2")]
    [InlineData(TraceKind.VoteRefused, 30, "n30 is not a node", "n3 does not vote for n30, because n30 is not a node")]
    public void A_refusal_says_which_node_each_fact_is_about(TraceKind kind, int peer, string reason, string expected)
    {
        LabEvent line = LabEvents.Of(new TraceEvent(kind, TimeSpan.Zero, NodeId.Of(3), 2, Role.Follower, NodeId.Of(peer), 4, reason));

        Assert.Equal(expected, Narrator.Story(line, Membership.None));
    }

    [Fact]
    public void Faults_and_writes_are_told_apart_from_their_end() => SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
    {
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        ILabGroup group = lab.Group("default");
        StoryCommands written = new(group);
        await lab.WaitUntilAsync(async () => (await group.GetStatusAsync()).Nodes.Any(static node => node.CommitIndex > 0), Patience);
        Assert.Empty(await written.LookAsync(await group.GetStatusAsync()));

        await group.ProposeAsync(KeyValueCommand.Set("x", "1"));
        LabEvent committed = Assert.Single(await written.LookAsync(await group.GetStatusAsync()));
        Assert.Matches("^Entry [0-9]+ is committed: SET x 1$", committed.Details);
        await group.ProposeAsync(KeyValueCommand.Set("x", "2"));
        await group.ProposeAsync(KeyValueCommand.Set("x", "3"));
        Assert.Matches("^Entries [0-9]+ to [0-9]+ are committed, the last of them: SET x 3$", Assert.Single(await written.LookAsync(await group.GetStatusAsync())).Details);
        Assert.Empty(await written.LookAsync(await group.GetStatusAsync()));

        GroupStatus before = await group.GetStatusAsync();
        NodeId[] others = [.. before.Nodes.Select(node => node.Id).Where(node => node != before.Leader)];
        await group.CutAsync(others[0], others[1]);
        await group.MendAsync(others[0], others[1]);
        await group.ClogAsync(others[0], others[1], oneWay: true);
        await group.ReleaseAsync(others[0], others[1], oneWay: true);
        await group.PartitionAsync([[before.Leader], others]);
        _ = group.ProposeAsync(KeyValueCommand.Set("x", "\"lost\""), before.Leader);
        await lab.DelayAsync(TimeSpan.FromMilliseconds(20));
        Assert.Empty(await written.LookAsync(await group.GetStatusAsync()));
        Assert.Matches(
            $"^{before.Leader} has appended entry [0-9]+, which is not committed yet: SET x \"lost\"$",
            Assert.Single(await written.LookAsync(await group.GetStatusAsync())).Details);

        Membership members = GroupMembers.Of(before.Nodes);
        List<string> told = [];
        await foreach (LabEvent line in group.EventsAsync(follow: false))
        {
            if (line.Kind is LabEventKind.Network or LabEventKind.Group)
            {
                told.Add(Narrator.Story(line, members));
            }
        }

        Assert.Equal(
            [
                "The group begins with 3 nodes",
                $"The link {others[0]} <-> {others[1]} is cut",
                $"The link {others[0]} <-> {others[1]} works again",
                $"Messages wait on the link {others[0]} -> {others[1]}",
                $"The link {others[0]} -> {others[1]} is released, and its waiting messages arrive",
                $"The network is split: {before.Leader} (alone) | {others[0]}, {others[1]} (a majority)",
            ],
            told);
    });
}
