using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;

namespace RaftOrleans.Grains;

/// <summary>What a <see cref="DirectConnection"/> carries. A record is its kind, the length of its content, and the content.</summary>
internal static class DirectRecords
{
    /// <summary>Read as a length, as Orleans reads the first bytes of its own connections, no kind is a valid one.</summary>
    public enum Kind
    {
        /// <summary>The first record, with a <see cref="Greeting"/>. The listener accepts by sending one without content.</summary>
        Hello = 0x3148_4652,

        Beat = 0x3142_4652,

        Frame = 0x3146_4652,
    }

    private const int HeaderSize = 2 * sizeof(int);

    /// <summary>The content of a dialer's <see cref="Kind.Hello"/>. An address includes its generation, so it names one process.</summary>
    public static string Greeting(string cluster, SiloAddress dialer, SiloAddress listener) =>
        $"{dialer.ToParsableString()}\n{listener.ToParsableString()}\n{cluster}";

    public static byte[] Hello(string text)
    {
        ArrayBufferWriter<byte> buffer = new();
        Write(buffer, Kind.Hello, text, static (text, content) => Encoding.UTF8.GetBytes(text, content));
        return buffer.WrittenSpan.ToArray();
    }

    public static void WriteBeat(ArrayBufferWriter<byte> buffer, bool hearsReceiver, int slowdown) =>
        Write(buffer, Kind.Beat, (hearsReceiver, slowdown), static (beat, content) => content.Write([beat.hearsReceiver ? (byte)1 : (byte)0, (byte)beat.slowdown]));

    public static void WriteFrames(List<LinkFrame> frames, ArrayBufferWriter<byte> buffer)
    {
        foreach (LinkFrame frame in frames)
        {
            Write(buffer, Kind.Frame, frame, LinkFrameCodec.Encode);
        }
    }

    /// <returns>Null if too few bytes have arrived.</returns>
    public static Kind? PeekKind(in ReadOnlySequence<byte> input)
    {
        SequenceReader<byte> reader = new(input);
        return reader.TryReadLittleEndian(out int kind) ? (Kind)kind : null;
    }

    /// <summary>Takes the next record from the input, if all of it has arrived.</summary>
    /// <param name="content">A slice of the input.</param>
    /// <exception cref="InvalidDataException">The record is longer than <paramref name="maxLength"/>.</exception>
    public static bool TryTake(ref ReadOnlySequence<byte> input, int maxLength, out Kind kind, out ReadOnlySequence<byte> content)
    {
        (kind, content) = (default, default);
        SequenceReader<byte> reader = new(input);
        if (!reader.TryReadLittleEndian(out int number) || !reader.TryReadLittleEndian(out int length))
        {
            return false;
        }

        if (length < 0 || length > maxLength)
        {
            throw new InvalidDataException($"a record has {length} bytes; it must have 0 to {maxLength}");
        }

        if (reader.Remaining < length)
        {
            return false;
        }

        (kind, content) = ((Kind)number, input.Slice(reader.Position, length));
        input = input.Slice(content.End);
        return true;
    }

    private static void Write<T>(ArrayBufferWriter<byte> buffer, Kind kind, T value, Action<T, IBufferWriter<byte>> write)
    {
        int start = buffer.WrittenCount;
        buffer.Write(stackalloc byte[HeaderSize]);
        write(value, buffer);
        Span<byte> header = MemoryMarshal.AsMemory(buffer.WrittenMemory).Span[start..];
        BinaryPrimitives.WriteInt32LittleEndian(header, (int)kind);
        BinaryPrimitives.WriteInt32LittleEndian(header[sizeof(int)..], buffer.WrittenCount - start - HeaderSize);
    }
}
