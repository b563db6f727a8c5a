using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace RaftOrleans.Consensus;

/// <summary>The limits of the binary format. Encoding and decoding reject everything beyond them.</summary>
internal static class CodecLimits
{
    /// <summary>The version of the format: the first byte of everything that is encoded.</summary>
    public const byte Version = 1;

    /// <summary>Most entries in one <see cref="AppendEntries"/>: the upper end of <see cref="RaftOptions.MaxEntriesPerMessage"/>.</summary>
    public const int MaxEntriesPerMessage = 100_000;

    /// <summary>Largest command of a state machine, in bytes: the upper end of <see cref="RaftOptions.MaxCommandBytes"/>.</summary>
    public const int MaxCommandBytes = 16 << 20;

    /// <summary>Most bytes that an entry carries: a command and what a session adds to it.</summary>
    public const int MaxEntryBytes = MaxCommandBytes + SessionCommand.MaxOverhead;

    /// <summary>Largest piece of a snapshot in one message: the upper end of <see cref="RaftOptions.SnapshotChunkBytes"/>.</summary>
    public const int MaxChunkBytes = 64 << 20;

    /// <summary>Most messages in one <see cref="MessageBatch"/>.</summary>
    public const int MaxMessagesPerBatch = 65_536;
}

/// <summary>Bytes are not the message, entry or state that they should be. All codecs throw it for input that they did not write.</summary>
/// <remarks>It derives from <see cref="FormatException"/> because <see cref="InvalidDataException"/> is sealed.</remarks>
public sealed class CodecException(int offset, string expected)
    : FormatException($"malformed data at byte {offset}: expected {expected}")
{
    /// <summary>Where decoding stopped, in bytes from the beginning of the input.</summary>
    public int Offset { get; } = offset;

    /// <summary>What should have been there, in words.</summary>
    public string Expected { get; } = expected;
}

/// <summary>Encodes and decodes whole values: the version of the format, then the value, and nothing after it.</summary>
internal static class Codec
{
    public delegate void Write<T>(ref CodecWriter writer, T value)
        where T : allows ref struct;

    public delegate T Read<T>(ref CodecReader reader);

    public static void Encode<T>(T value, Write<T> write, IBufferWriter<byte> output)
        where T : allows ref struct
    {
        ArgumentNullException.ThrowIfNull(output);
        CodecWriter writer = new(output);
        writer.Byte(CodecLimits.Version);
        write(ref writer, value);
        writer.Flush();
    }

    public static ReadOnlyMemory<byte> Encode<T>(T value, Write<T> write, int capacity = 256)
    {
        ArrayBufferWriter<byte> output = new(capacity);
        Encode(value, write, output);
        return output.WrittenMemory;
    }

    /// <summary>Reads a value from its whole encoding.</summary>
    /// <exception cref="CodecException">The input is not such a value, or something follows it.</exception>
    public static T Decode<T>(ReadOnlyMemory<byte> input, Read<T> read) => Decode(new CodecReader(input), read);

    /// <summary>The same for bytes that their owner will use again. The value keeps none of them.</summary>
    public static T DecodeBorrowed<T>(ReadOnlySequence<byte> input, Read<T> read)
    {
        if (input.IsSingleSegment)
        {
            return Decode(new CodecReader(input.First, copiesSlices: true), read);
        }

        using IMemoryOwner<byte> whole = MemoryPool<byte>.Shared.Rent((int)input.Length);
        input.CopyTo(whole.Memory.Span);
        return Decode(new CodecReader(whole.Memory[..(int)input.Length], copiesSlices: true), read);
    }

    private static T Decode<T>(CodecReader reader, Read<T> read)
    {
        reader.Version();
        T value = read(ref reader);
        reader.End();
        return value;
    }
}

