using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>Nodes that were removed do not know it, and are shown as what they are all the same.</summary>
public sealed class GroupMembersTests
{
    private static readonly TimeSpan Enough = TimeSpan.FromSeconds(2);

    [Fact]
    public void Removed_nodes_are_no_candidates_and_do_not_count_for_a_majority() => SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
    {
        ILabGroup group = await RemoveThreeAsync(lab);
        GroupStatus status = await group.GetStatusAsync();
        Membership members = GroupMembers.Of(status.Nodes);
        NodeStatus[] removed = [.. status.Nodes.Where(node => !members.Contains(node.Id))];
        Assert.Equal(3, removed.Length);
        Assert.Contains(removed, static node => node.Role == Role.PreCandidate);
        Assert.All(removed, node => Assert.Equal(("not a member", "learner"), (ClusterTexts.StateOf(node, members), NodeAppearance.ClassOf(node, members))));
        Assert.Contains("Without it there is no majority", Hint(status), StringComparison.Ordinal);

        // Nobody leads any more who could tell.
        await group.CrashAsync(status.Leader);
        await lab.DelayAsync(Enough);
        status = await group.GetStatusAsync();
        Assert.Equal(members, GroupMembers.Of(status.Nodes));
        Assert.StartsWith("Only 1 of 2 voters is running", Hint(status), StringComparison.Ordinal);
        Assert.False(GroupMembers.CanElect(status, await group.GetNetworkAsync()), "one of two is taken for a majority");

        await group.RestartAsync(status.Nodes.Single(static node => node.Health == NodeHealth.Crashed).Id);
        status = await group.GetStatusAsync();
        Assert.Equal("There is no leader. Whose timer runs out first?", Hint(status));
        Assert.True(GroupMembers.CanElect(status, await group.GetNetworkAsync()), "two of two are not taken for a majority");
    });

    [Fact]
    public void The_hint_names_a_node_that_asks_for_votes() => SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
    {
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        ILabGroup group = lab.Group("default");
        Assert.Equal("There is no leader. Whose timer runs out first?", Hint(await group.GetStatusAsync()));
        await group.CampaignAsync(NodeId.Of(2), forced: true);
        Assert.Equal("n2 asks for votes.", Hint(await group.GetStatusAsync()));
    });

    [Fact]
    public void A_membership_that_was_never_committed_does_not_count_where_others_know_better()
    {
        NodeStatus deposed = Node(1) with { Membership = Membership.Of(NodeId.Of(1), NodeId.Of(3)), MembershipIndex = 5, CommitIndex = 4 };
        NodeStatus[] others = [Node(2) with { CommitIndex = 6 }, Node(3) with { CommitIndex = 6 }];
        Assert.Equal(3, GroupMembers.Of([deposed, .. others]).Voters.Length);
        Assert.Equal(2, GroupMembers.Of([deposed, .. others.Select(static node => node with { CommitIndex = 4 })]).Voters.Length);
        Assert.Equal(3, GroupMembers.Of([.. others.Append(deposed).Select(static node => node with { Membership = null })]).Voters.Length);
    }

    [Fact]
    public void Who_can_talk_with_no_majority_cannot_be_elected()
    {
        GroupStatus status = new("default", default, [Node(1), Node(2), Node(3)]);
        LinkStatus[] cuts = [Cut(1, 2), Cut(2, 3), Cut(3, 1)];
        Assert.True(GroupMembers.CanElect(status, new NetworkStatus(cuts[..2])), "n1 and n3 are together");
        Assert.False(GroupMembers.CanElect(status, new NetworkStatus(cuts)), "nobody hears an answer");

        static LinkStatus Cut(int from, int to) => new(NodeId.Of(from), NodeId.Of(to), IsCut: true, LinkFaults.None);
    }

    [Fact]
    public void What_removed_nodes_try_again_and_again_does_not_fill_the_story() => SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
    {
        ILabGroup group = await RemoveThreeAsync(lab);
        await lab.DelayAsync(Enough);
        GroupStory story = new();
        await foreach (LabEvent happened in group.EventsAsync(follow: false))
        {
            story.Add(happened);
        }

        Assert.Contains(story.Past.TakeLast(12), static line => line.Name == nameof(TraceKind.MembershipChanged));
    });

    private static NodeStatus Node(int number) => new()
    {
        Id = NodeId.Of(number),
        Health = NodeHealth.Running,
        Membership = Membership.Of(NodeId.Of(1), NodeId.Of(2), NodeId.Of(3)),
    };

    /// <summary>Five nodes, of which three followers are removed, one after the other.</summary>
    private static async Task<ILabGroup> RemoveThreeAsync(SimulatedLab lab)
    {
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Nodes = 5 });
        ILabGroup group = lab.Group("default");
        await lab.DelayAsync(Enough);
        GroupStatus status = await group.GetStatusAsync();
        foreach (NodeStatus follower in status.Nodes.Where(node => node.Id != status.Leader).Take(3))
        {
            await group.ChangeMembershipAsync(new MembershipChange { Removed = [follower.Id] });
            await lab.DelayAsync(Enough);
        }

        return group;
    }

    private static string Hint(GroupStatus status) => ClusterTexts.Hint(status, isSlow: false, isInviting: true);
}
