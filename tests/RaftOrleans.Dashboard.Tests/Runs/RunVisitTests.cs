using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>Runs that are opened from an address are worlds of their own.</summary>
public sealed class RunVisitTests : DashboardTest
{
    [BrowserFact]
    public async Task Clients_that_are_started_in_an_opened_run_write_there_and_not_in_the_hosts_world()
    {
        GroupStatus before = await OpenAsync();
        await VisitAsync("?view=checks&scenario=leader-crash");
        await Page.GetByRole(AriaRole.Switch).First.CheckAsync();
        await Assertions.Expect(Page.Locator(".timeline .count")).ToHaveTextAsync(new Regex("[1-9][0-9]* answered", default, TimeSpan.FromSeconds(1)));

        NodeId leader = before.Leader;
        Assert.Equal(before.Node(leader).LastIndex, (await Group.GetStatusAsync()).Node(leader).LastIndex);
        await Page.GetByText("Back to the live world").ClickAsync();
        await Assertions.Expect(Page.GetByRole(AriaRole.Switch).First).Not.ToBeCheckedAsync();
    }

    [BrowserFact]
    public async Task What_a_scenario_says_ends_when_somebody_does_something_else()
    {
        await VisitAsync("?scenario=leader-crash&time=0.3");
        await Assertions.Expect(Page.Locator("svg.ring.placed")).ToBeVisibleAsync();
        ILocator said = Page.Locator(".visit");
        await Assertions.Expect(said).Not.ToContainTextAsync("a world of your own");
        await Page.Keyboard.PressAsync(" ");
        await Page.Keyboard.PressAsync("c");
        await Assertions.Expect(said).ToContainTextAsync("a world of your own");
    }

    [BrowserFact]
    public async Task Moments_of_one_run_are_gone_to_one_after_the_other()
    {
        await VisitAsync("?view=scenarios&show=leader-crash");
        await ClickAsync("Run");
        ILocator moments = Page.Locator(".happened a.when");
        await moments.Last.ClickAsync();
        await Assertions.Expect(Page.Locator("svg.ring.placed")).ToBeVisibleAsync();
        string last = await Page.Locator(".time-strip .now time").InnerTextAsync();
        await Page.GoBackAsync();
        string first = await moments.First.InnerTextAsync();
        await moments.First.ClickAsync();
        await Assertions.Expect(Page.Locator("svg.ring.placed")).ToBeVisibleAsync();
        await Assertions.Expect(Page.Locator(".time-strip .now time")).Not.ToHaveTextAsync(last);
        Assert.NotEqual(first, last);
    }
}
