using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftOrleans.Verification;

/// <summary>
/// Turns events into operations. The order of the events is their time, as in Knossos. An operation that failed did not happen; one without
/// an answer, or with the answer <c>info</c>, may happen at any time after its call.
/// </summary>
internal static class HistoryOfEvents
{
    /// <summary>The key in a history of a single register or lock.</summary>
    public const string OnlyKey = "register";

    private const string Held = "\"held\"";
    private const string Allowed = "read, write, cas, append, delete, acquire, release, and transactions of one operation";

    /// <summary>Creates the history of some events.</summary>
    /// <exception cref="HistoryFormatException">The events do not fit together, or no key-value store can do what they request.</exception>
    public static OperationHistory Create(IReadOnlyList<ClientEvent> events)
    {
        List<EventCall> calls = Pair(events);
        if (calls.TrueForAll(call => call.Function == "txn"))
        {
            calls = [.. calls.Select(SingleOperation)];
        }

        bool hasKeys = calls.TrueForAll(HasKeyInValue);
        Dictionary<string, string> names = new(StringComparer.Ordinal);
        List<Operation> operations = [];
        foreach (EventCall call in calls)
        {
            (JsonNode? key, EventCall rest) = call.Key is not null ? (call.Key, call)
                : hasKeys ? (Part(call.Value, 0), call with { Value = Part(call.Value, 1), Answer = Part(call.Answer, 1) })
                : (null, call);
            operations.Add(Create(rest, key is null ? OnlyKey : NameOf(key, names)));
        }

        return new OperationHistory(AppendedTexts.ToLists(operations), nullIsAbsent: true);
    }

    private static List<EventCall> Pair(IReadOnlyList<ClientEvent> events)
    {
        List<EventCall> calls = [];
        Dictionary<long, int> open = [];
        for (int i = 0; i < events.Count; i++)
        {
            ClientEvent item = events[i];
            if (item.Type == "invoke")
            {
                if (!open.TryAdd(item.Process, calls.Count))
                {
                    throw Wrong(item.Place, "process", $"is {item.Process}, which still waits for an answer; expected: one call at a time");
                }

                calls.Add(new EventCall(item.Place, item.Process, item.Function, item.Key, item.Value, i));
            }
            else if (open.Remove(item.Process, out int call))
            {
                calls[call] = calls[call] with { Return = i, Type = item.Type, Answer = item.Value };
            }
            else if (item.Type != "info")
            {
                throw Wrong(item.Place, "process", $"is {item.Process}, which has not called; expected: an answer after its :invoke");
            }
        }

        return calls;
    }

    /// <summary>Treats a transaction with a single operation, such as [[:r key nil]], as that operation.</summary>
    private static EventCall SingleOperation(EventCall call)
    {
        if (call.Value is not JsonArray { Count: 1 } transaction || transaction[0] is not JsonArray { Count: 3 } operation)
        {
            throw Wrong(
                call.Place, "f", "is a transaction of several operations, which needs a checker for transactions; expected: " + Allowed);
        }

        JsonNode? answer = call.Answer is JsonArray { Count: 1 } answered ? Part(answered[0], 2) : null;
        string function = operation[0]?.ToString().TrimStart(':') ?? "";
        return call with { Function = function, Key = operation[1] ?? "null", Value = operation[2], Answer = answer };
    }

    /// <summary>
    /// Whether the value is a pair of key and value, as for Jepsen's independent keys. A read of a single register has no value when it is
    /// called, and a cas of one has two values that are not such a pair.
    /// </summary>
    private static bool HasKeyInValue(EventCall call) => call.Key is null && call.Value is JsonArray { Count: 2 } pair
        && (!IsCas(call.Function) || pair[1] is JsonArray { Count: 2 });

    private static bool IsCas(string function) => function is "cas" or "compare-and-set" or "compare-and-swap";

    private static JsonNode? Part(JsonNode? list, int index) => list is JsonArray parts && parts.Count > index ? parts[index] : null;

