using System.Runtime.CompilerServices;

namespace RaftOrleans.Grains;

/// <summary>
/// Writes a node's head record to the <see cref="MemoryDocuments"/> of this silo. It hands over the entries themselves, and a reader encodes them:
/// the head is written with each entry, and read once in a life of the node.
/// </summary>
/// <param name="name">The name of the head's document.</param>
internal sealed class LocalHead(MemoryDocuments documents, string name)
{
    /// <summary>A write does not copy the tail, so the tail may be long. It must still fit into a call from another silo.</summary>
    public static readonly SegmentLimits Limits = new(Entries: int.MaxValue, Bytes: 4 << 20);

    private readonly int _shelf = MemoryDocuments.ShelfNumberOf(name);

    /// <summary>The version that this object has written last, while the head's ETag is out of date.</summary>
    private long? _version;

    /// <summary>Most writes change only the tail, and share the rest.</summary>
    private StrongBox<StoredRecordHeader>? _header;

    public bool IsHere => documents.Local[_shelf] is not null;

    /// <summary>The head was read again, so its ETag counts.</summary>
    public void Forget() => _version = null;

    /// <returns>False if the document is on another silo or has another writer. The head then has the ETag for a write by the provider.</returns>
    public bool TryWrite(IGrainState<StoredRecord> head, in StoredRecordHeader header, ReadOnlyMemory<LogEntry> tail)
    {
        _header = new StrongBox<StoredRecordHeader>(header);
        return TryWrite(head, _version ?? DocumentGrainStorage.VersionOf(head.ETag), tail);
    }

    /// <summary>The same for a head whose tail has only grown. It also fails unless this object has made the last write.</summary>
    public bool TryExtend(IGrainState<StoredRecord> head, ReadOnlyMemory<LogEntry> tail) => _version is { } version && TryWrite(head, version, tail);

    private bool TryWrite(IGrainState<StoredRecord> head, long version, ReadOnlyMemory<LogEntry> tail)
    {
        long? written = documents.Local[_shelf]?.Replace(name, version, new Unencoded(_header!, tail));
        if (written is null && _version is { } last)
        {
            head.ETag = DocumentGrainStorage.TagOf(last);
        }

        _version = written;
        return written is not null;
    }

    private sealed class Unencoded(StrongBox<StoredRecordHeader> header, ReadOnlyMemory<LogEntry> tail) : IDocumentContent
    {
        public ReadOnlyMemory<byte> ToBytes()
        {
            StoredEntries entries = new();
            entries.Reset(header.Value.FirstIndex);
            entries.Append(tail.Span);
            return entries.ToRecord(header.Value).Bytes;
        }
    }
}
