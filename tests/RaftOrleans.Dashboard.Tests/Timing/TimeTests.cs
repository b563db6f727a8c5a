using System.Globalization;
using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The strip that controls time: what is clicked happens to the world.</summary>
public sealed class TimeTests : DashboardTest
{
    private IWorldClock Clock => Host.Lab.Clock;

    private ILocator Moment => Page.GetByRole(AriaRole.Slider, new() { Name = "Moment", Exact = true });

    [BrowserFact]
    public async Task Time_stops_goes_on_by_events_and_messages_and_runs_at_another_speed()
    {
        await OpenAsync();
        await ClickAsync("Stop time");
        ClockStatus stopped = await UntilAsync("time to stand still", clock => clock.IsPaused);
        await ClickAsync("Next event");
        await UntilAsync("one event", clock => clock.Events == stopped.Events + 1);
        await Page.Keyboard.PressAsync("e");
        await UntilAsync("one more event", clock => clock.Events == stopped.Events + 2);
        await ClickAsync("Next message");
        await UntilAsync("the next message", clock => clock.Events > stopped.Events + 2 && clock.IsPaused);

        await Page.GetByRole(AriaRole.Slider, new() { Name = "Speed", Exact = true }).PressAsync("Home");
        await UntilAsync("the lowest speed", clock => clock.Speed == 0.001);
        await ClickAsync("Let time run");
        await UntilAsync("time to run", clock => !clock.IsPaused);
    }

    [BrowserFact]
    public async Task What_comes_next_is_chosen_by_hand()
    {
        GroupStatus status = await OpenAsync();
        NodeId follower = status.Nodes.First(node => node.Id != status.Leader).Id;
        await ClickAsync("What comes next");
        await UntilAsync("time to stand still", clock => clock.IsPaused);
        await Page.Locator(".pending li.timer", new() { HasText = $"{follower} times out waiting for a leader" })
            .GetByText("Fire").ClickAsync();

        // It asks the others whether they would vote for it. One of these messages is lost, the other one arrives.
        ILocator questions = Page.Locator(".pending li.message", new() { HasText = "PreVote (term" })
            .Filter(new() { HasText = $"from {follower} to" });
        await Assertions.Expect(questions).ToHaveCountAsync(2);
        (string lost, string arrived) = (await EventAsync(questions.First), await EventAsync(questions.Last));
        await questions.First.GetByText("Drop").ClickAsync();
        await Assertions.Expect(Page.Locator($"[data-event='{lost}']")).ToHaveCountAsync(0);
        await Page.Locator($"[data-event='{arrived}']").GetByText("Deliver").ClickAsync();
        await Assertions.Expect(Page.Locator($"[data-event='{arrived}']")).ToHaveCountAsync(0);

        WorldCommand[] expected =
        [
            new WorldCommand.Fire("default", follower.Number),
            new WorldCommand.Drop("default", long.Parse(lost, CultureInfo.InvariantCulture)),
            new WorldCommand.Deliver("default", long.Parse(arrived, CultureInfo.InvariantCulture)),
        ];
        Assert.Equal(expected, (await Host.Lab.Stepping.GetRecordingAsync()).Commands.TakeLast(3).Select(recorded => recorded.Command));

        static async Task<string> EventAsync(ILocator row) => (await row.GetAttributeAsync("data-event"))!;
    }

    [BrowserFact]
    public async Task The_slider_goes_to_the_past_and_what_happened_happens_again()
    {
        (NodeId leader, TimeSpan crash) = await MakeRunAsync();
        await VisitAsync("?view=logs");
        await Moment.PressAsync("Home");
        await UntilAsync("the beginning", clock => clock.Now == TimeSpan.Zero && clock.End == crash * 2);
        await Assertions.Expect(Page.Locator("tr.crashed")).ToHaveCountAsync(0);
        await Moment.PressAsync("End");
        await UntilAsync("the end", clock => clock.Now == crash * 2);
        await Assertions.Expect(Page.Locator("tr.crashed")).ToContainTextAsync($"{leader}");

        // To the election that followed from the crash, and to the crash: two elections and the crash have marks, which come with the events.
        await Assertions.Expect(Page.Locator(".past .marks i")).ToHaveCountAsync(3);
        await ClickAsync("Go back to the previous election or fault");
        await UntilAsync("the election", clock => clock.Now > crash && clock.Now < crash * 2);
        await ClickAsync("Go back to the previous election or fault");
        await UntilAsync("the crash", clock => clock.Now == crash);
    }

