using System.Text.RegularExpressions;

namespace RaftOrleans.Architecture.Tests;

/// <summary>Rules for the text of source files. Each takes a file's name and text, so that it can be shown to fail.</summary>
internal static partial class HouseRules
{
    /// <summary>Longer files have more than one concern; the node's and the world's parts are files of their own.</summary>
    public const int MaximumLines = 400;

    public static IEnumerable<string> TooLong(string file, string text)
    {
        var lines = text.AsSpan().TrimEnd('\n').Count('\n') + 1;
        if (lines > MaximumLines)
        {
            yield return $"{file} has {lines} lines; {MaximumLines} are allowed.";
        }
    }

    /// <summary>Whether a type of this file has a field of its own.</summary>
    public static bool DeclaresField(string text) => Field().IsMatch(text);

    public static bool StartsProcess(string text) => ProcessStart().IsMatch(text);

    /// <summary>The repository speaks of itself alone: no directory of somebody's machine, no package source.</summary>
    public static IEnumerable<string> ForeignNames(string file, string text) =>
        ForeignName().Matches(text).Select(match => $"{file} mentions {match.Value}.");

    public static IEnumerable<string> TimedPatterns(string file, string text) =>
        TimedPattern().Matches(text).Select(match => $"{file} limits the time of {match.Groups["name"].Value}; use Timeout.Infinite.");

    [GeneratedRegex(@"(?:\d|Ms)\)\]\s+\w+ static partial Regex (?<name>\w+)")]
    private static partial Regex TimedPattern();

    [GeneratedRegex(@"^    private (?:readonly )?[^(=;\r\n]* _\w+(?: =|;)", RegexOptions.Multiline)]
    private static partial Regex Field();

    [GeneratedRegex(@"\bProcess\.Start\(|\bProcess(?:Start)Info\b")]
    private static partial Regex ProcessStart();

    // Written so that this file does not mention them either.
    [GeneratedRegex(@"(?<![\w.~}>])/(?:work|root|home)/[\w.]+|\bnuget\.(?:org)\b")]
    private static partial Regex ForeignName();
}
