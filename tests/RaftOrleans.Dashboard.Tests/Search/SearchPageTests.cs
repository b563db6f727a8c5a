using Microsoft.Playwright;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The page that searches: a bug is found and its run entered, a clean search says so, and one that goes on is stopped.</summary>
public sealed class SearchPageTests : DashboardTest
{
    private ILocator Switches => Page.GetByLabel("Known bugs of Raft implementations").GetByRole(AriaRole.Switch);

    private ILocator Finding => Page.GetByRole(AriaRole.Article);

    private ILocator Facts => Page.Locator(".facts");

    [BrowserFact]
    public async Task A_broken_rule_is_switched_on_and_its_smallest_run_is_shown_at_once()
    {
        await VisitAsync("?view=search");
        await Assertions.Expect(Switches).ToHaveCountAsync(BrokenRule.All.Count);
        await Page.GetByRole(AriaRole.Searchbox, new() { Name = "Search" }).FillAsync("5.4.1");
        await Assertions.Expect(Switches).ToHaveCountAsync(1);
        await Switches.CheckAsync();

        await Assertions.Expect(Finding).ToContainTextAsync("LeaderCompleteness is violated");
        await Finding.GetByRole(AriaRole.Link, new() { Name = "See it on the ring" }).ClickAsync();
        FailingRun known = KnownRuns.Find(BrokenRule.Find("up-to-date-by-index")!)!;
        await Assertions.Expect(Page.Locator("g.node")).ToHaveCountAsync(known.Plan.Nodes);
        await Assertions.Expect(Page.Locator(".lights.alarm")).ToContainTextAsync("is violated");
        await Assertions.Expect(Page.Locator(".visit")).ToContainTextAsync("does not hold it");

        // Step by step, from its beginning.
        await Page.GoBackAsync();
        await Finding.GetByRole(AriaRole.Link, new() { Name = "Show me, step by step" }).ClickAsync();
        await Assertions.Expect(Page.Locator(".lesson .place")).ToContainTextAsync("1 of");
        await Page.GetByText("End the lesson").ClickAsync();
        await Switches.Nth(10).UncheckAsync();
        await Assertions.Expect(Page.GetByRole(AriaRole.Heading, new() { Name = "Search for a run" })).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task The_search_finds_a_bug_makes_its_run_smaller_and_gives_it_as_a_file_and_as_a_report()
    {
        await VisitAsync("?view=search&break=deposed-leader-appends");
        await ClickAsync("Find it");
        SwarmReport expected = SwarmSearch.Run(new SwarmSearchOptions { Broken = BrokenRule.Find("deposed-leader-appends") });
        long seed = expected.Failures[0].Plan.Seed;
        await Assertions.Expect(Finding).ToContainTextAsync($"Seed {seed}: ", new() { Timeout = 60_000 });

        IDownload download = await Page.RunAndWaitForDownloadAsync(() => Finding.GetByText("Save the run").ClickAsync());
        FailingRun run = FailingRun.Parse(await File.ReadAllTextAsync(await download.PathAsync()));
        Assert.Equal($"run-{seed}-deposed-leader-appends.json", download.SuggestedFilename);
        Assert.Equal(run.Violation, run.Repeat().Violations[0]);
        Assert.True(run.Plan.Schedule!.Count < expected.Failures[0].Plan.DrawSchedule().Count, "it is not smaller");

        await Page.ReloadAsync();
        await Assertions.Expect(Finding).ToContainTextAsync($"Seed {seed}: ");
        IPage report = await Page.Context.RunAndWaitForPageAsync(() => Finding.GetByText("Report with plots").ClickAsync());
        await Assertions.Expect(report.GetByText($"Run {seed} of the search").First).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task A_clean_search_ends_green_with_the_numbers_of_the_command()
    {
        await VisitAsync("?view=search");
        await Page.GetByLabel("First seed").FillAsync("7");
        await Page.GetByLabel("Runs", new() { Exact = true }).FillAsync("5");
        await Page.GetByText("Faults: drawn").ClickAsync();
        await Page.GetByLabel("disk errors").CheckAsync();
        await Page.GetByRole(AriaRole.Button, new() { Name = "Search", Exact = true }).ClickAsync();

        SwarmReport expected = SwarmSearch.Run(new SwarmSearchOptions { FirstSeed = 7, Runs = 5, Faults = FaultKinds.DiskErrors });
        await Assertions.Expect(Page.Locator(".verdict.held")).ToContainTextAsync("No property was violated", new() { Timeout = 60_000 });
        await Assertions.Expect(Facts).ToContainTextAsync($"event log hash {FailingRun.HashText(expected.EventHash)}");
        await Assertions.Expect(Page.GetByText("raft fuzz --seed 7 --runs 5 --time 60s --faults disk-errors")).ToBeVisibleAsync();
        await ClickAsync("Continue from seed 12");
        await Assertions.Expect(Page.GetByRole(AriaRole.Button, new() { Name = "Continue from seed 17" }))
            .ToBeVisibleAsync(new() { Timeout = 60_000 });
    }

    [BrowserFact]
    public async Task A_search_tells_how_far_it_is_and_ends_when_it_is_stopped_or_left()
    {
        SearchPlays plays = Host.Service<SearchPlays>();
        await VisitAsync("?view=search");
        await Page.GetByLabel("Seconds").FillAsync("3600");
        await Page.GetByRole(AriaRole.Button, new() { Name = "Search", Exact = true }).ClickAsync();
        await Assertions.Expect(Facts).ToContainTextAsync("s simulated", new() { Timeout = 60_000 });
        Assert.Equal(1, plays.Running);
        await Page.GetByRole(AriaRole.Button, new() { Name = "Stop", Exact = true }).DblClickAsync();
        await Assertions.Expect(Page.GetByText("Stopped with no violations so far")).ToBeVisibleAsync(new() { Timeout = 60_000 });
        await DashboardHost.UntilAsync("room for others", () => Task.FromResult(plays.Running == 0));

        await Page.GetByRole(AriaRole.Button, new() { Name = "Search", Exact = true }).ClickAsync();
        await DashboardHost.UntilAsync("the search to go on", () => Task.FromResult(plays.Running == 1));
        await Switches.First.CheckAsync();
        await Assertions.Expect(Page.Locator(".running-search")).ToContainTextAsync("is still running");
        await Page.CloseAsync();
        await DashboardHost.UntilAsync("the search to end with its page", () => Task.FromResult(plays.Running == 0));
    }
}
