using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;

namespace RaftOrleans.Consensus;

/// <summary>A 64-bit hash of all bytes that are written, however they are split. It finds accidents, not attacks.</summary>
/// <remarks>A CRC would not do: all snapshots of one length that end with their own CRC have the same.</remarks>
internal sealed class CopyHash : OneWayStream
{
    private ulong _hash;
    private ulong _rest;
    private long _length;

    public override bool CanWrite => true;

    public override long Length => _length;

    public ulong Value => Mix(Mix(_hash, _rest), (ulong)_length);

    /// <summary>The hash of a text.</summary>
    public static ulong Of(ReadOnlySpan<char> text)
    {
        using CopyHash hash = new();
        hash.Write(MemoryMarshal.AsBytes(text));
        return hash.Value;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        for (; !buffer.IsEmpty && _length % sizeof(ulong) != 0; buffer = buffer[1..])
        {
            WriteByte(buffer[0]);
        }

        ulong hash = _hash;
        _length += buffer.Length - (buffer.Length % sizeof(ulong));
        for (; buffer.Length >= sizeof(ulong); buffer = buffer[sizeof(ulong)..])
        {
            hash = Mix(hash, BinaryPrimitives.ReadUInt64LittleEndian(buffer));
        }

        _hash = hash;
        foreach (byte value in buffer)
        {
            WriteByte(value);
        }
    }

    public override void WriteByte(byte value)
    {
        _rest |= (ulong)value << (int)(_length % sizeof(ulong) * 8);
        if (++_length % sizeof(ulong) == 0)
        {
            (_hash, _rest) = (Mix(_hash, _rest), 0);
        }
    }

    /// <summary>Adds a number that separates what is written before and after it.</summary>
    public void Separate(long number) => _hash = Mix(_hash, (ulong)number);

    public void Clear() => (_hash, _rest, _length) = (0, 0, 0);

    /// <summary>A round of xxHash64 by Yann Collet.</summary>
    private static ulong Mix(ulong hash, ulong word) => BitOperations.RotateLeft(hash + (word * 0xC2B2AE3D27D4EB4F), 31) * 0x9E3779B185EBCA87;
}
