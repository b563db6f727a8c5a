using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>What a person does on the ring happens to the real group, and what happens to the group is seen on the ring.</summary>
public sealed class ClusterTests : DashboardTest
{
    [BrowserFact]
    [Tier(Tier.Gate)]
    public async Task One_click_crashes_the_leader_and_a_new_one_is_seen_to_win()
    {
        NodeId old = (await OpenAsync()).Leader;

        // The test steps through the election, because a stall of the machine could skip the candidate. Votes are shown slower still.
        const double slow = 0.004;
        await Host.Lab.Clock.SetSpeedAsync(slow);
        await ClickAsync("Crash the leader");
        await Host.GroupAsync("the crash", status => status.Node(old).Health == NodeHealth.Crashed);
        await Host.StepUntilAsync("a candidate", status => status.Nodes.Any(node => node is { Role: Role.Candidate, Votes.Count: > 0 }));
        await DashboardHost.UntilAsync("time to slow down for the votes", async () => (await Host.Lab.Clock.GetStatusAsync()).Speed < slow);
        await Assertions.Expect(Node(old)).ToHaveClassAsync(Has("crashed"));
        await Assertions.Expect(Page.Locator("g.node.candidate .vote.given").First).ToBeAttachedAsync();

        GroupStatus status = await Host.StepUntilAsync("a leader", status => !status.Leader.IsNone);
        await Assertions.Expect(Node(status.Leader)).ToHaveClassAsync(Has("leader"));
        await Assertions.Expect(Page.Locator("g.node.leader")).ToHaveCountAsync(1);
        await DashboardHost.UntilAsync("the speed from before", async () => (await Host.Lab.Clock.GetStatusAsync()).Speed == slow);
        await Host.Lab.Clock.SetSpeedAsync(1);
        await Host.Lab.Clock.ResumeAsync();
        await Assertions.Expect(Page.Locator(".hint")).ToContainTextAsync("Without it there is no majority");

        // Whoever crashes it all the same is shown the way out.
        await ClickAsync("Crash the leader");
        ILocator back = Page.GetByRole(AriaRole.Button, new() { Name = "Restore all" });
        await Assertions.Expect(back).ToHaveClassAsync(Has("primary"));
        await Assertions.Expect(Page.GetByRole(AriaRole.Button, new() { Name = "Crash the leader" })).ToBeDisabledAsync();
        await back.ClickAsync();
        await Host.GroupAsync("all nodes to run", status => status.Nodes.All(node => node.Health == NodeHealth.Running));
        await Assertions.Expect(Page.Locator("g.node.crashed")).ToHaveCountAsync(0);
        await Assertions.Expect(Page.Locator(".hint")).ToContainTextAsync("Crash it and watch");
    }

    [BrowserFact]
    public async Task A_selected_node_tells_what_it_is_and_is_paused_and_resumed()
    {
        GroupStatus status = await OpenAsync();
        NodeId follower = status.Nodes.First(node => node.Id != status.Leader).Id;
        await Node(follower).ClickAsync();
        ILocator panel = Page.GetByRole(AriaRole.Region, new PageGetByRoleOptions { Name = "Selected" });

        await Assertions.Expect(panel).ToContainTextAsync($"{follower}");
        await Assertions.Expect(panel).ToContainTextAsync("Election timeout in");
        await ClickAsync("Pause");
        await Host.GroupAsync("it to be paused", status => status.Node(follower).Health == NodeHealth.Paused);
        await ClickAsync("Resume");
        await Host.GroupAsync("it to go on", status => status.Node(follower).Health == NodeHealth.Running);

        await Page.Locator(".selection summary").ClickAsync();
        await Page.GetByLabel("Disk").SelectOptionAsync("full");
        await Host.GroupAsync("its disk to be full", status => status.Node(follower).Disk.Full);
    }

    [BrowserFact]
    public async Task A_link_is_cut_one_way_given_faults_and_mended()
    {
        await OpenAsync("?node=n1&peer=n2");
        ILocator there = Page.GetByRole(AriaRole.Group, new PageGetByRoleOptions { Name = "n1 to n2" });

        await there.GetByText("Cut").ClickAsync();
        await DashboardHost.UntilAsync("the cut", async () => await LinksAsync() is [{ IsCut: true, From.Number: 1, To.Number: 2 }]);
        await Assertions.Expect(Page.Locator("g.link.one-way")).ToHaveCountAsync(1);
        await there.GetByText("Restore").ClickAsync();
        await DashboardHost.UntilAsync("the link to be well", async () => await LinksAsync() is []);
        await there.GetByText("Drop 30 %").ClickAsync();
        await DashboardHost.UntilAsync("losses", async () => await LinksAsync() is [{ Faults.Drop: 0.3 }]);
        await there.GetByText("Delay 100 ms").ClickAsync();
        await there.GetByText("Duplicate 30 %").ClickAsync();
        await DashboardHost.UntilAsync("all of it", async () => await LinksAsync() is [{ Faults: { Drop: 0.3, Duplicate: 0.3, Delay.TotalMilliseconds: 100 } }]);
        await there.GetByText("Drop 30 %").ClickAsync();
        await DashboardHost.UntilAsync("no losses", async () => await LinksAsync() is [{ Faults: { Drop: 0, Duplicate: 0.3 } }]);
        await ClickAsync("Cut both ways");
        await DashboardHost.UntilAsync("both ways to be cut", async () => (await LinksAsync()).Count(link => link.IsCut) == 2);
    }

    [BrowserFact]
    public async Task A_node_that_is_dragged_away_is_cut_off_and_comes_back_with_the_keyboard()
    {
        await OpenAsync();
        LocatorBoundingBoxResult node = (await Node("n1").Locator(".body").BoundingBoxAsync())!;
        LocatorBoundingBoxResult ring = (await Page.Locator("svg.ring").BoundingBoxAsync())!;
        await Page.Mouse.MoveAsync(node.X + (node.Width / 2), node.Y + (node.Height / 2));
        await Page.Mouse.DownAsync();
        await Page.Mouse.MoveAsync(ring.X + (ring.Width * 0.9f), ring.Y + (ring.Height * 0.1f), new MouseMoveOptions { Steps = 5 });
        await Page.Mouse.UpAsync();

        await DashboardHost.UntilAsync("all four directions to be cut", async () => (await LinksAsync()).Count(link => link.IsCut) == 4);
        await Assertions.Expect(Page.Locator("path.side")).ToHaveCountAsync(2);
        await Node("n1").PressAsync("Enter");
        await Page.Locator(".selection summary").PressAsync("Enter");
        await Page.GetByLabel("Can reach").SelectOptionAsync("all others");
        await DashboardHost.UntilAsync("no cut", async () => await LinksAsync() is []);
    }

    private static System.Text.RegularExpressions.Regex Has(string name) => new($@"\b{name}\b", default, TimeSpan.FromSeconds(1));

    private async Task<IReadOnlyList<LinkStatus>> LinksAsync() => (await Group.GetNetworkAsync()).Links;
}