    [BrowserFact]
    public async Task What_happened_ends_with_the_moment_and_a_group_that_is_not_there_yet_leads_to_the_others()
    {
        (_, TimeSpan crash) = await MakeRunAsync();
        await Host.Lab.CreateGroupAsync(new GroupSpecification { Name = "g3" });
        await VisitAsync("?view=cluster");
        ILocator story = Page.Locator(".story");
        ILocator marks = Page.Locator(".marks .process");
        await Assertions.Expect(story).ToContainTextAsync("is the leader in term 2");
        await Assertions.Expect(marks).ToHaveCountAsync(1);
        await Host.Lab.Stepping.RewindAsync(crash / 2);
        await Assertions.Expect(story).ToContainTextAsync("is the leader in term 1");
        await Assertions.Expect(story).Not.ToContainTextAsync("term 2");
        await Assertions.Expect(marks).ToHaveCountAsync(1);

        await VisitAsync("?group=g3&view=cluster");
        ILocator notice = Page.Locator(".notice[role=status]");
        await Assertions.Expect(notice).ToContainTextAsync("it is created at 4.000 s");
        await notice.GetByText("default").ClickAsync();
        await Assertions.Expect(Page.Locator("svg.ring.placed")).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task A_link_shows_another_person_the_same_moment_and_leaves_the_world_of_the_host_alone()
    {
        (NodeId leader, TimeSpan crash) = await MakeRunAsync();
        await Host.Lab.Stepping.RewindAsync(crash - TimeSpan.FromMilliseconds(100));
        await VisitAsync("?view=logs");
        await Assertions.Expect(Page).ToHaveURLAsync(new System.Text.RegularExpressions.Regex("run=.*seed=1&time=1.9", default, TimeSpan.FromSeconds(1)));
        await Assertions.Expect(Page.Locator(".visit")).ToHaveCountAsync(0);
        string link = Page.Url;

        // The host goes on, and another one opens the link there: he sees the moment and what came after it, and does what he likes.
        await Host.Lab.Stepping.RewindAsync(crash * 2);
        IPage other = await Page.Context.NewPageAsync();
        await other.GotoAsync(link);
        ILocator now = other.Locator(".time-strip .now");
        await Assertions.Expect(now).ToHaveTextAsync("1.900 s / 4.000 s");
        await Assertions.Expect(other.Locator(".visit")).ToContainTextAsync("a world of your own");
        await Assertions.Expect(other.Locator("tr.leader")).ToContainTextAsync($"{leader}");
        await other.GetByRole(AriaRole.Slider, new() { Name = "Moment", Exact = true }).PressAsync("End");
        await Assertions.Expect(other.Locator("tr.crashed")).ToContainTextAsync($"{leader}");
        await other.GetByRole(AriaRole.Slider, new() { Name = "Moment", Exact = true }).PressAsync("Home");
        await Assertions.Expect(now).ToHaveTextAsync("0.000 s / 4.000 s");
        Assert.Equal(crash * 2, (await Clock.GetStatusAsync()).Now);

        await other.GetByText("Back to the live world").ClickAsync();
        await Assertions.Expect(now).ToHaveTextAsync("4.000 s");
        await Assertions.Expect(other.Locator(".visit")).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task A_scenario_is_shown_with_what_it_has_to_say()
    {
        await VisitAsync("?scenario=leader-crash&time=0.75&view=logs");
        await Assertions.Expect(Page.Locator(".visit")).ToContainTextAsync("The leader's process crashes");
        await Assertions.Expect(Page.Locator("tr.crashed")).ToHaveCountAsync(1);
        await Assertions.Expect(Page.Locator(".marks .process")).ToHaveCountAsync(1);
        await VisitAsync("?scenario=nothing");
        await Assertions.Expect(Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("there is no scenario 'nothing'");
    }

    /// <summary>A leader is crashed after two seconds, and four are over.</summary>
    private async Task<(NodeId Leader, TimeSpan Crash)> MakeRunAsync()
    {
        TimeSpan crash = TimeSpan.FromSeconds(2);
        await Host.Lab.Stepping.SeekAsync(crash);
        NodeId leader = (await Group.GetStatusAsync()).Leader;
        await Group.CrashAsync(leader);
        await Host.Lab.Stepping.SeekAsync(crash * 2);
        return (leader, crash);
    }

    private async Task<ClockStatus> UntilAsync(string what, Func<ClockStatus, bool> condition)
    {
        ClockStatus? clock = null;
        await DashboardHost.UntilAsync(what, async () => condition(clock = await Clock.GetStatusAsync()));
        return clock!;
    }
}
