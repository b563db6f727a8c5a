using System.Text.RegularExpressions;

namespace RaftOrleans.Architecture.Tests;

/// <summary>The anchors that GitHub gives to the headings of a Markdown page.</summary>
internal static partial class Anchors
{
    public static IReadOnlyList<string> Of(string page)
    {
        List<string> anchors = [];
        foreach (Match heading in Headings().Matches(FencedCode().Replace(page.ReplaceLineEndings("\n"), string.Empty)))
        {
            string text = LinkTargets().Replace(heading.Groups["text"].Value.Trim(), string.Empty);
            string plain = Punctuation().Replace(string.Concat(text.Select(char.ToLowerInvariant)), string.Empty).Replace(' ', '-');
            string anchor = plain;
            for (int repetition = 1; anchors.Contains(anchor); repetition++)
            {
                anchor = $"{plain}-{repetition}";
            }

            anchors.Add(anchor);
        }

        return anchors;
    }

    [GeneratedRegex("^```.*?^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex FencedCode();

    [GeneratedRegex("^#{1,6} (?<text>.+)$", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Headings();

    [GeneratedRegex(@"(?<=\])\([^)]*\)")]
    private static partial Regex LinkTargets();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();
}
