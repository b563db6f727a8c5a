using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace RaftOrleans.Grains;

/// <summary>Writes an export file: a first line that names the format, a line for each record, and a last line that counts them.</summary>
internal sealed class RecordWriter : IDisposable
{
    private const int BufferBytes = 64 << 10;

    private readonly ArrayBufferWriter<byte> _buffer = new(2 * BufferBytes);
    private readonly Utf8JsonWriter _json;
    private readonly Stream _output;
    private long _records;

    public RecordWriter(Stream output)
    {
        _output = output;
        _json = new Utf8JsonWriter(_buffer, new JsonWriterOptions { Encoder = ReadableJsonEncoder.Instance });
        _json.WriteStartObject();
        _json.WriteString(TransferFields.Format, TransferFields.FormatName);
        _json.WriteNumber(TransferFields.Version, TransferFields.FormatVersion);
        EndLine();
    }

    public async ValueTask WriteAsync(TransferRecord record, CancellationToken cancellationToken)
    {
        _json.WriteStartObject();
        if (record.IsReminder)
        {
            WriteReminder(GroupReminders.EntryOf(record.Content));
        }
        else
        {
            WriteState(record);
        }

        EndLine();
        _records++;
        if (_buffer.WrittenCount >= BufferBytes)
        {
            await _output.WriteAsync(_buffer.WrittenMemory, cancellationToken);
            _buffer.ResetWrittenCount();
        }
    }

    public async Task CompleteAsync(CancellationToken cancellationToken)
    {
        _json.WriteStartObject();
        _json.WriteNumber(TransferFields.Records, _records);
        EndLine();
        await _output.WriteAsync(_buffer.WrittenMemory, cancellationToken);
        await _output.FlushAsync(cancellationToken);
    }

    public void Dispose() => _json.Dispose();

    private static bool IsJson(ReadOnlySpan<byte> bytes)
    {
        try
        {
            Utf8JsonReader reader = new(bytes, LineFields.AnyDepth);
            return Utf8.IsValid(bytes) && reader.Read() && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private void WriteState(TransferRecord record)
    {
        _json.WriteString(TransferFields.Storage, record.Storage);
        if (StateNames.Parse(record.Name) is var (state, grain))
        {
            _json.WriteString(TransferFields.State, state);
            WriteGrain(grain);
        }
        else
        {
            _json.WriteString(TransferFields.Document, record.Name);
        }

        if (record.IsEarlier)
        {
            _json.WriteBoolean(TransferFields.Earlier, true);
        }

        (StateMark? mark, ReadOnlyMemory<byte> payload) = StateMark.Split(record.Content);

        // What only looks like a mark stays in the bytes, so that an import stores exactly these. So does the mark that 0.5.0 imports.
        if (mark is null or { IsChosen: true } || payload.IsEmpty
            || StateMark.Parse(mark.Name)?.TryRemoveFrom(record.Content, out _) != true)
        {
            WriteContent(record.Content.Span);
            return;
        }

        WriteContent(payload.Span);
        _json.WriteString(TransferFields.Serializer, mark.Name);
    }

    private void WriteContent(ReadOnlySpan<byte> content)
    {
        if (content.IsEmpty)
        {
            _json.WriteBoolean(TransferFields.Cleared, true);
        }
        else if (!IsJson(content))
        {
            _json.WriteBase64String(TransferFields.Base64, content);
        }
        else if (content.ContainsAny("\r\n"u8) || content.Trim(" \t"u8).Length < content.Length
            || content.SequenceEqual("null"u8) || TransferFields.IsQuotedObject(content))
        {
            // As a value in the line, the reader would not find exactly these bytes.
            _json.WriteString(TransferFields.Text, content);
        }
        else
        {
            _json.WritePropertyName(TransferFields.Json);
            _json.WriteRawValue(content, skipInputValidation: true);
        }
    }

    private void WriteReminder(ReminderEntry reminder)
    {
        string name = reminder.ReminderName;
        if (Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(name)) == name)
        {
            _json.WriteString(TransferFields.Reminder, name);
        }
        else
        {
            byte[] units = new byte[name.Length * sizeof(char)];
            for (int i = 0; i < name.Length; i++)
            {
                BinaryPrimitives.WriteUInt16LittleEndian(units.AsSpan(i * sizeof(char)), name[i]);
            }

            _json.WriteBase64String(TransferFields.ReminderBase64, units);
        }

        WriteGrain(reminder.GrainId);
        _json.WriteString(TransferFields.Start, GroupReminders.UtcStartOf(reminder));
        _json.WriteString(TransferFields.Period, reminder.Period.ToString("c", CultureInfo.InvariantCulture));
    }

    private void WriteGrain(GrainId grain)
    {
        ReadOnlySpan<byte> type = grain.Type.AsSpan();
        WriteBytes(TransferFields.Type, TransferFields.TypeBase64, type, isText: Utf8.IsValid(type));

        // Orleans gives a missing key another hash than one of no bytes, and the name of a reminder has that hash.
        ReadOnlySpan<byte> key = grain.Key.AsSpan();
        WriteBytes(TransferFields.Key, TransferFields.KeyBase64, key, isText: key.IsEmpty ? IdSpan.UnsafeGetArray(grain.Key) is null : Utf8.IsValid(key));
    }

    private void WriteBytes(string textField, string binaryField, ReadOnlySpan<byte> bytes, bool isText)
    {
        if (isText)
        {
            _json.WriteString(textField, bytes);
        }
        else
        {
            _json.WriteBase64String(binaryField, bytes);
        }
    }

    private void EndLine()
    {
        _json.WriteEndObject();
        _json.Flush();
        _json.Reset();
        _buffer.Write("\n"u8);
    }
}
