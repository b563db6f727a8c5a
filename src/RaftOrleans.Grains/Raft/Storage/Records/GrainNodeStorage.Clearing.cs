namespace RaftOrleans.Grains;

/// <content>Deleting everything, in an order that a crash may interrupt.</content>
internal sealed partial class GrainNodeStorage
{
    public Task ClearAsync() => BackgroundWork.RunAsync(0, ClearAllAsync);

    private async Task ClearAllAsync()
    {
        GrainState<StoredRecord> head = new(new StoredRecord());
        await provider.ReadStateAsync(HeadName, node, head);
        await ClearAsync(head, HeaderOrDamagedOf(head));
        if (StoredRecords.Holds(head))
        {
            await provider.ClearStateAsync(HeadName, node, head);
        }
    }

    /// <summary>Writes an empty head that names what to delete, then deletes it; after a crash the next opening continues.</summary>
    /// <returns>The head that says that there is nothing.</returns>
    private async Task<StoredRecordHeader> ClearAsync(GrainState<StoredRecord> head, StoredRecordHeader header)
    {
        // No other opener can write the head from now on, so only writes under way can still add something.
        header = header with { IsCleared = true, FirstIndex = 1, Count = 0 };
        await WriteClearedAsync(head, header);
        SortedDictionary<int, string?> segments = await _segments.FindAsync(header.FirstSegment, header.Number);
        if (segments.Count > 0 && (segments.Keys.First() < header.FirstSegment || segments.Keys.Last() >= header.Number))
        {
            // An interrupted deletion leaves gaps, and the reader looks behind a gap only if the head says so.
            header = header with
            {
                FirstSegment = Math.Min(header.FirstSegment, segments.Keys.First()),
                Number = Math.Max(header.Number, segments.Keys.Last() + 1),
            };
            await WriteClearedAsync(head, header);
        }

        await _segments.DeleteAsync(segments);
        await _snapshot.ClearAsync();
        return header;
    }

    /// <summary>Whether the disk is being cleared, or should have been.</summary>
    private bool HoldsNothing(StoredRecordHeader header) => header.IsCleared || header.Owner < owner;

    private async Task WriteClearedAsync(GrainState<StoredRecord> head, StoredRecordHeader header)
    {
        if (StoredRecords.Holds(head))
        {
            head.State = new StoredRecord { Bytes = header.ToRecord([], 0) };
            await provider.WriteStateAsync(HeadName, node, head);
        }
    }

    /// <summary>A disk that is damaged can be cleared, too.</summary>
    private static StoredRecordHeader HeaderOrDamagedOf(GrainState<StoredRecord> head)
    {
        try
        {
            return HeaderOf(head);
        }
        catch (StorageDamagedException)
        {
            return Empty;
        }
    }
}
