using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;

namespace RaftOrleans.Storage;

/// <summary>The header of a frame: all that is written at once. Frames are numbered without gaps through all files.</summary>
/// <remarks>
/// The header has its own checksum, so that a frame is recognised even after damage. Each frame also says up to which frame everything was
/// durable when it was written. An unreadable frame that no later one calls durable may be the remains of a crash; otherwise it is damaged.
/// </remarks>
/// <param name="Length">Bytes of the content, without the padding.</param>
/// <param name="Sequence">The frame's number: 1, 2, 3, ...</param>
/// <param name="Durable">The number up to which all frames were durable when it was written; 0 for none.</param>
/// <param name="FirstSegment">The number of the first file that still counts.</param>
/// <param name="Checksum">CRC-32C of the content with its padding.</param>
internal readonly record struct FrameHeader(LogFrameKind Kind, int Length, long Sequence, long Durable, int FirstSegment, uint Checksum)
{
    public const int Size = 40;

    public const int Alignment = 8;

    private const uint Magic = 0x314C_4652; // "RFL1"
    private const int ChecksumOffset = Size - sizeof(uint);

    /// <summary>Bytes of the whole frame with its padding.</summary>
    public long FrameSize => Size + Padded(Length);

    /// <summary>A length with the padding that follows it.</summary>
    public static int Padded(int length) => (length + Alignment - 1) & ~(Alignment - 1);

    public void Write(Span<byte> span)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(span, Magic);
        BinaryPrimitives.WriteInt32LittleEndian(span[4..], Length);
        BinaryPrimitives.WriteInt64LittleEndian(span[8..], Sequence);
        BinaryPrimitives.WriteInt64LittleEndian(span[16..], Durable);
        BinaryPrimitives.WriteUInt32LittleEndian(span[24..], Checksum);
        BinaryPrimitives.WriteInt32LittleEndian(span[28..], FirstSegment);
        BinaryPrimitives.WriteInt32LittleEndian(span[32..], (int)Kind);
        BinaryPrimitives.WriteUInt32LittleEndian(span[ChecksumOffset..], Consensus.Checksum.Compute(span[..ChecksumOffset]));
    }

    /// <summary>Reads a header. Returns false if there is none.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out FrameHeader header)
    {
        header = default;
        if (bytes.Length < Size || BinaryPrimitives.ReadUInt32LittleEndian(bytes) != Magic
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumOffset..]) != Consensus.Checksum.Compute(bytes[..ChecksumOffset]))
        {
            return false;
        }

        header = new FrameHeader(
            (LogFrameKind)BinaryPrimitives.ReadInt32LittleEndian(bytes[32..]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[28..]),
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[24..]));

        // The size of a longer frame would overflow.
        return header.Length is >= 0 and <= int.MaxValue - Size - Alignment;
    }

    /// <summary>Whether the bytes, which start with the header, contain the complete and undamaged frame.</summary>
    public bool IsWhole(ReadOnlySpan<byte> bytes) =>
        FrameSize <= bytes.Length && Consensus.Checksum.Compute(bytes.Slice(Size, Padded(Length))) == Checksum;
}

internal enum LogFrameKind : byte
{
    /// <summary>The first frame of a file: which file of which log it is.</summary>
    Start = 1,

    /// <summary>Changes of streams, all of them or none.</summary>
    Changes = 2,

    /// <summary>No content: the header says what is durable and which files still count.</summary>
    Mark = 3,
}

/// <summary>Builds a frame. The next one reuses its memory.</summary>
internal sealed class FrameWriter : IBufferWriter<byte>
{
    private const int Smallest = 4 << 10;

    private byte[] _bytes = new byte[Smallest];
    private int _length = FrameHeader.Size;

    public bool IsEmpty => _length == FrameHeader.Size;

    /// <summary>Bytes of the frame so far, with the padding.</summary>
    public int Size => FrameHeader.Size + FrameHeader.Padded(_length - FrameHeader.Size);

    /// <summary>The offset of the next byte in the frame.</summary>
    public int Position => _length;

    /// <summary>Written bytes, to fill in what was not known before.</summary>
    public Span<byte> At(int position, int length) => _bytes.AsSpan(position, length);

    /// <summary>Completes the frame and starts the next one. The result is valid until the next byte is written.</summary>
    public ReadOnlySpan<byte> Complete(LogFrameKind kind, long sequence, long durable, int firstSegment)
    {
        int length = _length - FrameHeader.Size;
        Ensure(FrameHeader.Alignment);
        Span<byte> content = _bytes.AsSpan(FrameHeader.Size, FrameHeader.Padded(length));
        content[length..].Clear();
        new FrameHeader(kind, length, sequence, durable, firstSegment, Checksum.Compute(content)).Write(_bytes);
        _length = FrameHeader.Size;
        return _bytes.AsSpan(0, FrameHeader.Size + content.Length);
    }

