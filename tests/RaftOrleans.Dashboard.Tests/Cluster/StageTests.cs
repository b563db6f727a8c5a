using Microsoft.Playwright;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The Cluster page while time is stopped: on a laptop, a projector and a phone, and by keyboard.</summary>
public sealed class StageTests : DashboardTest
{
    /// <summary>Counts the waiting messages that touch neither a node with its spotlight nor another message.</summary>
    private const string ClearMessages =
        """
        count => {
          const circle = element => {
            const box = element.getBoundingClientRect();
            return { element, x: box.x + box.width / 2, y: box.y + box.height / 2, r: box.width / 2 };
          };
          const messages = [...document.querySelectorAll(".ring [data-message]")].map(circle);
          const all = [...messages, ...[...document.querySelectorAll(".ring .spot")].map(circle)];
          const isClear = one => all.every(other => other === one || Math.hypot(one.x - other.x, one.y - other.y) >= one.r + other.r);
          return messages.filter(isClear).length === count;
        }
        """;

    private protected override int Nodes => 5;

    [BrowserFact]
    public async Task Waiting_messages_stand_clear_of_the_nodes_of_a_large_ring()
    {
        await Page.SetViewportSizeAsync(1366, 768);
        await StepToRequestsAsync();

        await Page.WaitForFunctionAsync(ClearMessages, 3);

        await Assertions.Expect(Page.Locator(".ring .arrow")).ToHaveCountAsync(3);
        Assert.InRange((await Node("n1").Locator(".track").BoundingBoxAsync())!.Width, 85, 200);
    }

    [BrowserFact]
    public async Task Full_screen_keeps_the_buttons_the_step_and_the_logs()
    {
        await Page.SetViewportSizeAsync(1366, 768);
        await StepToRequestsAsync();

        await Page.Keyboard.PressAsync("z");

        await Assertions.Expect(Page.Locator("nav.pages")).ToBeHiddenAsync();
        ILocator screen = Page.Locator(":fullscreen");
        await Assertions.Expect(screen.Locator(".time-strip .buttons button"))
            .ToHaveTextAsync(["Back", "Let time run", "Next event", "Next message", "What comes next"]);
        await Assertions.Expect(screen.Locator(".primary")).ToHaveTextAsync("Next event");
        Assert.Empty(await screen.EvaluateAsync<string[]>(PageScripts.Hidden, "main .action, .last-step h3, g.node, .variables tr"));
    }

    [BrowserFact]
    public async Task A_phone_shows_a_step_and_the_actions_of_a_node_without_scrolling()
    {
        await Page.SetViewportSizeAsync(390, 844);
        await StepToRequestsAsync();
        Assert.Empty(await Page.Locator("main").EvaluateAsync<string[]>(PageScripts.Hidden, ".time-strip .action, .last-step h3, g.node"));

        await Node("n1").ClickAsync();

        ILocator isolate = Page.GetByRole(AriaRole.Button, new() { Name = "Isolate" });
        await Assertions.Expect(isolate).ToBeInViewportAsync(new() { Ratio = 1 });
        await isolate.ClickAsync();
        Assert.Equal(0, await Page.EvaluateAsync<int>("scrollY"));
    }

    [BrowserFact]
    public async Task The_keyboard_isolates_a_node_with_a_few_tabs_and_returns_to_it()
    {
        await OpenAsync();
        await PressAsync("Tab", "Tab", "Tab", "Tab", "Enter");
        await Assertions.Expect(Page.Locator(".selection")).ToBeFocusedAsync();

        // A follower has one button more than a leader.
        await PressAsync("Tab", "Tab", "Tab", "Tab");
        await PressAsync(await Focused.InnerTextAsync() == "Isolate" ? ["Enter"] : ["Tab", "Enter"]);
        await Assertions.Expect(Page.Locator("path.side[data-members='n1']")).ToHaveCountAsync(1);
        await Assertions.Expect(Focused).ToHaveTextAsync("Reconnect");
        await PressAsync("Enter");
        await Assertions.Expect(Page.Locator("path.side")).ToHaveCountAsync(0);

        await PressAsync("Escape");
        await Assertions.Expect(Node("n1")).ToBeFocusedAsync();
    }

    private async Task PressAsync(params string[] keys)
    {
        foreach (string key in keys)
        {
            await Page.Keyboard.PressAsync(key);
        }
    }

    /// <summary>Crashes the leader, and steps until a follower has just asked the three others for their votes.</summary>
    private async Task StepToRequestsAsync()
    {
        GroupStatus status = await OpenAsync();
        await Host.Lab.Clock.PauseAsync();
        await Group.CrashAsync(status.Leader);
        while (!(await Host.Lab.Stepping.GetPendingAsync()).Any(static step => step.Message == MessageKind.Vote))
        {
            await Host.Lab.Clock.StepAsync();
        }

        await Assertions.Expect(Page.Locator(".last-step")).ToContainTextAsync("sends PreVote");
    }
}
