using System.Text;
using System.Text.Json;

namespace RaftOrleans.Verification;

/// <summary>
/// Reads histories from files. The start of a file shows its format: a JSON array or NDJSON of operations, which are read piece by piece,
/// or the events of Jepsen, Knossos, Maelstrom or Porcupine.
/// </summary>
/// <remarks>
/// An operation is an object with the fields <c>client</c>, <c>f</c>, <c>key</c>, <c>value</c>, <c>from</c>, <c>call</c>, <c>ret</c>,
/// <c>type</c> and <c>out</c>; harmless others are skipped. The field <c>found</c> of a read distinguishes a key with JSON null from an
/// absent one (both have <c>out: null</c>). In a file without it the two count as the same, see
/// <see cref="OperationHistory.NullIsAbsent"/>. A cas without <c>from</c> expects the key to be absent.
/// </remarks>
internal static class HistoryReader
{
    /// <summary>Most bytes of one line, or of one element of an array: 64 MiB.</summary>
    public const int MaxOperationBytes = 64 * 1024 * 1024;

    /// <summary>Most bytes of a file of events, which is held in memory: 512 MiB.</summary>
    private const int MaxEventBytes = 512 * 1024 * 1024;

    /// <summary>Allows a last comma and comments, which remain when people edit files by hand.</summary>
    internal static readonly JsonReaderOptions Lenient = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    /// <summary>How much of a file shows its format.</summary>
    private const int SampleBytes = 4 * 1024;

    private const int FirstBufferBytes = 64 * 1024;

    /// <summary>Reads a history in UTF-8, or in UTF-16 with a byte order mark. The stream stays open.</summary>
    /// <exception cref="HistoryFormatException">The file is malformed; the message names the first place.</exception>
    public static OperationHistory Read(Stream utf8)
    {
        try
        {
            var window = new ReadWindow(TextFile.ToUtf8(utf8), FirstBufferBytes);
            window.SkipByteOrderMarkAndSpace(out long linesSkipped);
            window.Fill(SampleBytes);
            return EventReader.Fits(Encoding.UTF8.GetString(window.Unread)) ? ReadEvents(window, linesSkipped)
                : window.Unread is [(byte)'[', ..] ? ReadArray(window)
                : ReadLines(window, linesSkipped);
        }
        catch (TextFormatException e)
        {
            throw new HistoryFormatException(HistoryFormat.Ndjson, e.Line, null, e.Problem, e);
        }
        catch (DecoderFallbackException e)
        {
            throw new HistoryFormatException(HistoryFormat.Ndjson, 1, null, "or a later one has half a character, so the file is damaged", e);
        }
    }

    private static OperationHistory ReadEvents(ReadWindow window, long linesSkipped)
    {
        while (!window.IsAtEnd)
        {
            if (!window.TryReadMore(MaxEventBytes))
            {
                throw new HistoryFormatException(
                    HistoryFormat.Ndjson, 1, null, $"starts more than {MaxEventBytes} bytes of events, which is the maximum");
            }
        }

        try
        {
            return HistoryOfEvents.Create(EventReader.Read(new string('\n', (int)linesSkipped) + TextFile.Decode(window.Unread)));
        }
        catch (TextFormatException e)
        {
            throw new HistoryFormatException(HistoryFormat.Ndjson, e.Line + linesSkipped, null, e.Problem, e);
        }
    }

    private static OperationHistory ReadLines(ReadWindow window, long linesSkipped)
    {
        var parser = new OperationParser(HistoryFormat.Ndjson);
        var operations = new List<Operation>();
        long line = linesSkipped;
        while (true)
        {
            // A carriage return without a line feed also ends a line.
            int end = window.Unread.IndexOfAny((byte)'\n', (byte)'\r');
            bool mayBePair = end == window.Unread.Length - 1 && end >= 0 && window.Unread[end] == '\r';
            if ((end < 0 || mayBePair) && !window.IsAtEnd)
            {
                ReadMore(window, HistoryFormat.Ndjson, line + 1);
                continue;
            }

            line++;
            ReadOnlySpan<byte> text = (end < 0 ? window.Unread : window.Unread[..end]).Trim(" \t\r"u8);
            if (!text.IsEmpty && !text.StartsWith("//"u8))
            {
                operations.Add(parser.Parse(text, line));
            }

            if (end < 0)
            {
                return OperationHistory.OfChecked([.. operations], !parser.HasSeenFound);
            }

            window.Advance(end + (window.Unread[end..].StartsWith("\r\n"u8) ? 2 : 1));
        }
    }

