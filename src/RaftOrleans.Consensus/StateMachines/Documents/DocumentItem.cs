using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace RaftOrleans.Consensus;

/// <summary>A document in a <see cref="DocumentStore"/>. Name and content are in one buffer that never changes.</summary>
/// <remarks>
/// That buffer is usually the one of the log entry that wrote the document. A copy would double the memory until the next snapshot, and then
/// leave the entry as old garbage, which the collector frees late.
/// </remarks>
internal readonly struct DocumentItem : ITreeItem<DocumentItem>
{
    private readonly byte[] _buffer;
    private readonly int _nameStart;
    private readonly int _nameLength;
    private readonly int _contentStart;
    private readonly int _contentLength;

    private DocumentItem(ArraySegment<byte> name, long version, ArraySegment<byte> content)
    {
        (_buffer, Version) = (name.Array!, version);
        (_nameStart, _nameLength, _contentStart, _contentLength) = (name.Offset, name.Count, content.Offset, content.Count);
    }

    public static int MinKeyBytes => 0;

    /// <summary>In a snapshot, the value is the version and then the content.</summary>
    public static (int Min, int Max) ValueBytes => (sizeof(long), sizeof(long) + CodecLimits.MaxCommandBytes);

    public ReadOnlySpan<byte> Key => _buffer.AsSpan(_nameStart, _nameLength);

    public long Version { get; }

    public ReadOnlySpan<byte> Content => _buffer.AsSpan(_contentStart, _contentLength);

    /// <summary>Whether it only hides a document of a lower <see cref="DocumentLayer"/>.</summary>
    public bool IsRemoval => Version < 0;

    public int ValueLength => sizeof(long) + _contentLength;

    public int Size => KeyValueFormat.CountedSize(_nameLength) + KeyValueFormat.CountedSize(ValueLength);

    public static DocumentItem Removal(ReadOnlySpan<byte> name) => Copy(name, version: -1, []);

    public static DocumentItem Copy(ReadOnlySpan<byte> name, long version, ReadOnlySpan<byte> content)
    {
        byte[] buffer = [.. name, .. content];
        return new DocumentItem(new(buffer, 0, name.Length), version, new(buffer, name.Length, content.Length));
    }

    /// <summary>Keeps the buffer of a command that never changes, unless much of that buffer is something else.</summary>
    public static DocumentItem Share(ReadOnlyMemory<byte> name, long version, ReadOnlyMemory<byte> content) =>
        MemoryMarshal.TryGetArray(name, out ArraySegment<byte> key) && MemoryMarshal.TryGetArray(content, out ArraySegment<byte> value)
        && key.Array == value.Array && EntryCodec.FillsBuffer(key.Count + value.Count, key.Array!)
            ? new DocumentItem(key, version, value)
            : Copy(name.Span, version, content.Span);

    public static DocumentItem Read(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        Copy(key, BinaryPrimitives.ReadInt64LittleEndian(value), value[sizeof(long)..]);

    public DocumentItem WithVersion(long version) => new(new(_buffer, _nameStart, _nameLength), version, new(_buffer, _contentStart, _contentLength));

    public void WriteValue(ChecksumWriter writer)
    {
        Span<byte> version = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(version, Version);
        writer.Count(ValueLength);
        writer.Bytes(version);
        writer.Bytes(Content);
    }
}
