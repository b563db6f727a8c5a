using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RaftOrleans.Consensus;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>What clients did, who led, what was broken and what was violated, on one axis.</summary>
public sealed class TimelineTests : DashboardTest
{
    private ILocator Plot => Page.Locator(".timeline .plot");

    private ILocator Count => Page.Locator(".timeline .count");

    [BrowserFact]
    public async Task Operations_with_their_outcomes_leaders_and_faults_stand_on_one_axis()
    {
        await Host.GroupAsync("a leader", status => !status.Leader.IsNone);
        await VisitAsync("?view=checks");
        await Page.Locator(".timeline").GetByRole(AriaRole.Switch).CheckAsync();
        await Assertions.Expect(Count).ToContainTextAsync(Matches("^[1-9][0-9]* answered"));
        await Assertions.Expect(Plot).ToContainTextAsync("leads term 1");
        await Assertions.Expect(Plot).ToContainTextAsync("client 10");

        // Where each answered operation took effect.
        await Assertions.Expect(Plot.Locator("line[style*='--good']").First).ToBeAttachedAsync();

        // Without a majority nobody is answered.
        NodeId[] crashed = [.. (await Group.GetStatusAsync()).Nodes.Take(2).Select(node => node.Id)];
        await Task.WhenAll(crashed.Select(node => Group.CrashAsync(node)));
        TimeSpan leaderless = (await Host.GroupAsync("no leader", status => status.Leader.IsNone)).Time;
        await Assertions.Expect(Count).ToContainTextAsync(Matches("[1-9][0-9]* with unknown outcome"));
        await Assertions.Expect(Count).ToContainTextAsync(Matches("[1-9][0-9]* did not happen"));
        await Assertions.Expect(Plot).ToContainTextAsync($"{crashed[0]} crashed");

        await Host.GroupAsync("the leader to leave the shortest window", status => status.Time > leaderless + TimeSpan.FromSeconds(1.5));

        // Time stands still, so that nothing goes out of sight by itself.
        await Host.Lab.Clock.PauseAsync();
        await Page.GetByLabel("Time shown").SelectOptionAsync("30");
        await Assertions.Expect(Plot).ToContainTextAsync("leads term 1");
        await Page.GetByLabel("Time shown").SelectOptionAsync("0.5");
        await Assertions.Expect(Plot).Not.ToContainTextAsync("leads term 1");
    }

    [BrowserFact]
    public async Task One_click_leads_to_the_first_violation_and_one_back_to_now()
    {
        await VisitAsync("?view=checks");
        await Assertions.Expect(Page.Locator(".timeline")).ToBeVisibleAsync();
        await Host.LoseWriteAsync();
        await ClickAsync("Jump to the first violation");
        await Assertions.Expect(Page).ToHaveURLAsync(Matches("[?&]at=[0-9.]+"));
        await Assertions.Expect(Page.Locator(".check.violated").First).ToBeVisibleAsync();
        string violated = await Page.Locator(".check.violated h2").First.InnerTextAsync();
        await Assertions.Expect(Plot.Locator("line[style*='--bad']").First).ToBeAttachedAsync();
        Assert.Contains(violated.Replace(" violated", "", StringComparison.Ordinal).Trim(), await Plot.InnerTextAsync(), StringComparison.Ordinal);
        await ClickAsync("Back to now");
        await Assertions.Expect(Page).Not.ToHaveURLAsync(Matches("[?&]at="));
    }

    private static Regex Matches(string pattern) => new(pattern, default, TimeSpan.FromSeconds(1));
}
