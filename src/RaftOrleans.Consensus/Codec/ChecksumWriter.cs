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
