using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace RaftOrleans.Verification;

/// <summary>Describes errors in a JSON file for the person who edits it.</summary>
internal static partial class JsonProblem
{
    /// <summary>Place and reason, such as <c>line 3, column 7: Seed is not a whole number</c>. The JSON text gives the column.</summary>
    public static string Describe(JsonException problem, string json)
    {
        ArgumentNullException.ThrowIfNull(problem);
        ArgumentNullException.ThrowIfNull(json);
        return Place(problem, json) is { Length: > 0 } place ? $"{place}: {Reason(problem)}" : Reason(problem);
    }

    /// <summary>The place alone, such as <c>line 3, column 7</c>; empty if the library does not know it.</summary>
    public static string Place(JsonException problem, string json)
    {
        ArgumentNullException.ThrowIfNull(problem);
        ArgumentNullException.ThrowIfNull(json);
        return problem.LineNumber is { } line
            ? $"line {line + 1}, column {Column(Encoding.UTF8.GetBytes(json.Split('\n')[line]), problem.BytePositionInLine ?? 0)}"
            : "";
    }

    /// <summary>The reason alone, in one sentence without a full stop.</summary>
    public static string Reason(JsonException problem)
    {
        ArgumentNullException.ThrowIfNull(problem);
        string message = problem.Message;
        string where = problem.Path is { Length: > 2 } path ? $"{path[2..]} " : "";
        if (OfKind().Match(message) is { Success: true } kind)
        {
            return $"{where}is not {NameOf(kind.Groups["type"].Value)}";
        }

        if (Missing().Match(message) is { Success: true } missing)
        {
            return $"{where}lacks {missing.Groups["names"].Value.Replace("; ", ", ", StringComparison.Ordinal)}";
        }

        if (Unknown().Match(message) is { Success: true } unknown)
        {
            return $"{where}has a field {unknown.Groups["name"].Value}, which does not belong there";
        }

        if (message.Contains("type discriminator", StringComparison.Ordinal))
        {
            return $"{where}is of no known kind";
        }

        if (Twice().Match(message) is { Success: true } twice)
        {
            return $"the field {twice.Groups["name"].Value} appears twice";
        }

        if (message.Contains("trailing comma", StringComparison.Ordinal))
        {
            return "an array or object has a trailing comma";
        }

        // The other sentences repeat the place, counted from zero.
        int end = message.IndexOf(". ", StringComparison.Ordinal);
        return end < 0 ? message.TrimEnd('.') : message[..end];
    }

    /// <summary>Converts bytes to a column, from 1. An unknown line is empty, and counts as ASCII.</summary>
    internal static long Column(ReadOnlySpan<byte> line, long bytes) =>
        1 + (bytes <= line.Length ? Encoding.UTF8.GetCharCount(line[..(int)bytes]) : bytes);

    /// <summary>Says what was found in a field, if anything, and what is allowed there.</summary>
    internal static string Field(string? found, string allowed)
    {
        const int longest = 60;
        return $"is {(found is null ? "missing" : Excerpt.Of(found, longest))}; expected: {allowed}";
    }

    private static string NameOf(string type) => type switch
    {
        "System.Int32" or "System.Int64" => "a whole number in the allowed range",
        "System.Double" => "a number",
        "System.Boolean" => "true or false",
        "System.String" => "a string",
        "System.TimeSpan" => "a time such as 00:00:01.5",
        _ => "of the expected type",
    };

    [GeneratedRegex(@"could not be converted to (?<type>[^\s]+?)\. ", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex OfKind();

    [GeneratedRegex(@"missing required properties including: (?<names>.+?)\.( |\z)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Missing();

    [GeneratedRegex(@"^Duplicate property (?<name>'.*') encountered", RegexOptions.ExplicitCapture | RegexOptions.Singleline, Timeout.Infinite)]
    private static partial Regex Twice();

    [GeneratedRegex(@"The JSON property (?<name>'[^']*') could not be mapped", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Unknown();
}
