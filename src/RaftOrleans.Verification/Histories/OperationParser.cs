using System.Text;
using System.Text.Json;

namespace RaftOrleans.Verification;

/// <summary>Reads one operation of a history file from a JSON object.</summary>
internal sealed class OperationParser(HistoryFormat format)
{
    private static readonly string[] Fields =
        ["client", "f", "key", "value", "from", "call", "ret", "type", "out", "found"];

    private readonly string?[] _raw = new string?[Fields.Length];

    /// <summary>The places of the unknown names in the object.</summary>
    private readonly List<Range> _remarks = [];

    private enum Field
    {
        Client,
        Function,
        Key,
        Value,
        From,
        Call,
        Return,
        Type,
        Out,
        Found,
    }

    /// <summary>Whether any operation so far has said if its key was found.</summary>
    public bool HasSeenFound { get; private set; }

    /// <summary>Reads one JSON object. The number is that of its line or element, for messages.</summary>
    public Operation Parse(ReadOnlySpan<byte> utf8Json, long number)
    {
        try
        {
            Array.Clear(_raw);
            _remarks.Clear();
            Collect(utf8Json, number);
            RequireClearRemarks(utf8Json, number);
            return Build(number);
        }
        catch (JsonException e)
        {
            throw new HistoryFormatException(format, number, null, NotJson(e, utf8Json), e);
        }
        catch (InvalidOperationException e)
        {
            throw new HistoryFormatException(format, number, null, "is not valid JSON: a name is not valid Unicode", e);
        }
    }

    /// <summary>Describes a JSON error without the reader's own line numbers. The text of the line converts bytes to columns.</summary>
    public static string NotJson(JsonException problem, ReadOnlySpan<byte> utf8Json = default)
    {
        string column = problem.BytePositionInLine is { } bytes ? $" (column {JsonProblem.Column(utf8Json, bytes)})" : "";
        return $"is not valid JSON: {JsonProblem.Reason(problem)}{column}";
    }

    private void Collect(ReadOnlySpan<byte> utf8Json, long number)
    {
        var reader = new Utf8JsonReader(utf8Json, HistoryReader.Lenient);
        reader.Read();
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            throw new HistoryFormatException(format, number, null, $"is {Kind(reader.TokenType)}; expected: a JSON object, one operation");
        }

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            int field = FindField(ref reader);
            if (field < 0)
            {
                int name = (int)reader.TokenStartIndex + 1;
                _remarks.Add(name..(name + reader.ValueSpan.Length));
            }

            reader.Read();
            int start = (int)reader.TokenStartIndex;
            reader.Skip();

