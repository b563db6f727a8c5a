using Microsoft.Playwright;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>What a student does with a study, on a host and in the static site.</summary>
internal static class StudentsStudy
{
    private const string Text = """
        network: { delay: 5ms }
        workload: { rate: 50, reads: 50% }
        steps: [when: { leader: agreed }, measure, crash: follower, wait: 400ms..500ms]
        """;

    public static async Task OpenRunAndStopAsync(IPage page)
    {
        await page.SetViewportSizeAsync(1366, 768);
        FilePayload file = new() { Name = "mine.yaml", MimeType = "text/plain", Buffer = System.Text.Encoding.UTF8.GetBytes(Text) };
        await page.GetByLabel("Open your own scenario file").SetInputFilesAsync(file);
        ILocator editor = page.GetByLabel("Scenario text");
        await Assertions.Expect(editor).ToHaveValueAsync(Text);
        await page.GetByLabel("Vary").FillAsync("delay=5ms,20ms");
        await page.GetByLabel("Runs", new() { Exact = true }).FillAsync("1");
        await ClickAsync(page, "Run");
        await Assertions.Expect(page.Locator(".verdict")).ToContainTextAsync("2 runs: 2 passed");
        await Assertions.Expect(page.FrameLocator(".study iframe").Locator("svg").First).ToBeVisibleAsync();
        await Assertions.Expect(page.Locator(".answer svg")).ToBeInViewportAsync(new() { Ratio = 1 });
        await editor.FillAsync($"{Text} # typed");
        await page.ReloadAsync();
        await Assertions.Expect(editor).ToHaveValueAsync($"{Text} # typed");
        await Assertions.Expect(page.GetByLabel("Vary")).ToHaveValueAsync("delay=5ms,20ms");
        IDownload csv = await page.RunAndWaitForDownloadAsync(() => page.GetByText("Download the CSV").ClickAsync());
        Assert.Equal("mine.csv", csv.SuggestedFilename);
        Assert.Equal(["read_p99_ms", "10", "40"], File.ReadLines(await csv.PathAsync()).Select(static row => row.Split(',')[^1]));

        await page.GetByLabel("Runs", new() { Exact = true }).FillAsync("50000");
        await ClickAsync(page, "Run");
        await Assertions.Expect(page.Locator(".study progress:not([value='0'])")).ToBeVisibleAsync();
        await ClickAsync(page, "Stop");
        await Assertions.Expect(page.Locator(".verdict")).ToContainTextAsync("runs finished");

        await Assertions.Expect(page.Locator(".answer svg")).ToBeInViewportAsync(new() { Ratio = 1 });
        await ClickAsync(page, "Run");
        await Assertions.Expect(page.Locator(".study progress:not([value='0'])")).ToBeVisibleAsync();
        await page.ReloadAsync();
        await Assertions.Expect(page.Locator(".verdict")).ToContainTextAsync("runs finished");

        await editor.FillAsync("steps: [wiat: 1s]");
        await ClickAsync(page, "Run");
        await Assertions.Expect(page.Locator(".study .file-problems")).ToContainTextAsync("mine.yaml, line 1");
    }

    private static Task ClickAsync(IPage page, string button) =>
        page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();
}