    private static Operation Create(EventCall call, string key)
    {
        bool isAnswered = call.Type == "ok";
        Operation operation = new()
        {
            Client = call.Process,
            Function = OperationFunction.Read,
            Key = key,
            Call = call.Call,
            Return = isAnswered || call.Type == "fail" ? call.Return : null,
            Outcome = isAnswered ? OperationOutcome.Ok : call.Type == "fail" ? OperationOutcome.Fail : OperationOutcome.Info,
        };
        return call.Function switch
        {
            "read" or "get" or "r" => isAnswered ? operation with { Output = call.Text(call.Answer) } : operation,
            "write" or "put" or "set" or "w" => operation with { Function = OperationFunction.Write, Value = call.Text(call.Value) ?? "null" },
            "append" => operation with { Function = OperationFunction.Append, Value = call.Text(call.Value) ?? "null" },
            "delete" or "remove" => operation with { Function = OperationFunction.Delete },

            // A lock is a register that only its holder resets.
            "acquire" or "lock" => operation with { Function = OperationFunction.Cas, Value = Held },
            "release" or "unlock" => operation with { Function = OperationFunction.Cas, From = Held, Value = "null" },
            _ when IsCas(call.Function) && call.Value is JsonArray { Count: 2 } values =>
                operation with { Function = OperationFunction.Cas, From = call.Text(values[0]), Value = call.Text(values[1]) ?? "null" },
            _ when IsCas(call.Function) =>
                throw Wrong(call.Place, "value", "is not a pair; expected for a cas: what it expects and what it sets, as in [1 2]"),
            _ => throw Wrong(call.Place, "f", $"is {call.Function}; expected: {Allowed}"),
        };
    }

    /// <summary>Keys and values are printed, and the default encoder escapes every apostrophe and accent.</summary>
    internal static JsonSerializerOptions Readable { get; } =
        new(JsonSerializerOptions.Default) { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The name of a key. Keys that would have the same name, such as 7 and "7", get different ones.</summary>
    private static string NameOf(JsonNode key, Dictionary<string, string> names)
    {
        string json = key.ToJsonString(Readable);
        string name = key.ToString();
        return names.TryAdd(name, json) || names[name] == json ? name : json;
    }

    public static HistoryFormatException Wrong(long place, string field, string problem) => new(HistoryFormat.Ndjson, place, field, problem);

    private sealed record EventCall(
        long Place, long Process, string Function, JsonNode? Key, JsonNode? Value, int Call,
        int Return = 0, string? Type = null, JsonNode? Answer = null)
    {
        /// <summary>A value of this call as JSON. It is checked here, where its place in the file is known.</summary>
        public string? Text(JsonNode? value)
        {
            try
            {
                return value is null ? null : CanonicalJson.Canonicalize(value.ToJsonString(Readable));
            }
            catch (FormatException e)
            {
                throw Wrong(Place, "value", $"is not valid JSON: {e.Message}");
            }
        }
    }
}

/// <summary>
/// An event in a history with separate calls and answers, as Jepsen, Knossos, Maelstrom and Porcupine write them. The place is its line or
/// element, from 1; the type is invoke, ok, fail or info; the value may contain the key.
/// </summary>
internal sealed record ClientEvent(long Place, long Process, string Type, string Function, JsonNode? Key, JsonNode? Value);

/// <summary>
/// Some stores append to a text, while the checker's append adds an element to a list. So a text becomes the list of the pieces that
/// clients have written and appended, and the empty text an absent key.
/// </summary>
internal static class AppendedTexts
{
    private const string EmptyText = "\"\"";

