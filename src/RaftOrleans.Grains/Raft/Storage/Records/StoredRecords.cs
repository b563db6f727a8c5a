using System.Buffers.Binary;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>The records of one owner, as a grain storage provider keeps them.</summary>
/// <remarks>Many providers keep a cleared record, empty and with an ETag for the next write. So only content counts.</remarks>
internal sealed class StoredRecords(IGrainStorage provider, GrainId owner)
{
    private bool _keepsCleared;

    /// <summary>Whether a record that was read or written holds something.</summary>
    public static bool Holds(IGrainState<StoredRecord> record) => record.State is { Bytes.Length: > 0 };

    public async Task<GrainState<StoredRecord>> ReadAsync(string name)
    {
        GrainState<StoredRecord> record = new(new StoredRecord());
        await provider.ReadStateAsync(name, owner, record);
        return record;
    }

    /// <param name="tag">ETag of the record that it replaces, or null where there is none that holds something.</param>
    /// <exception cref="InconsistentStateException">Another record is there.</exception>
    public async Task<string?> WriteAsync(string name, StoredRecord record, string? tag)
    {
        if (tag is not null || _keepsCleared)
        {
            return await ReplaceAsync(name, record, tag ?? await ReadTagOfClearedAsync(name));
        }

        try
        {
            return await ReplaceAsync(name, record, null);
        }
        catch (InconsistentStateException) when (!_keepsCleared)
        {
            if (await ReadTagOfClearedAsync(name) is not { } cleared)
            {
                throw;
            }

            _keepsCleared = true;
            return await ReplaceAsync(name, record, cleared);
        }
    }

    public Task DeleteAsync(string name, string? tag) =>
        provider.ClearStateAsync(name, owner, new GrainState<StoredRecord>(new StoredRecord(), tag) { RecordExists = true });

    private async Task<string?> ReplaceAsync(string name, StoredRecord record, string? tag)
    {
        GrainState<StoredRecord> state = new(record, tag) { RecordExists = tag is not null };
        await provider.WriteStateAsync(name, owner, state);
        return state.ETag;
    }

    /// <summary>ETag of a record that was cleared; null where there is none, or where it holds something again.</summary>
    private async Task<string?> ReadTagOfClearedAsync(string name) =>
        await ReadAsync(name) is var found && Holds(found) ? null : found.ETag;
}

/// <summary>What a grain storage provider keeps under one name: bytes in this project's own format.</summary>
/// <remarks>Bytes, so that every provider stores the same, and checksums detect damage. A provider may keep the array.</remarks>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.StoredRecord")]
internal sealed class StoredRecord
{
    /// <summary>The bytes; empty for a record that was never written.</summary>
    [Id(0)]
    public byte[] Bytes { get; set; } = [];
}

