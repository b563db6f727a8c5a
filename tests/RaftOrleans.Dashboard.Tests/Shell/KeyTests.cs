using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The keys of RaftScope do here what they do there, on every page.</summary>
public sealed class KeyTests : DashboardTest
{
    [BrowserFact]
    public async Task The_help_names_every_key()
    {
        await OpenAsync();
        await Page.Keyboard.PressAsync("?");
        ILocator keys = Page.GetByRole(AriaRole.Dialog).Locator("kbd");
        foreach (string key in (string[])["SPACE", ".", "?", "C", "R", "T", "A", "L", "B", "F", "X", "E", "M", ",", "+", "-", "1", "Z", "ESCAPE"])
        {
            await Assertions.Expect(keys.Filter(new() { HasTextRegex = new($"^{System.Text.RegularExpressions.Regex.Escape(key)}$") })).ToHaveCountAsync(1);
        }
    }

    [BrowserFact]
    public async Task Behind_a_dialog_keys_do_nothing()
    {
        GroupStatus before = await OpenAsync();
        await Page.Keyboard.PressAsync("?");

        // Once it has the focus it also listens to Escape.
        await Assertions.Expect(Page.GetByRole(AriaRole.Dialog).Locator(".keys")).ToBeFocusedAsync();
        await Page.Keyboard.PressAsync("x");
        await Page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(Page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);

        // Keys are taken in their order: once this one has had its effect, the other would have had it too.
        await Page.Keyboard.PressAsync("c");
        GroupStatus after = await Host.GroupAsync(
            "one more entry", status => status.Node(before.Leader).CommitIndex > before.Node(before.Leader).CommitIndex);
        Assert.All(after.Nodes, static node => Assert.Equal(NodeHealth.Running, node.Health));
    }

    [BrowserFact]
    public async Task What_was_clicked_does_not_keep_the_keys()
    {
        GroupStatus before = await OpenAsync();
        await ClickAsync("Write");
        await Host.GroupAsync("the write", status => status.Node(before.Leader).CommitIndex > before.Node(before.Leader).CommitIndex);
        await Assertions.Expect(Page.Locator("button:focus")).ToHaveCountAsync(0);
        await Page.Keyboard.PressAsync(" ");
        await ClockAsync("time to stand still", clock => clock.IsPaused);
        Assert.Equal(before.Node(before.Leader).CommitIndex + 1, (await Group.GetStatusAsync()).Node(before.Leader).CommitIndex);

        // The slider of time, too.
        await Page.Locator(".time-strip input[type=range]").First.ClickAsync();
        await Assertions.Expect(Page.Locator("input:focus")).ToHaveCountAsync(0);
        await Page.Keyboard.PressAsync(" ");
        await ClockAsync("time to run", clock => !clock.IsPaused);
    }

    [BrowserFact]
    public async Task Space_and_the_full_stop_let_time_stand_still_and_run()
    {
        await OpenAsync();
        foreach (string key in (string[])[" ", "."])
        {
            await Page.Keyboard.PressAsync(key);
            await ClockAsync("time to stand still", clock => clock.IsPaused);
            await Page.Keyboard.PressAsync(key);
            await ClockAsync("time to run", clock => !clock.IsPaused);
        }
    }

    [BrowserFact]
    public async Task Plus_minus_and_one_set_the_speed()
    {
        await OpenAsync();
        await Page.Keyboard.PressAsync("-");
        await ClockAsync("half the speed", clock => clock.Speed == 0.5);
        await Page.Keyboard.PressAsync("1");
        await ClockAsync("real time", clock => clock.Speed == 1);
        await Page.Keyboard.PressAsync("+");
        await ClockAsync("twice the speed", clock => clock.Speed == 2);
    }

    [BrowserFact]
    public async Task C_writes_R_restarts_X_crashes_and_B_brings_back()
    {
        GroupStatus before = await OpenAsync();
        await Page.GetByRole(AriaRole.Navigation).GetByText("Messages").ClickAsync();
        await Page.Keyboard.PressAsync("c");
        await Host.GroupAsync("one more entry", status => status.Node(before.Leader).CommitIndex > before.Node(before.Leader).CommitIndex);

        await Page.Keyboard.PressAsync("r");
        await StoryAsync("Restarted", before.Leader);
        NodeId leader = (await Host.GroupAsync("a leader", status => !status.Leader.IsNone)).Leader;
        await Page.Keyboard.PressAsync("x");
        await Host.GroupAsync("it to crash", status => status.Node(leader).Health == NodeHealth.Crashed);
        await Page.Keyboard.PressAsync("b");
        await Host.GroupAsync("it to be back", status => status.Node(leader).Health == NodeHealth.Running);
    }

    [BrowserFact]
    public async Task T_lets_one_node_stand_for_election_and_A_all_followers()
    {
        NodeId leader = (await OpenAsync()).Leader;
        await Host.Lab.Clock.PauseAsync();
        await Page.Keyboard.PressAsync("t");
        await Host.GroupAsync("one candidate", status => status.Nodes.Count(IsStanding) == 1);

        await Host.Lab.Clock.ResumeAsync();
        await Host.GroupAsync(
            "all to follow another leader", status => !status.Leader.IsNone && status.Leader != leader && status.Nodes.All(node => node.Leader == status.Leader));
        await Host.Lab.Clock.PauseAsync();
        await Page.Keyboard.PressAsync("a");
        await Host.GroupAsync("two candidates", status => status.Nodes.Count(IsStanding) == 2);

        static bool IsStanding(NodeStatus node) => node.Role is Role.Candidate or Role.PreCandidate;
    }

    [BrowserFact]
    public async Task L_stops_time_while_three_entries_are_only_at_the_leader()
    {
        GroupStatus before = await OpenAsync();
        await Page.Keyboard.PressAsync("l");
        GroupStatus after = await Host.GroupAsync(
            "three entries", status => status.Node(before.Leader).LastIndex == before.Node(before.Leader).LastIndex + 3);
        Assert.All(after.Nodes.Where(node => node.Id != before.Leader), node => Assert.True(node.LastIndex < after.Node(before.Leader).LastIndex));
        await ClockAsync("time to stand still", clock => clock is { IsPaused: true, Speed: < 0.01 });
        await Assertions.Expect(Page.Locator(".ring .message.append").First).ToBeVisibleAsync();
        await Page.Keyboard.PressAsync("1");
        await Page.Keyboard.PressAsync(" ");
        await Host.GroupAsync("them to be replicated", status => status.Nodes.All(node => node.CommitIndex >= after.Node(before.Leader).LastIndex));
    }

    [BrowserFact]
    public async Task F_forgets_what_was_done_later()
    {
        NodeId leader = (await OpenAsync()).Leader;
        await Group.CrashAsync(leader);
        await Host.Lab.Stepping.RewindAsync(TimeSpan.Zero);
        Assert.True((await Host.Lab.Clock.GetStatusAsync()).End > TimeSpan.Zero, "nothing is known of what was done later");
        await Page.Keyboard.PressAsync("f");
        await ClockAsync("the future to be forgotten", clock => clock.End == clock.Now);
    }

    private Task ClockAsync(string what, Func<ClockStatus, bool> condition) =>
        DashboardHost.UntilAsync(what, async () => condition(await Host.Lab.Clock.GetStatusAsync()));

    private Task StoryAsync(string what, NodeId node) => DashboardHost.UntilAsync($"{node} {what}", async () =>
    {
        await foreach (LabEvent told in Group.EventsAsync(follow: false))
        {
            if (told.Name == what && told.Node == node)
            {
                return true;
            }
        }

        return false;
    });
}
