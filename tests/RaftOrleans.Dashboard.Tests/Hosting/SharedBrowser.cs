using Microsoft.Playwright;

// Tests of pages mostly wait for the next sample or for an animation, so more of them than there are cores run at once.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]

namespace RaftOrleans.Dashboard.Tests;

/// <summary>One browser for all tests. It starts with the first test that needs it, and Playwright closes it when this process ends.</summary>
internal static class SharedBrowser
{
    /// <summary>After this time a page counts as stuck. Its host shares the machine with the browser and with other tests.</summary>
    public const int TimeoutMs = 60_000;

    /// <summary>Sixty frames a second, painted without a graphics card, would take most of the processor.</summary>
    private const string FewerFrames =
        """
        window.requestAnimationFrame = draw => setTimeout(() => draw(performance.now()), 100);
        window.cancelAnimationFrame = clearTimeout.bind(window);
        """;

    private static readonly Lazy<Task<IBrowser>> Browser = new(LaunchAsync);

    /// <summary>A context with its own cookies and storage.</summary>
    /// <param name="hasAllFrames">Whether pages animate at their full rate.</param>
    public static async Task<IBrowserContext> NewContextAsync(bool hasAllFrames = false)
    {
        IBrowserContext context = await (await Browser.Value).NewContextAsync();
        context.SetDefaultTimeout(TimeoutMs);
        if (!hasAllFrames)
        {
            await context.AddInitScriptAsync(FewerFrames);
        }

        return context;
    }

    private static async Task<IBrowser> LaunchAsync()
    {
        Assertions.SetDefaultExpectTimeout(TimeoutMs);
        IPlaywright playwright = await Playwright.CreateAsync();
        return await playwright.Chromium.LaunchAsync(new() { ExecutablePath = Chromium.Path, Args = ["--disable-gpu", "--disable-software-rasterizer"] });
    }
}
