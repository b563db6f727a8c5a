namespace RaftOrleans.Consensus;

/// <summary>Produces the bytes of a snapshot of documents part by part, so that they are never all in memory.</summary>
internal sealed class SnapshotPager(ReadOnlyMemory<byte> sessions, DocumentView documents) : OneWayStream
{
    private IEnumerator<bool>? _steps;
    private long _written;
    private (long Offset, byte[] Bytes) _page;

    /// <summary>What was written beyond the last page.</summary>
    private byte[] _rest = [];

    public override bool CanWrite => true;

    /// <summary>Reads a part. One that begins before the end of the last takes as long as all before it.</summary>
    public byte[] ReadPage(long offset, int length)
    {
        ReadOnlyMemory<byte> first = _rest;
        (_page, _written, _rest) = ((offset, new byte[length]), _written - _rest.Length, []);
        if (_steps is null || offset < _written)
        {
            (first, _written, _steps) = (sessions, 0, documents.WriteInSteps(this).GetEnumerator());
        }

        Write(first.Span);
        while (_written < offset + length && _steps.MoveNext())
        {
            // Each step has written a document.
        }

        return _written >= offset + length ? _page.Bytes : throw new InvalidOperationException($"the snapshot has {_written} bytes, fewer than were counted");
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        long start = _written - _page.Offset;
        _written += buffer.Length;
        int from = (int)Math.Clamp(-start, 0, buffer.Length), to = (int)Math.Clamp(_page.Bytes.Length - start, from, buffer.Length);
        if (from < to)
        {
            buffer[from..to].CopyTo(_page.Bytes.AsSpan((int)(start + from)));
        }

        _rest = to < buffer.Length ? [.. _rest, .. buffer[to..]] : _rest;
    }
}

/// <summary>Reads the next pieces for a follower from the disk.</summary>
internal sealed class PageToSend(SnapshotTransfer transfer, long offset, long length) : SnapshotWork(transfer.Snapshot)
{
    /// <summary>So many pieces are read from the disk, or written to it, at once.</summary>
    public const int Pieces = 8;

    public SnapshotTransfer Transfer => transfer;

    public SnapshotPart Part { get; private set; } = null!;

    public override bool WillBeWritten => false;

    public override void Run() => Part = new SnapshotPart(
        Snapshot.Length, Snapshot.Checksum, offset, new SnapshotBytes(transfer.Pager!.ReadPage(offset, (int)Math.Min(length, Snapshot.Length - offset))));
}
