using System.Globalization;
using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The logs side by side.</summary>
public sealed class LogTests : DashboardTest
{
    private ILocator Story => Page.Locator(".entry-card");

    [BrowserFact]
    public async Task An_entry_is_read_where_it_is_clicked_and_stays_chosen_on_other_pages()
    {
        await Host.GroupAsync("a leader", status => !status.Leader.IsNone);
        Assert.Equal(ProposalOutcome.Applied, (await Group.ProposeAsync(KeyValueCommand.Set("colour", "\"blue\""), within: TimeSpan.FromMinutes(1))).Outcome);
        await VisitAsync("?view=logs");
        ILocator entry = Page.Locator(".entry[data-node='n1']", new() { HasText = "colour = blue" });
        int index = int.Parse((await entry.GetAttributeAsync("data-index"))!, CultureInfo.InvariantCulture);
        await entry.ClickAsync();
        await Assertions.Expect(Story).ToContainTextAsync($"Entry {index}");
        await Assertions.Expect(Story).ToContainTextAsync("SET colour \"blue\"");
        await Assertions.Expect(Story).ToContainTextAsync("Stored on n1, n2, n3: 3 of 3");

        await Page.Keyboard.PressAsync("ArrowLeft");
        await Assertions.Expect(Story).ToContainTextAsync($"Entry {index - 1}");
        await Page.GetByRole(AriaRole.Navigation).GetByText("Messages").ClickAsync();
        await Assertions.Expect(Page.Locator(".messages-card")).ToBeVisibleAsync();
        await Assertions.Expect(Page.Locator($".entry.selected[data-index='{index - 1}']")).ToHaveCountAsync(1);
    }

    [BrowserFact]
    public async Task A_difference_in_long_logs_is_told_and_found()
    {
        // n3 was cut off with entries of its own, as in figure 7 of the paper.
        IReadOnlyList<long> most = [.. Enumerable.Repeat(1L, 600), .. Enumerable.Repeat(3L, 300)];
        await Host.Lab.Clock.PauseAsync();
        await Host.Lab.CreateGroupAsync(new GroupSpecification
        {
            Name = "long",
            Logs = new Dictionary<int, IReadOnlyList<long>> { [1] = most, [2] = most, [3] = [.. most.Take(600), .. Enumerable.Repeat(2L, 50)] },
        });
        await VisitAsync("?view=logs&group=long");
        await Assertions.Expect(Page.Locator(".differences")).ToContainTextAsync("n3 differs from n1 from entry 601 on");
        await Assertions.Expect(Entry("n1", 900)).ToBeVisibleAsync();
        await ClickAsync("First difference");
        await Assertions.Expect(Entry("n3", 601))
            .ToHaveAccessibleDescriptionAsync("n3, entry 601, term 2, SET entry601 \"term 2\", not known to be committed");
        await Assertions.Expect(Page.Locator(".differences")).ToContainTextAsync("No node leads");
        await Assertions.Expect(Page.Locator(".differences .wrong, .log-grid .different")).ToHaveCountAsync(0);
        await Assertions.Expect(Entry("n3", 600)).ToBeVisibleAsync();

        // By hand to the beginning: only what is seen is there.
        await Page.Locator(".scroller.ready").EvaluateAsync("scroller => scroller.scrollLeft = 0");
        await Assertions.Expect(Entry("n3", 1)).ToBeVisibleAsync();
        Assert.InRange(await Page.Locator(".entry[data-node]").CountAsync(), 3, 200);
        await Page.GetByLabel("Go to entry").FillAsync("250");
        await Page.GetByLabel("Go to entry").PressAsync("Enter");
        await Assertions.Expect(Story).ToContainTextAsync("Entry 250");
        await Assertions.Expect(Entry("n2", 250)).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task Logs_that_are_wider_than_a_browser_can_draw_are_scrolled_entry_by_entry()
    {
        // Drawn as wide as it is, each of these logs would take over 23 million pixels.
        const int count = 250_000;
        IReadOnlyList<long> terms = [.. Enumerable.Repeat(1L, count)];
        await Host.Lab.Clock.PauseAsync();
        await Host.Lab.CreateGroupAsync(new GroupSpecification
        {
            Name = "long",
            Logs = Enumerable.Range(1, 3).ToDictionary(node => node, _ => terms),
        });
        await VisitAsync("?view=logs&group=long");
        await Assertions.Expect(Entry("n1", count)).ToBeVisibleAsync();
        ILocator scroller = Page.Locator(".scroller.ready");
        await scroller.EvaluateAsync("scroller => scroller.scrollLeft = (scroller.scrollWidth - scroller.clientWidth) / 2");
        await Assertions.Expect(Entry("n1", count / 2)).ToBeVisibleAsync();

        await ClickAsync("First entry");
        await Assertions.Expect(Entry("n1", 1)).ToBeVisibleAsync();
        await scroller.HoverAsync();
        float column = (await Page.Locator(".log-grid thead th").Nth(1).BoundingBoxAsync())!.Width;
        for (int first = 2; first <= 6; first++)
        {
            await Page.Mouse.WheelAsync(column, 0);
            await Assertions.Expect(Page.Locator(".entry[data-node='n1']").First).ToHaveAttributeAsync("data-index", $"{first}");
        }
    }

    private ILocator Entry(string node, int index) => Page.Locator($".entry[data-node='{node}'][data-index='{index}']");
}
