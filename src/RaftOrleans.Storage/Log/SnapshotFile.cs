using System.Buffers.Binary;
using System.Globalization;

namespace RaftOrleans.Storage;

/// <summary>
/// A snapshot in its own file: written aside, synchronised, renamed. It counts once a change of its stream refers to it. The header has a
/// checksum for every piece, so that an error message can name the place.
/// </summary>
internal static class SnapshotFile
{
    private const uint Magic = 0x3153_4652; // "RFS1"
    public const int PieceSize = 64 << 10;
    public const int FixedSize = 16;

    /// <summary>Bytes that are read at once: a whole number of pieces.</summary>
    private const int ChunkSize = 16 * PieceSize;

    /// <summary>The numbers of snapshots begin with that of the log's segment, so that they expose an older copy of the log.</summary>
    public const long NumbersPerSegment = 1_000_000;

    public static string NameOf(long number) => $"{number:D12}.snapshot";

    public static string TemporaryNameOf(long number) => NameOf(number) + ".tmp";

    public static long? NumberOf(string name) =>
        name.EndsWith(".snapshot", StringComparison.Ordinal)
            && long.TryParse(name.AsSpan(0, name.Length - ".snapshot".Length), NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? number
            : null;

    public static bool IsTemporary(string name) => name.EndsWith(".snapshot.tmp", StringComparison.Ordinal);

    /// <summary>The bytes of a header that have the checksum of a piece.</summary>
    public static Span<byte> ChecksumIn(byte[] header, long piece) => header.AsSpan((int)(FixedSize + (piece * sizeof(uint))));

    /// <summary>The header for so many bytes of content, with room for the checksums.</summary>
    public static byte[] NewHeader(long length)
    {
        byte[] header = new byte[HeaderSizeOf(length)];
        BinaryPrimitives.WriteUInt32LittleEndian(header, Magic);
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(4), PieceSize);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(8), length);
        return header;
    }

    /// <param name="label">Follows the content if it has a life. The reference does not include it.</param>
    public static SnapshotReference Write(IStorageFiles files, long number, Snapshot snapshot, CopyLabel? label = null)
    {
        ReadOnlyMemory<byte> head = SnapshotCodec.EncodeHead(snapshot);
        long length = head.Length + snapshot.Length;
        byte[] header = NewHeader(length);
        SnapshotReference written = default;
        files.Replace(NameOf(number), TemporaryNameOf(number), file =>
        {
            using SnapshotFileWriter writer = new(file, header.Length, length, PieceSize, header.AsMemory(FixedSize));
            writer.Write(head.Span);
            snapshot.Write(writer);
            writer.End();
            file.Write(0, header);
            written = new SnapshotReference(number, header.Length + length, Checksum.Compute(header));
            if (label is { Life: not Coverage.UnknownLife })
            {
                file.Write(written.Length, [(byte)'\n', .. (label with { Content = written }).ToBytes()]);
            }
        });
        return written;
    }

    /// <summary>Reads a snapshot.</summary>
    /// <exception cref="StorageDamagedException">The file is missing or damaged.</exception>
    public static Snapshot Read(IStorageFiles files, SnapshotReference reference)
    {
        SnapshotBytes content = new();
        foreach (byte[] chunk in ReadChunks(files, reference, areKept: true))
        {
            content.Add(chunk);
        }

        try
        {
            return SnapshotCodec.Decode(content);
        }
        catch (CodecException error)
        {
            throw new StorageDamagedException($"{Path.Combine(files.Path, NameOf(reference.Number))} cannot be read: {error.Message}", error);
        }
    }

    /// <summary>Reads only the position of a snapshot. Its bytes come from the file whenever it is written.</summary>
    /// <exception cref="StorageDamagedException">The file is missing or damaged.</exception>
    public static Snapshot Open(IStorageFiles files, SnapshotReference reference)
    {
        (Snapshot position, int start) = SnapshotCodec.DecodeHead(ReadChunks(files, reference, areKept: false).First());
        return position.With(new FileView(files, reference, start));
    }

    /// <summary>Reads a snapshot without keeping it, and yields the number of bytes of each step.</summary>
    /// <exception cref="StorageDamagedException">The file is missing or damaged.</exception>
    public static IEnumerable<int> Verify(IStorageFiles files, SnapshotReference reference)
    {
        files.DropCache(NameOf(reference.Number), reference.Length);
        foreach (byte[] chunk in ReadChunks(files, reference, areKept: false))
        {
            yield return chunk.Length;
        }
    }

    /// <param name="areKept">Whether each chunk needs an array of its own.</param>
    private static IEnumerable<byte[]> ReadChunks(IStorageFiles files, SnapshotReference reference, bool areKept)
    {
        string name = NameOf(reference.Number);
        using Stream file = Open(files, name);
        if (file.Length - reference.Length is < 0 or > CopyLabel.MaxBytes)
        {
            throw Damaged(files, name, Math.Min(file.Length, reference.Length), $"it has {file.Length} bytes, not {reference.Length}");
        }

        byte[] header = ReadSectors(files, name, file, () => ReadHeader(file, reference.Length));
        if (header.Length == 0 || Checksum.Compute(header) != reference.Checksum)
        {
            throw Damaged(files, name, 0, "its header is corrupt");
        }

        byte[] chunk = [];
        for (long offset = header.Length, piece = 0; offset < reference.Length;)
        {
            int length = (int)Math.Min(ChunkSize, reference.Length - offset);
            chunk = areKept || length != chunk.Length ? GC.AllocateUninitializedArray<byte>(length) : chunk;
            ReadSectors(files, name, file, () => file.ReadAtLeast(chunk, chunk.Length));
            for (int start = 0; start < chunk.Length; start += PieceSize, piece++)
            {
                uint checksum = BinaryPrimitives.ReadUInt32LittleEndian(ChecksumIn(header, piece));
                if (Checksum.Compute(chunk.AsSpan(start, Math.Min(PieceSize, chunk.Length - start))) != checksum)
                {
                    throw Damaged(files, name, offset + start, $"a checksum of the {PieceSize} bytes from there on does not match");
                }
            }

            yield return chunk;
            offset += chunk.Length;
        }
    }

    private static T ReadSectors<T>(IStorageFiles files, string name, Stream file, Func<T> read)
    {
        long offset = file.Position;
        try
        {
            return ReadRetry.Run(() =>
            {
                if (file.Position != offset)
                {
                    file.Position = offset;
                }

                return read();
            });
        }
        catch (IOException failure) when (StorageDamagedException.IsBadSector(failure))
        {
            throw Damaged(files, name, offset, $"a sector from there on is unreadable: {failure.Message}");
        }
    }

    private static long HeaderSizeOf(long content) => FixedSize + ((content + PieceSize - 1) / PieceSize * sizeof(uint));

    /// <summary>The header; empty if the file has no valid one.</summary>
    private static byte[] ReadHeader(Stream file, long length)
    {
        byte[] start = new byte[FixedSize];
        if (file.ReadAtLeast(start, FixedSize, throwOnEndOfStream: false) < FixedSize || BinaryPrimitives.ReadUInt32LittleEndian(start) != Magic)
        {
            return [];
        }

        long content = BinaryPrimitives.ReadInt64LittleEndian(start.AsSpan(8));
        if (content < 0 || content > length || HeaderSizeOf(content) + content != length)
        {
            return [];
        }

        byte[] header = new byte[HeaderSizeOf(content)];
        start.CopyTo(header, 0);
        file.ReadExactly(header.AsSpan(FixedSize));
        return header;
    }

    private static Stream Open(IStorageFiles files, string name)
    {
        try
        {
            return files.OpenRead(name);
        }
        catch (FileNotFoundException missing)
        {
            throw new StorageDamagedException($"{Path.Combine(files.Path, name)} is missing", missing);
        }
    }

    private static StorageDamagedException Damaged(IStorageFiles files, string name, long offset, string reason) =>
        StorageDamagedException.At(Path.Combine(files.Path, name), offset, reason);

    private sealed class FileView(IStorageFiles files, SnapshotReference reference, int start) : IStateView
    {
        public long EstimatedBytes => reference.Length;

        public void Write(Stream output)
        {
            foreach ((int number, byte[] chunk) in ReadChunks(files, reference, areKept: false).Index())
            {
                output.Write(chunk.AsSpan(number == 0 ? start : 0));
            }
        }
    }
}

