using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>A scenario that leads through itself: words, ring, logs and messages of the same moment.</summary>
public sealed class LessonPageTests : DashboardTest
{
    private const string Figure8 = "?view=scenarios&scenario=figure-8&lesson=1&stop=";
    private const string AnswerAtC = "No. The \"tea\" entry is from term 1, and n1 leads term 3.";

    /// <summary>What does not fit: cards of the lesson that hide a part of their content, and a page wider than the window.</summary>
    private const string Overflow =
        """
        () => [...document.querySelectorAll(".lesson, .lesson .stage, .lesson .words, .lesson .logs-beside, .lesson li, .lesson .chapter")]
          .filter(box => box.scrollWidth > box.clientWidth + 1 || box.scrollHeight > box.clientHeight + 2).map(box => box.className || box.tagName)
          .concat(document.documentElement.scrollWidth > innerWidth ? ["page"] : [])
        """;

    private ILocator Told => Page.Locator(".lesson .words");

    private ILocator Place => Page.Locator(".lesson .place");

    [BrowserFact]
    public async Task A_stop_of_figure_8_fills_a_projector_and_the_speaker_has_notes_in_a_second_window()
    {
        await Page.SetViewportSizeAsync(1024, 768);
        await VisitAsync(Figure8 + "c");
        await Assertions.Expect(Page.Locator(".lesson.ready")).ToBeVisibleAsync();
        await Assertions.Expect(Told).ToContainTextAsync("Is \"tea\" committed?");
        await Assertions.Expect(Page.Locator(".lesson .entry").Filter(new() { HasText = "tea" })).ToHaveCountAsync(3);
        await Assertions.Expect(Page.Locator(".lesson .log-grid .entry.different")).ToHaveCountAsync(1);

        await Page.Keyboard.PressAsync("z");
        await Assertions.Expect(Page.Locator(".lesson.alone")).ToBeVisibleAsync();
        IPage notes = await Page.Context.RunAndWaitForPageAsync(() => Page.Keyboard.PressAsync("s"));
        await Assertions.Expect(notes.GetByRole(AriaRole.Heading)).ToContainTextAsync("Is \"tea\" committed?");
        await Assertions.Expect(notes.Locator(".note").First).ToContainTextAsync("the point of the figure");

        // A busy browser reports the start and the end of the full screen late, and after a change of the focus.
        await Page.EvaluateAsync(
            """
            async () => {
              await document.exitFullscreen().catch(() => {});
              dispatchEvent(new Event("focus"));
              document.dispatchEvent(new Event("fullscreenchange"));
            }
            """);
        await Assertions.Expect(Page.Locator(".lesson.alone")).ToBeVisibleAsync();

        // The remote works in both windows.
        await Page.Keyboard.PressAsync("PageDown");
        await Assertions.Expect(Told).ToContainTextAsync(AnswerAtC);
        await Assertions.Expect(notes.GetByRole(AriaRole.Heading)).ToContainTextAsync(AnswerAtC);
        await notes.Keyboard.PressAsync("PageDown");
        await Assertions.Expect(Told).ToContainTextAsync("n1 and n2 crash");
        await Page.Keyboard.PressAsync("PageUp");
        await Assertions.Expect(Told).ToContainTextAsync(AnswerAtC);
        Assert.Empty(await Page.EvaluateAsync<string[]>(Overflow));
        await Page.Keyboard.PressAsync("z");
        await Assertions.Expect(Page.Locator(".lesson.alone")).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task The_picture_marks_the_nodes_and_the_entry_that_the_question_names()
    {
        await VisitAsync(Figure8 + "c");
        await Assertions.Expect(Told.Locator("mark")).ToHaveTextAsync(["tea", "n1", "n2", "n3", "n1", "tea"]);
        await Assertions.Expect(Page.Locator("g.node.named .name")).ToHaveTextAsync(["n1", "n2", "n3"]);
        await Assertions.Expect(Page.Locator(".entry.named span")).ToHaveTextAsync(["tea", "tea", "tea"]);
        await Assertions.Expect(Page.Locator(".logs-beside h2")).ToContainTextAsync("Logs");
        await Assertions.Expect(Page.Locator(".log-legend li")).ToHaveCountAsync(5);
        await Assertions.Expect(Page).ToHaveTitleAsync(new Regex("figure 8", default, TimeSpan.FromSeconds(1)));

        await Page.Keyboard.PressAsync("Tab");
        await Page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(Told).ToContainTextAsync(AnswerAtC);
        await Assertions.Expect(Focused).ToHaveTextAsync("Next");
    }

    [BrowserFact]
    public async Task A_phone_shows_words_ring_logs_and_controls_at_once()
    {
        await Page.SetViewportSizeAsync(390, 844);
        await VisitAsync(Figure8 + "c");
        await Assertions.Expect(Page.Locator(".entry.named")).ToHaveCountAsync(3);
        await Assertions.Expect(Page.Locator("svg.ring.placed")).ToBeVisibleAsync();
        Assert.Empty(await Page.Locator(".lesson").EvaluateAsync<string[]>(PageScripts.Hidden, ".chapter, g.node .body, .entry span, .steer .action"));
    }

    [BrowserFact]
    public async Task A_frame_with_a_step_is_copied_for_slides()
    {
        await Page.Context.GrantPermissionsAsync(["clipboard-read", "clipboard-write"]);
        await VisitAsync(Figure8 + "c");
        await Assertions.Expect(Told).ToContainTextAsync("Is \"tea\" committed?");
        await ClickAsync("Copy a frame");
        await Assertions.Expect(Page.Locator(".toast")).ToBeVisibleAsync();
        string html = await Page.EvaluateAsync<string>("() => navigator.clipboard.readText()");
        Assert.Contains("scenario=figure-8", html, StringComparison.Ordinal);
        Assert.Contains("stop=c", html, StringComparison.Ordinal);
        Assert.Contains("embed=words%2Bring%2Blogs", html, StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task A_lesson_goes_on_and_back_by_buttons_and_keys_and_the_ring_shows_what_is_said()
    {
        await VisitAsync("?view=scenarios&show=leader-crash");
        await Page.GetByRole(AriaRole.Link, new() { Name = "Show me, step by step" }).ClickAsync();

        // The first election is skipped, and can be seen all the same.
        await Assertions.Expect(Told).ToContainTextAsync("Five nodes have elected a leader");
        await Assertions.Expect(Page.Locator("g.node.leader")).ToHaveAttributeAsync("data-id", "n2");
        for (string words = "n2 leads term 1 because 3 of 5 voted for it.";
            !(await Told.InnerTextAsync()).Contains(words, StringComparison.Ordinal);)
        {
            await GoAsync("ArrowLeft");
        }

        await Assertions.Expect(Told).ToContainTextAsync("paper §5.2");
        await GoAsync("ArrowLeft");
        await Assertions.Expect(Page.Locator("g.node.leader")).ToHaveCountAsync(0);

        await GoOnAsync("n", "The leader's process crashes.");
        await Assertions.Expect(Page.Locator("g.node.crashed")).ToHaveAttributeAsync("data-id", "n2");
        await Page.GetByText("End the lesson").ClickAsync();
        await Assertions.Expect(Page.GetByLabel("All scenarios")).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task A_lesson_plays_by_itself_and_stands_still_at_each_moment()
    {
        await VisitAsync("?view=scenarios&scenario=leader-crash&lesson=1&time=0.185");
        await Assertions.Expect(Place).ToHaveTextAsync(new Regex("^2 of ", default, TimeSpan.FromSeconds(1)));
        await Page.Keyboard.PressAsync("p");

        // A slow machine may miss a moment, so any later one counts.
        int first = await RestAfterAsync(2);
        await RestAfterAsync(first);
        await ClickAsync("Stop playing");
        await Assertions.Expect(Page.GetByRole(AriaRole.Button, new() { Name = "Play", Exact = true })).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task A_user_who_does_something_else_is_told_so_and_finds_back()
    {
        await VisitAsync("?view=scenarios&scenario=leader-crash&lesson=1&stop=9");
        await Assertions.Expect(Place).ToContainTextAsync("9 of");
        string place = await Place.InnerTextAsync();
        await ClickAsync("What comes next");
        await Page.Locator(".pending li.timer").Filter(new() { HasText = "n1 times out" }).GetByText("Fire").ClickAsync();
        await Assertions.Expect(Page.Locator(".lesson .chapter")).ToContainTextAsync("You have left the lesson");
        await Page.GetByText("Back to the lesson").ClickAsync();
        await Assertions.Expect(Place).ToHaveTextAsync(place);
    }

    [BrowserFact]
    public async Task Every_scenario_opens_as_a_lesson_from_the_strip()
    {
        await OpenAsync();
        await Page.GetByLabel("Watch a scenario").SelectOptionAsync("split-leader-in-minority");
        await Assertions.Expect(Told).ToContainTextAsync("Five nodes have elected a leader");
        await Assertions.Expect(Page.Locator(".lesson .stops button").First).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task No_text_of_a_lesson_is_cut_off_on_a_projector_a_laptop_or_a_phone()
    {
        // A window that fills the screen cannot change its size, so that case is the last.
        foreach ((int width, int height, bool isAlone) in new[] { (1280, 720, false), (390, 844, false), (1024, 768, true) })
        {
            await Page.SetViewportSizeAsync(width, height);
            await VisitAsync(Figure8 + "a");
            await Assertions.Expect(Page.Locator(".lesson.ready")).ToBeVisibleAsync();
            await Assertions.Expect(Told).ToHaveTextAsync("(a)\"tea\" is entry 3 of term 1, and it is on n1 and n2. Is it committed?");
            if (isAlone)
            {
                await Page.Keyboard.PressAsync("z");
            }

            while (await Page.Locator(".steer .primary").IsEnabledAsync())
            {
                Assert.Empty(await Page.EvaluateAsync<string[]>(Overflow));
                await GoAsync("PageDown");
            }
        }
    }

    /// <summary>Waits until time stands still at a place after this one, and returns that place.</summary>
    private async Task<int> RestAfterAsync(int place)
    {
        IJSHandle found = await Page.WaitForFunctionAsync(
            """
            before => {
              const place = parseInt(document.querySelector(".lesson .place").textContent);
              return place > before && document.querySelector(".time-strip .play").textContent.trim() === "Let time run" && place;
            }
            """,
            place);
        return await found.JsonValueAsync<int>();
    }

    private async Task GoOnAsync(string key, string words)
    {
        for (int i = 0; i < 60 && !(await Told.InnerTextAsync()).Contains(words, StringComparison.Ordinal); i++)
        {
            await GoAsync(key);
        }

        await Assertions.Expect(Told).ToContainTextAsync(words);
    }

    private async Task GoAsync(string key)
    {
        string before = await Place.InnerTextAsync();
        await Page.Keyboard.PressAsync(key);
        await Assertions.Expect(Place).Not.ToHaveTextAsync(before);
    }
}
