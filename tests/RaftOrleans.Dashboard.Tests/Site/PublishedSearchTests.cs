using Microsoft.Playwright;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The search of the static site, and the runs that it finds.</summary>
public sealed class PublishedSearchTests : PublishedSiteTest
{
    [PublishedSiteFact]
    public async Task A_search_in_a_worker_finds_a_known_bug_and_the_run_can_be_saved()
    {
        await using IBrowserContext student = await NewOnlineContextAsync();
        IPage page = await OpenAsync(student, "?view=search&break=quorum-too-small");
        await Assertions.Expect(page.Locator(".finding h2")).ToContainTextAsync("The smallest run known");

        await page.GetByRole(AriaRole.Button, new() { Name = "Find it" }).ClickAsync();

        await Assertions.Expect(page.Locator(".finding h2")).ToContainTextAsync("Seed 1:");
        await page.ReloadAsync();
        await Assertions.Expect(page.Locator(".finding h2")).ToContainTextAsync("Seed 1:");
        await using Stream file = await (await page.RunAndWaitForDownloadAsync(() => page.GetByText("Save the run").ClickAsync())).CreateReadStreamAsync();
        using StreamReader text = new(file);
        Assert.Equal("quorum-too-small", FailingRun.Parse(await text.ReadToEndAsync()).Broken);
    }

    [PublishedSiteFact]
    public async Task A_clean_search_in_a_worker_has_the_verdict_and_the_sums_of_a_host()
    {
        await using IBrowserContext student = await NewOnlineContextAsync();
        IPage page = await OpenAsync(student, "?view=search&break=nothing");
        await page.GetByLabel("Runs", new() { Exact = true }).FillAsync("2");

        await page.GetByRole(AriaRole.Button, new() { Name = "Search", Exact = true }).ClickAsync();

        await Assertions.Expect(page.Locator(".verdict.held")).ToContainTextAsync("No property was violated");
        SearchSummary onHost = SearchSummary.Search(new SearchForm { Runs = 2 }, cores: 1, static _ => { }, CancellationToken.None);
        Assert.Equal(onHost.Lines[1..], (await page.Locator(".sums").InnerTextAsync()).Split('\n')[1..]);
    }

    [PublishedSiteFact]
    public async Task The_run_of_a_violation_is_saved_on_the_page_of_checks()
    {
        await using IBrowserContext student = await NewOnlineContextAsync();
        IPage page = await OpenAsync(student, "?view=search&break=quorum-too-small");
        string ring = (await page.Locator(".finding .go a").First.GetAttributeAsync("href"))!;
        await page.GotoAsync(Address + ring.Replace("view=cluster", "view=checks", StringComparison.Ordinal));

        IDownload download = await page.RunAndWaitForDownloadAsync(() => page.Locator(".check").GetByText("Save the run").First.ClickAsync());

        await using Stream file = await download.CreateReadStreamAsync();
        using StreamReader text = new(file);
        Assert.Equal("quorum-too-small", RunRecording.Parse(await text.ReadToEndAsync()).Search?.Broken);
    }

    /// <summary>Each search has a worker with a copy of the program, which is too much to leave behind.</summary>
    [PublishedSiteFact]
    public async Task Searches_that_are_stopped_end_their_workers_and_the_next_one_finds_its_bug()
    {
        await using IBrowserContext student = await NewOnlineContextAsync();
        IPage page = await OpenAsync(student, "?view=search&break=nothing");
        for (int i = 0; i < 2; i++)
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Search", Exact = true }).ClickAsync();
            await page.GetByRole(AriaRole.Button, new() { Name = "Stop", Exact = true }).ClickAsync();
        }

        await page.GetByRole(AriaRole.Switch, new() { NameRegex = new("quorum") }).First.CheckAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Find it" }).ClickAsync();
        await Assertions.Expect(page.Locator(".finding h2")).ToContainTextAsync("Seed 1:");
        await DashboardHost.UntilAsync("the workers to end", () => Task.FromResult(page.Workers.Count == 0));
    }
}
