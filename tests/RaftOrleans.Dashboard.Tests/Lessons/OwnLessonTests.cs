using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>A teacher's file on a host whose own world runs in real time.</summary>
public sealed class OwnLessonTests : DashboardTest
{
    private protected override bool IsRealTime => true;

    [BrowserFact]
    public async Task A_file_opens_as_a_lesson_and_its_text_stays_text()
    {
        await VisitAsync("?view=scenarios");
        await TeachersFile.CorrectAndOpenAsync(Page);
    }

    [BrowserFact]
    public async Task A_file_by_hand_has_a_lesson_whose_cells_keep_their_words()
    {
        const string text = "{ byHand: true, group: { preset: paper }, steps: [fire: n1, deliver: { from: n1, to: n2 }, "
            + "deliver: { from: n2, to: n1 }, set: { key: x, value: wwwwww, via: n1, background: true }] }";
        await VisitAsync("?view=scenarios");
        await TeachersFile.ChooseAsync(Page, Encoding.UTF8.GetBytes(text));

        string[] steps = ["A scenario with 3 nodes", "n1 is about to", "The timer of n1", "n2 gives n1", "n1 wins term 1"];
        foreach (string words in steps)
        {
            await Assertions.Expect(Page.Locator(".lesson .words")).ToContainTextAsync(words);
            await Page.Locator(".lesson button[data-main]").ClickAsync();
        }

        ILocator value = Page.Locator(".lesson .entry.unsynced span", new() { HasText = "wwwwww" });
        await Assertions.Expect(value).ToBeVisibleAsync();
        Assert.True(await value.EvaluateAsync<bool>("span => span.scrollWidth <= span.clientWidth + 1"));
    }

    [BrowserFact]
    public async Task The_logs_move_to_the_entry_that_a_step_is_about()
    {
        string terms = string.Join(", ", Enumerable.Repeat(1, 40));
        string text = $$"""
            group: { preset: paper, logs: { n1: [{{terms}}] } }
            steps: [{ expect: { copies: { entry: "9", exactly: 1 } }, say: Look at entry 9. }, { wait: 1ms }]
            """;
        await VisitAsync("?view=scenarios");
        await TeachersFile.ChooseAsync(Page, Encoding.UTF8.GetBytes(text));
        await Assertions.Expect(Page.Locator(".lesson .words")).ToContainTextAsync("A scenario with 3 nodes");
        await Page.Locator(".lesson button[data-main]").ClickAsync();

        await Assertions.Expect(Page.Locator(".lesson .words")).ToContainTextAsync("Look at entry 9.");
        await Assertions.Expect(Page.Locator(".logs-beside thead")).ToContainTextAsync(new Regex(@"8\s*9\s*10"));
    }

    [BrowserFact]
    public async Task Files_that_cannot_be_lessons_name_the_cause_and_one_that_is_too_long_for_a_link_opens()
    {
        await VisitAsync("?view=scenarios");
        (byte[] Content, string Cause)[] refused =
        [
            ([], "the file is empty"),
            (Encoding.Latin1.GetBytes(TeachersFile.Text), "save the file as UTF-8"),
            (TeachersFile.With("model:", "worlds: [orleans]\nmodel:"), "a lesson plays in the simulated world"),
            (TeachersFile.With("{ campaign: n2 }", "{ wait: 1h }"), "in line 5, the waits pass the 10 minutes"),
            (TeachersFile.With("{ campaign: n2 }", "{ wait: 9m }"), "in line 5, the run passes the 50,000 events"),
        ];
        foreach ((byte[] content, string cause) in refused)
        {
            await TeachersFile.ChooseAsync(Page, content);
            await Assertions.Expect(Page.GetByRole(AriaRole.Alert).Filter(new() { HasText = cause })).ToBeVisibleAsync();
        }

        await TeachersFile.ChooseAsync(Page, TeachersFile.With("model:", $"# {new Random(1).GetHexString(100_000)}\nmodel:"));
        await Assertions.Expect(Page.Locator(".lesson .chapter")).ToHaveTextAsync(TeachersFile.Markup);
    }
}