    /// <summary>Replaces texts by lists for each key whose reads show appended texts.</summary>
    /// <exception cref="HistoryFormatException">A text can be composed in more than one way.</exception>
    public static IEnumerable<Operation> ToLists(IReadOnlyList<Operation> operations)
    {
        IEnumerable<string> lists = operations
            .Where(operation => operation.Function == OperationFunction.Read && operation.Output is ['[', ..])
            .Select(operation => operation.Key);
        Dictionary<string, Pieces> pieces = operations
            .Where(operation => operation.Function == OperationFunction.Append)
            .Select(operation => operation.Key)
            .Except(lists)
            .ToDictionary(key => key, key => new Pieces(key), StringComparer.Ordinal);
        foreach (Operation operation in operations)
        {
            if (pieces.TryGetValue(operation.Key, out Pieces? known) && operation.Value is ['"', ..])
            {
                known.Add(Unquote(operation.Value));
            }
        }

        return operations.Select(operation => pieces.TryGetValue(operation.Key, out Pieces? known) ? ToList(operation, known) : operation);
    }

    private static Operation ToList(Operation operation, Pieces pieces) => operation switch
    {
        { Function: OperationFunction.Read } => operation with { Output = ListOf(operation.Output, pieces) },
        { Function: OperationFunction.Write, Value: EmptyText } => operation with { Function = OperationFunction.Delete, Value = null },
        { Function: OperationFunction.Write } => operation with { Value = ListOf(operation.Value, pieces) ?? "null" },
        { Function: OperationFunction.Cas } =>
            operation with { From = ListOf(operation.From, pieces), Value = ListOf(operation.Value, pieces) ?? "null" },

        // It changes nothing and shows nothing, like a read without an answer.
        { Function: OperationFunction.Append, Value: EmptyText } =>
            operation with { Function = OperationFunction.Read, Value = null, Return = null, Outcome = OperationOutcome.Info },
        _ => operation,
    };

    private static string? ListOf(string? json, Pieces pieces) => json switch
    {
        null or "null" => null,
        ['"', ..] => pieces.ListOf(Unquote(json)),
        _ => $"[{json}]",
    };

    private static string Unquote(string json) => JsonSerializer.Deserialize<string>(json)!;

    private sealed class Pieces(string key)
    {
        private readonly HashSet<string> _texts = new(StringComparer.Ordinal);
        private readonly SortedSet<int> _lengths = [];
        private readonly Dictionary<string, string?> _lists = new(StringComparer.Ordinal) { [""] = null };

        public void Add(string text)
        {
            if (text.Length > 0 && _texts.Add(text))
            {
                _lengths.Add(text.Length);
            }
        }

        /// <summary>The pieces that make up a text; only the text itself if it contains something that no client has written.</summary>
        public string? ListOf(string text)
        {
            if (!_lists.TryGetValue(text, out string? list))
            {
                _lists.Add(text, list = Split(text));
            }

            return list;
        }

        private string Split(string text)
        {
            // For each place, from the end: the length of the piece that starts there and leads to the end, and whether it is unique.
            int[] next = new int[text.Length + 1];
            bool[] hasOther = new bool[text.Length + 1];
            HashSet<string>.AlternateLookup<ReadOnlySpan<char>> texts = _texts.GetAlternateLookup<ReadOnlySpan<char>>();
            for (int at = text.Length - 1; at >= 0; at--)
            {
                foreach (int length in _lengths)
                {
                    int end = at + length;
                    if (end > text.Length || (end < text.Length && next[end] == 0) || !texts.Contains(text.AsSpan(at, length)))
                    {
                        continue;
                    }

                    hasOther[at] |= next[at] != 0 || hasOther[end];
                    next[at] = length;
                }
            }

            if (text.Length > 0 && next[0] != 0 && hasOther[0])
            {
                throw HistoryOfEvents.Wrong(
                    1,
                    "value",
                    $"of key {key}: a read shows a text that the appended ones make in more than one way; expected: "
                    + "texts that can be told apart");
            }

            List<string> pieces = [];
            for (int at = 0; at < text.Length; at += next[at])
            {
                if (next[at] == 0)
                {
                    return JsonSerializer.Serialize(new[] { text }, HistoryOfEvents.Readable);
                }

                pieces.Add(text.Substring(at, next[at]));
            }

            return JsonSerializer.Serialize(pieces, HistoryOfEvents.Readable);
        }
    }
}
