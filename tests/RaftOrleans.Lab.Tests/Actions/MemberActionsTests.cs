using RaftOrleans.Consensus;
using RaftOrleans.Lab.Tests.Scenarios;

namespace RaftOrleans.Lab.Tests.Actions;

/// <summary>An action on the members never stops half done.</summary>
public sealed class MemberActionsTests
{
    private static readonly NodeId N2 = NodeId.Of(2), N4 = NodeId.Of(4);

    [Fact]
    public void A_caller_that_leaves_after_the_start_of_a_node_still_gets_it_made_a_member() => Run(async (lab, group) =>
    {
        using CancellationTokenSource left = new();

        MemberResult result = await group.AddMemberAsync(lab, _ => left.Cancel(), left.Token);

        Assert.Null(result.Warning);
        Assert.True(GroupMembers.Of((await group.GetStatusAsync()).Nodes).IsVoter(N4));
    });

    [Fact]
    public void A_caller_that_leaves_after_the_wipe_still_gets_the_node_replaced() => Run(async (lab, group) =>
    {
        using CancellationTokenSource left = new();
        TamperedLab leaving = new(lab) { Request = Leave };

        NodeId next = await leaving.Group(group.Name).ReplaceMemberAsync(lab, N2, left.Token);

        Assert.True(left.IsCancellationRequested);
        Assert.True(GroupMembers.Of((await group.GetStatusAsync()).Nodes).IsVoter(next));

        ProposalAnswer? Leave(LeaderRequest _)
        {
            left.Cancel();
            return null;
        }
    });

    [Fact]
    public void A_caller_that_has_left_before_changes_nothing() => Run(async (lab, group) =>
    {
        CancellationToken left = new(canceled: true);

        await Assert.ThrowsAsync<OperationCanceledException>(() => group.AddMemberAsync(lab, static _ => { }, left));
        await Assert.ThrowsAsync<OperationCanceledException>(() => group.ReplaceMemberAsync(lab, N2, left));

        Assert.Equal(["n1", "n2", "n3"], (await group.GetStatusAsync()).Nodes.Select(static node => $"{node.Id}"));
    });

    [Theory]
    [InlineData(true, NodeHealth.Crashed)]
    [InlineData(false, NodeHealth.Running)]
    public void A_new_node_is_stopped_only_if_it_has_certainly_not_joined(bool isCertain, NodeHealth health) => Run(async (lab, group) =>
    {
        TamperedLab leaderless = new(lab) { Request = _ => isCertain ? ProposalAnswer.NotLeader(NodeId.None) : ProposalAnswer.Unknown(N2) };

        await Assert.ThrowsAsync<LabException>(() => leaderless.Group(group.Name).AddMemberAsync(lab, static _ => { }, default));

        Assert.Equal(health, (await group.GetStatusAsync()).Node(N4).Health);
    });

    [Fact]
    public void A_wiped_leader_is_made_a_member_as_soon_as_another_node_leads() => Run(async (lab, group) =>
    {
        NodeId old = (await group.GetStatusAsync()).Leader;
        NodeId next = await group.WipeAsync(old);
        await group.RestartAsync(next);

        MemberResult result = await group.MakeMemberAsync(lab, next, default);

        Membership members = GroupMembers.Of((await group.GetStatusAsync()).Nodes);
        Assert.Equal((null, true, false), (result.Warning, members.IsVoter(next), members.Contains(old)));
    });

    private static void Run(Func<SimulatedLab, ILabGroup, Task> script) => SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
    {
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        await lab.DelayAsync(TimeSpan.FromSeconds(2));
        await script(lab, lab.Group("default"));
    });
}
