using System.Text;

namespace RaftOrleans.Consensus;

/// <summary>The answer of <see cref="KeyValueStore"/> to a command or query.</summary>
internal sealed record KeyValueResult
{
    /// <summary>Fewest bytes of an entry: one each for key, value and their lengths.</summary>
    private const int MinEntrySize = 4;

    /// <summary>Results without content, by their status.</summary>
    private static readonly KeyValueResult[] Plain =
        [.. Enum.GetValues<KeyValueStatus>().Select(static status => new KeyValueResult(status))];

    private KeyValueResult(KeyValueStatus status) => Status = status;

    /// <summary>The outcome.</summary>
    public KeyValueStatus Status { get; }

    /// <summary>The JSON value of a get, or the current one after a mismatch. Null for other operations or a missing key.</summary>
    public string? Value { get; private init; }

    /// <summary>The entries of a list in ordinal order of their keys; otherwise empty.</summary>
    public IReadOnlyList<KeyValueEntry> Entries { get; private init; } = [];

    /// <summary>Whether another page follows the last of <see cref="Entries"/>.</summary>
    public bool HasMore { get; private init; }

    /// <summary>Why the command or query is <see cref="KeyValueStatus.Invalid"/>, for people; otherwise null.</summary>
    public string? Reason { get; private init; }

    /// <summary>Reads what <see cref="KeyValueStore.Apply"/> or <see cref="KeyValueStore.Query"/> returned.</summary>
    /// <exception cref="CodecException">The input is something else, such as the empty result of a refused proposal.</exception>
    public static KeyValueResult Parse(ReadOnlyMemory<byte> result)
    {
        CodecReader reader = new(result);
        byte status = reader.Byte("a status");
        if (status >= Plain.Length)
        {
            throw new CodecException(0, "a known status");
        }

        KeyValueResult plain = Plain[status];
        KeyValueResultForm form = (KeyValueResultForm)reader.Byte("the form of a result");
        switch (form)
        {
            case KeyValueResultForm.Plain:
                reader.End();
                return plain;
            case KeyValueResultForm.Value:
                return plain with { Value = Encoding.UTF8.GetString(reader.Slice(reader.Remaining, "a value").Span) };
            case KeyValueResultForm.Reason:
                return plain with { Reason = Encoding.UTF8.GetString(reader.Slice(reader.Remaining, "a reason").Span) };
            case KeyValueResultForm.Entries:
                bool hasMore = reader.Flag("whether there is more");
                KeyValueEntry[] entries = ReadEntries(ref reader);
                return plain with { Entries = entries, HasMore = hasMore };
            default:
                throw new CodecException(1, "a known form of result");
        }
    }

    private static KeyValueEntry[] ReadEntries(ref CodecReader reader)
    {
        KeyValueEntry[] entries = new KeyValueEntry[reader.Count("the number of entries", KeyValueQuery.MaxEntries, MinEntrySize)];
        for (int i = 0; i < entries.Length; i++)
        {
            string key = ReadText(ref reader, "a key", KeyValueCommand.MaxKeyBytes);
            string value = ReadText(ref reader, "a value", KeyValueCommand.MaxValueBytes);
            entries[i] = new KeyValueEntry(key, value);
        }

        reader.End();
        return entries;
    }

    private static string ReadText(ref CodecReader reader, string expected, int maxLength)
    {
        int length = (int)reader.Unsigned(expected, 1, maxLength);
        return Encoding.UTF8.GetString(reader.Slice(length, expected).Span);
    }
}

/// <summary>The outcome of a command or query of the key-value store. Only <see cref="Ok"/> is success.</summary>
public enum KeyValueStatus : byte
{
    /// <summary>Done, or found.</summary>
    Ok = 0,

    /// <summary>The key does not exist.</summary>
    NotFound = 1,

    /// <summary>A compare-and-set found another value than expected; nothing changed.</summary>
    Mismatch = 2,

    /// <summary>An append found a value that is not an array; nothing changed.</summary>
    NotAnArray = 3,

    /// <summary>The command or query is malformed or too large. Nothing changed. <see cref="KeyValueResult.Reason"/> says why.</summary>
    Invalid = 4,
}

/// <summary>A key and its value, which is JSON without insignificant white space.</summary>
internal readonly record struct KeyValueEntry(string Key, string Value);

/// <summary>What follows the status in a result: its second byte.</summary>
internal enum KeyValueResultForm : byte
{
    Plain = 0,
    Value = 1,
    Entries = 2,
    Reason = 3,
}

/// <summary>Results as bytes. Those without content are made once and shared.</summary>
internal static class KeyValueResultWriter
{
    private const int HeaderSize = 2;

    public static ReadOnlyMemory<byte> Ok { get; } = Make(KeyValueStatus.Ok, KeyValueResultForm.Plain, default);

    public static ReadOnlyMemory<byte> NotFound { get; } = Make(KeyValueStatus.NotFound, KeyValueResultForm.Plain, default);

    public static ReadOnlyMemory<byte> Mismatch { get; } = Make(KeyValueStatus.Mismatch, KeyValueResultForm.Plain, default);

    public static ReadOnlyMemory<byte> NotAnArray { get; } = Make(KeyValueStatus.NotAnArray, KeyValueResultForm.Plain, default);

    public static ReadOnlyMemory<byte> Value(KeyValueStatus status, ReadOnlySpan<byte> value) =>
        Make(status, KeyValueResultForm.Value, value);

    public static ReadOnlyMemory<byte> Invalid(string reason) =>
        Make(KeyValueStatus.Invalid, KeyValueResultForm.Reason, Encoding.UTF8.GetBytes(reason));

    public static ReadOnlyMemory<byte> Entries(ReadOnlySpan<KeyValueItem> items, bool hasMore)
    {
        int size = HeaderSize + 1 + Varint.Size((ulong)items.Length);
        foreach (ref readonly KeyValueItem item in items)
        {
            size += item.Size;
        }

        byte[] result = new byte[size];
        result[0] = (byte)KeyValueStatus.Ok;
        result[1] = (byte)KeyValueResultForm.Entries;
        result[2] = hasMore ? (byte)1 : (byte)0;
        Span<byte> rest = result.AsSpan(HeaderSize + 1);
        rest = rest[Varint.Write(rest, (ulong)items.Length)..];
        foreach (ref readonly KeyValueItem item in items)
        {
            rest = rest[KeyValueFormat.WriteCounted(rest, item.Key)..];
            rest = rest[KeyValueFormat.WriteCounted(rest, item.Value.Span)..];
        }

        return result;
    }

    private static ReadOnlyMemory<byte> Make(KeyValueStatus status, KeyValueResultForm form, ReadOnlySpan<byte> payload)
    {
        byte[] result = new byte[HeaderSize + payload.Length];
        result[0] = (byte)status;
        result[1] = (byte)form;
        payload.CopyTo(result.AsSpan(HeaderSize));
        return result;
    }
}
