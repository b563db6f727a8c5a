using System.Buffers.Binary;
using System.Text.Unicode;

namespace RaftOrleans.Consensus;

/// <summary>
/// The whole store as bytes: a header with a mark, the version, the number of keys and the length of the content; the keys in order, each
/// with its value, both with their lengths; a CRC-32C of everything before it. The order makes equal states equal bytes.
/// </summary>
internal static class KeyValueSnapshot
{
    private const byte Version = 1;
    private const int CountOffset = 5;
    private const int LengthOffset = CountOffset + sizeof(long);
    private const int HeaderSize = LengthOffset + sizeof(long);

    private static ReadOnlySpan<byte> Mark => "RKVS"u8;

    public static void Write<TItem>(KeyValueTreeView<TItem> items, Stream output)
        where TItem : struct, ITreeItem<TItem>
    {
        Span<byte> header = stackalloc byte[HeaderSize];
        Mark.CopyTo(header);
        header[Mark.Length] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(header[CountOffset..], items.Count);
        BinaryPrimitives.WriteInt64LittleEndian(header[LengthOffset..], items.Bytes);
        ChecksumWriter writer = new(output, HeaderSize + items.Bytes);
        writer.Bytes(header);
        for (KeyValueCursor<TItem> cursor = items.Items(); cursor.MoveNext();)
        {
            writer.Counted(cursor.Current.Key);
            cursor.Current.WriteValue(writer);
        }

        writer.End();
    }

    /// <summary>Reads what <see cref="Write"/> wrote, and nothing after it.</summary>
    /// <exception cref="InvalidDataException">The input is something else.</exception>
    public static KeyValueTreeView<TItem> Read<TItem>(Stream input)
        where TItem : struct, ITreeItem<TItem>
    {
        ChecksumReader reader = new(input);
        Span<byte> header = stackalloc byte[HeaderSize];
        reader.Bytes(header);
        if (!header.StartsWith(Mark))
        {
            throw new InvalidDataException("this is not a snapshot of a key-value store");
        }

        if (header[Mark.Length] != Version)
        {
            throw new InvalidDataException($"the snapshot has version {header[Mark.Length]}, known is {Version}");
        }

        long count = BinaryPrimitives.ReadInt64LittleEndian(header[CountOffset..]);
        long length = BinaryPrimitives.ReadInt64LittleEndian(header[LengthOffset..]);
        KeyValueTreeBuilder<TItem> items = ReadItems<TItem>(reader, count, length);
        long read = reader.Offset - HeaderSize;
        if (read != length || items.Count != count)
        {
            throw new InvalidDataException(
                $"the snapshot's header announces {count} keys in {length} bytes, but {items.Count} keys take {read}");
        }

        reader.End();
        return items.Build();
    }

    /// <summary>Allocates memory for one item at a time, because the header's count is not verified before the checksum.</summary>
    private static KeyValueTreeBuilder<TItem> ReadItems<TItem>(ChecksumReader reader, long count, long length)
        where TItem : struct, ITreeItem<TItem>
    {
        (int minValueBytes, int maxValueBytes) = TItem.ValueBytes;
        KeyValueTreeBuilder<TItem> items = new();
        byte[] keyBuffer = new byte[KeyValueCommand.MaxKeyBytes];
        byte[] valueBuffer = [];
        for (long i = 0; i < count; i++)
        {
            if (reader.Offset - HeaderSize >= length)
            {
                throw new InvalidDataException($"the snapshot ends after {i} of {count} keys");
            }

            Span<byte> key = keyBuffer.AsSpan(0, reader.Count("key", KeyValueCommand.MaxKeyBytes, TItem.MinKeyBytes));
            reader.Bytes(key);
            if (!items.IsNext(key) || !Utf8.IsValid(key))
            {
                throw new InvalidDataException($"the snapshot's key number {i + 1} is not text, or not after the one before");
            }

            int size = reader.Count("value", maxValueBytes, minValueBytes);
            if (size > valueBuffer.Length)
            {
                valueBuffer = new byte[Math.Max(size, Math.Min(2 * valueBuffer.Length, maxValueBytes))];
            }

            Span<byte> value = valueBuffer.AsSpan(0, size);
            reader.Bytes(value);
            items.Add(key, value);
        }

        return items;
    }
}
