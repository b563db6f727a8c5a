using System.Buffers;

namespace RaftOrleans.Storage;

/// <summary>Fills a new store from the bytes of a snapshot. The store has no head before the end, so a part never counts as a state.</summary>
internal sealed class StoreIntake : SnapshotIntake
{
    private const int BatchBytes = 4 << 20;

    /// <summary>More than the sessions of a group can have.</summary>
    private const int MaxSessionBytes = 64 << 20;

    private readonly OpenStore _store;
    private readonly StateHome _home;
    private readonly KeyValueParser<DocumentItem> _parser;
    private readonly ArrayBufferWriter<byte> _waiting = new();
    private byte[]? _sessions;
    private IStoreBatch _batch = null!;
    private DocumentTotals _totals;

    public StoreIntake(OpenStore store, StateHome home)
    {
        (_store, _home) = (store, home);
        _parser = new KeyValueParser<DocumentItem>((name, value) =>
        {
            StoredDocuments.Put(_batch, name, value);
            _totals += DocumentTotals.Of(name, value.Length);
        });
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        for (int size; !buffer.IsEmpty; buffer = buffer[size..])
        {
            _waiting.Write(buffer[..(size = Math.Min(buffer.Length, BatchBytes / 4))]);
            if (_waiting.WrittenCount >= Math.Min(BatchBytes, _home.LogBytes))
            {
                WriteBatch(end: null);
            }
        }
    }

    public override Snapshot End(LogPosition last, Membership membership, long membershipIndex)
    {
        WriteBatch(Snapshot.Of(last, membership, membershipIndex, new SnapshotBytes()));
        return StoredDocuments.SnapshotIn(_store, _home);
    }

    protected override void Dispose(bool disposing)
    {
        _parser.Dispose();
        base.Dispose(disposing);
    }

    /// <returns>Null if the bytes may be the start of sessions, whose length is not stored.</returns>
    private static byte[]? FindSessions(ReadOnlyMemory<byte> bytes, bool areAll)
    {
        try
        {
            CodecReader reader = new(bytes);
            reader.Version();
            SessionsCodec.Read(ref reader);
            return bytes[..reader.Offset].ToArray();
        }
        catch (CodecException error)
        {
            return areAll || bytes.Length > MaxSessionBytes ? throw new InvalidDataException(error.Message, error) : null;
        }
    }

    /// <param name="end">The position of the snapshot if these are its last bytes.</param>
    private void WriteBatch(Snapshot? end)
    {
        int start = _sessions is null ? (_sessions = FindSessions(_waiting.WrittenMemory, areAll: end is not null))?.Length ?? -1 : 0;
        if (start < 0)
        {
            return;
        }

        _home.Commit(_store, isDurable: end is not null, batch =>
        {
            _batch = batch;
            _parser.Write(_waiting.WrittenSpan[start..]);
            if (end is not null)
            {
                _parser.End();
                StoredDocuments.PutHead(batch, end, _totals, _sessions);
            }
        });
        _waiting.ResetWrittenCount();
    }
}
