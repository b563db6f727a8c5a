namespace RaftOrleans.Grains;

/// <summary>The records <c>raft-segment-0</c>, <c>raft-segment-1</c>, ... of a node. Knows nothing of which of them count.</summary>
internal sealed class StoredSegments(StoredRecords records)
{
    private const int RecordsAtOnce = 16;

    /// <summary>Reads some neighbouring records, whether they exist or not; no more than are read at once.</summary>
    /// <param name="end">Number after the last that is wanted.</param>
    public Task<GrainState<StoredRecord>[]> ReadSomeAsync(int first, int end) =>
        Task.WhenAll(Enumerable.Range(first, Math.Min(RecordsAtOnce, end - first)).Select(ReadAsync));

    public Task<GrainState<StoredRecord>> ReadAsync(int number) => records.ReadAsync(NameOf(number));

    public Task<string?> WriteAsync(int number, StoredRecord record, string? tag) => records.WriteAsync(NameOf(number), record, tag);

    public Task DeleteAsync(int number, string? tag) => records.DeleteAsync(NameOf(number), tag);

    /// <summary>Removes records, from the last down, some at a time.</summary>
    /// <param name="tags">ETag of each, by number.</param>
    public async Task DeleteAsync(SortedDictionary<int, string?> tags)
    {
        foreach (KeyValuePair<int, string?>[] some in tags.Reverse().Chunk(RecordsAtOnce))
        {
            await Task.WhenAll(some.Select(segment => DeleteAsync(segment.Key, segment.Value)));
        }
    }

    /// <summary>Learns of the records that stand before and after those of a head, without a gap.</summary>
    /// <param name="first">Number of the head's first.</param>
    /// <param name="end">Number after the head's last.</param>
    /// <param name="tags">Gets the ETag of each.</param>
    public async Task FindLeftoversAsync(int first, int end, SortedDictionary<int, string?> tags)
    {
        for (int number = end; await ReadAsync(number) is var leftover && StoredRecords.Holds(leftover); number++)
        {
            tags[number] = leftover.ETag;
        }

        for (int number = first - 1; number >= 0 && await ReadAsync(number) is var leftover && StoredRecords.Holds(leftover); number--)
        {
            tags[number] = leftover.ETag;
        }
    }

    /// <summary>Learns of all records in a range, which may have gaps, and of those that stand before and after it.</summary>
    /// <returns>ETag of each, by number.</returns>
    public async Task<SortedDictionary<int, string?>> FindAsync(int first, int end)
    {
        SortedDictionary<int, string?> tags = [];
        int number = first;
        while (number < end)
        {
            foreach (GrainState<StoredRecord> segment in await ReadSomeAsync(number, end))
            {
                if (StoredRecords.Holds(segment))
                {
                    tags[number] = segment.ETag;
                }

                number++;
            }
        }

        await FindLeftoversAsync(first, end, tags);
        return tags;
    }

    /// <summary>The entries of a record that should exist.</summary>
    /// <param name="segment">The record.</param>
    /// <param name="firstIndex">Index that its first entry must have, where that is known.</param>
    /// <exception cref="StorageDamagedException">It is missing, or something else.</exception>
    public static List<LogEntry> EntriesOf(GrainState<StoredRecord> segment, int number, long? firstIndex)
    {
        string name = NameOf(number);
        if (!StoredRecords.Holds(segment))
        {
            throw new StorageDamagedException($"record '{name}' is missing");
        }

        StoredRecord record = segment.State!;
        StoredRecordHeader header = StoredRecordHeader.Read(record.Bytes, StoredRecordKind.Segment, name);
        return header.Number == number && header.FirstIndex == (firstIndex ?? header.FirstIndex) && header.Count > 0
            ? StoredEntries.Read(header, record.Bytes, name)
            : throw new StorageDamagedException(
                $"record '{name}' holds segment {header.Number} from index {header.FirstIndex} on, not {number} from {firstIndex} on");
    }

    private static string NameOf(int number) => $"raft-segment-{number}";
}

/// <summary>How large a part of the log one record holds.</summary>
/// <param name="Entries">Most entries; 1 or more.</param>
/// <param name="Bytes">Most bytes of commands and their headers, but one entry always fits; 1 or more.</param>
internal readonly record struct SegmentLimits(int Entries, int Bytes)
{
    /// <summary>The bytes that an entry counts besides its command.</summary>
    public const int EntryOverhead = 16;

    /// <summary>
    /// The size from which the end of the log is sealed at once. Each write repeats all entries that are not sealed, so small segments pay where a
    /// further record costs no round trip.
    /// </summary>
    public int EnoughBytes { get; init; } = int.MaxValue;

    public static SegmentLimits Of(RaftGrainsOptions options) => new(options.SegmentEntries, options.SegmentBytes)
    {
        EnoughBytes = options.StorageProvider == RaftGrainsOptions.MemoryProvider ? 1 << 10 : int.MaxValue,
    };

    /// <summary>How many of these entries may be added.</summary>
    /// <param name="count">Entries that are there.</param>
    /// <param name="bytes">Bytes that are there.</param>
    /// <param name="run">Entries that wait.</param>
    public int Room(int count, int bytes, ReadOnlySpan<Consensus.LogEntry> run)
    {
        int taken = 0;
        long size = bytes;
        while (taken < run.Length && count + taken < Entries)
        {
            size += run[taken].Command.Length + EntryOverhead;
            if (size > Bytes && count + taken > 0)
            {
                break;
            }

            taken++;
        }

        return taken;
    }
}
