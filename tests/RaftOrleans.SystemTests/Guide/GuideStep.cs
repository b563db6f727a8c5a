using System.Text.RegularExpressions;

namespace RaftOrleans.SystemTests.Guide;

/// <summary>A command of a page, with the output that the page shows. docs/internals/contributing.md explains the comments.</summary>
internal sealed partial record GuideStep(string Command, string Shown, string Comments = "")
{
    private const string Omission = "...";

    public bool IsServer => Has("server");

    public bool Settles => IsServer || Has("settles");

    /// <summary>The commands of the blocks marked 'console', and one that saves each file, in the order of the page.</summary>
    public static IEnumerable<GuideStep> In(string page)
    {
        foreach (Match block in Blocks().Matches(page.ReplaceLineEndings("\n")))
        {
            (string comments, string text) = (block.Groups["comments"].Value, block.Groups["text"].Value);
            if (ValueOf(comments, "file") is { } file)
            {
                yield return new GuideStep($"cat >{file} <<'END-OF-FILE'\n{text}END-OF-FILE", "");
            }
            else if (block.Groups["language"].Value == "console")
            {
                Assert.StartsWith("$ ", text, StringComparison.Ordinal);
                foreach (string[] parts in text[2..].Split("\n$ ").Select(static step => $"{step}\n".Split('\n', 2)))
                {
                    yield return new GuideStep(parts[0], parts[1], comments);
                }
            }
        }
    }

    public bool Accepts(int exitCode, string printed)
    {
        bool shouldFail = Command.Contains("# fails", StringComparison.Ordinal);
        string pattern = string.Concat(LinesOf(Shown).Select(static line => line == Omission ? @"(.*\n)*" : $@"{Regex.Escape(line)}\n"));
        string lines = string.Concat(LinesOf(printed).Select(static line => $"{line}\n"));
        return shouldFail == (exitCode != 0) && Regex.IsMatch(lines, $@"\A{pattern}\z");
    }

    private static string? ValueOf(string comments, string name) =>
        Regex.Match(comments, $"<!-- {name}: (.+?) -->") is { Success: true } match ? match.Groups[1].Value : null;

    private bool Has(string name) => Comments.Contains($"<!-- {name} -->", StringComparison.Ordinal);

    /// <summary>Spaces do not count, because a value that varies also moves the columns of its table.</summary>
    private IEnumerable<string> LinesOf(string text)
    {
        string? varies = ValueOf(Comments, "varies");
        IEnumerable<string> lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(static line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
            .Select(line => varies is null || line == Omission ? line : Regex.Replace(line, varies, "?"));
        return Has("unordered") ? lines.Order(StringComparer.Ordinal) : lines;
    }

    [GeneratedRegex(
        @"^(?<comments>(<!--.*-->\n)*)```(?<language>\w+)\n(?<text>(.*\n)*?)```$", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Blocks();
}
