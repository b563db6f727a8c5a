using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>What the ring shows and what it is touched for: links, sides, timers, writes.</summary>
public sealed class RingTests : DashboardTest
{
    private protected override int Nodes => 5;

    private ILocator Sides => Page.Locator("path.side");

    [BrowserFact]
    public async Task Nodes_are_dragged_into_sides_and_back_into_one()
    {
        await OpenAsync();
        LocatorBoundingBoxResult ring = (await Page.Locator("svg.ring").BoundingBoxAsync())!;
        await DragAsync("n1", ring.X + (ring.Width * 0.95f), ring.Y + (ring.Height * 0.05f));
        await Assertions.Expect(Sides).ToHaveCountAsync(2);
        await DropOnAsync("n2", "n1");
        await CutsAsync("n1 and n2 to be cut off together", 12);
        await Assertions.Expect(Page.Locator("path.side[data-members='n1 n2']")).ToHaveCountAsync(1);

        await DropOnAsync("n1", "n4");
        await CutsAsync("n2 to be alone", 8);
        await Assertions.Expect(Page.Locator("path.side[data-members='n2']")).ToHaveCountAsync(1);
        await DropOnAsync("n2", "n4");
        await CutsAsync("no cut", 0);
        await Assertions.Expect(Sides).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task Nodes_keep_their_places_at_a_split_and_the_hint_tells_of_it()
    {
        const string places = "nodes => nodes.map(node => `${node.dataset.x} ${node.dataset.y}`)";
        await OpenAsync();
        string[] before = await Page.Locator("g.node").EvaluateAllAsync<string[]>(places);
        await Group.PartitionAsync([[NodeId.Of(1), NodeId.Of(3)], [NodeId.Of(2), NodeId.Of(4), NodeId.Of(5)]]);
        await Assertions.Expect(Page.Locator(".hint")).ToContainTextAsync("The network is split.");

        // Only n4 and n5 are neighbours on the same side.
        await Assertions.Expect(Sides).ToHaveCountAsync(4);
        Assert.Equal(before, await Page.Locator("g.node").EvaluateAllAsync<string[]>(places));
    }

    [BrowserFact]
    public async Task A_link_is_clicked_and_shows_what_is_wrong_with_it()
    {
        await OpenAsync();
        ILocator link = Page.Locator("g.link[data-from='n1'][data-to='n2']");
        await link.DispatchEventAsync("click");
        ILocator there = Page.GetByRole(AriaRole.Group, new() { Name = "n1 to n2" });
        await there.GetByText("Reorder 30 %").ClickAsync();
        await Assertions.Expect(link).ToHaveClassAsync(Has("faulty"));
        await there.GetByText("Clog").ClickAsync();
        await Assertions.Expect(link).ToHaveClassAsync(Has("clogged"));
        await Page.GetByRole(AriaRole.Group, new() { Name = "n2 to n1" }).GetByText("Cut").ClickAsync();
        await Assertions.Expect(link).ToHaveClassAsync(Has("one-way"));
        await ClickAsync("Cut both ways");
        await Assertions.Expect(link).ToHaveClassAsync(Has("cut"));
        await ClickAsync("Restore");
        await Assertions.Expect(link).Not.ToHaveClassAsync(Has("cut"));
        Assert.Empty((await Group.GetNetworkAsync()).Links);
    }

    [BrowserFact]
    public async Task A_write_is_seen_on_its_way_and_what_happens_is_told()
    {
        GroupStatus before = await OpenAsync();
        ILocator story = Page.GetByRole(AriaRole.Region, new() { Name = "What happened" });
        await Assertions.Expect(story).ToContainTextAsync($"{before.Leader} is the leader in term {before.Node(before.Leader).Term}");
        await Page.EvaluateAsync(
            "() => { window.seen = new Set(); new MutationObserver(all => all.forEach(one => one.addedNodes.forEach(dot => seen.add(dot.getAttribute('class')))))"
            + ".observe(document.querySelector('.ring .messages'), { childList: true }); }");
        await ClickAsync("Write");
        await Host.GroupAsync("one more entry", status => status.Node(before.Leader).CommitIndex == before.Node(before.Leader).CommitIndex + 1);
        await Assertions.Expect(story).ToContainTextAsync("is committed: SET x 1");
        await Page.WaitForFunctionAsync("() => seen.has('message append') && seen.has('message heartbeat') && seen.has('message reply')");
        NodeId follower = before.Nodes.First(node => node.Id != before.Leader).Id;
        await Group.PauseAsync(follower);
        await Assertions.Expect(story).ToContainTextAsync($"{follower} paused");
    }

    [BrowserFact]
    public async Task A_write_in_the_first_second_of_a_page_is_seen_on_its_way()
    {
        await Page.AddInitScriptAsync("performance.now = () => 500");
        await OpenAsync();
        await Page.Locator(".ring .messages").EvaluateAsync(
            """
            messages => new MutationObserver(all => window.hasFlown ||= all.some(one => one.addedNodes[0]?.matches(".append")))
              .observe(messages, { childList: true })
            """);

        await ClickAsync("Write");

        await Page.WaitForFunctionAsync("() => window.hasFlown");
    }

    [BrowserFact]
    public async Task Election_timers_run_down_as_slowly_as_time_runs()
    {
        GroupStatus status = await OpenAsync();
        NodeId follower = status.Nodes.First(node => node.Id != status.Leader).Id;
        await Host.Lab.Clock.PauseAsync();
        await Host.GroupAsync("it to wait", status => status.Node(follower).ElectionAt is not null);
        double standing = 0;
        await DashboardHost.UntilAsync("the page to show the timer", async () => (standing = await TimerAsync(follower)) is >= 0.1 and <= 1);
        Assert.Equal(0, await TimerAsync(status.Leader));

        // A heartbeat would set it back before a thousandth of it has run.
        await Host.Lab.Clock.SetSpeedAsync(0.001);
        await Host.Lab.Clock.ResumeAsync();
        double last = standing;
        await DashboardHost.UntilAsync("less time to be left", async () =>
        {
            // The page may have shown a moment before time stood still: then there is more left at first.
            double now = await TimerAsync(follower);
            bool isLess = now < last;
            last = now;
            return isLess;
        });
        await Host.Lab.Clock.SetSpeedAsync(1);
        await Group.CrashAsync(follower);
        await DashboardHost.UntilAsync("no timer of a crashed node", async () => await TimerAsync(follower) == 0);
    }

    private static Regex Has(string name) => new($@"\b{name}\b", default, TimeSpan.FromSeconds(1));

    /// <summary>How much of a node's timer is left on the screen, 0 to 1.</summary>
    private async Task<double> TimerAsync(NodeId node) => double.Parse(
        (await Node(node).Locator(".timer").GetAttributeAsync("stroke-dasharray"))!.Split(' ')[0], CultureInfo.InvariantCulture);

    private Task CutsAsync(string what, int count) =>
        DashboardHost.UntilAsync(what, async () => (await Group.GetNetworkAsync()).Links.Count(link => link.IsCut) == count);

    private async Task DropOnAsync(string node, string companion)
    {
        // Nodes glide to their places, and one that is still under way is not where its target was a moment ago.
        await Page.WaitForFunctionAsync(
            """
            () => [...document.querySelectorAll(".ring g.node")].every(node =>
              node.getAttribute("transform") === `translate(${(+node.dataset.x).toFixed(1)} ${(+node.dataset.y).toFixed(1)})`)
            """);
        (float x, float y) = await MiddleAsync(companion);
        await DragAsync(node, x + 15, y + 15);
    }

    private async Task DragAsync(string node, float toX, float toY)
    {
        (float x, float y) = await MiddleAsync(node);
        await Page.Mouse.MoveAsync(x, y);
        await Page.Mouse.DownAsync();
        await Page.Mouse.MoveAsync(toX, toY, new MouseMoveOptions { Steps = 5 });
        await Page.Mouse.UpAsync();
    }

    /// <summary>Where a node is once it stands still: after a cut it glides to its new place.</summary>
    private async Task<(float X, float Y)> MiddleAsync(string node)
    {
        ILocator body = Node(node).Locator(".body");
        LocatorBoundingBoxResult? before = null;
        LocatorBoundingBoxResult now = (await body.BoundingBoxAsync())!;
        await DashboardHost.UntilAsync($"{node} to stand still", async () =>
        {
            (before, now) = (now, (await body.BoundingBoxAsync())!);
            return before.X == now.X && before.Y == now.Y;
        });
        return (now.X + (now.Width / 2), now.Y + (now.Height / 2));
    }
}
