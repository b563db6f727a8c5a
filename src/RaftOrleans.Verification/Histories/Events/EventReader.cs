using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace RaftOrleans.Verification;

/// <summary>Reads the events of clients from EDN, JSON, and the log lines of Jepsen.</summary>
internal static partial class EventReader
{
    private static readonly JsonDocumentOptions Lenient = new()
    {
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
        AllowDuplicateProperties = false,
    };

    public static bool Fits(ReadOnlySpan<char> beginning)
    {
        ReadOnlySpan<char> text = beginning.TrimStart();
        return !text.IsEmpty && (text[0] is ';' or '(' or '#' || IsEdn(text) || HasJsonEvent(text) || IsLog(text));
    }

    /// <summary>Reads the events, except those of the nemesis.</summary>
    /// <exception cref="HistoryFormatException">The text is malformed.</exception>
    public static List<ClientEvent> Read(string text)
    {
        ReadOnlySpan<char> start = text.AsSpan().TrimStart();
        IEnumerable<(long Place, JsonObject Fields)> events = IsLog(start) ? ReadLog(text)
            : start[0] is ';' or '(' or '#' || IsEdn(start) ? ReadEdn(text)
            : start[0] == '[' ? ReadJsonArray(text)
            : ReadJsonLines(text);
        List<(long? Index, ClientEvent Event)> found = [];
        foreach ((long place, JsonObject fields) in events)
        {
            if (Number(fields, "process") is { } process)
            {
                found.Add((Number(fields, "index"), new ClientEvent(
                    place, process, Word(fields, "type", place), Word(fields, "f", place), Field(fields, "key"), Field(fields, "value"))));
            }
        }

        // The index gives the order of the events even if a tool has sorted the file differently.
        return found.TrueForAll(item => item.Index is not null)
            ? [.. found.OrderBy(item => item.Index).Select(item => item.Event)]
            : [.. found.Select(item => item.Event)];
    }

    /// <summary>Searches for log lines, except in EDN and JSON, where that would be slow and could find comments or strings.</summary>
    private static bool IsLog(ReadOnlySpan<char> text)
    {
        bool isData = text[0] is '{' or ';' or '(' or '#' || (text[0] == '[' && text[1..].TrimStart() is ['{' or '#' or ';', ..]);
        return !isData && LogLine().IsMatch(text);
    }

    private static bool IsEdn(ReadOnlySpan<char> text) => text[0] == '{'
        ? text[1..].TrimStart() is [':', ..]
        : text[0] == '[' && text[1..].TrimStart() is ['{', .. var map] && map.TrimStart() is [':', ..] or ['#', ..] or [';', ..];

    /// <summary>Whether the first object is an event, which has a process, and not an operation, which has a client.</summary>
    private static bool HasJsonEvent(ReadOnlySpan<char> text)
    {
        if (text[0] is not ('{' or '['))
        {
            return false;
        }

        int end = text.IndexOf('}');
        ReadOnlySpan<char> first = end < 0 ? text : text[..end];
        return first.Contains("\"process\"", StringComparison.Ordinal) && !first.Contains("\"client\"", StringComparison.Ordinal);
    }

    private static IEnumerable<(long Place, JsonObject Fields)> ReadEdn(string text)
    {
        EdnReader edn = new(text);
        char? end = edn.Enter();
        while (end is { } bracket ? !edn.TryLeave(bracket) : edn.MoveToValue())
        {
            int line = edn.MoveToValue() ? edn.Line : throw edn.Wrong("ends too early: the list of events is not closed");
            yield return (line, edn.Read() as JsonObject
                ?? throw edn.Wrong("holds something that is not an event; expected: {:process 0, :type :invoke, :f :read, :value nil}"));
        }
    }

    private static IEnumerable<(long Place, JsonObject Fields)> ReadJsonArray(string text)
    {
        JsonArray array = Parse(text, 1)!.AsArray();
        for (int i = 0; i < array.Count; i++)
        {
            yield return (i + 1, EventOf(array[i], HistoryFormat.JsonArray, i + 1));
        }
    }

    private static IEnumerable<(long Place, JsonObject Fields)> ReadJsonLines(string text)
    {
        long line = 0;
        foreach (string json in text.Split('\n'))
        {
            line++;
            if (!string.IsNullOrWhiteSpace(json))
            {
                yield return (line, EventOf(Parse(json, line), HistoryFormat.Ndjson, line));
            }
        }
    }

    private static JsonNode? Parse(string json, long firstLine)
    {
        try
        {
            JsonUnicode.Check(json);
            return JsonNode.Parse(json, documentOptions: Lenient);
        }
        catch (JsonException e)
        {
            throw new HistoryFormatException(HistoryFormat.Ndjson, firstLine + (e.LineNumber ?? 0), null, OperationParser.NotJson(e), e);
        }
    }

    private static JsonObject EventOf(JsonNode? json, HistoryFormat format, long place) =>
        json as JsonObject ?? throw new HistoryFormatException(format, place, null, "is not an event; expected: a JSON object");

    /// <summary>Reads the events in a log and skips all other lines.</summary>
    private static IEnumerable<(long Place, JsonObject Fields)> ReadLog(string text)
    {
        int line = 0;
        foreach (string entry in text.Split('\n'))
        {
            line++;
            if (LogLine().Match(entry) is { Success: true } match)
            {
                yield return (line, new JsonObject
                {
                    ["process"] = long.TryParse(match.Groups["process"].ValueSpan, CultureInfo.InvariantCulture, out long process)
                        ? process
                        : throw HistoryOfEvents.Wrong(line, "process", JsonProblem.Field(match.Groups["process"].Value, "an integer of 64 bits")),
                    ["type"] = match.Groups["type"].Value,
                    ["f"] = match.Groups["f"].Value,
                    ["value"] = new EdnReader(match.Groups["value"].Value, line) is var value && value.MoveToValue() ? value.Read() : null,
                });
            }
        }
    }

    private static JsonNode? Field(JsonObject fields, string name) => fields[":" + name] ?? fields[name];

    private static long? Number(JsonObject fields, string name) =>
        Field(fields, name) is JsonValue value && (value.TryGetValue(out long number)
            || (value.TryGetValue(out string? text) && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number)))
            ? number
            : null;

    private static string Word(JsonObject fields, string name, long place) =>
        Field(fields, name) is JsonValue value && value.TryGetValue(out string? text)
            ? text.TrimStart(':')
            : throw new HistoryFormatException(HistoryFormat.Ndjson, place, name, "is missing; expected: a word");

    // The pattern takes linear time. A timeout would fail a valid file whenever the machine stalls.
    [GeneratedRegex(
        @"^(?:[^\n]*[ \t])?(?<process>\d+)[ \t]+:(?<type>invoke|ok|fail|info)[ \t]+:(?<f>[\w-]+)(?:[ \t]+(?<value>[^\r\n]*))?",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        Timeout.Infinite)]
    private static partial Regex LogLine();
}
