using System.Text.Unicode;

namespace RaftOrleans.Consensus;

/// <summary>Makes the queries of <see cref="KeyValueStore"/>.</summary>
internal static class KeyValueQuery
{
    /// <summary>Most entries in a page of a list.</summary>
    public const int MaxEntries = 10_000;

    /// <summary>Most bytes in a page of a list, to bound the memory and time of a query. One entry always fits.</summary>
    public const int MaxPageBytes = 4 << 20;

    internal const int HeaderSize = 2;

    /// <summary>Gets the value of a key. The result is <see cref="KeyValueStatus.Ok"/> or <see cref="KeyValueStatus.NotFound"/>.</summary>
    public static ReadOnlyMemory<byte> Get(string key)
    {
        Span<byte> buffer = stackalloc byte[KeyValueCommand.MaxKeyBytes];
        int length = KeyValueFormat.WriteKey(key, buffer, "the key");
        byte[] query = new byte[HeaderSize + length];
        WriteHeader(query, KeyValueOperation.Get);
        buffer[..length].CopyTo(query.AsSpan(HeaderSize));
        return query;
    }

    /// <summary>
    /// Asks for a page of keys and values, in ordinal order. The result is <see cref="KeyValueStatus.Ok"/> with
    /// <see cref="KeyValueResult.Entries"/>; a page of large entries holds fewer than the limit. <see cref="KeyValueResult.HasMore"/> says
    /// whether another page follows.
    /// </summary>
    /// <param name="prefix">The prefix of the keys; empty for all keys.</param>
    /// <param name="after">The last key of the previous page, or empty for the first page. The key need not exist.</param>
    /// <param name="limit">Most entries in the page, 1 to <see cref="MaxEntries"/>.</param>
    public static ReadOnlyMemory<byte> List(string prefix, string after, int limit)
    {
        if (limit is < 1 or > MaxEntries)
        {
            throw KeyValueFormat.Refusal($"the limit is {limit}; it must be 1 to {MaxEntries}");
        }

        Span<byte> prefixBuffer = stackalloc byte[KeyValueCommand.MaxKeyBytes];
        Span<byte> afterBuffer = stackalloc byte[KeyValueCommand.MaxKeyBytes];
        Span<byte> prefixBytes = prefixBuffer[..KeyValueFormat.WriteKey(prefix, prefixBuffer, "the prefix", minBytes: 0)];
        Span<byte> afterBytes = afterBuffer[..KeyValueFormat.WriteKey(after, afterBuffer, "the key to begin after", minBytes: 0)];
        byte[] query = new byte[
            HeaderSize + KeyValueFormat.CountedSize(prefixBytes.Length) + KeyValueFormat.CountedSize(afterBytes.Length)
            + Varint.Size((ulong)limit)];
        WriteHeader(query, KeyValueOperation.List);
        Span<byte> body = query.AsSpan(HeaderSize);
        body = body[KeyValueFormat.WriteCounted(body, prefixBytes)..];
        body = body[KeyValueFormat.WriteCounted(body, afterBytes)..];
        Varint.Write(body, (ulong)limit);
        return query;
    }

    private static void WriteHeader(Span<byte> query, KeyValueOperation operation)
    {
        query[0] = KeyValueFormat.Version;
        query[1] = (byte)operation;
    }
}

/// <summary>The parts of a query, as slices of it.</summary>
/// <param name="Key">The key of a get, or the prefix of a list.</param>
/// <param name="After">The key after which a list starts.</param>
internal readonly record struct KeyValueQueryView(
    KeyValueOperation Operation, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> After, int Limit)
{
    /// <summary>Parses a query. Returns what is wrong with it, or null.</summary>
    public static string? Read(ReadOnlyMemory<byte> query, out KeyValueQueryView view)
    {
        view = default;
        if (query.Length < KeyValueQuery.HeaderSize)
        {
            return "it is shorter than any query";
        }

        if (query.Span[0] != KeyValueFormat.Version)
        {
            return "its version is unknown";
        }

        ReadOnlyMemory<byte> rest = query[KeyValueQuery.HeaderSize..];
        return (KeyValueOperation)query.Span[1] switch
        {
            KeyValueOperation.Get => ReadGet(rest, out view),
            KeyValueOperation.List => ReadList(rest, out view),
            _ => "its operation is unknown",
        };
    }

    private static string? ReadGet(ReadOnlyMemory<byte> key, out KeyValueQueryView view)
    {
        view = new KeyValueQueryView(KeyValueOperation.Get, key, default, 1);
        return key.Length is > 0 and <= KeyValueCommand.MaxKeyBytes && Utf8.IsValid(key.Span) ? null : "the key is malformed";
    }

    private static string? ReadList(ReadOnlyMemory<byte> rest, out KeyValueQueryView view)
    {
        view = default;
        if (!KeyValueFormat.TryReadCounted(ref rest, KeyValueCommand.MaxKeyBytes, out ReadOnlyMemory<byte> prefix))
        {
            return "the prefix is malformed";
        }

        if (!KeyValueFormat.TryReadCounted(ref rest, KeyValueCommand.MaxKeyBytes, out ReadOnlyMemory<byte> after))
        {
            return "the key to begin after is malformed";
        }

        int size = Varint.TryRead(rest.Span, out ulong limit);
        if (size == 0 || size != rest.Length || limit is 0 or > KeyValueQuery.MaxEntries)
        {
            return "the limit is malformed";
        }

        view = new KeyValueQueryView(KeyValueOperation.List, prefix, after, (int)limit);
        return null;
    }
}
