using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace RaftOrleans.Verification;

/// <summary>Describes errors in a JSON file for the person who edits it.</summary>
internal static partial class JsonProblem
{
    /// <summary>Place and reason, such as <c>line 3, column 7: 'x' is invalid after a value</c>. The JSON text gives the column.</summary>
    public static string Describe(JsonException problem, string json) =>
        Place(problem, json) is { Length: > 0 } place ? $"{place}: {Reason(problem)}" : Reason(problem);

    /// <summary>The place alone, such as <c>line 3, column 7</c>; empty if the library does not know it.</summary>
    public static string Place(JsonException problem, string json) => problem.LineNumber is { } line
        ? $"line {line + 1}, column {Column(Encoding.UTF8.GetBytes(json.Split('\n')[line]), problem.BytePositionInLine ?? 0)}"
        : "";

    /// <summary>The library's first sentence, without its full stop. The others advise programmers, or count the place from zero.</summary>
    /// <remarks>For a wrong literal the library quotes the whole rest of the text, which may be long and may have secrets.</remarks>
    public static string Reason(JsonException problem) =>
        QuotedRest().Replace(problem.Message, "'${start}...'").Split(". ")[0].TrimEnd('.');

    /// <summary>Converts bytes to a column, from 1. An unknown line is empty, and counts as ASCII.</summary>
    internal static long Column(ReadOnlySpan<byte> line, long bytes) =>
        1 + (bytes <= line.Length ? Encoding.UTF8.GetCharCount(line[..(int)bytes]) : bytes);

    /// <summary>Says what was found in a field, if anything, and what is allowed there.</summary>
    internal static string Field(string? found, string allowed) =>
        $"is {(found is null ? "missing" : Shorten(found))}; expected: {allowed}";

    /// <summary>As much of a user's text as a message repeats.</summary>
    internal static string Shorten(string text) => Excerpt.Of(text, maxLength: 60);

    [GeneratedRegex("^'(?<start>..).+'(?= is )", RegexOptions.Singleline | RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex QuotedRest();
}
