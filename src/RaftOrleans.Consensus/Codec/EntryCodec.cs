using System.Buffers;
using System.Runtime.InteropServices;

namespace RaftOrleans.Consensus;

/// <summary>Log entries as bytes: a run of neighbours in which only the first one carries its index.</summary>
/// <remarks>
/// An entry is its term, timestamp in ticks of 100 ns, kind, and command with its length. Decoded commands may be slices of the input: it must
/// not change afterwards, and it stays in memory as long as one of these entries does.
/// </remarks>
internal static class EntryCodec
{
    /// <summary>The fewest bytes of an entry without its index: term, timestamp, kind and length take one each.</summary>
    internal const int MinBodySize = 4;

    private const int MaxBodyOverhead = (2 * Varint.MaxSize) + 1 + 5;

    /// <summary>From this size on, in bytes, a decoded command has a buffer to itself, which a <see cref="DocumentItem"/> can keep.</summary>
    private const int OwnBufferBytes = 320;

    /// <summary>Writes any number of neighbouring entries.</summary>
    /// <exception cref="ArgumentException">There is a gap, or an entry exceeds <see cref="CodecLimits"/>. Nothing was written.</exception>
    public static void EncodeRun(ReadOnlySpan<LogEntry> entries, IBufferWriter<byte> output)
    {
        CheckFollowers(entries, entries.IsEmpty ? 0 : entries[0].Index - 1);
        Codec.Encode(entries, WriteRun, output);
    }

    /// <summary>Reads what <see cref="EncodeRun"/> wrote.</summary>
    public static LogEntry[] DecodeRun(ReadOnlyMemory<byte> input) => Codec.Decode(input, ReadRun);

    /// <summary>Rejects entries that do not follow this index, or that decoding would not restore.</summary>
    internal static void CheckFollowers(ReadOnlySpan<LogEntry> entries, long previousIndex)
    {
        for (int i = 0; i < entries.Length; i++)
        {
            LogEntry entry = entries[i];
            if (entry.Index - 1 - i != previousIndex)
            {
                throw new ArgumentException($"entry {entry.Position} is number {i + 1} after index {previousIndex}", nameof(entries));
            }

            if (entry.Command.Length > CodecLimits.MaxEntryBytes)
            {
                throw new ArgumentException(
                    $"the command of entry {entry.Position} has {entry.Command.Length} bytes; the maximum is {CodecLimits.MaxEntryBytes}",
                    nameof(entries));
            }

            if (!Enum.IsDefined(entry.Kind))
            {
                throw new ArgumentException($"entry {entry.Position} is of the unknown kind {entry.Kind}", nameof(entries));
            }
        }
    }

    /// <summary>Whether so many bytes may keep a buffer in memory: they are at least seven eighths of it.</summary>
    internal static bool FillsBuffer(int bytes, byte[] buffer) => bytes >= buffer.Length - (buffer.Length / 8);

    /// <summary>Limits a size to that of the largest buffer.</summary>
    internal static int Clamp(long size) => (int)Math.Min(size, Array.MaxLength);

    internal static long EstimateBodies(ReadOnlySpan<LogEntry> entries)
    {
        long size = 0;
        foreach (LogEntry entry in entries)
        {
            size += MaxBodyOverhead + entry.Command.Length;
        }

        return size;
    }

    /// <summary>Writes entries without their indexes.</summary>
    internal static void WriteBodies(ref CodecWriter writer, ReadOnlySpan<LogEntry> entries)
    {
        foreach (LogEntry entry in entries)
        {
            writer.Unsigned(entry.Term);
            writer.Signed(entry.Timestamp.Ticks);
            writer.Byte((byte)entry.Kind);
            writer.Counted(entry.Command.Span);
        }
    }

    /// <summary>Reads the entries after an index. The caller has checked that the input can hold so many.</summary>
    internal static LogEntry[] ReadFollowers(ref CodecReader reader, long previousIndex, int count)
    {
        if (count == 0)
        {
            return [];
        }

        if (previousIndex > long.MaxValue - count)
        {
            throw reader.Malformed($"an index before the entries that leaves room for {count}, not {previousIndex}");
        }

        LogEntry[] entries = new LogEntry[count];
        for (int i = 0; i < count; i++)
        {
            long term = reader.Unsigned("the term of an entry", 1);
            TimeSpan timestamp = new(reader.Signed("the timestamp of an entry"));
            EntryKind kind = (EntryKind)reader.Byte("the kind of an entry");
            if (!Enum.IsDefined(kind))
            {
                throw new CodecException(reader.Offset - 1, "a known kind of entry");
            }

            int length = (int)reader.Unsigned("the length of a command", 0, CodecLimits.MaxEntryBytes);
            ReadOnlyMemory<byte> command = length == 0 ? default : reader.Slice(length, "a command as long as its length says");
            entries[i] = new LogEntry(previousIndex + 1 + i, term, timestamp, kind, length < OwnBufferBytes ? command : InOwnBuffer(command));
        }

        return entries;
    }

    private static ReadOnlyMemory<byte> InOwnBuffer(ReadOnlyMemory<byte> command) =>
        MemoryMarshal.TryGetArray(command, out ArraySegment<byte> slice) && FillsBuffer(slice.Count, slice.Array!) ? command : command.ToArray();

    private static void WriteRun(ref CodecWriter writer, ReadOnlySpan<LogEntry> entries)
    {
        writer.Unsigned(entries.IsEmpty ? 0 : entries[0].Index - 1);
        writer.Unsigned(entries.Length);
        WriteBodies(ref writer, entries);
    }

    private static LogEntry[] ReadRun(ref CodecReader reader)
    {
        long previous = reader.Unsigned("the index before the first entry");
        return ReadFollowers(ref reader, previous, reader.Count("the number of entries", int.MaxValue, MinBodySize));
    }
}

/// <summary>Term and vote as bytes.</summary>
internal static class HardStateCodec
{
    /// <summary>Writes term and vote.</summary>
    /// <exception cref="ArgumentException">The term is negative. Nothing was written.</exception>
    public static void Encode(HardState state, IBufferWriter<byte> output)
    {
        if (state.Term < 0)
        {
            throw new ArgumentException($"the term is {state.Term}; it must be 0 or more", nameof(state));
        }

        Codec.Encode(state, Write, output);
    }

    private static void Write(ref CodecWriter writer, HardState state)
    {
        writer.Unsigned(state.Term);
        writer.Node(state.VotedFor);
    }
}
