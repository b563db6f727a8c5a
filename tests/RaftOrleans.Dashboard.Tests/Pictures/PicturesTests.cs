using Microsoft.Playwright;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The pictures of the README, taken from pages that stand still at a moment of a run, so that they are the same each time.</summary>
public sealed class PicturesTests : DashboardTest
{
    private const string Split = "?scenario=split-leader-in-minority&time=";

    /// <summary>Whether the ring has appeared, and all nodes have come to their places.</summary>
    private const string StandsStill =
        """
        () => getComputedStyle(document.querySelector(".ring")).opacity === "1" && [...document.querySelectorAll(".ring g.node")].every(node =>
          node.getAttribute("transform") === `translate(${(+node.dataset.x).toFixed(1)} ${(+node.dataset.y).toFixed(1)})`)
        """;

    private protected override bool IsPainted => true;

    [PictureMaker]
    public async Task The_ring_with_two_leaders_to_be()
    {
        await Page.SetViewportSizeAsync(1366, 800);
        await VisitAsync(Split + "0.3715");
        await Assertions.Expect(Page.Locator(".ring .message.vote-reply")).ToHaveCountAsync(2);
        await Assertions.Expect(Page.Locator(".story li")).ToHaveCountAsync(44);
        await Page.WaitForFunctionAsync(StandsStill);

        // A picture cannot be scrolled, so it leaves out the lines that do not fit.
        await Page.Locator(".story").EvaluateAsync(
            """
            story => [...story.querySelectorAll(":scope > ol > li")]
              .filter(line => line.getBoundingClientRect().bottom > story.getBoundingClientRect().bottom)
              .forEach(line => line.style.display = "none")
            """);
        await PictureFolder.KeepAsync("ring.png", await Page.Locator(".cluster").ScreenshotAsync());
    }

    [PictureMaker]
    public async Task The_first_screen_with_a_write_on_each_side_of_a_split()
    {
        await Page.SetViewportSizeAsync(1180, 720);
        await VisitAsync($"?view=start&run={SplitRun.Make()}");
        await Assertions.Expect(Page.Locator(".sentence")).ToContainTextAsync("It cannot reach 3");
        await Assertions.Expect(Page.Locator(".log-grid .entry.different")).ToHaveCountAsync(2);
        await Page.WaitForFunctionAsync(StandsStill);
        await PictureFolder.KeepAsync("start.png", await Page.Locator(".first-screen").ScreenshotAsync());
    }

    [PictureMaker]
    public async Task Figure_8_of_the_paper_as_a_lesson_on_a_projector()
    {
        await Page.SetViewportSizeAsync(1024, 768);
        await VisitAsync("?view=scenarios&scenario=figure-8&lesson=1&stop=c");
        await Assertions.Expect(Page.Locator(".lesson .entry").Filter(new() { HasText = "tea" })).ToHaveCountAsync(3);
        await Assertions.Expect(Page.Locator(".lesson.ready")).ToBeVisibleAsync();
        await Page.Keyboard.PressAsync("z");
        await Assertions.Expect(Page.Locator(".lesson.alone")).ToBeVisibleAsync();
        await Page.WaitForFunctionAsync(StandsStill);
        await PictureFolder.KeepAsync("lesson.png", await Page.ScreenshotAsync());
    }

    [PictureMaker]
    public async Task The_timeline_of_clients_whose_leader_crashes()
    {
        await Page.SetViewportSizeAsync(1240, 900);
        await VisitAsync("?view=checks");
        await Assertions.Expect(Page.Locator(".timeline .plot")).ToBeVisibleAsync();

        // The panel itself shows the host's world, which goes on; a copy of it stands still.
        TimelinePicture picture = WatchedLoad.Draw();
        await Page.EvaluateAsync(
            """
            ([svg, count]) => {
              const copy = document.querySelector(".timeline").cloneNode(true);
              copy.id = "still";
              copy.querySelector(".plot").innerHTML = svg;
              copy.querySelector(".count").textContent = count;
              copy.querySelector(".switch").remove();
              copy.querySelector("label").remove();
              document.querySelector("main").append(copy);
            }
            """,
            new[] { picture.Svg, TimelineTexts.Summary(picture.Answered, picture.Failed, picture.Unknown) });
        await PictureFolder.KeepAsync("timeline.png", await Page.Locator("#still").ScreenshotAsync());
    }

    [PictureMaker]
    public async Task The_report_of_a_scenario()
    {
        await VisitAsync("?view=scenarios&show=leader-crash");
        await ClickAsync("Run");
        IPage report = await Page.Context.RunAndWaitForPageAsync(() => Page.GetByText("Report with plots").ClickAsync());
        await report.SetViewportSizeAsync(900, 800);
        ILocator charts = report.Locator("section", new() { Has = report.GetByRole(AriaRole.Heading, new() { Name = "Over time" }) });
        LocatorBoundingBoxResult section = (await charts.BoundingBoxAsync())!;
        LocatorBoundingBoxResult latency = (await charts.Locator("figure").Nth(1).BoundingBoxAsync())!;
        Clip clip = new() { X = section.X - 16, Y = section.Y, Width = section.Width + 32, Height = latency.Y + latency.Height - section.Y + 8 };
        await PictureFolder.KeepAsync("report.png", await report.ScreenshotAsync(new PageScreenshotOptions { FullPage = true, Clip = clip }));
    }
}
