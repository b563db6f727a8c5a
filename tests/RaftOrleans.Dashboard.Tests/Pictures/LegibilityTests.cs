using Microsoft.Playwright;
using RaftOrleans.Consensus;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>Long and wide values, and small screens.</summary>
public sealed class LegibilityTests : DashboardTest
{
    /// <summary>The texts of entries that are smaller than 9 px, or wider than their cell.</summary>
    private const string Illegible =
        """
        () => [...document.querySelectorAll("tbody .entry span")].filter(text => parseFloat(getComputedStyle(text).fontSize) < 9
          || text.scrollWidth > text.clientWidth + 1
          || text.getBoundingClientRect().width > text.parentElement.getBoundingClientRect().width).map(text => text.textContent)
        """;

    [BrowserFact]
    public async Task Long_and_wide_values_stay_legible_and_the_Logs_page_shows_them_whole()
    {
        await Page.SetViewportSizeAsync(1366, 768);
        await Group.ProposeAsync(KeyValueCommand.Set("name", "\"Alexander Hamilton\""));
        await Group.ProposeAsync(KeyValueCommand.Set("x", "\"WWWWW\""));
        await Group.ProposeAsync(KeyValueCommand.Delete("choice"));
        await Host.GroupAsync("all to have it", static status => status.Nodes.All(static node => node.LastApplied >= 4));

        foreach (string view in (string[])["start", "cluster", "logs"])
        {
            await VisitAsync($"?view={view}");
            await Assertions.Expect(Page.Locator("tbody .entry[title*='Alexander Hamilton']")).ToHaveCountAsync(3);
            Assert.Empty(await Page.EvaluateAsync<string[]>(Illegible));
        }

        await Assertions.Expect(Page.Locator(".entry span", new() { HasText = "name = Alexander Hamilton" })).ToHaveCountAsync(3);
    }

    [BrowserFact]
    public async Task A_lesson_fits_a_phone_in_both_orientations()
    {
        await VisitAsync("?view=scenarios&scenario=figure-8&lesson=1&stop=c");
        await Assertions.Expect(Page.Locator("svg.ring.placed")).ToBeVisibleAsync();
        ILocator stage = Page.Locator(".lesson .stage");

        foreach ((int width, int height) in new[] { (844, 390), (667, 375), (390, 844) })
        {
            await Page.SetViewportSizeAsync(width, height);
            Assert.Empty(await stage.EvaluateAsync<string[]>(PageScripts.Hidden, ".steer > .action, .words, .log-grid"));
        }
    }

    [BrowserFact]
    public async Task A_click_on_an_entry_that_differs_describes_that_entry()
    {
        await VisitAsync($"?view=logs&run={SplitRun.Make()}");
        ILocator red = Page.Locator("button.entry.different").First;

        await red.ClickAsync();

        string command = await Page.Locator(".entry-card code").InnerTextAsync();
        Assert.Contains(command, await red.GetAttributeAsync("title"), StringComparison.Ordinal);
    }
}
