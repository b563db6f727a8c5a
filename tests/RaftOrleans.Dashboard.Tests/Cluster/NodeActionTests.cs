using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>Every button of a selected node does to the real node what it says.</summary>
public sealed class NodeActionTests : DashboardTest
{
    [BrowserFact]
    public async Task A_node_is_crashed_and_restarted()
    {
        NodeId follower = await SelectFollowerAsync();
        await ClickAsync("Crash");
        await Host.GroupAsync("it to crash", status => status.Node(follower).Health == NodeHealth.Crashed);
        await ClickAsync("Restart");
        await Host.GroupAsync("it to be back", status => status.Node(follower).Health == NodeHealth.Running);
    }

    [BrowserFact]
    public async Task A_node_is_made_to_stand_for_election_to_step_down_and_to_lead()
    {
        await SelectFollowerAsync();
        long term = (await Group.GetStatusAsync()).Nodes.Max(node => node.Term);
        await ClickAsync("Time out");
        GroupStatus elected = await Host.GroupAsync("an election", status => !status.Leader.IsNone && status.Node(status.Leader).Term > term);

        await OpenAsync($"?node={elected.Leader}");
        await ClickAsync("Step down");

        // It may be elected again before the test looks.
        await Host.GroupAsync("the next election", status => !status.Leader.IsNone && status.Node(status.Leader).Term > elected.Node(elected.Leader).Term);

        GroupStatus before = await Group.GetStatusAsync();
        NodeId next = before.Nodes.First(node => node.Id != before.Leader).Id;
        await OpenAsync($"?node={next}");
        await ClickAsync("Make it lead");
        await Host.GroupAsync("it to lead", status => status.Leader == next);
    }

    [BrowserFact]
    public async Task Disk_clock_and_process_are_broken_and_mended_and_a_snapshot_is_taken()
    {
        NodeId follower = await SelectFollowerAsync();
        await Page.Locator(".selection summary").ClickAsync();
        await Page.GetByLabel("Disk").SelectOptionAsync("stall");
        await Host.GroupAsync("its disk to stall", status => status.Node(follower).Disk.Stall > TimeSpan.Zero);
        await Page.GetByLabel("Disk").SelectOptionAsync("normal");
        await Host.GroupAsync("its disk to be well", status => status.Node(follower).Disk == DiskFaults.None);
        await Page.GetByLabel("Clock").SelectOptionAsync(new SelectOptionValue { Index = 1 });
        await Host.GroupAsync("its clock to be wrong", status => status.Node(follower).Clock != ClockFaults.None);
        await Page.GetByLabel("Process").SelectOptionAsync(new SelectOptionValue { Index = 1 });
        await Host.GroupAsync("its process to be slow", status => status.Node(follower).StepTime > TimeSpan.Zero);
        await ClickAsync("Take a snapshot");
        await Host.GroupAsync("a snapshot", status => status.Node(follower).SnapshotIndex > 0);
    }

    [BrowserFact]
    public async Task A_node_is_added_votes_is_removed_and_becomes_a_member_again()
    {
        await OpenAsync();
        await ClickAsync("Add a node");
        NodeId added = NodeId.Of(4);
        await Host.GroupAsync("it to vote", status => Membership(status) is { } members && members.IsVoter(added));
        await Assertions.Expect(Node(added)).ToHaveAttributeAsync("aria-pressed", "true");

        await ClickAsync("Remove");
        await ClickAsync("Yes");
        await Host.GroupAsync("it to be no member", status => Membership(status) is { } members && !members.Contains(added));
        await ClickAsync("Make it a member");
        await Host.GroupAsync("it to vote again", status => Membership(status) is { } members && members.IsVoter(added));
    }

    [BrowserFact]
    public async Task A_node_loses_its_disk_and_is_replaced()
    {
        NodeId follower = await SelectFollowerAsync();
        await Page.Locator(".selection summary").ClickAsync();
        await ClickAsync("Wipe");

        // Behind the question no key does anything.
        await Assertions.Expect(Page.Locator("dialog")).ToBeVisibleAsync();
        await Page.Keyboard.PressAsync("x");
        await Page.Keyboard.PressAsync("Tab");
        await ClickAsync("No");
        Assert.Equal(NodeHealth.Running, (await Group.GetStatusAsync()).Node(follower).Health);
        Assert.Contains((await Group.GetStatusAsync()).Nodes, node => node.Id == follower);
        await ClickAsync("Wipe");
        await ClickAsync("Yes");
        await Host.GroupAsync("its disk to be gone", status => status.Nodes.All(node => node.Id != follower));

        await ClickAsync("Replace it");
        await ClickAsync("Yes");
        await Host.GroupAsync("its next incarnation to vote", status => Membership(status) is { } members
            && members.Voters.Any(voter => voter.Number == follower.Number && voter != follower));
        await Assertions.Expect(Node((await Group.GetStatusAsync()).Nodes.First(node => node.Id.Number == follower.Number).Id))
            .ToHaveAttributeAsync("aria-pressed", "true");
    }

    /// <summary>Null during a change, because the leader would refuse the next one.</summary>
    private static Membership? Membership(GroupStatus status) =>
        status.Leader.IsMember && status.Node(status.Leader) is { Membership.IsJoint: false } leader
        && leader.MembershipIndex <= leader.CommitIndex
            ? leader.Membership
            : null;

    private async Task<NodeId> SelectFollowerAsync()
    {
        GroupStatus status = await OpenAsync();
        NodeId follower = status.Nodes.First(node => node.Id != status.Leader).Id;
        await Node(follower).ClickAsync();
        return follower;
    }
}
