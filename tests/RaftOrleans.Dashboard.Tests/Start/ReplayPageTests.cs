using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>Where time cannot be slowed, users see an election after it is over.</summary>
public sealed class ReplayPageTests : DashboardTest
{
    private protected override bool IsRealTime => true;

    private ILocator Sentence => Page.Locator(".sentence");

    [BrowserFact]
    public async Task An_election_in_real_time_is_played_back_slowly()
    {
        GroupStatus before = await OpenAsync("");
        await ClickAsync($"Crash {before.Leader}");
        await Assertions.Expect(Sentence).ToContainTextAsync("Whose timer runs out first?");
        await Assertions.Expect(Page.Locator(".telling")).ToContainTextAsync("slow-motion replay");

        // The group is far ahead of the picture.
        GroupStatus after = await Group.GetStatusAsync();
        Assert.False(after.Leader.IsNone);
        await Assertions.Expect(Page.Locator("g.node.leader")).ToHaveCountAsync(0);
        await Page.Locator(".telling .buttons button").First.ClickAsync();

        // The moment of the click decides whether both nodes ask at once, which costs another term.
        await Assertions.Expect(Sentence).ToContainTextAsync(new Regex("for votes.* needs 2 of 3", default, TimeSpan.FromSeconds(1)));
        await Assertions.Expect(Sentence).ToContainTextAsync(
            $"{after.Leader} leads term {after.Node(after.Leader).Term} after winning 2 of 3 votes.");
        await Assertions.Expect(Sentence).ToContainTextAsync("ran out first");
        await Assertions.Expect(Page.Locator(".telling")).Not.ToContainTextAsync("slow-motion replay");
    }

    /// <summary>The default host has three nodes in real time, with CheckQuorum.</summary>
    [BrowserFact]
    public async Task On_the_default_host_the_old_leader_steps_down_and_its_entry_is_replaced()
    {
        ILocator button = Page.Locator(".telling .buttons button");
        await OpenAsync("");
        await button.Filter(new() { HasText = "Crash" }).ClickAsync();
        await ClickAsync(StartTexts.Skip);
        await ClickAsync("Write x = 1");
        await button.Filter(new() { HasText = "Restart" }).ClickAsync();
        await Assertions.Expect(Sentence).ToContainTextAsync("has sent it what it missed");
        GroupStatus before = await Group.GetStatusAsync();
        await ClickAsync("Cut the network, and write x = 2");
        await Assertions.Expect(Page.Locator(".aside")).ToContainTextAsync("slow-motion replay");
        await Assertions.Expect(button).ToHaveCountAsync(0);
        await ClickAsync(StartTexts.Skip);

        await Assertions.Expect(Sentence).ToContainTextAsync($"{before.Leader} reached fewer than 2 nodes, so it stepped down. x = 2 is stuck in its log.");
        await Assertions.Expect(Page.GetByText(StartTexts.TwoLeadersWorld)).ToBeVisibleAsync();
        await ClickAsync("Write x = 3");
        await Assertions.Expect(Page.Locator("nav.pages")).ToBeHiddenAsync();
        await ClickAsync("Heal the network");
        await Assertions.Expect(Sentence).ToContainTextAsync("x = 2 was never committed.");
        await Assertions.Expect(Page.Locator("nav.pages")).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task The_page_of_the_cluster_offers_it_after_a_crash()
    {
        await OpenAsync();
        ILocator offer = Page.GetByText(StartTexts.SeeSlowly);
        await Assertions.Expect(offer).ToHaveCountAsync(0);
        await ClickAsync("Crash the leader");
        await offer.ClickAsync();
        await Assertions.Expect(Sentence).ToContainTextAsync("has crashed, so its heartbeats stop.");
        await ClickAsync(StartTexts.Skip);
        GroupStatus after = await Group.GetStatusAsync();
        await Assertions.Expect(Sentence).ToContainTextAsync($"{after.Leader} leads term {after.Node(after.Leader).Term}");
        await Assertions.Expect(Page).Not.ToHaveURLAsync(new Regex("replay", default, TimeSpan.FromSeconds(1)));
    }
}