    private static OperationHistory ReadArray(ReadWindow window)
    {
        var parser = new OperationParser(HistoryFormat.JsonArray);
        var operations = new List<Operation>();
        var state = new JsonReaderState(Lenient);
        try
        {
            while (true)
            {
                var reader = new Utf8JsonReader(window.Unread, window.IsAtEnd, state);
                if (!TryReadElement(ref reader, out int start))
                {
                    if (window.IsAtEnd)
                    {
                        return OperationHistory.OfChecked([.. operations], !parser.HasSeenFound);
                    }

                    ReadMore(window, HistoryFormat.JsonArray, operations.Count + 1);
                    continue;
                }

                int end = (int)reader.BytesConsumed;
                state = reader.CurrentState;
                if (start >= 0)
                {
                    operations.Add(parser.Parse(window.Unread[start..end], operations.Count + 1));
                }

                window.Advance(end);
            }
        }
        catch (JsonException e)
        {
            string where = e.LineNumber is { } line ? $" in line {line + 1}" : "";
            throw new HistoryFormatException(HistoryFormat.JsonArray, operations.Count + 1, null, OperationParser.NotJson(e) + where, e);
        }
    }

    /// <summary>Skips a bracket of the outer array, or one element, which then has a start. Returns false if the text ends first.</summary>
    private static bool TryReadElement(ref Utf8JsonReader reader, out int start)
    {
        start = -1;
        if (!reader.Read())
        {
            return false;
        }

        if (reader.CurrentDepth == 0 && reader.TokenType is JsonTokenType.StartArray or JsonTokenType.EndArray)
        {
            return true;
        }

        start = (int)reader.TokenStartIndex;
        return reader.TrySkip();
    }

    private static void ReadMore(ReadWindow window, HistoryFormat format, long number)
    {
        if (!window.TryReadMore(MaxOperationBytes))
        {
            throw new HistoryFormatException(format, number, null, $"is longer than {MaxOperationBytes} bytes, which is the maximum");
        }
    }
}

/// <summary>A part of a stream that grows at its end and is released at its start.</summary>
internal sealed class ReadWindow(Stream stream, int firstCapacity)
{
    private byte[] _buffer = new byte[firstCapacity];
    private int _start;
    private int _end;

    /// <summary>Whether the stream has ended. <see cref="Unread"/> may still contain bytes.</summary>
    public bool IsAtEnd { get; private set; }

    public ReadOnlySpan<byte> Unread => _buffer.AsSpan(_start, _end - _start);

    /// <summary>Releases bytes at the start.</summary>
    public void Advance(int count) => _start += count;

    /// <summary>Reads more of the stream. Returns false and reads nothing if that would exceed <c>maxBytes</c>.</summary>
    public bool TryReadMore(int maxBytes)
    {
        if (_start > 0)
        {
            Unread.CopyTo(_buffer);
            _end -= _start;
            _start = 0;
        }

        if (_end == _buffer.Length)
        {
            if (_end >= maxBytes)
            {
                return false;
            }

            Array.Resize(ref _buffer, (int)Math.Min(_buffer.Length * 2L, maxBytes));
        }

        int count = stream.Read(_buffer, _end, _buffer.Length - _end);
        _end += count;
        IsAtEnd = count == 0;
        return true;
    }

    /// <summary>Reads on until this many bytes are available. Returns false if the stream ends first.</summary>
    public bool Fill(int bytes)
    {
        while (Unread.Length < bytes && !IsAtEnd)
        {
            TryReadMore(int.MaxValue);
        }

        return Unread.Length >= bytes;
    }

