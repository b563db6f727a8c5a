namespace RaftOrleans.Grains;

/// <summary>
/// A node's snapshot as records of bounded size, in one of two places. The next head says which place counts, so a crash leaves the old one
/// whole.
/// </summary>
internal sealed class StoredSnapshot(StoredRecords records, int partBytes)
{
    /// <summary>
    /// Fewest bytes of a part: the garbage collector does not move arrays of this size, and thousands of smaller ones would make it pause
    /// too long.
    /// </summary>
    public const int MinPartBytes = 256 << 10;

    private readonly List<string?>[] _tags = [[], []];
    private Task _writing = Task.CompletedTask;
    private Snapshot? _prepared;
    private int _preparedParts;

    public byte Place { get; private set; }

    public int Parts { get; private set; }

    /// <summary>Makes another snapshot the one that counts. It is written first where that was not done before.</summary>
    /// <param name="commit">Writes the head that says so. Until then the old place counts on the disk, and no later snapshot may go there.</param>
    public Task WriteAsync(Snapshot snapshot, long incarnation, Func<Task> commit) => _writing = AfterAsync(_writing, snapshot, async () =>
    {
        await WritePartsAsync(snapshot, incarnation);
        (Place, Parts) = ((byte)(1 - Place), _preparedParts);
        _prepared = null;
        await commit();
    });

    /// <summary>Writes another snapshot beside the one that counts.</summary>
    public Task PrepareAsync(Snapshot snapshot, long incarnation) =>
        _writing = AfterAsync(_writing, snapshot, () => WritePartsAsync(snapshot, incarnation));

    /// <summary>Reads the snapshot that a head refers to, and learns of all parts that exist.</summary>
    public Task<Snapshot?> ReadAsync(byte place, int parts) =>
        parts > 1 ? BackgroundWork.RunAsync((long)parts * partBytes, () => ReadPartsAsync(place, parts)) : ReadPartsAsync(place, parts);

    /// <summary>Removes all parts of both places. It begins with the last, so that an interrupted removal can find the rest.</summary>
    public async Task ClearAsync()
    {
        for (int place = 0; place < 2; place++)
        {
            List<string?> tags = [];
            while (await ReadPartAsync(place, tags.Count) is var record && StoredRecords.Holds(record))
            {
                tags.Add(record.ETag);
            }

            for (int part = tags.Count - 1; part >= 0; part--)
            {
                await records.DeleteAsync(NameOf(place, part), tags[part]);
            }
        }
    }

    /// <summary>All of the work leaves the caller's thread: a provider that never has to wait would keep it until the last part is stored.</summary>
    private static async Task AfterAsync(Task earlier, Snapshot snapshot, Func<Task> work)
    {
        // Both would write to the same place.
        await earlier;
        await BackgroundWork.RunAsync(snapshot.EstimatedBytes, work);
    }

    private async Task WritePartsAsync(Snapshot snapshot, long incarnation)
    {
        if (_prepared == snapshot)
        {
            return;
        }

        SnapshotBytes bytes = snapshot.ToBytes();
        ReadOnlyMemory<byte> head = SnapshotCodec.EncodeHead(Snapshot.Of(snapshot.Last, snapshot.Membership, snapshot.MembershipIndex, bytes));
        _prepared = null;
        _preparedParts = 0;
        for (long offset = -head.Length; offset < bytes.Length;)
        {
            int length = (int)Math.Min(partBytes, bytes.Length - offset);
            ReadOnlyMemory<byte> part = offset < 0
                ? (byte[])[.. head.Span, .. bytes.Slice(0, length - head.Length).Span]
                : bytes.Slice(offset, length);
            await WritePartAsync(1 - Place, _preparedParts++, incarnation, part);
            offset += length;
        }

        _prepared = snapshot;
    }

    private async Task<Snapshot?> ReadPartsAsync(byte place, int parts)
    {
        (Place, Parts) = (place, parts);
        SnapshotBytes bytes = new();
        for (int other = 0; other < 2; other++)
        {
            _tags[other].Clear();
            for (int part = 0; await ReadPartAsync(other, part) is var record && StoredRecords.Holds(record); part++)
            {
                _tags[other].Add(record.ETag);
                if (other == place && part < parts)
                {
                    bytes.Add(ContentOf(record, other, part));
                }
            }
        }

        if (parts == 0)
        {
            return null;
        }

        if (_tags[place].Count < parts)
        {
            throw new StorageDamagedException($"the snapshot has {_tags[place].Count} parts, the head says {parts}");
        }

        try
        {
            return SnapshotCodec.Decode(bytes);
        }
        catch (CodecException error)
        {
            throw new StorageDamagedException($"the snapshot cannot be read: {error.Message}", error);
        }
    }

    private static string NameOf(int place, int part) => $"raft-snapshot-{place}-{part}";

    private static ReadOnlyMemory<byte> ContentOf(GrainState<StoredRecord> record, int place, int part)
    {
        string name = NameOf(place, part);
        StoredRecordHeader header = StoredRecordHeader.Read(record.State!.Bytes, StoredRecordKind.Snapshot, name);
        return header.Number == part
            ? record.State!.Bytes.AsMemory(StoredRecordHeader.Size)
            : throw new StorageDamagedException($"record '{name}' holds part {header.Number}");
    }

    private async Task WritePartAsync(int place, int part, long incarnation, ReadOnlyMemory<byte> content)
    {
        string? tag = part < _tags[place].Count ? _tags[place][part] : null;
        StoredRecordHeader header = new(StoredRecordKind.Snapshot, incarnation, part, 0, 0);
        byte[] bytes = header.ToRecord(content.Span, Checksum.Compute(content.Span));
        string? written = await records.WriteAsync(NameOf(place, part), new StoredRecord { Bytes = bytes }, tag);
        if (part < _tags[place].Count)
        {
            _tags[place][part] = written;
        }
        else
        {
            _tags[place].Add(written);
        }
    }

    private Task<GrainState<StoredRecord>> ReadPartAsync(int place, int part) => records.ReadAsync(NameOf(place, part));
}
