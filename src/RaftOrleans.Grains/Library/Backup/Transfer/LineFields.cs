using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace RaftOrleans.Grains;

/// <summary>The fields of one line, each with exactly the bytes of its value. A field that is null counts as absent, as in SQL.</summary>
/// <remarks>Every method throws an <see cref="ImportFormatException"/> that names the line and the field.</remarks>
internal sealed class LineFields
{
    public static readonly JsonReaderOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    private const int MaxFields = 32;
    private const int MaxShownBytes = 1 << 10;

    private readonly OrderedDictionary<string, ReadOnlyMemory<byte>> _values = new(StringComparer.Ordinal);

    public LineFields(long number, ReadOnlyMemory<byte> line)
    {
        Number = number;
        CheckStart(line.Span);
        try
        {
            Read(line);
        }
        catch (JsonException problem)
        {
            int column = 1 + Encoding.UTF8.GetCharCount(line.Span[..(int)Math.Min(problem.BytePositionInLine ?? 0, line.Length)]);
            throw Invalid(null, $"is not JSON at column {column}: {TransferRecord.Shorten(JsonProblem.Reason(problem))}");
        }
    }

    public long Number { get; }

    /// <summary>Rejects a line that is no JSON object. Its start suffices for that.</summary>
    public static void CheckFirstCharacter(long number, ReadOnlySpan<byte> line)
    {
        if (line.TrimStart(" \t"u8) is [not (byte)'{' and var first, ..])
        {
            throw new ImportFormatException(number, null, first == '['
                ? "begins a JSON array; write one record on each line instead, as jq -c '.[]' does"
                : $"is not a JSON object; it begins with '{Excerpt.Of(Encoding.UTF8.GetString(line[..Math.Min(line.Length, 200)]), 40)}'");
        }
    }

    public bool Has(string field) => _values.TryGetValue(field, out ReadOnlyMemory<byte> value) && !value.Span.SequenceEqual("null"u8);

    public ImportFormatException Invalid(string? field, string problem) => new(Number, field, problem);

    /// <summary>The error for a value that is missing or wrong.</summary>
    public ImportFormatException Wanted(string field, string wanted) => Invalid(field, _values.TryGetValue(field, out ReadOnlyMemory<byte> value)
        ? $"is {TransferRecord.Shorten(Encoding.UTF8.GetString(value.Span[..Math.Min(value.Length, MaxShownBytes)]))}; it must be {wanted}"
        : $"is missing; it must be {wanted}; the line has {(_values.Count == 0 ? "no fields" : TransferRecord.Shorten(string.Join(", ", _values.Keys)))}");

    /// <summary>Rejects all other fields, so that a misspelt one is not ignored.</summary>
    public void AllowOnly(string kind, string[] fields)
    {
        if (_values.Keys.FirstOrDefault(field => Has(field) && !fields.Contains(field)) is { } unknown)
        {
            throw Invalid(TransferRecord.Shorten(unknown), $"does not belong to {kind}, whose fields are {string.Join(", ", fields)}");
        }
    }

    /// <returns>The only one of these fields that the line has.</returns>
    public string OneOf(params string[] fields) => Array.FindAll(fields, Has) switch
    {
        [] => throw Wanted(fields[0], $"given, or else {string.Join(" or ", fields[1..])}"),
        [string field] => field,
        var several => throw Invalid(several[1], $"cannot be combined with '{several[0]}'"),
    };

    public ReadOnlySpan<byte> Raw(string field) => _values.GetValueOrDefault(field).Span;

    public string Text(string field, string wanted = "a string")
    {
        if (Raw(field) is not [(byte)'"', ..])
        {
            throw Wanted(field, wanted);
        }

        Utf8JsonReader reader = new(Raw(field));
        reader.Read();
        return TextOf(ref reader, field);
    }

    public byte[] Base64(string field)
    {
        const string wanted = "a string in base64";
        try
        {
            return Convert.FromBase64String(Text(field, wanted));
        }
        catch (FormatException problem) when (problem is not ImportFormatException)
        {
            throw Wanted(field, wanted);
        }
    }

    public bool Flag(string field) =>
        Has(field) && !Raw(field).SequenceEqual("false"u8) && (Raw(field).SequenceEqual("true"u8) ? true : throw Wanted(field, "true or false"));

    public long Count(string field) => long.TryParse(Raw(field), out long count) && count >= 0 ? count : throw Wanted(field, "a whole number, 0 or more");

    private void CheckStart(ReadOnlySpan<byte> line)
    {
        CheckFirstCharacter(Number, line);
        for (ReadOnlySpan<byte> rest = Utf8.IsValid(line) ? [] : line; !rest.IsEmpty;)
        {
            rest = Rune.DecodeFromUtf8(rest, out _, out int length) switch
            {
                OperationStatus.Done => rest[length..],
                OperationStatus.NeedMoreData => throw Invalid(null, "ends within a character, so the file is cut short"),
                _ => throw Invalid(null, $"has the byte {rest[0]:X2}, which is not UTF-8; save the file as UTF-8"),
            };
        }
    }

    private void Read(ReadOnlyMemory<byte> line)
    {
        // As a block that is not the last, a line that ends early differs from one that is wrong.
        Utf8JsonReader reader = new(line.Span, isFinalBlock: false, new JsonReaderState(AnyDepth));
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            string field = TextOf(ref reader, null);
            int start = reader.Read() ? (int)reader.TokenStartIndex : throw Unfinished();
            if (!_values.TryAdd(field, reader.TrySkip() ? line[start..(int)reader.BytesConsumed] : throw Unfinished()))
            {
                throw Invalid(TransferRecord.Shorten(field), "appears twice");
            }

            if (TransferFields.AnyCase.TryGetValue(field, out string? known) && known != field && Has(field))
            {
                throw Invalid(field, $"must be written '{known}'; the names of fields are in lower case");
            }

            if (_values.Count > MaxFields)
            {
                throw Invalid(null, $"has more than {MaxFields} fields; a state belongs in the field '{TransferFields.Json}'");
            }
        }

        if (reader is not { TokenType: JsonTokenType.EndObject, CurrentDepth: 0 })
        {
            throw Unfinished();
        }

        if (line.Span[(int)reader.BytesConsumed..].ContainsAnyExcept(" \t"u8))
        {
            throw Invalid(null, "continues after its record; each record must have a line of its own, without a comma");
        }
    }

    private ImportFormatException Unfinished() =>
        Invalid(null, "ends within its record: the file is cut short, or the record has several lines (jq -c . joins them)");

    private string TextOf(ref Utf8JsonReader reader, string? field)
    {
        try
        {
            return reader.GetString()!;
        }
        catch (InvalidOperationException)
        {
            throw Invalid(field, "has an escape for half a character (an unpaired surrogate)");
        }
    }
}