    /// <summary>Skips to the first byte with content, and counts the line ends before it.</summary>
    public void SkipByteOrderMarkAndSpace(out long linesSkipped)
    {
        ReadOnlySpan<byte> mark = [0xEF, 0xBB, 0xBF];
        Advance(Fill(mark.Length) && Unread.StartsWith(mark) ? mark.Length : 0);
        for (linesSkipped = 0; Fill(1) && Unread[0] is (byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n'; Advance(1))
        {
            linesSkipped += Unread[0] == '\n' ? 1 : 0;
        }
    }
}

/// <summary>The layout of a history file.</summary>
public enum HistoryFormat
{
    /// <summary>One JSON object per line.</summary>
    Ndjson,

    /// <summary>One JSON array of objects.</summary>
    JsonArray,
}

/// <summary>A history file is malformed. The message names the place, the field, and what is allowed there.</summary>
public sealed class HistoryFormatException(HistoryFormat format, long number, string? field, string problem, Exception? inner = null)
    : FormatException(
        $"{(format == HistoryFormat.JsonArray ? "element" : "line")} {number}: {(field is null ? "" : $"field '{field}' ")}{problem}", inner)
{
    /// <summary>The layout of the file.</summary>
    public HistoryFormat Format { get; } = format;

    /// <summary>The line of NDJSON, with blank ones, or the element of a JSON array; from 1.</summary>
    public long Number { get; } = number;

    /// <summary>The malformed field; null if it is not a single field, for example if the text is not JSON.</summary>
    public string? Field { get; } = field;
}

/// <summary>Writes histories that <see cref="HistoryReader"/> reads back unchanged.</summary>
/// <remarks>A history without an answered read comes back with <see cref="OperationHistory.NullIsAbsent"/> set.</remarks>
internal static class HistoryWriter
{
    private const int FlushBytes = 64 * 1024;

    /// <summary>Writes a history as NDJSON, or as a JSON array with an operation per line. The stream is flushed and stays open.</summary>
    public static void Write(OperationHistory history, Stream utf8, HistoryFormat format = HistoryFormat.Ndjson)
    {
        bool isArray = format == HistoryFormat.JsonArray;
        using var buffer = new MemoryStream();

        // The values are valid JSON, and this method writes the commas between operations.
        using var writer = new Utf8JsonWriter(buffer, new JsonWriterOptions { SkipValidation = true });
        buffer.Write(isArray ? "["u8 : ""u8);
        for (int i = 0; i < history.Operations.Count; i++)
        {
            if (isArray)
            {
                buffer.Write(i == 0 ? "\n"u8 : ",\n"u8);
            }

            WriteOperation(writer, history.Operations[i], history.NullIsAbsent);
            writer.Flush();
            writer.Reset();
            buffer.Write(isArray ? ""u8 : "\n"u8);
            if (buffer.Length >= FlushBytes)
            {
                buffer.WriteTo(utf8);
                buffer.SetLength(0);
            }
        }

        buffer.Write(isArray ? "\n]\n"u8 : ""u8);
        buffer.WriteTo(utf8);
        utf8.Flush();
    }

    private static void WriteOperation(Utf8JsonWriter writer, Operation operation, bool nullIsAbsent)
    {
        writer.WriteStartObject();
        writer.WriteNumber("client"u8, operation.Client);
        writer.WriteString("f"u8, Operation.NameOf(operation.Function));
        writer.WriteString("key"u8, operation.Key);
        WriteValue(writer, "value"u8, operation.Value);
        WriteValue(writer, "from"u8, operation.From);
        writer.WriteNumber("call"u8, operation.Call);
        if (operation.Return is { } end)
        {
            writer.WriteNumber("ret"u8, end);
        }

        writer.WriteString("type"u8, operation.Outcome switch
        {
            OperationOutcome.Ok => "ok",
            OperationOutcome.Fail => "fail",
            _ => "info",
        });
        bool isAnsweredRead = operation.Function == OperationFunction.Read
            && (operation.Outcome == OperationOutcome.Ok || operation.Output is not null);
        if (operation.Output is null && isAnsweredRead)
        {
            writer.WriteNull("out"u8);
        }

        WriteValue(writer, "out"u8, operation.Output);
        if (isAnsweredRead && !nullIsAbsent)
        {
            writer.WriteBoolean("found"u8, operation.Output is not null);
        }

        writer.WriteEndObject();
    }

    private static void WriteValue(Utf8JsonWriter writer, ReadOnlySpan<byte> name, string? json)
    {
        if (json is not null)
        {
            writer.WritePropertyName(name);
            writer.WriteRawValue(json, skipInputValidation: true);
        }
    }
}
