using System.Xml.Linq;
using Microsoft.Playwright;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>Pictures that users save are whole: they need no style sheet, font or script of the page.</summary>
public sealed class SavedPictureTests : DashboardTest
{
    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    [BrowserFact]
    public async Task The_ring_of_a_dark_page_is_saved_for_white_paper()
    {
        await Page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });
        await OpenAsync();
        XElement picture = await SaveAsync("Save as SVG", 0);
        XElement ring = picture.Descendants(Svg + "svg").First();
        XElement[] names = [.. ring.Descendants(Svg + "text").Where(static text => text.Value is "n1" or "n2" or "n3")];
        Assert.Equal(3, names.Length);
        Assert.Equal(["rgb(255,255,255)", "rgb(28,39,51)"], names.Select(static name => (string)name.Attribute("fill")!).Distinct().Order());
        Assert.Equal(3, ring.Descendants(Svg + "line").Count());
        Assert.Contains("commitIndex", picture.Value, StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task A_lesson_is_saved_with_its_question_and_its_logs_and_without_its_buttons()
    {
        await VisitAsync("?view=scenarios&scenario=figure-8&lesson=1&stop=c");
        await Assertions.Expect(Page.Locator(".lesson .entry").Filter(new() { HasText = "tea" })).ToHaveCountAsync(3);
        await Assertions.Expect(Page.Locator("svg.ring.placed")).ToBeVisibleAsync();

        XElement picture = await SaveAsync("Save as SVG", 0);

        Assert.InRange(picture.Descendants(Svg + "text").Count(static text => text.Value == "tea"), 3, 5);
        Assert.Contains("committed?", picture.Value, StringComparison.Ordinal);
        Assert.DoesNotContain("Next", picture.Value, StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task Messages_and_logs_are_saved_and_the_run_plays_by_itself()
    {
        await Host.Lab.Stepping.SeekAsync(TimeSpan.FromSeconds(0.5));
        await VisitAsync("?view=messages");
        await Page.Locator(".entry[data-node]").First.WaitForAsync();
        for (int i = 0; i < 5; i++)
        {
            await ClickAsync("Zoom out");
        }

        XElement messages = await SaveAsync("Save as SVG", 0);
        Assert.Contains(messages.Descendants(Svg + "title"), static title => title.Value.Contains("leads term 1", StringComparison.Ordinal));
        XElement logs = await SaveAsync("Save as SVG", 1);
        Assert.Equal(3, logs.Descendants(Svg + "text").Count(static text => text.Value == "no-op"));
        Assert.Contains(logs.Descendants(Svg + "text"), static text => text.Value.Trim() == "Logs");
        Assert.Contains(logs.Descendants(Svg + "text"), static text => text.Value.Trim() == "not known to be committed");

        XElement run = await SaveAsync("Save as animation", 0);
        Assert.True(run.Descendants(Svg + "animateMotion").Count() > 10, "hardly any message moves");
        Assert.Contains(run.Descendants(Svg + "text"), static text => text.Value.Contains("leads term 1", StringComparison.Ordinal));
    }

    /// <summary>Saves a picture, and opens it by itself, where it must not be empty.</summary>
    private async Task<XElement> SaveAsync(string button, int number)
    {
        IDownload download = await Page.RunAndWaitForDownloadAsync(() => Page.GetByText(button, new() { Exact = true }).Nth(number).ClickAsync());
        string text = await File.ReadAllTextAsync(await download.PathAsync());
        foreach (string foreign in new[] { "var(", "light-dark", "<script", "href", "url(", "oklch" })
        {
            Assert.DoesNotContain(foreign, text, StringComparison.Ordinal);
        }

        await using IBrowserContext viewer = await SharedBrowser.NewContextAsync(isPainted: true);
        IPage alone = await viewer.NewPageAsync();
        await alone.SetContentAsync(text);
        byte[] seen = await alone.Locator("svg").First.ScreenshotAsync();
        Assert.True(seen.Length > 2_000, "the picture is empty");
        return XElement.Parse(text);
    }
}
