using Microsoft.Playwright;

namespace RaftOrleans.Dashboard.Tests;

public sealed class SteppedRunTests : DashboardTest
{
    private protected override bool HasApi => true;

    [BrowserFact]
    public async Task The_page_shows_the_question_of_the_stop_with_the_ring_and_proposes_nothing_else()
    {
        using HttpClient console = new();
        using HttpRequestMessage request = new(HttpMethod.Post, $"{Host.Address}api/scenario_runs");
        request.Content = JsonContent.Create(new { text = "steps: [{ stop: a, ask: 'Is <b> bold?', say: No. }]", step = true });
        await OpenAsync();
        using HttpResponseMessage run = await console.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        await Page.Locator(".scenario-notice a").ClickAsync();

        await Assertions.Expect(Page.Locator(".words .stop p")).ToContainTextAsync(["Is <b> bold?", "This is stop 1 of 1."]);
        await Assertions.Expect(Page.Locator("main .primary")).ToHaveCountAsync(0);
        await Assertions.Expect(Page.Locator("main")).Not.ToContainTextAsync("and watch");
        foreach ((int width, int height) in new[] { (1366, 768), (390, 844) })
        {
            await Page.SetViewportSizeAsync(width, height);
            await Assertions.Expect(Page.Locator("svg.ring.placed")).ToBeVisibleAsync();
            Assert.Empty(await Page.Locator("main").EvaluateAsync<string[]>(PageScripts.Hidden, ".stop p, g.node"));
        }
    }

    [BrowserFact]
    public async Task The_page_shows_each_answer_and_stays_with_the_last_picture_and_the_verdict()
    {
        const string text =
            "name: two\nsteps: [{ crash: n2, as: F, stop: a, ask: First?, say: F is gone. }, { stop: b, ask: Second?, say: Done. }]";
        using HttpClient console = new();
        using HttpRequestMessage request = new(HttpMethod.Post, $"{Host.Address}api/scenario_runs");
        request.Content = JsonContent.Create(new { text, step = true });
        await OpenAsync();
        using HttpResponseMessage run = await console.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        await Page.Locator(".scenario-notice a").ClickAsync();

        await ContinueAtAsync("First?");
        await Assertions.Expect(Page.Locator(".words .answered p")).ToContainTextAsync(["First?", "n2 is gone."]);
        await ContinueAtAsync("Second?");
        await run.Content.ReadAsStringAsync();
        await Page.ReloadAsync();

        await Assertions.Expect(Page.Locator(".ended .words p"))
            .ToContainTextAsync(["Second?", "Done.", "two holds: 1 of 1 expectation met"]);
        await Assertions.Expect(Page.Locator(".ended .earlier")).ToContainTextAsync("n2 is gone.");
        await Assertions.Expect(Page.Locator(".ended g.node")).ToHaveCountAsync(3);
        await Assertions.Expect(Page.Locator(".ended .variables tr[data-node=n2] th")).ToContainTextAsync("crashed");

        async Task ContinueAtAsync(string question)
        {
            await Assertions.Expect(Page.Locator(".words .stop .question")).ToHaveTextAsync(question);
            string? group = System.Web.HttpUtility.ParseQueryString(new Uri(Page.Url).Query)["group"];
            using HttpResponseMessage continued = await console.PostAsync($"{Host.Address}api/scenario_runs/{group}/continue", null);
            continued.EnsureSuccessStatusCode();
        }
    }

    [BrowserFact]
    public async Task The_logs_mark_the_entry_that_the_question_names()
    {
        const string text = "steps: [{ set: { key: x, value: tea } }, { when: { logs: equal }, stop: a, ask: 'Who has tea?', say: All. }]";
        using HttpClient console = new();
        using HttpRequestMessage request = new(HttpMethod.Post, $"{Host.Address}api/scenario_runs");
        request.Content = JsonContent.Create(new { text = $"group: {{ nodes: 3 }}\n{text}", step = true });
        await OpenAsync();
        using HttpResponseMessage run = await console.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        await Page.Locator(".scenario-notice a").ClickAsync();

        await Assertions.Expect(Page.Locator(".variables .place.named .entry span")).ToHaveTextAsync(["x=tea", "x=tea", "x=tea"]);
    }
}