/// <summary>The file of a stream's snapshot.</summary>
/// <param name="Number">The number in its name; 1 or more.</param>
/// <param name="Checksum">CRC-32C of its header, which contains the checksums of the rest.</param>
internal readonly record struct SnapshotReference(long Number, long Length, uint Checksum);

/// <summary>Writes the content of a snapshot's file, whose length is known, and notes the checksum of each piece.</summary>
internal sealed class SnapshotFileWriter(IStorageFile file, long start, long length, int pieceSize, Memory<byte> checksums) : OneWayStream
{
    private const int PiecesAtOnce = 16;

    /// <summary>Bytes after which the file is synchronised. A gigabyte at the end would block the log's disk for seconds.</summary>
    private const int SyncEvery = 8 << 20;

    private readonly byte[] _buffer = new byte[Math.Min(length, PiecesAtOnce * (long)pieceSize)];
    private int _used;
    private long _written;
    private long _synced;

    public override bool CanWrite => true;

    public override long Length => _written + _used;

    /// <summary>Writes the rest.</summary>
    /// <exception cref="InvalidDataException">The state had another length when it was counted.</exception>
    public void End()
    {
        WriteBuffer();
        if (_written != length)
        {
            throw new InvalidDataException($"a state that had {length} bytes has {_written} when it is written again");
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            if (_used == _buffer.Length)
            {
                WriteBuffer();
            }

            if (_written == length)
            {
                throw new InvalidDataException($"a state that had {length} bytes has more when it is written again");
            }

            int count = Math.Min(buffer.Length, _buffer.Length - _used);
            buffer[..count].CopyTo(_buffer.AsSpan(_used));
            _used += count;
            buffer = buffer[count..];
        }
    }

    private void WriteBuffer()
    {
        ReadOnlySpan<byte> bytes = _buffer.AsSpan(0, _used);
        file.Write(start + _written, bytes);
        for (; !bytes.IsEmpty; bytes = bytes[Math.Min(pieceSize, bytes.Length)..])
        {
            uint checksum = Checksum.Compute(bytes[..Math.Min(pieceSize, bytes.Length)]);
            int place = (int)(_written / pieceSize * sizeof(uint));
            BinaryPrimitives.WriteUInt32LittleEndian(checksums.Span[place..], checksum);
            _written += Math.Min(pieceSize, bytes.Length);
        }

        _used = 0;
        if (_written - _synced >= SyncEvery)
        {
            file.Sync();
            _synced = _written;
        }
    }
}
