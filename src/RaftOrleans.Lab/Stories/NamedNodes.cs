using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>Replaces the names that a scenario gives to nodes, such as <c>L</c>, because every picture calls that node <c>n3</c>.</summary>
internal static partial class NamedNodes
{
    /// <summary>Scripts without capitals, such as Chinese, put no space around a name.</summary>
    private const string InWord = @"[\w\--[\p{Lo}]]";

    /// <summary>Small letters, "A" and "I" are words of the language too, and stay in a text.</summary>
    public static bool IsReplaced(string name) => char.IsAsciiLetterUpper(name[0]) && name is not ("A" or "I");

    public static string Resolve(string text, IReadOnlyDictionary<string, NodeId> names) => names.Count == 0
        ? text
        : Word().Replace(text, word => IsReplaced(word.Value) && names.TryGetValue(word.Value, out NodeId node) ? $"{node}" : word.Value);

    /// <summary>The nodes behind the names that stay in a text, such as <c>hub is n2</c>; or null.</summary>
    public static string? KeyOf(string text, IReadOnlyDictionary<string, NodeId> names)
    {
        IEnumerable<string> kept = Word().Matches(text).Select(static word => word.Value).Where(names.ContainsKey).Distinct();
        return string.Join(", ", kept.Select(name => $"{name} is {names[name]}")) is { Length: > 0 } key ? key : null;
    }

    /// <summary>The L of the French "L'ancien" is no name, and neither is a key in quotes.</summary>
    [GeneratedRegex($@"(?<!{InWord}|')[A-Za-z]{InWord}*(?!{InWord}|['’](?!s\b)\w)", RegexOptions.CultureInvariant, Timeout.Infinite)]
    private static partial Regex Word();
}
