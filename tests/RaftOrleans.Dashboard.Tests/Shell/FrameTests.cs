using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>What the frame around every page shows: navigation, faults, and scenarios that run on the host.</summary>
public sealed class FrameTests : DashboardTest
{
    private protected override bool IsRealTime => true;

    [BrowserFact]
    public async Task Five_pages_are_listed_and_the_keyboard_unfolds_the_others()
    {
        ILocator links = Page.Locator("nav.pages a");
        await OpenAsync();
        await Assertions.Expect(links).ToHaveTextAsync(["Start", "Cluster", "Logs", "Messages", "Scenarios"]);
        await Page.Locator("nav.pages button").PressAsync("Space");
        await Assertions.Expect(links).ToHaveCountAsync(11);
        await Page.Keyboard.PressAsync("Tab");
        await Page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(Page.Locator("nav [aria-current=page]")).ToHaveTextAsync("Data");

        await VisitAsync("?view=charts");
        await Assertions.Expect(links).ToHaveTextAsync(["Start", "Cluster", "Logs", "Messages", "Scenarios", "Charts"]);
    }

    [BrowserFact]
    public async Task Every_view_of_a_group_shows_its_faults_until_they_end()
    {
        const string fault = "cut n1 <-> n2";
        await OpenAsync();
        await Group.CutAsync(NodeId.Of(1), NodeId.Of(2));
        foreach (string page in PanelList.At(PanelPlace.Page).Where(page => !page.IsApart).Select(page => page.Title).Append("Groups"))
        {
            await ShowPageAsync(page);
            await Assertions.Expect(Page.GetByLabel("Active faults").GetByText(fault)).ToBeInViewportAsync();
        }

        await Assertions.Expect(Page.Locator(".group-faults")).ToHaveTextAsync(fault);
        Assert.Single((await GroupList.ReadAsync(Host.Lab, "", isTroubleOnly: true, page: 0, rows: 10)).Groups);
        await Group.HealAsync();
        await Assertions.Expect(Page.Locator(".faults-in-force, .group-faults")).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task The_header_names_the_variant_of_a_group()
    {
        await Host.Lab.CreateGroupAsync(new() { Name = "varied", Options = new Unchanged().ApplyTo(RaftOptions.Default) });
        await OpenAsync();
        await Assertions.Expect(Page.Locator(".top .tag")).ToHaveCountAsync(0);

        await Page.Locator(".top select").First.SelectOptionAsync("varied");

        await Assertions.Expect(Page.Locator(".top .tag")).ToHaveTextAsync("Variant: unchanged");
    }

    [BrowserFact]
    public async Task On_a_phone_the_notice_of_a_scenario_covers_nothing()
    {
        await OpenAsync("");
        await Page.SetViewportSizeAsync(390, 844);
        (_, Func<Task> end) = StartScenario();

        LocatorBoundingBoxResult notice = (await Page.Locator(".scenario-notice").BoundingBoxAsync())!;

        await Assertions.Expect(Page.Locator(".scenario-notice")).ToBeInViewportAsync(new() { Ratio = 1 });
        foreach (string part in new[] { ".top .brand", ".shell > main" })
        {
            Assert.True(notice.Y + notice.Height <= (await Page.Locator(part).BoundingBoxAsync())!.Y, $"the notice covers {part}");
        }

        await end();
    }

    [BrowserFact]
    public async Task A_scenario_on_the_host_is_announced_shown_and_said_to_have_ended()
    {
        GroupSpecification own = new() { Name = "scenario-mine-facade", Nodes = 5 };
        await OpenAsync("");
        await Host.Lab.CreateGroupAsync(own);
        (string group, Func<Task> end) = StartScenario();
        await Page.GetByRole(AriaRole.Link, new() { Name = $"Watch the scenario {group["scenario-".Length..]}" }).ClickAsync();
        await Assertions.Expect(Page.Locator(".variables tbody tr")).ToHaveCountAsync(5);
        await Assertions.Expect(Page.Locator(".scenario-notice")).ToHaveCountAsync(0);

        await end();
        await Assertions.Expect(Page.Locator("main .notice")).ToContainTextAsync("This scenario run has ended");
        await Assertions.Expect(Page.Locator(".toast")).ToHaveCountAsync(0);

        await VisitAsync("?view=cluster&group=scenario-early-00001b");
        await Assertions.Expect(Page.Locator("main .notice")).ToContainTextAsync("--step, which waits at each stop, or --keep");
        await Host.Lab.CreateGroupAsync(own with { Name = "scenario-early-00001b" });
        await Assertions.Expect(Page.Locator(".variables tbody tr")).ToHaveCountAsync(5);
    }

    /// <summary>Starts a scenario on the host, which waits at its only stop until it is ended.</summary>
    private (string Group, Func<Task> End) StartScenario()
    {
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Scenario scenario = ScenarioFile.Parse("{ group: { nodes: 5 }, steps: [{ wait: 1ms, say: Look., stop: a }] }", "waiting.yaml");
        LiveScenario run = new(Host.Lab, scenario, new() { AtStop = (_, _) => ended.Task });
        Task running = Task.Run(() => run.RunAsync(CancellationToken.None));
        return (run.Group, EndAsync);

        Task EndAsync()
        {
            ended.SetResult();
            return running;
        }
    }

    private sealed class Unchanged : RaftVariant
    {
        public override string Name => "unchanged";
    }
}
