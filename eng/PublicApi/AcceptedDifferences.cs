using System.Text.RegularExpressions;

namespace RaftOrleans.PublicApi;

/// <summary>
/// The file of accepted differences. It has paragraphs, each with a line <c>reason:</c>, a line <c>upgrade:</c> that quotes the changelog,
/// and differences as the check prints them, where <c>*</c> stands for any text. An indented line continues the one before, and <c>#</c> begins
/// a comment.
/// </summary>
internal static partial class AcceptedDifferences
{
    private const string Reason = "reason: ";
    private const string Upgrade = "upgrade: ";

    /// <summary>Why the check fails, one line each.</summary>
    public static IEnumerable<string> Errors(IReadOnlyCollection<string> differences, string accepted, string changelog)
    {
        string steps = OneLine(string.Concat(UpgradeSteps().Matches(changelog.ReplaceLineEndings("\n")).Select(section => section.Value)));
        HashSet<string> listed = [];
        List<string> errors = [];
        foreach (string paragraph in accepted.ReplaceLineEndings("\n").Split("\n\n"))
        {
            string[] lines = [.. Continuation().Replace(paragraph, " ").Split('\n').Where(line => line.Length > 0 && line[0] != '#')];
            string[] entries = [.. lines.Where(line => ValueOf(line, Reason) is null && ValueOf(line, Upgrade) is null)];
            if (lines.Length == 0)
            {
                continue;
            }

            string subject = entries.FirstOrDefault() ?? lines[0];
            if (entries.Length == 0)
            {
                errors.Add($"accepts no difference: {subject}");
            }

            if (lines.All(line => string.IsNullOrWhiteSpace(ValueOf(line, Reason))))
            {
                errors.Add($"accepted without a reason: {subject}");
            }

            string? quote = lines.Select(line => ValueOf(line, Upgrade)).FirstOrDefault(value => !string.IsNullOrWhiteSpace(value));
            if (quote is null || !steps.Contains(OneLine(quote), StringComparison.Ordinal))
            {
                errors.Add($"accepted without a quote from the upgrade steps of the changelog: {subject}");
            }

            listed.UnionWith(entries);
        }

        return
        [
            .. differences.Where(difference => !listed.Any(entry => Matches(entry, difference)))
                .Select(difference => $"not accepted: {difference}"),
            .. listed.Where(entry => !differences.Any(difference => Matches(entry, difference)))
                .Select(entry => $"accepted, but no longer a difference: {entry}"),
            .. errors,
        ];
    }

    private static bool Matches(string entry, string difference) =>
        Regex.IsMatch(difference, $"^{string.Join(".*", entry.Split('*').Select(Regex.Escape))}$", RegexOptions.None, TimeSpan.FromSeconds(10));

    private static string? ValueOf(string line, string key) => line.StartsWith(key, StringComparison.Ordinal) ? line[key.Length..] : null;

    private static string OneLine(string text) => string.Join(' ', text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));

    [GeneratedRegex(@"^### Upgrade.*?(?=^#{1,3} |\z)", RegexOptions.Multiline | RegexOptions.Singleline, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex UpgradeSteps();

    [GeneratedRegex(@"\n +", RegexOptions.NonBacktracking)]
    private static partial Regex Continuation();
}
