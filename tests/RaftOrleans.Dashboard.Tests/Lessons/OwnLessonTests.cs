using System.Text;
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
