using System.Buffers.Binary;

namespace RaftOrleans.Consensus;

/// <summary>Writes to a stream in large pieces, with a CRC-32C of everything at the end. A small size keeps the buffer small.</summary>
internal sealed class ChecksumWriter(Stream output, long size = long.MaxValue)
{
    private const int MaxBufferSize = 64 << 10;

    private readonly byte[] _buffer = new byte[Math.Clamp(size, Checksum.Size, MaxBufferSize)];
    private int _used;
    private uint _checksum;

    public void Bytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > _buffer.Length - _used)
        {
            Flush();
            if (bytes.Length >= _buffer.Length)
            {
                _checksum = Checksum.Append(_checksum, bytes);
                output.Write(bytes);
                return;
            }
        }

        bytes.CopyTo(_buffer.AsSpan(_used));
        _used += bytes.Length;
    }

    public void Count(int count)
    {
        Span<byte> number = stackalloc byte[Varint.MaxSize];
        Bytes(number[..Varint.Write(number, (ulong)count)]);
    }

    public void Counted(ReadOnlySpan<byte> bytes)
    {
        Count(bytes.Length);
        Bytes(bytes);
    }

    /// <summary>Writes the checksum and passes everything on to the stream.</summary>
    public void End()
    {
        Flush();
        BinaryPrimitives.WriteUInt32LittleEndian(_buffer, _checksum);
        output.Write(_buffer.AsSpan(0, Checksum.Size));
    }

    private void Flush()
    {
        Span<byte> written = _buffer.AsSpan(0, _used);
        _checksum = Checksum.Append(_checksum, written);
        output.Write(written);
        _used = 0;
    }
}

/// <summary>Reads what <see cref="ChecksumWriter"/> wrote, and throws <see cref="InvalidDataException"/> for anything else.</summary>
internal sealed class ChecksumReader(Stream input)
{
    private const int MaxBufferSize = 64 << 10;

    private readonly byte[] _buffer = new byte[input.CanSeek ? Math.Clamp(input.Length - input.Position, 1, MaxBufferSize) : MaxBufferSize];
    private int _next;
    private int _end;
    private uint _checksum;

    public long Offset { get; private set; }

    public void Bytes(Span<byte> target)
    {
        Span<byte> rest = target;
        while (!rest.IsEmpty)
        {
            if (_next == _end && !Fill())
            {
                throw new InvalidDataException($"the snapshot breaks off after {Offset + target.Length - rest.Length} bytes");
            }

            int size = Math.Min(rest.Length, _end - _next);
            _buffer.AsSpan(_next, size).CopyTo(rest);
            _next += size;
            rest = rest[size..];
        }

        _checksum = Checksum.Append(_checksum, target);
        Offset += target.Length;
    }

    /// <summary>Reads a length from 1 to <c>max</c>.</summary>
    public int Count(string name, int max, int min = 1)
    {
        Span<byte> number = stackalloc byte[Varint.MaxSize];
        int size = 0;
        do
        {
            Bytes(number.Slice(size, 1));
        }
        while (number[size++] >= 0x80 && size < number.Length);

        return Varint.TryRead(number[..size], out ulong value) > 0 && value >= (ulong)min && value <= (ulong)max
            ? (int)value
            : throw new InvalidDataException($"a {name} in the snapshot does not have {min} to {max} bytes");
    }

    /// <summary>Verifies the checksum and that nothing follows it.</summary>
    public void End()
    {
        uint expected = _checksum;
        Span<byte> checksum = stackalloc byte[Checksum.Size];
        Bytes(checksum);
        if (BinaryPrimitives.ReadUInt32LittleEndian(checksum) != expected)
        {
            throw new InvalidDataException("the snapshot is damaged: its checksum is wrong");
        }

        if (_next < _end || Fill())
        {
            throw new InvalidDataException("something follows the snapshot");
        }
    }

    private bool Fill()
    {
        _next = 0;
        _end = input.Read(_buffer);
        return _end > 0;
    }
}