            // Unknown fields are the remarks of other programs.
            if (field >= 0)
            {
                string name = Fields[field];
                if (_raw[field] is not null)
                {
                    throw new HistoryFormatException(format, number, name, "appears twice");
                }

                _raw[field] = Canonicalize(utf8Json[start..(int)reader.BytesConsumed], number, name);
            }
        }

        // Throws if something follows the object.
        reader.Read();
    }

    private static int FindField(ref Utf8JsonReader reader)
    {
        for (int i = 0; i < Fields.Length; i++)
        {
            if (reader.ValueTextEquals(Fields[i]))
            {
                return i;
            }
        }

        return -1;
    }

    /// <summary>Several fields mean something by their absence, so a typo that passed as a remark would change the verdict.</summary>
    private void RequireClearRemarks(ReadOnlySpan<byte> utf8Json, long number)
    {
        foreach (Range remark in _remarks)
        {
            ReadOnlySpan<byte> bytes = utf8Json[remark];
            for (int field = 0; field < Fields.Length; field++)
            {
                if (_raw[field] is null && Fields[field].Length == bytes.Length
                    && Encoding.UTF8.GetString(bytes) is var name && LettersOf(name).SequenceEqual(LettersOf(Fields[field])))
                {
                    throw new HistoryFormatException(format, number, name, $"is not a field; did you mean {Fields[field]}?");
                }
            }
        }

        if (_remarks.Count > 0 && _raw[(int)Field.Return] is null && Raw(Field.Type) is null or "\"ok\"")
        {
            string remark = JsonProblem.Shorten(Encoding.UTF8.GetString(utf8Json[_remarks[0]]));
            throw Wrong(Field.Return, $"the time of the answer or null, because the line has the unknown field '{remark}'", number);
        }

        static IEnumerable<char> LettersOf(string word) => word.ToUpperInvariant().Order();
    }

    private string Canonicalize(ReadOnlySpan<byte> json, long number, string name)
    {
        try
        {
            return CanonicalJson.Canonicalize(json);
        }
        catch (FormatException e)
        {
            throw new HistoryFormatException(format, number, name, $"is not valid JSON: {e.Message}", e);
        }
    }

    private Operation Build(long number)
    {
        OperationFunction function = ReadFunction(number);
        long? end = Raw(Field.Return) is null ? null : ReadInteger(Field.Return, "none (no answer came)", number);
        OperationOutcome outcome = ReadOutcome(end, number);
        bool isRead = function == OperationFunction.Read;
        var operation = new Operation
        {
            Client = ReadInteger(Field.Client, null, number),
            Function = function,
            Key = ReadKey(number),

            // Only these functions store a value, which can be JSON null; for others null means no value.
            Value = function is OperationFunction.Write or OperationFunction.Cas or OperationFunction.Append
                ? _raw[(int)Field.Value]
                : Raw(Field.Value),
            From = function == OperationFunction.Cas ? _raw[(int)Field.From] : Raw(Field.From),
            Call = ReadInteger(Field.Call, null, number),
            Return = end,
            Outcome = outcome,
            Output = isRead ? ReadOutputOfRead(outcome, end, number) : Raw(Field.Out),
        };
        if (operation.FindProblem() is { } problem)
        {
            throw new HistoryFormatException(format, number, problem.Field, problem.Problem);
        }

        return operation;
    }

    /// <summary>The text of a field; null if it is missing or JSON null.</summary>
    private string? Raw(Field field) => _raw[(int)field] is { } text and not "null" ? text : null;

    private OperationFunction ReadFunction(long number) => Raw(Field.Function) switch
    {
        "\"read\"" => OperationFunction.Read,
        "\"write\"" => OperationFunction.Write,
        "\"cas\"" => OperationFunction.Cas,
        "\"append\"" => OperationFunction.Append,
        "\"delete\"" => OperationFunction.Delete,
        _ => throw Wrong(Field.Function, "read, write, cas, append, delete", number),
    };

    private OperationOutcome ReadOutcome(long? end, long number) => Raw(Field.Type) switch
    {
        "\"ok\"" => OperationOutcome.Ok,
        "\"fail\"" => OperationOutcome.Fail,
        "\"info\"" => OperationOutcome.Info,
        null when end is null => OperationOutcome.Info,
        _ => throw Wrong(Field.Type, "ok, fail, info", number),
    };

    private string ReadKey(long number) => Raw(Field.Key) is ['"', ..] text
        ? text.Contains('\\', StringComparison.Ordinal) ? JsonSerializer.Deserialize<string>(text)! : text[1..^1]
        : throw Wrong(Field.Key, "a string", number);

    private long ReadInteger(Field field, string? alternative, long number)
    {
        // The parser accepts no exponent and no point, and the canonical form of such integers has neither.
        return long.TryParse(Raw(field), out long value)
            ? value
            : throw Wrong(field, $"an integer of 64 bits{(alternative is null ? "" : $", or {alternative}")}", number);
    }

    private string? ReadOutputOfRead(OperationOutcome outcome, long? end, long number)
    {
        string? output = _raw[(int)Field.Out];
        if (output is null && outcome == OperationOutcome.Ok && end is not null)
        {
            throw Wrong(Field.Out, "the value that was read, null for an absent key", number);
        }

        switch (Raw(Field.Found))
        {
            case null:
                return Raw(Field.Out);
            case "true":
                HasSeenFound = true;
                return output;
            case "false" when Raw(Field.Out) is null:
                HasSeenFound = true;
                return null;
            case "false":
                throw new HistoryFormatException(
                    format, number, "found", $"is false although out is {output}; expected: true, or out null");
            default:
                throw Wrong(Field.Found, "true, false, or none", number);
        }
    }

    private HistoryFormatException Wrong(Field field, string allowed, long number) =>
        new(format, number, Fields[(int)field], JsonProblem.Field(_raw[(int)field], allowed));

    private static string Kind(JsonTokenType token) => token switch
    {
        JsonTokenType.StartArray => "an array",
        JsonTokenType.String => "a string",
        JsonTokenType.Number => "a number",
        JsonTokenType.Null => "null",
        _ => "true or false",
    };
}
