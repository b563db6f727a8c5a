using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>A user without a mouse.</summary>
public sealed class KeyboardAloneTests : DashboardTest
{
    private const int MaxTabs = 150;

    [BrowserFact]
    public async Task A_node_is_selected_crashed_and_removed()
    {
        GroupStatus status = await OpenAsync();
        NodeId follower = status.Nodes.First(node => node.Id != status.Leader).Id;

        await PressAsync(Node(follower));
        await PressAsync(Button("Crash"));
        await Host.GroupAsync("the crash", now => now.Node(follower).Health == NodeHealth.Crashed);
        await PressAsync(Button("Remove"));
        await PressAsync(Button("Yes"));

        await Host.GroupAsync("two members", static now => GroupMembers.Of(now.Nodes).Voters.Length == 2);
    }

    [BrowserFact]
    public async Task A_key_is_written_and_a_bug_is_found_and_seen()
    {
        await OpenAsync();
        await PressAsync(Page.Locator("nav.pages button"));
        await PressAsync(Page.GetByRole(AriaRole.Link, new() { Name = "Data", Exact = true }));
        await TabToAsync(Page.GetByLabel("Value"));
        await Page.Keyboard.TypeAsync("tea\n");
        await Assertions.Expect(Page.Locator(".states td")).ToHaveTextAsync(["\"tea\"", "\"tea\"", "\"tea\""]);

        await PressAsync(Page.GetByRole(AriaRole.Link, new() { Name = "Search", Exact = true }));
        await PressAsync(Page.GetByRole(AriaRole.Switch, new() { NameRegex = new("quorum") }).First, "Space");
        await PressAsync(Button("Find it"));
        await Assertions.Expect(Page.Locator(".finding h2")).ToContainTextAsync("Seed 1:");
        await PressAsync(Page.GetByRole(AriaRole.Link, new() { Name = "See it on the ring" }));

        await Assertions.Expect(Page.Locator(".lights.alarm")).ToContainTextAsync("violated");
    }

    private ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private async Task PressAsync(ILocator target, string key = "Enter")
    {
        await TabToAsync(target);
        await Page.Keyboard.PressAsync(key);
    }

    private async Task TabToAsync(ILocator target)
    {
        for (int tabs = 0; !await target.EvaluateAsync<bool>("element => element === document.activeElement"); tabs++)
        {
            Assert.True(tabs < MaxTabs, $"Tab never reaches {target}");
            await Page.Keyboard.PressAsync("Tab");
        }
    }
}
