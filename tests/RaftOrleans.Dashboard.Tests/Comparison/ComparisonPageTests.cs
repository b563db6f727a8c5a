using Microsoft.Playwright;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The page that compares two runs.</summary>
public sealed class ComparisonPageTests : DashboardTest
{
    [BrowserFact]
    public async Task The_first_difference_is_marked_and_leads_into_its_run()
    {
        await Page.SetViewportSizeAsync(1366, 900);
        await OpenAsync();
        await ShowPageAsync("Compare");
        await Page.GetByLabel("Other option").SelectOptionAsync("PreVote");
        await Page.GetByLabel("Value").FillAsync("false");
        await ClickAsync("Compare");
        await Assertions.Expect(Page.Locator(".difference")).ToContainTextAsync("Both runs are the same up to ");
        await Assertions.Expect(Page.Locator(".time-strip")).ToBeHiddenAsync();
        await Assertions.Expect(Page.Locator(".figures dt", new() { HasText = "elections" })).ToHaveCountAsync(2);
        Assert.Empty(await Page.Locator(".result").EvaluateAsync<string[]>(PageScripts.Hidden, ".figures, .steered"));
        (ILocator left, ILocator right) = (Page.Locator(".steered").First, Page.Locator(".steered").Last);
        Assert.Equal((await left.BoundingBoxAsync())!.Y, (await right.BoundingBoxAsync())!.Y);
        await Assertions.Expect(Page.Locator("line.moment")).ToHaveCountAsync(2);
        await Assertions.Expect(Page.Locator("li.first")).ToHaveCountAsync(2);

        await Page.Locator("li.first a").Last.ClickAsync();
        await Assertions.Expect(Page.Locator(".visit")).ToContainTextAsync("a world of your own");
        await Assertions.Expect(Page.Locator("g.node.candidate")).ToContainTextAsync("term 1");
    }
}
