using Microsoft.Playwright;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The lights are those of the group: green while all holds, red with the evidence once something does not.</summary>
public sealed class ChecksPageTests : DashboardTest
{
    /// <summary>Nine of the nodes, and linearizability for the clients.</summary>
    private const int Properties = 10;

    private ILocator Lights => Page.Locator("a.lights");

    private ILocator Violated => Page.Locator(".check.violated");

    [BrowserFact]
    public async Task Under_load_every_light_is_green_above_every_page_of_the_live_world()
    {
        await Host.GroupAsync("a leader", status => !status.Leader.IsNone);
        await VisitAsync("?view=checks");
        await Page.GetByRole(AriaRole.Switch).CheckAsync();
        await Assertions.Expect(Page.Locator(".check.holds")).ToHaveCountAsync(Properties);
        await Assertions.Expect(Page.Locator(".check[data-property=Linearizability]")).ToContainTextAsync("one order explains all");
        foreach (PanelDescription page in PanelList.At(PanelPlace.Page))
        {
            await ShowPageAsync(page.Title);
            await Assertions.Expect(Page).ToHaveURLAsync(new System.Text.RegularExpressions.Regex($"view={page.Name}", default, TimeSpan.FromSeconds(1)));
            await Assertions.Expect(Lights).ToBeVisibleAsync(new() { Visible = page.Name is not ("start" or "scenarios" or "search" or "compare") });
            await Assertions.Expect(Lights.Locator(".light.holds")).ToHaveCountAsync(Properties);
            await Assertions.Expect(Lights).ToContainTextAsync("All properties hold");
        }
    }

    [BrowserFact]
    public async Task Of_a_load_that_is_refused_the_switch_stays_off()
    {
        await Host.Lab.CreateGroupAsync(new GroupSpecification { Name = "count", StateMachine = "counter" });
        await VisitAsync("?view=checks&group=count");
        ILocator load = Page.GetByRole(AriaRole.Switch);
        await load.ClickAsync();
        await Assertions.Expect(Page.Locator(".toast")).ToBeVisibleAsync();
        await Assertions.Expect(load).Not.ToBeCheckedAsync();
    }

    [BrowserFact]
    public async Task A_violation_is_told_with_its_two_facts_its_run_is_saved_and_its_moment_visited()
    {
        await OpenAsync();
        await Assertions.Expect(Lights).ToContainTextAsync("Nothing is violated");
        await Host.LoseWriteAsync();
        IReadOnlyList<Violation> violations = await Group.GetViolationsAsync();
        Violation first = violations[0];

        await Assertions.Expect(Lights).ToHaveClassAsync("lights alarm");
        await Lights.ClickAsync();
        await Assertions.Expect(Violated).ToHaveCountAsync(violations.Count + 1);
        ILocator told = Page.Locator($".check.violated[data-property={first.Property}]");
        await Assertions.Expect(told.Locator("dd")).ToHaveTextAsync([Words.Entries(first.Fact), Words.Entries(first.Conflict)]);

        // What "raft open" does with the file comes to the same.
        Assert.Equal(violations, await SavedAsync(told));

        // Just before it, it has not happened.
        await told.GetByText("Rewind to it").ClickAsync();
        await DashboardHost.UntilAsync("time to stand still before it", async () =>
            await Host.Lab.Clock.GetStatusAsync() is { IsPaused: true } clock && clock.Now == first.Time - TimeSpan.FromMicroseconds(1));
        Assert.Empty(await Group.GetViolationsAsync());
        await Assertions.Expect(Violated).ToHaveCountAsync(0);
        await Assertions.Expect(Lights).Not.ToHaveClassAsync("lights alarm");
    }

    [BrowserFact]
    public async Task Of_an_opened_run_that_run_is_saved_and_not_the_hosts()
    {
        await Host.LoseWriteAsync();
        IReadOnlyList<Violation> violations = await Group.GetViolationsAsync();
        RunRecording run = await Host.Lab.Stepping.GetRecordingAsync();
        await Host.Lab.Stepping.SeekAsync(TimeSpan.Zero);
        await VisitAsync($"?view=checks&run={Uri.EscapeDataString(Host.Service<SavedRuns>().Save(run))}");
        Assert.Equal(violations, await SavedAsync(Violated.First));
    }

    /// <summary>Saves the run of a violation and makes it again.</summary>
    /// <returns>What does not hold at its end.</returns>
    private async Task<IReadOnlyList<Violation>> SavedAsync(ILocator check)
    {
        IDownload download = await Page.RunAndWaitForDownloadAsync(() => check.GetByText("Save the run").ClickAsync());
        Assert.Equal("default.json", download.SuggestedFilename);
        return OpenedRun.Open(await File.ReadAllTextAsync(await download.PathAsync())).Group("default").Violations;
    }
}