/// <summary>The fixed part of a <see cref="StoredRecord"/>, before what it carries; little-endian.</summary>
/// <param name="Incarnation">Which opening of the disk wrote it.</param>
/// <param name="Number">In a head: the number of the next segment. In a segment or a part of a snapshot: its own number, from 0.</param>
/// <param name="FirstIndex">Index of the first entry of the record; of the next one where it has none.</param>
internal readonly record struct StoredRecordHeader(StoredRecordKind Kind, long Incarnation, int Number, long FirstIndex, int Count)
{
    public const int Size = ChecksumOffset + Checksum.Size;

    private const byte Format = 2;
    private const int ChecksumOffset = 79;

    /// <summary>In a head: term and vote.</summary>
    public HardState HardState { get; init; }

    /// <summary>In a head: number of the first segment that counts. Those before it are left over.</summary>
    public int FirstSegment { get; init; }

    /// <summary>In a head: the last entry that was removed at the front of the log.</summary>
    public LogPosition LogBase { get; init; }

    /// <summary>In a head: which of the two places the snapshot is in.</summary>
    public byte SnapshotPlace { get; init; }

    /// <summary>In a head: how many parts the snapshot has; 0 where there is none.</summary>
    public int SnapshotParts { get; init; }

    /// <summary>In a head: whether the disk is being cleared; then it holds nothing any more.</summary>
    public bool IsCleared { get; init; }

    /// <summary>In a head: which member owns the disk, as how often its server has lost one; null from an earlier version.</summary>
    public int? Owner { get; init; }

    /// <param name="content">Its content: encoded entries, or a part of a snapshot.</param>
    public byte[] ToRecord(ReadOnlySpan<byte> content, uint contentChecksum)
    {
        byte[] record = GC.AllocateUninitializedArray<byte>(Size + content.Length);
        Span<byte> span = record;
        span[0] = Format;
        span[1] = (byte)Kind;
        BinaryPrimitives.WriteInt64LittleEndian(span[2..], Incarnation);
        BinaryPrimitives.WriteInt64LittleEndian(span[10..], HardState.Term);
        BinaryPrimitives.WriteInt32LittleEndian(span[18..], HardState.VotedFor.Number);
        BinaryPrimitives.WriteInt32LittleEndian(span[22..], HardState.VotedFor.Incarnation);
        BinaryPrimitives.WriteInt32LittleEndian(span[26..], FirstSegment);
        BinaryPrimitives.WriteInt32LittleEndian(span[30..], Number);
        BinaryPrimitives.WriteInt64LittleEndian(span[34..], FirstIndex);
        BinaryPrimitives.WriteInt32LittleEndian(span[42..], Count);
        BinaryPrimitives.WriteInt64LittleEndian(span[46..], LogBase.Index);
        BinaryPrimitives.WriteInt64LittleEndian(span[54..], LogBase.Term);
        BinaryPrimitives.WriteInt32LittleEndian(span[62..], SnapshotParts);
        span[66] = SnapshotPlace;
        span[67] = IsCleared ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteInt32LittleEndian(span[68..], Owner + 1 ?? 0);
        span[72..ChecksumOffset].Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(span[ChecksumOffset..], Checksum.Append(contentChecksum, span[..ChecksumOffset]));
        content.CopyTo(span[Size..]);
        return record;
    }

    /// <exception cref="StorageDamagedException">It is something else, or not what was written.</exception>
    public static StoredRecordHeader Read(ReadOnlySpan<byte> record, StoredRecordKind kind, string name)
    {
        if (record.Length < Size || record[0] != Format || record[1] != (byte)kind)
        {
            throw new StorageDamagedException($"record '{name}' of {record.Length} bytes is not a {kind} of format {Format}");
        }

        uint checksum = Checksum.Append(Checksum.Compute(record[Size..]), record[..ChecksumOffset]);
        if (checksum != BinaryPrimitives.ReadUInt32LittleEndian(record[ChecksumOffset..]))
        {
            throw new StorageDamagedException($"the checksum of record '{name}' does not match its {record.Length} bytes");
        }

        return new StoredRecordHeader(
            kind,
            BinaryPrimitives.ReadInt64LittleEndian(record[2..]),
            BinaryPrimitives.ReadInt32LittleEndian(record[30..]),
            BinaryPrimitives.ReadInt64LittleEndian(record[34..]),
            BinaryPrimitives.ReadInt32LittleEndian(record[42..]))
        {
            HardState = new HardState(
                BinaryPrimitives.ReadInt64LittleEndian(record[10..]),
                new NodeId(BinaryPrimitives.ReadInt32LittleEndian(record[18..]), BinaryPrimitives.ReadInt32LittleEndian(record[22..]))),
            FirstSegment = BinaryPrimitives.ReadInt32LittleEndian(record[26..]),
            LogBase = new LogPosition(
                BinaryPrimitives.ReadInt64LittleEndian(record[46..]), BinaryPrimitives.ReadInt64LittleEndian(record[54..])),
            SnapshotParts = BinaryPrimitives.ReadInt32LittleEndian(record[62..]),
            SnapshotPlace = record[66],
            IsCleared = record[67] != 0,
            Owner = BinaryPrimitives.ReadInt32LittleEndian(record[68..]) is var owner and > 0 ? owner - 1 : null,
        };
    }
}

internal enum StoredRecordKind : byte
{
    /// <summary>The one record that says what the others mean, with the end of the log in it.</summary>
    Head = (byte)'H',

    Snapshot = (byte)'P',

    /// <summary>A part of the log that is not written any more.</summary>
    Segment = (byte)'S',
}
