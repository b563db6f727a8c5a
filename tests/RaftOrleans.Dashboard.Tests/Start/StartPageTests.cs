using Microsoft.Playwright;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The first screen, from the question who wins to a network that is whole again.</summary>
public sealed class StartPageTests : DashboardTest
{
    private protected override int Nodes => 5;

    private ILocator Sentence => Page.Locator(".sentence");

    private ILocator Buttons => Page.Locator(".telling .buttons button");

    [BrowserFact]
    public async Task The_picture_gets_the_window_until_the_user_asks_for_the_navigation()
    {
        GroupStatus status = await OpenAsync("");
        await Assertions.Expect(Page.Locator("h1")).ToHaveTextAsync(StartTexts.Purpose);
        await Assertions.Expect(Page.Locator("g.node.named .name")).ToHaveTextAsync($"{status.Leader}");
        await Assertions.Expect(Page.Locator(".ring .arrow[data-label=heartbeat]")).ToHaveCountAsync(1);
        await Assertions.Expect(Page.Locator(".ring .client")).ToHaveAccessibleNameAsync($"The client talks to {status.Leader}.");
        await Assertions.Expect(Page.Locator(".logs-beside h2")).ToContainTextAsync("Logs");
        await Assertions.Expect(Page.Locator(".log-legend")).ToBeVisibleAsync();
        await Assertions.Expect(Page.Locator(".entry[data-node] span").First).ToHaveTextAsync("no-op");
        await Assertions.Expect(Page.GetByRole(AriaRole.Link)).ToHaveCountAsync(0);

        await ClickAsync(CommonTexts.AllPages);
        await Assertions.Expect(Page.Locator("nav.pages")).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task The_first_Tab_reaches_the_main_button_and_each_next_button_gets_the_focus()
    {
        GroupStatus before = await OpenAsync("");
        await Assertions.Expect(Buttons).ToHaveCountAsync(1);
        await Page.Keyboard.PressAsync("Tab");
        await Assertions.Expect(Focused).ToHaveTextAsync($"Crash {before.Leader}");
        await Page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(Page.Locator(".telling button:focus")).ToHaveTextAsync("Write x = 1");
    }

    [BrowserFact]
    public async Task A_user_crashes_the_leader_guesses_and_is_told_why_another_node_leads()
    {
        GroupStatus before = await OpenAsync("");
        await Assertions.Expect(Sentence).ToHaveTextAsync($"{before.Leader} leads the group. Its heartbeats restart the timers around the other nodes.");
        await Assertions.Expect(Page.Locator("h1")).ToHaveCountAsync(1);
        await Assertions.Expect(Buttons).ToHaveCountAsync(1);
        await Assertions.Expect(Page.Locator(".time-strip")).ToBeHiddenAsync();
        await ClickAsync($"Crash {before.Leader}");

        // The timers wait for the guess.
        await Host.GroupAsync("the crash", status => status.Node(before.Leader).Health == NodeHealth.Crashed);
        await Host.Lab.Clock.PauseAsync();

        // The node itself can be clicked, too.
        await Assertions.Expect(Buttons).ToHaveCountAsync(4);
        string guess = await Buttons.First.InnerTextAsync();
        await Node(guess).Locator(".body").ClickAsync();
        await Assertions.Expect(Sentence).ToContainTextAsync($"You picked {guess}");
        await Assertions.Expect(Node(guess)).ToHaveAttributeAsync("aria-pressed", "false");
        await Host.Lab.Clock.ResumeAsync();
        await Assertions.Expect(Sentence).ToContainTextAsync("3 of 5");
        await Assertions.Expect(Sentence).ToContainTextAsync("leads term");
        await Assertions.Expect(Sentence).ToContainTextAsync("ran out first");
        await DashboardHost.UntilAsync("time to run as before", async () => (await Host.Lab.Clock.GetStatusAsync()).Speed == 1);
        await ClickAsync("Write x = 1");
        await Assertions.Expect(Sentence).ToContainTextAsync("nodes, so it is committed.");
        await Assertions.Expect(Page.Locator(".entry.committed.named", new() { HasText = "x = 1" }).First).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task Keys_work_and_a_stopped_world_is_said_to_be_stopped()
    {
        await OpenAsync("");
        await Page.Keyboard.PressAsync(" ");
        await Assertions.Expect(Buttons).ToHaveTextAsync("Let time run");

        // The address now holds the moment, and the page stays.
        await Assertions.Expect(Sentence).ToBeVisibleAsync();
        await Buttons.ClickAsync();
        await Assertions.Expect(Buttons).Not.ToHaveTextAsync("Let time run");
        Assert.Equal(1, (await Host.Lab.Clock.GetStatusAsync()).Speed);
    }

    [BrowserFact]
    public async Task A_world_of_its_own_has_five_nodes_in_plain_Raft_and_runs_slowly()
    {
        await OpenAsync("");
        await ClickAsync(CommonTexts.AllPages);
        await Page.GetByText(StartTexts.OwnWorld).ClickAsync();
        await Buttons.Filter(new() { HasText = "Let time run" }).ClickAsync();
        await Buttons.Filter(new() { HasText = "Crash" }).ClickAsync();
        await Assertions.Expect(Buttons).ToHaveCountAsync(4);
        Assert.Equal(1, (await Host.Lab.Clock.GetStatusAsync()).Speed);
        Assert.All((await Group.GetStatusAsync()).Nodes, static node => Assert.Equal(NodeHealth.Running, node.Health));
    }

    [BrowserFact]
    public async Task Messages_do_not_travel_for_users_who_want_less_motion()
    {
        await Page.EmulateMediaAsync(new() { ReducedMotion = ReducedMotion.Reduce });
        await OpenAsync("");
        await Page.EvaluateAsync(
            "() => { window.seen = 0; new MutationObserver(() => seen++).observe(document.querySelector('.ring .messages'), { childList: true }); }");
        GroupWatch watch = Host.Watches.Of("default");
        long first = watch.Latest!.Number;
        await DashboardHost.UntilAsync("two seconds of heartbeats", () => Task.FromResult(watch.Latest!.Number > first + 16));
        Assert.Equal(0, await Page.EvaluateAsync<int>("seen"));
    }
}
