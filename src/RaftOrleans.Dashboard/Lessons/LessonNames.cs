using System.Text.RegularExpressions;

namespace RaftOrleans.Web.Dashboard;

/// <summary>
/// The names that a scenario gives to nodes, such as <c>L</c>. Lessons call nodes as the ring and the logs do, so that users need not
/// remember two names.
/// </summary>
internal sealed partial class LessonNames
{
    private const int PatienceMs = 1_000;

    /// <summary>Scripts without capitals, such as Chinese, put no space around a name.</summary>
    private const string InWord = @"[\w\--[\p{Lo}]]";

    private readonly IReadOnlyDictionary<string, NodeId> _names;
    private readonly Regex? _words;

    public LessonNames(IReadOnlyDictionary<string, NodeId> names)
    {
        // Small letters and "A" are words of the language, too. So is the L of the French "L'ancien".
        string[] clear = [.. names.Keys.Where(static name => char.IsAsciiLetterUpper(name[0]) && name is not ("A" or "I"))];
        _names = names;
        _words = clear.Length == 0 ? null : new Regex(
            $@"(?<!{InWord})(?:{string.Join('|', clear.OrderByDescending(static name => name.Length).Select(Regex.Escape))})(?!{InWord}|['’](?!s\b)\w)",
            RegexOptions.CultureInvariant,
            TimeSpan.FromMilliseconds(PatienceMs));
    }

    /// <summary>An author's sentence with the names of the ring.</summary>
    public string Resolve(string words) => _words?.Replace(words, match => $"{_names[match.Value]}") ?? words;

    /// <summary>A runner's description of a step without the names behind the nodes, as in <c>n3 (L)</c>.</summary>
    public string Strip(string words) => Resolve(Behind().Replace(words, ""));

    [GeneratedRegex(@"(?<=\bn\d+(?:\.\d+)?) \([\w, -]+\)", RegexOptions.CultureInvariant, PatienceMs)]
    private static partial Regex Behind();
}