/// <summary>Reads primitives. Malformed input always throws a <see cref="CodecException"/>, never another exception.</summary>
/// <param name="copiesSlices">Whether each slice gets an array of its own.</param>
internal ref struct CodecReader(ReadOnlyMemory<byte> input, bool copiesSlices = false)
{
    private readonly ReadOnlyMemory<byte> _input = input;
    private readonly ReadOnlySpan<byte> _bytes = input.Span;

    public int Offset { get; private set; }

    public readonly int Remaining => _bytes.Length - Offset;

    public byte Byte(string expected)
    {
        if (Remaining == 0)
        {
            throw Malformed(expected);
        }

        return _bytes[Offset++];
    }

    public void Version()
    {
        if (Byte("the version of the format") != CodecLimits.Version)
        {
            throw new CodecException(Offset - 1, $"version {CodecLimits.Version} of the format");
        }
    }

    /// <summary>Reads a number that is never negative.</summary>
    public long Unsigned(string expected, long min = 0, long max = long.MaxValue)
    {
        int size = Varint.TryRead(_bytes[Offset..], out ulong value);
        if (size == 0 || value > (ulong)max || value < (ulong)min)
        {
            throw Malformed(max == long.MaxValue ? $"{expected}, {min} or more" : $"{expected}, {min} to {max}");
        }

        Offset += size;
        return (long)value;
    }

    /// <summary>Reads a number that may be negative.</summary>
    public long Signed(string expected)
    {
        int size = Varint.TryRead(_bytes[Offset..], out ulong value);
        if (size == 0)
        {
            throw Malformed(expected);
        }

        Offset += size;
        return Varint.Unzigzag(value);
    }

    public NodeId Node(string expected)
    {
        int start = Offset;
        return NodeId.TryUnpack(Signed(expected), out NodeId node) ? node : throw new CodecException(start, expected);
    }

    public LogPosition Position(string expectedIndex, string expectedTerm) => new(Unsigned(expectedIndex), Unsigned(expectedTerm));

    /// <summary>Reads a byte of flags and rejects unknown ones.</summary>
    public byte Flags(string expected, byte known)
    {
        byte flags = Byte(expected);
        return (flags & ~known) == 0 ? flags : throw new CodecException(Offset - 1, expected);
    }

    public bool Flag(string expected) => Flags(expected, 1) != 0;

    /// <summary>
    /// Reads how many items follow. A count that cannot fit in the rest of the input, at <paramref name="minSize"/> bytes per item, is
    /// rejected here, before the caller allocates memory for it.
    /// </summary>
    public int Count(string expected, int max, int minSize) => (int)Unsigned(expected, 0, Math.Min(max, Remaining / minSize));

    /// <summary>Reads items after their number.</summary>
    public ImmutableArray<T> Items<T>(string expectedCount, int max, Codec.Read<T> read)
    {
        T[] items = new T[Count(expectedCount, max, 1)];
        for (int i = 0; i < items.Length; i++)
        {
            items[i] = read(ref this);
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(items);
    }

    public ReadOnlyMemory<byte> Slice(int length, string expected) =>
        copiesSlices ? Take(length, expected).ToArray() : Take(length, expected);

    /// <summary>Reads what <see cref="CodecWriter.Counted"/> wrote, as a slice of the input.</summary>
    public ReadOnlyMemory<byte> Counted(string expected) => Slice((int)Unsigned(expected, 0, Remaining), expected);

    /// <summary>Reads what <see cref="CodecWriter.Text"/> wrote.</summary>
    public string Text(string expected) => Encoding.UTF8.GetString(Take((int)Unsigned(expected, 0, Remaining), expected).Span);

    public readonly void End()
    {
        if (Remaining != 0)
        {
            throw Malformed($"the end, not {Remaining} more bytes");
        }
    }

    public readonly CodecException Malformed(string expected) => new(Offset, expected);

    private ReadOnlyMemory<byte> Take(int length, string expected)
    {
        ReadOnlyMemory<byte> slice = length <= Remaining ? _input.Slice(Offset, length) : throw Malformed(expected);
        Offset += length;
        return slice;
    }
}

/// <summary>Writes primitives to a buffer writer, which it asks for memory in pieces and not for each number.</summary>
internal ref struct CodecWriter(IBufferWriter<byte> output)
{
    private readonly IBufferWriter<byte> _output = output;
    private Span<byte> _free;
    private int _used;

    /// <summary>Passes everything on to the buffer writer. Without this call the last piece is lost.</summary>
    public void Flush()
    {
        _output.Advance(_used);
        _free = default;
        _used = 0;
    }

    public void Byte(byte value) => Reserve(1)[_used++] = value;

    public void Flag(bool value) => Byte(value ? (byte)1 : (byte)0);

    /// <summary>Writes a number that is never negative.</summary>
    public void Unsigned(long value) => Number((ulong)value);

    /// <summary>Writes a number that may be negative.</summary>
    public void Signed(long value) => Number(Varint.Zigzag(value));

    public void Node(NodeId node) => Signed(node.Pack());

    public void Position(LogPosition position)
    {
        Unsigned(position.Index);
        Unsigned(position.Term);
    }

    public void Bytes(scoped ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Reserve(bytes.Length)[_used..]);
        _used += bytes.Length;
    }

    /// <summary>Writes bytes after their number.</summary>
    public void Counted(scoped ReadOnlySpan<byte> bytes)
    {
        Unsigned(bytes.Length);
        Bytes(bytes);
    }

    /// <summary>Writes UTF-8 after the number of its bytes.</summary>
    public void Text(string text)
    {
        int length = Encoding.UTF8.GetByteCount(text);
        Unsigned(length);
        Encoding.UTF8.GetBytes(text, Reserve(length)[_used..]);
        _used += length;
    }

    private void Number(ulong value)
    {
        Span<byte> free = Reserve(Varint.MaxSize);
        _used += Varint.Write(free[_used..], value);
    }

    private Span<byte> Reserve(int size)
    {
        if (_free.Length - _used < size)
        {
            Flush();
            _free = _output.GetSpan(size);
        }

        return _free;
    }
}

