using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>A teacher's own scenario, which the host and the static site must treat alike.</summary>
internal static class TeachersFile
{
    public const string Markup = "<b>bold</b> <script>alert(1)</script> **x** `y` &amp; {0} Größe مرحبا 🙂";

    /// <summary>It has the name of a built-in scenario, and two steps in one line.</summary>
    public const string Text =
        $$"""
        name: leader-crash
        title: "{{Markup}}"
        lesson: "{{Markup}}"
        model: { crash: covered }
        steps: [{ campaign: n2 }, { when: { leader: agreed }, say: "{{Markup}}" }, { crash: leader, as: L, stop: down, ask: "L'ancien chef L? 节点L崩溃?", say: Oui. }]
        expect:
          - leader: { not: L }
        """;

    public static async Task ChooseAsync(IPage page, byte[] content)
    {
        // Blazor listens to a new input a moment after it appears, and then gives it this property.
        await page.WaitForFunctionAsync("() => document.querySelector('.own-file input:enabled')?._blazorInputFileNextFileId === 0");
        await page.GetByLabel("Open your own scenario file").SetInputFilesAsync(new FilePayload { Name = "mine (1).yml", MimeType = "text/plain", Buffer = content });
    }

    public static byte[] With(string part, string replacement) => Encoding.UTF8.GetBytes(Text.Replace(part, replacement, StringComparison.Ordinal));

    /// <summary>Chooses files with errors, then the corrected one as Windows saves it, and reloads its lesson.</summary>
    public static async Task CorrectAndOpenAsync(IPage page)
    {
        ILocator problems = page.Locator(".file-problems");
        await ChooseAsync(page, With("- leader:", "- <i>leeder</i>:"));
        await Assertions.Expect(problems).ToContainTextAsync("mine (1).yml, line 7, column 5: expect[1].<i>leeder</i> is not a valid key");
        await ChooseAsync(page, new byte[4_000_001]);
        await Assertions.Expect(problems).ToContainTextAsync("more than 1000000 characters");

        await ChooseAsync(page, [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Text.ReplaceLineEndings("\r\n"))]);
        ILocator said = page.Locator(".lesson .chapter");
        await Assertions.Expect(said).ToHaveTextAsync(Markup);
        await Assertions.Expect(page.Locator(".lesson .about > *")).ToHaveTextAsync([Markup, Markup]);
        await page.GetByRole(AriaRole.Button, new() { Name = "Down", Exact = true }).ClickAsync();
        await Assertions.Expect(page).ToHaveURLAsync(new Regex("stop=down", default, TimeSpan.FromSeconds(1)));
        await page.ReloadAsync();
        await Assertions.Expect(said).ToHaveTextAsync("L'ancien chef n2? 节点n2崩溃?");
    }
}
