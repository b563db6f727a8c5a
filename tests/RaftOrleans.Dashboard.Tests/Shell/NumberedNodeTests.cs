using Microsoft.Playwright;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>A group may name its nodes 1, 2, 3.</summary>
public sealed class NumberedNodeTests : DashboardTest
{
    [BrowserFact]
    public async Task Pages_take_and_show_numbers_and_mark_only_the_number_that_is_a_node()
    {
        await Host.Lab.CreateGroupAsync(new GroupSpecification { Name = "plain", NumberedNodes = true });
        await DashboardHost.UntilAsync("a leader", async () => !(await Host.Lab.Group("plain").GetStatusAsync()).Leader.IsNone);
        await OpenAsync("?group=plain");
        int leader = (await Host.Lab.Group("plain").GetStatusAsync()).Leader.Number;
        await Assertions.Expect(Page.Locator("g.node .name")).ToHaveTextAsync(["1", "2", "3"]);
        await Assertions.Expect(Page.Locator(".sentence mark")).ToHaveTextAsync([$"Node {leader}", "heartbeats"]);
        await Assertions.Expect(Page.Locator("g.node.named .name")).ToHaveTextAsync($"{leader}");

        await OpenAsync("?group=plain&view=cluster&node=2");
        await Assertions.Expect(Page.Locator(".selection h2")).ToContainTextAsync("Node 2");
        foreach ((string page, string content) in new[] { ("Cluster", ".story li"), ("Messages", ".log-grid"), ("Data", ".states th"), ("Charts", "figure") })
        {
            await ShowPageAsync(page);
            await Assertions.Expect(Page.Locator(content).First).ToBeVisibleAsync();
            Assert.DoesNotMatch(@"\bn[123]\b", await Page.InnerTextAsync("main"));
        }
    }
}
