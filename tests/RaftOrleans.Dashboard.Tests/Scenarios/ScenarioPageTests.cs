using Microsoft.Playwright;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The page with the scenarios: found, run, judged, and opened at a moment.</summary>
public sealed class ScenarioPageTests : DashboardTest
{
    private ILocator Book => Page.GetByLabel("All scenarios").GetByRole(AriaRole.Listitem);

    private ILocator Steps => Page.GetByRole(AriaRole.List, new() { Name = "What happened", Exact = true }).GetByRole(AriaRole.Listitem);

    [BrowserFact]
    public async Task All_shipped_scenarios_are_listed_with_their_numbers_and_found_by_words()
    {
        await VisitAsync("?view=scenarios");
        await Assertions.Expect(Book).ToHaveCountAsync(ScenarioLibrary.Shipped.Files.Count);
        ILocator search = Page.GetByRole(AriaRole.Searchbox, new() { Name = "Search" });
        await search.FillAsync("7");
        await Assertions.Expect(Book).ToContainTextAsync(["7a", "7b"]);
        await search.FillAsync("frozen lease");
        await Assertions.Expect(Book).ToHaveCountAsync(1);
        await Book.GetByRole(AriaRole.Link).ClickAsync();
        await Assertions.Expect(Page.GetByRole(AriaRole.Heading, new() { Name = "A leader is frozen" })).ToBeVisibleAsync();
        await search.FillAsync("xylophone");
        await Assertions.Expect(Page.GetByText("No scenario matches.")).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task A_card_keeps_its_answers_until_the_user_asks_for_them()
    {
        ILocator answers = Page.GetByText("not committed").Filter(new() { Visible = true });
        await VisitAsync("?view=scenarios&show=figure-8");
        await Assertions.Expect(Page.Locator(".experiment h1")).ToHaveTextAsync("When is an entry committed? (figure 8)");
        await Assertions.Expect(Book.First).ToHaveTextAsync("What happens when the leader crashes?");
        await Assertions.Expect(Page.Locator(".experiment").Locator(answers)).ToHaveCountAsync(0);

        await Page.GetByText("Show the explanation").PressAsync("Enter");

        await Assertions.Expect(Page.Locator(".experiment").Locator(answers).First).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task A_scenario_runs_is_judged_and_can_be_opened_at_each_of_its_moments()
    {
        await VisitAsync("?view=scenarios&show=leader-crash");
        await Assertions.Expect(Page.GetByRole(AriaRole.Radio, new() { Name = "Orleans" })).ToBeDisabledAsync();
        await Page.GetByRole(AriaRole.Spinbutton, new() { Name = "Seed" }).FillAsync("7");
        await ClickAsync("Run");
        ScenarioResult expected = ScenarioRunner.RunSimulated(ScenarioLibrary.Shipped.Load("leader-crash"), new ScenarioRunOptions { Seed = 7 });
        await Assertions.Expect(Page.Locator(".verdict")).ToContainTextAsync($"The scenario holds: {expected.Expectations.Count} of");
        await Assertions.Expect(Page.Locator(".facts")).ToContainTextAsync($"event hash {expected.EventHash}");
        await Assertions.Expect(Steps).ToHaveCountAsync(expected.Timeline.Count);

        IPage report = await Page.Context.RunAndWaitForPageAsync(() => Page.GetByText("Report with plots").ClickAsync());
        await Assertions.Expect(report.GetByText("leader-crash holds")).ToBeVisibleAsync();

        await Steps.Filter(new() { HasText = "The leader's process crashes" }).GetByRole(AriaRole.Link).ClickAsync();
        await Assertions.Expect(Page.Locator("g.node.crashed")).ToHaveCountAsync(1);
        await Assertions.Expect(Page.Locator("g.node")).ToHaveCountAsync(5);
    }

    [BrowserFact]
    public async Task A_study_opens_runs_and_stops()
    {
        await VisitAsync("?view=scenarios");
        await StudentsStudy.OpenRunAndStopAsync(Page);
    }

    [BrowserFact]
    public async Task Without_what_makes_it_hold_a_scenario_does_not_hold()
    {
        await VisitAsync("?view=scenarios&show=figure-8");
        await Page.GetByLabel("without its safeguard").CheckAsync();
        await ClickAsync("Run");
        await Assertions.Expect(Page.Locator(".verdict")).ToContainTextAsync("The scenario does not hold");
        await Steps.First.GetByRole(AriaRole.Link).ClickAsync();
        await Assertions.Expect(Page.Locator("g.node")).ToHaveCountAsync(5);
    }
}