/// <summary>
/// Whole numbers in seven bits per byte, lowest bits first; the top bit says that more follows. Numbers that can be negative are zigzagged
/// (0, -1, 1, -2, ...) so that small ones stay short. Encodings longer than needed are rejected, so that equal messages are equal bytes.
/// </summary>
internal static class Varint
{
    public const int MaxSize = 10;

    /// <summary>The number of bytes that <see cref="Write"/> needs.</summary>
    public static int Size(ulong value) => (BitOperations.Log2(value | 1) / 7) + 1;

    /// <summary>Writes a number and returns its size.</summary>
    public static int Write(Span<byte> target, ulong value)
    {
        int size = 0;
        while (value >= 0x80)
        {
            target[size++] = (byte)(value | 0x80);
            value >>= 7;
        }

        target[size++] = (byte)value;
        return size;
    }

    /// <summary>Reads a number and returns its size; 0 if it is cut short, longer than needed, or more than 64 bits.</summary>
    public static int TryRead(ReadOnlySpan<byte> source, out ulong value)
    {
        value = 0;
        int most = Math.Min(source.Length, MaxSize);
        for (int i = 0; i < most; i++)
        {
            byte next = source[i];
            value |= (ulong)(next & 0x7F) << (7 * i);
            if (next < 0x80)
            {
                bool isTooLong = i > 0 && next == 0;
                bool isTooLarge = i == MaxSize - 1 && next > 1;
                return isTooLong || isTooLarge ? 0 : i + 1;
            }
        }

        return 0;
    }

    /// <summary>Moves the sign into the lowest bit.</summary>
    public static ulong Zigzag(long value) => (ulong)((value << 1) ^ (value >> 63));

    public static long Unzigzag(ulong value) => (long)(value >> 1) ^ -(long)(value & 1);
}

/// <summary>CRC-32C (Castagnoli), which detects every error of up to 32 neighbouring bits. It does not protect against forgery.</summary>
internal static class Checksum
{
    /// <summary>Bytes that a stored checksum takes.</summary>
    public const int Size = sizeof(uint);

    /// <summary>The checksum of some bytes; 0 for no bytes.</summary>
    public static uint Compute(ReadOnlySpan<byte> data) => Append(0, data);

    /// <summary>Continues a checksum, which begins with 0, with the next piece of the data.</summary>
    /// <remarks>It is optimized at once, because a silo that has just started may have gigabytes to verify.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static uint Append(uint checksum, ReadOnlySpan<byte> data)
    {
        uint crc = ~checksum;
        while (data.Length >= sizeof(ulong))
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(data));
            data = data[sizeof(ulong)..];
        }

        foreach (byte value in data)
        {
            crc = BitOperations.Crc32C(crc, value);
        }

        return ~crc;
    }
}
