using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The laboratory as a static site.</summary>
public sealed class PublishedSiteTests : PublishedSiteTest
{
    private const string Leader = "g.node.leader";

    [PublishedSiteFact]
    public async Task A_student_crashes_the_leader_and_another_one_finds_the_same_moment_by_its_link()
    {
        await using IBrowserContext student = await NewOnlineContextAsync();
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

        await using IBrowserContext other = await NewOnlineContextAsync();
        IPage copy = await OpenAsync(other, new Uri(page.Url).Query);
        Assert.Equal(second, await LeaderOfAsync(copy));
        await Assertions.Expect(copy.Locator($"g.node.crashed[data-id='{first}']")).ToHaveCountAsync(1);
        Assert.Equal(time, await copy.Locator(".time-strip time").First.InnerTextAsync());
    }

    [PublishedSiteFact]
    public async Task The_preset_of_the_paper_is_a_choice_on_the_first_screen()
    {
        await using IBrowserContext student = await NewOnlineContextAsync();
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
        await page.GotoAsync($"{Address}?view=cluster");
        await Assertions.Expect(page.Locator(Leader)).ToHaveCountAsync(1);
    }

    [PublishedSiteFact]
    public async Task A_study_opens_runs_and_stops()
    {
        await using IBrowserContext student = await NewOnlineContextAsync();
        IPage page = await OpenAsync(student, "?view=scenarios&show=study");
        string example = await File.ReadAllTextAsync(ScenarioLibrary.Shipped.Load("failover").Source!);
        await Assertions.Expect(page.GetByLabel("Scenario text")).ToHaveValueAsync(example);
        await StudentsStudy.OpenRunAndStopAsync(page);
    }

    [PublishedSiteFact]
    public async Task The_list_begins_with_the_questions_and_a_teachers_file_opens_as_a_lesson()
    {
        await using IBrowserContext teacher = await NewOnlineContextAsync();
        IPage page = await OpenAsync(teacher, "?view=scenarios");
        await Assertions.Expect(page.Locator(".book li.asked")).ToHaveCountAsync(16);
        await TeachersFile.CorrectAndOpenAsync(page);
    }

    [PublishedSiteFact]
    public async Task A_user_who_opens_the_file_itself_is_told_what_it_needs()
    {
        await using IBrowserContext student = await SharedBrowser.NewContextAsync();
        IPage page = await student.NewPageAsync();
        await page.GotoAsync(new Uri(Path.Combine(PublishedSiteFactAttribute.Folder, "index.html")).AbsoluteUri);
        await Assertions.Expect(page.GetByRole(AriaRole.Status)).ToContainTextAsync("needs a web server");
    }

    private static async Task<string> LeaderOfAsync(IPage page) => (await page.Locator(Leader).First.GetAttributeAsync("data-id"))!;
}