    /// <inheritdoc/>
    public void Advance(int count) => _length += count;

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Ensure(Math.Max(sizeHint, 1));
        return _bytes.AsMemory(_length);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Ensure(Math.Max(sizeHint, 1));
        return _bytes.AsSpan(_length);
    }

    private void Ensure(int size)
    {
        if (_bytes.Length - _length < size)
        {
            Array.Resize(ref _bytes, checked(Math.Max(_bytes.Length * 2, _length + size)));
        }
    }
}

/// <summary>The content of the first frame of a file.</summary>
/// <param name="Log">The identity of the log, which reveals a file from another directory.</param>
/// <param name="Number">The number of the file.</param>
/// <param name="PreviousLength">Where the frames of the previous file end; 0 for the first file.</param>
/// <param name="Length">The original length of the file; 0 if an earlier version made it, which did not store the length.</param>
internal readonly record struct SegmentStart(Guid Log, int Number, long PreviousLength, long Length)
{
    private const int Format = 2;
    private const int FormatWithoutLength = 1;
    private const int SizeWithoutLength = 32;

    public const int Size = 40;

    public static string NameOf(int number) => $"{number:D8}.log";

    /// <summary>The number of a file by its name; null if the file is not part of the log.</summary>
    public static int? NumberOf(string name) =>
        name.EndsWith(".log", StringComparison.Ordinal) && name.Length == 12
            && int.TryParse(name.AsSpan(0, 8), NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            ? number
            : null;

    public void Write(IBufferWriter<byte> output)
    {
        Span<byte> span = output.GetSpan(Size);
        BinaryPrimitives.WriteInt32LittleEndian(span, Format);
        BinaryPrimitives.WriteInt32LittleEndian(span[4..], Number);
        BinaryPrimitives.WriteInt64LittleEndian(span[8..], PreviousLength);
        Log.TryWriteBytes(span[16..]);
        BinaryPrimitives.WriteInt64LittleEndian(span[32..], Length);
        output.Advance(Size);
    }

    /// <summary>Reads the first frame of a segment or of <see cref="LogEnd"/>. Returns null if it is damaged.</summary>
    /// <exception cref="StorageDamagedException">The format is unknown.</exception>
    public static SegmentStart? Find(ReadOnlySpan<byte> file, string name, out FrameHeader header) =>
        FrameHeader.TryRead(file, out header) && header.Kind == LogFrameKind.Start && header.IsWhole(file)
            ? Read(file.Slice(FrameHeader.Size, header.Length), name)
            : null;

    /// <summary>Reads the content of a frame; <c>name</c> is the file for the error message.</summary>
    /// <exception cref="StorageDamagedException">The format is unknown.</exception>
    public static SegmentStart Read(ReadOnlySpan<byte> content, string name)
    {
        int format = content.Length < sizeof(int) ? 0 : BinaryPrimitives.ReadInt32LittleEndian(content);
        return (format, content.Length) is (Format, Size) or (FormatWithoutLength, SizeWithoutLength)
            ? new SegmentStart(
                new Guid(content[16..32]),
                BinaryPrimitives.ReadInt32LittleEndian(content[4..]),
                BinaryPrimitives.ReadInt64LittleEndian(content[8..]),
                format == Format ? BinaryPrimitives.ReadInt64LittleEndian(content[32..]) : 0)
            : throw new StorageDamagedException(
                $"{name} is of format {format}, which this version does not know; it knows {FormatWithoutLength} and {Format}")
            {
                IsNewerFormat = true,
            };
    }
}

/// <summary>
/// A small file that says how far the log went when it was last opened or closed. If the log ends earlier, frames are missing, which the
/// remaining frames alone could not show. The log only grows, so the file stays true when the log continues.
/// </summary>
internal static class LogEnd
{
    public const string Name = "log.end";

    /// <summary>The name while the file is written; it can be deleted after a crash.</summary>
    public const string TemporaryName = Name + ".tmp";

    /// <summary>Writes the file.</summary>
    /// <param name="segment">The number of the last file.</param>
    /// <param name="sequence">The number of the last frame with content.</param>
    public static void Write(IStorageFiles files, Guid log, int segment, long sequence)
    {
        FrameWriter frame = new();
        new SegmentStart(log, segment, PreviousLength: files.Opening, 0).Write(frame);
        files.Replace(Name, TemporaryName, file => file.Write(0, frame.Complete(LogFrameKind.Start, sequence, sequence, segment)));
    }

    /// <summary>The <see cref="IStorageFiles.Opening"/> that has written the file. It stands in a field that earlier versions ignore here.</summary>
    public static long OpeningOf(SegmentStart end) => end.PreviousLength;

    /// <summary>Reads the file. Returns null if it is missing or unreadable.</summary>
    public static (Guid Log, int Segment, long Sequence)? Read(IStorageFiles files)
    {
        if (!files.List().Contains(Name))
        {
            return null;
        }

        byte[] bytes = ReadRetry.Run(() => files.Read(Name));
        return SegmentStart.Find(bytes, Name, out FrameHeader header) is { } end ? (end.Log, end.Number, header.Sequence) : null;
    }
}
