using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The laboratory as a static site, from a plain file server below a path.</summary>
[Collection(nameof(MeasuredAlone))]
public sealed class PublishedSiteTests : IAsyncLifetime
{
    private const string Leader = "g.node.leader";

    private readonly List<string> _complaints = [];
    private FileServer _server = null!;

    public async Task InitializeAsync() =>
        _server = Directory.Exists(PublishedSiteFactAttribute.Folder) ? await FileServer.StartAsync(PublishedSiteFactAttribute.Folder) : null!;

    public async Task DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        Assert.Empty(_complaints);
    }

    [PublishedSiteFact]
    public async Task A_student_crashes_the_leader_and_another_one_finds_the_same_moment_by_its_link()
    {
        await using IBrowserContext student = await SharedBrowser.NewContextAsync();
        IPage page = await OpenAsync(student, "?view=cluster");
        string first = await LeaderOfAsync(page);
        await page.GetByRole(AriaRole.Button, new() { Name = "Crash the leader" }).ClickAsync();
        await Assertions.Expect(page.Locator($"g.node.crashed[data-id='{first}']")).ToHaveCountAsync(1);
        await Assertions.Expect(page.Locator(Leader)).ToHaveCountAsync(1);
        string second = await LeaderOfAsync(page);
        Assert.NotEqual(first, second);

        await page.Keyboard.PressAsync(" ");
        await Assertions.Expect(page).ToHaveURLAsync(new Regex("time=", default, TimeSpan.FromSeconds(1)));
        await Assertions.Expect(page.Locator(".time-strip .play")).ToHaveAccessibleNameAsync("Let time run");
        string time = await page.Locator(".time-strip time").First.InnerTextAsync();

        await using IBrowserContext other = await SharedBrowser.NewContextAsync();
        IPage copy = await OpenAsync(other, new Uri(page.Url).Query);
        Assert.Equal(second, await LeaderOfAsync(copy));
        await Assertions.Expect(copy.Locator($"g.node.crashed[data-id='{first}']")).ToHaveCountAsync(1);
        Assert.Equal(time, await copy.Locator(".time-strip time").First.InnerTextAsync());
    }

    [PublishedSiteFact]
    public async Task The_preset_of_the_paper_is_a_choice_on_the_first_screen()
    {
        await using IBrowserContext student = await SharedBrowser.NewContextAsync();
        IPage page = await OpenAsync(student, "");
        await page.GetByLabel("Preset").SelectOptionAsync("Raft as in the paper");
        await Assertions.Expect(page.Locator(".variables tbody tr")).ToHaveCountAsync(5);
        await Assertions.Expect(page.Locator(Leader)).ToHaveCountAsync(1);
        await Assertions.Expect(page.Locator(".time-strip .speed")).ToHaveTextAsync("real time");

        await page.Locator("nav.pages button").ClickAsync();
        await page.GetByRole(AriaRole.Link, new() { Name = "Groups" }).ClickAsync();
        await Assertions.Expect(page.GetByLabel("ElectionTimeoutMin")).ToHaveValueAsync("1.5s");
    }

    [PublishedSiteFact]
    public async Task A_scenario_runs_as_in_the_console_and_the_site_works_offline()
    {
        await using IBrowserContext student = await SharedBrowser.NewContextAsync();
        IPage page = await OpenAsync(student, "?view=scenarios&show=leader-crash");
        await page.GetByRole(AriaRole.Spinbutton, new() { Name = "Seed" }).FillAsync("1");
        await page.GetByRole(AriaRole.Button, new() { Name = "Run", Exact = true }).ClickAsync();
        string? expected = ScenarioRunner.RunSimulated(ScenarioLibrary.Shipped.Load("leader-crash"), new ScenarioRunOptions { Seed = 1 }).EventHash;
        await Assertions.Expect(page.Locator(".facts")).ToContainTextAsync($"event hash {expected}");

        await page.EvaluateAsync("() => navigator.serviceWorker.ready.then(() => null)");
        await student.SetOfflineAsync(true);
        await page.GotoAsync($"{_server.Address}?view=cluster");
        await Assertions.Expect(page.Locator(Leader)).ToHaveCountAsync(1);
    }

    [PublishedSiteFact]
    public async Task The_list_begins_with_the_questions_and_a_teachers_file_opens_as_a_lesson()
    {
        await using IBrowserContext teacher = await SharedBrowser.NewContextAsync();
        IPage page = await OpenAsync(teacher, "?view=scenarios");
        await Assertions.Expect(page.Locator(".book li.asked")).ToHaveCountAsync(12);
        await TeachersFile.CorrectAndOpenAsync(page);
    }

    [PublishedSiteFact]
    public async Task A_search_in_a_worker_finds_a_known_bug_and_the_run_can_be_saved()
    {
        await using IBrowserContext student = await SharedBrowser.NewContextAsync();
        IPage page = await OpenAsync(student, "?view=search&break=quorum-too-small");
        await Assertions.Expect(page.Locator(".finding h2")).ToContainTextAsync("The smallest run known");

        await page.GetByRole(AriaRole.Button, new() { Name = "Find it" }).ClickAsync();

        await Assertions.Expect(page.Locator(".finding h2")).ToContainTextAsync("Seed 1:");
        await using Stream file = await (await page.RunAndWaitForDownloadAsync(() => page.GetByText("Save the run").ClickAsync())).CreateReadStreamAsync();
        using StreamReader text = new(file);
        Assert.Equal("quorum-too-small", FailingRun.Parse(await text.ReadToEndAsync()).Broken);
    }

    [PublishedSiteFact]
    public async Task The_run_of_a_violation_is_saved_on_the_page_of_checks()
    {
        await using IBrowserContext student = await SharedBrowser.NewContextAsync();
        IPage page = await OpenAsync(student, "?view=search&break=quorum-too-small");
        string ring = (await page.Locator(".finding .go a").First.GetAttributeAsync("href"))!;
        await page.GotoAsync(_server.Address + ring.Replace("view=cluster", "view=checks", StringComparison.Ordinal));

        IDownload download = await page.RunAndWaitForDownloadAsync(() => page.Locator(".check").GetByText("Save the run").First.ClickAsync());

        await using Stream file = await download.CreateReadStreamAsync();
        using StreamReader text = new(file);
        Assert.Equal("quorum-too-small", RunRecording.Parse(await text.ReadToEndAsync()).Search?.Broken);
    }

    /// <summary>Each search has a worker with a copy of the program, which is too much to leave behind.</summary>
    [PublishedSiteFact]
    public async Task Searches_that_are_stopped_end_their_workers_and_the_next_one_finds_its_bug()
    {
        await using IBrowserContext student = await SharedBrowser.NewContextAsync();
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

    [PublishedSiteFact]
    public async Task A_user_who_opens_the_file_itself_is_told_what_it_needs()
    {
        await using IBrowserContext student = await SharedBrowser.NewContextAsync();
        IPage page = await student.NewPageAsync();
        await page.GotoAsync(new Uri(Path.Combine(PublishedSiteFactAttribute.Folder, "index.html")).AbsoluteUri);
        await Assertions.Expect(page.GetByRole(AriaRole.Status)).ToContainTextAsync("needs a web server");
    }

    private async Task<IPage> OpenAsync(IBrowserContext context, string query)
    {
        context.SetDefaultTimeout(SharedBrowser.TimeoutMs * 2);
        IPage page = await context.NewPageAsync();
        page.PageError += (_, error) => _complaints.Add(error);
        await page.GotoAsync(_server.Address + query);
        await Assertions.Expect(page.Locator("main#main")).ToBeVisibleAsync();
        return page;
    }

    private static async Task<string> LeaderOfAsync(IPage page) => (await page.Locator(Leader).First.GetAttributeAsync("data-id"))!;
}
