using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>A node's disk as records of a grain storage provider, none of which grows with the log.</summary>
/// <remarks>
/// <para>The record <c>raft-head</c> holds incarnation, term, vote, where the snapshot is, which sealed segments count, and the tail: the
/// entries after the last sealed segment. The segments hold the entries before it. Every change of the disk ends in one write of the
/// head, which is the commit point: term, vote and log change together or not at all, and what the head does not refer to does not
/// exist. A tail that is full becomes a segment first, and is then missing from the head that follows.</para>
/// <para>The fence: opening writes the head with a higher incarnation. All writes name the ETag of the record they replace, so after that
/// an earlier opener of the disk cannot write the head any more. Segments are fenced in the same way, because a late write could
/// replace one that the new owner has sealed: every ETag is learned once, after the fence, and a mismatch means that the disk is lost.
/// All that a late write can do is to leave a segment behind whose number the new owner has used and removed already.
/// A segment that the head on the disk refers to is never written, so a crash at any point leaves that head and all it means.</para>
/// <para>What a snapshot stands for goes from the front: the head names the first segment that counts, and segments before it are deleted
/// after that head is on the disk. A new log continues with unused segment numbers. The snapshot itself is in
/// records of its own (<see cref="StoredSnapshot"/>).</para>
/// <para>A truncation into a sealed segment takes what stays of it back into the tail. Its number, and those after it, may be used again
/// only when a head without them is on the disk, that is, by the next change.</para>
/// <para>The head also says whose the disk is: a server that has lost its disk is another member from then on (<see cref="NodeId"/>). What
/// an earlier member has left, because its disk could not be cleared in time, is cleared when the next one opens it; and a member never opens
/// the disk of a later one.</para>
/// <para>A provider may do all its work on the caller's thread. So only small changes run there, and all else as <see cref="BackgroundWork"/>.</para>
/// </remarks>
/// <param name="owner">Which member the node is: its <see cref="NodeId.Incarnation"/>.</param>
internal sealed partial class GrainNodeStorage(IGrainStorage provider, GrainId node, SegmentLimits limits, int owner = 0) : INodeStorage
{
    public const string HeadName = "raft-head";
    private static readonly StoredRecordHeader Empty = new(StoredRecordKind.Head, 0, 0, FirstIndex: 1, 0);

    private readonly GrainState<StoredRecord> _head = new(new StoredRecord());
    private readonly StoredEntries _tail = new();
    private readonly StoredSegments _segments = new(new StoredRecords(provider, node));
    private readonly StoredSnapshot _snapshot = new(new StoredRecords(provider, node), Math.Max(limits.Bytes, StoredSnapshot.MinPartBytes));

    /// <summary>First index of each sealed segment that counts.</summary>
    private readonly List<long> _sealed = [];

    /// <summary>ETag of each segment record that exists, by number; some may be left over, with no head that refers to them.</summary>
    private readonly SortedDictionary<int, string?> _segmentTags = [];

    private HardState _hardState;
    private LogPosition _logBase;
    private int _firstSegment;

    /// <summary>Whether the tail may hold more than belongs there, because a truncation into a segment forbade to seal.</summary>
    private bool _isOverfull;

    /// <summary>Whether a change is under way or has failed: then the disk may differ from the state in memory.</summary>
    private bool _isUncertain;

    public long Incarnation { get; private set; }

    /// <summary>A faster way to write the head than the provider, or null.</summary>
    public LocalHead? LocalHead { get; init; }

    private SegmentLimits Limits => LocalHead is { IsHere: true } ? LocalHead.Limits : limits;

    private int NextSegment => _firstSegment + _sealed.Count;

    public Task<PersistentState> OpenAsync() => BackgroundWork.RunAsync(0, () => LoadAsync(mustOwn: true));

    public Task<PersistentState> ReadAsync() => BackgroundWork.RunAsync(0, () => LoadAsync(mustOwn: false));

    public Task WriteAsync(StorageBatch batch)
    {
        // Most writes add a few entries to the tail. In memory, the asynchronous steps would cost more than that.
        if (_isUncertain || _isOverfull || LocalHead is not { IsHere: true }
            || batch is not { HardState: null, Snapshot: null, ResetTo: null, DropTo: null, TruncateFrom: 0, Entries: [var run] }
            || Limits.Room(_tail.Count, _tail.Bytes, run.Span) < run.Length)
        {
            return ChangeAsync(batch);
        }

        _tail.Append(run.Span);
        return LocalHead.TryExtend(_head, _tail.Entries) ? Task.CompletedTask : ChangeAsync(new StorageBatch());
    }

    private Task ChangeAsync(StorageBatch batch)
    {
        if (_isUncertain)
        {
            return Task.FromException(new InvalidOperationException($"a change of the disk of {node} is in progress or has failed"));
        }

        _isUncertain = true;
        if (batch.Snapshot is { } snapshot)
        {
            return ChangeWithSnapshotAsync(batch, snapshot);
        }

        // A full tail is encoded when it is sealed.
        long bytes = _tail.Bytes + BytesOf(batch);
        return bytes >= BackgroundWork.LargeBytes || batch.DropTo is not null ? ChangeInBackgroundAsync(batch, bytes) : ChangeLogAsync(batch);
    }

    /// <summary>This and the next are separate methods, so that their closures are not allocated for every write.</summary>
    private Task ChangeWithSnapshotAsync(StorageBatch batch, Snapshot snapshot) => _snapshot.WriteAsync(snapshot, Incarnation, () => ChangeLogAsync(batch));

    private Task ChangeInBackgroundAsync(StorageBatch batch, long bytes) => BackgroundWork.RunAsync(bytes, () => ChangeLogAsync(batch));

    private static long BytesOf(StorageBatch batch)
    {
        long bytes = 0;
        for (int run = 0; run < batch.Entries.Count; run++)
        {
            foreach (LogEntry entry in batch.Entries[run].Span)
            {
                bytes += entry.Command.Length + SegmentLimits.EntryOverhead;
            }
        }

        return bytes;
    }

    private async Task ChangeLogAsync(StorageBatch batch)
    {
        _hardState = batch.HardState ?? _hardState;
        bool maySeal = true;
        if (batch.ResetTo is { } start)
        {
            Reset(start);
        }

        if (batch.TruncateFrom != 0 && batch.TruncateFrom < _tail.NextIndex)
        {
            maySeal = batch.TruncateFrom >= _tail.FirstIndex;
            await TruncateAsync(batch.TruncateFrom);
        }

        if (maySeal && _isOverfull)
        {
            ReadOnlyMemory<LogEntry> entries = _tail.Entries;
            _tail.Reset(_tail.FirstIndex);
            await AppendAsync(entries, maySeal: true);
        }

        _isOverfull = !maySeal;
        for (int run = 0; run < batch.Entries.Count; run++)
        {
            await AppendAsync(batch.Entries[run], maySeal);
        }

        if (maySeal && _tail.Bytes >= Limits.EnoughBytes)
        {
            await SealAsync();
        }

        if (batch.DropTo is { } position)
        {
            DropTo(position);
        }

        await WriteHeadAsync();
        if (batch.DropTo is not null)
        {
            await DeleteLeftoverSegmentsAsync();
        }

        _isUncertain = false;
    }

    public Task PrepareAsync(Snapshot snapshot) => _snapshot.PrepareAsync(snapshot, Incarnation);

    public async Task<(HardState HardState, long LastIndex)> PeekAsync()
    {
        GrainState<StoredRecord> head = new(new StoredRecord());
        await provider.ReadStateAsync(HeadName, node, head);
        StoredRecordHeader header = HeaderOf(head);
        return HoldsNothing(header) ? default : (header.HardState, header.FirstIndex + header.Count - 1);
    }

    private static StoredRecordHeader HeaderOf(GrainState<StoredRecord> head) =>
        StoredRecords.Holds(head)
            ? StoredRecordHeader.Read(head.State!.Bytes, StoredRecordKind.Head, HeadName)
            : Empty;

    private async Task<PersistentState> LoadAsync(bool mustOwn)
    {
        await provider.ReadStateAsync(HeadName, node, _head);
        LocalHead?.Forget();
        StoredRecordHeader header = HeaderOf(_head);
        Incarnation = header.Incarnation;
        if (mustOwn && header.Owner > owner)
        {
            throw new InconsistentStateException(
                $"the disk of {node} belongs to a later member of the same server", $"{header.Owner}", $"{owner}");
        }

        if (HoldsNothing(header))
        {
            // Leftover segments are deleted first, where that is allowed. Their numbers are not used again.
            header = mustOwn ? await ClearAsync(_head, header) : header;
            header = Empty with { Incarnation = header.Incarnation, Number = header.Number, FirstSegment = header.Number };
        }

        List<LogEntry> tail = header.Count > 0 ? StoredEntries.Read(header, _head.State!.Bytes, HeadName) : [];
        _hardState = header.HardState;
        _logBase = header.LogBase;
        _firstSegment = header.FirstSegment;
        _tail.Reset(header.FirstIndex);
        _tail.Append([.. tail]);
        if (mustOwn)
        {
            Incarnation++;
            await WriteHeadAsync(header.Number, header.SnapshotPlace, header.SnapshotParts);
        }

        Snapshot? snapshot = await _snapshot.ReadAsync(header.SnapshotPlace, header.SnapshotParts);
        List<LogEntry> entries = await ReadSegmentsAsync(header.Number, tail.Count > 0 ? tail[0].Index : header.FirstIndex);
        entries.AddRange(tail);
        entries.RemoveRange(0, entries.FindIndex(entry => entry.Index > _logBase.Index) is var kept and >= 0 ? kept : entries.Count);
        if (_logBase.Index + entries.Count + 1 != _tail.NextIndex || (entries.Count > 0 && entries[0].Index != _logBase.Index + 1))
        {
            throw new StorageDamagedException($"the log should continue after {_logBase}, but its entries do not");
        }

        return new PersistentState(_hardState, snapshot, _logBase, entries);
    }

    private async Task AppendAsync(ReadOnlyMemory<LogEntry> run, bool maySeal)
    {
        while (!run.IsEmpty)
        {
            int room = maySeal ? Limits.Room(_tail.Count, _tail.Bytes, run.Span) : run.Length;
            if (room == 0)
            {
                await SealAsync();
                continue;
            }

            _tail.Append(run.Span[..room]);
            run = run[room..];
        }
    }

    private async Task SealAsync()
    {
        int number = NextSegment;
        StoredRecord segment = _tail.ToRecord(new StoredRecordHeader(StoredRecordKind.Segment, Incarnation, number, 0, 0));
        _segmentTags[number] = await _segments.WriteAsync(number, segment, _segmentTags.GetValueOrDefault(number));
        _sealed.Add(_tail.FirstIndex);
        _tail.Reset(_tail.NextIndex);
    }

    private async Task TruncateAsync(long from)
    {
        if (from >= _tail.FirstIndex)
        {
            _tail.TruncateFrom(from);
            return;
        }

        int place = _sealed.Count - 1;
        while (_sealed[place] > from)
        {
            place--;
        }

        long first = _sealed[place];
        int number = _firstSegment + place;
        _sealed.RemoveRange(place, _sealed.Count - place);
        _tail.Reset(first);
        if (from > first)
        {
            GrainState<StoredRecord> segment = await _segments.ReadAsync(number);
            if (segment.ETag != _segmentTags[number])
            {
                throw new InconsistentStateException(
                    $"segment {number} of {node} was written by another activation", segment.ETag ?? "none", _segmentTags[number] ?? "none");
            }

            List<LogEntry> entries = StoredSegments.EntriesOf(segment, number, first);
            _tail.Append([.. entries.Take((int)(from - first))]);
        }
    }

    /// <summary>The log begins anew. Segments that the head on the disk refers to must not be written, so numbers go on.</summary>
    private void Reset(LogPosition start)
    {
        _firstSegment = _segmentTags.Count == 0 ? NextSegment : Math.Max(NextSegment, _segmentTags.Keys.Last() + 1);
        _sealed.Clear();
        _tail.Reset(start.Index + 1);
        _logBase = start;
        _isOverfull = false;
    }

    private void DropTo(LogPosition position)
    {
        _logBase = position;
        int dropped = 0;
        while (dropped < _sealed.Count && (dropped + 1 < _sealed.Count ? _sealed[dropped + 1] : _tail.FirstIndex) <= position.Index + 1)
        {
            dropped++;
        }

        _sealed.RemoveRange(0, dropped);
        _firstSegment += dropped;
        if (_sealed.Count == 0)
        {
            _tail.DropTo(position.Index);
        }
    }

    private async Task DeleteLeftoverSegmentsAsync()
    {
        foreach (int number in _segmentTags.Keys.TakeWhile(number => number < _firstSegment).ToArray())
        {
            await _segments.DeleteAsync(number, _segmentTags[number]);
            _segmentTags.Remove(number);
        }
    }

    private Task WriteHeadAsync() => WriteHeadAsync(NextSegment, _snapshot.Place, _snapshot.Parts);

    private Task WriteHeadAsync(int nextSegment, byte snapshotPlace, int snapshotParts)
    {
        StoredRecordHeader header = new(StoredRecordKind.Head, Incarnation, nextSegment, _tail.FirstIndex, _tail.Count)
        {
            HardState = _hardState,
            FirstSegment = _firstSegment,
            LogBase = _logBase,
            SnapshotPlace = snapshotPlace,
            SnapshotParts = snapshotParts,
            Owner = owner,
        };
        if (LocalHead?.TryWrite(_head, header, _tail.Entries) == true)
        {
            return Task.CompletedTask;
        }

        _head.State = _tail.ToRecord(header);
        return provider.WriteStateAsync(HeadName, node, _head);
    }

    private async Task<List<LogEntry>> ReadSegmentsAsync(int end, long tailBegins)
    {
        List<LogEntry> entries = [];
        while (NextSegment < end)
        {
            foreach (GrainState<StoredRecord> segment in await _segments.ReadSomeAsync(NextSegment, end))
            {
                int number = NextSegment;
                List<LogEntry> more = StoredSegments.EntriesOf(segment, number, entries.Count > 0 ? entries[^1].Index + 1 : null);
                _sealed.Add(more[0].Index);
                _segmentTags[number] = segment.ETag;
                entries.AddRange(more);
            }
        }

        if (entries.Count > 0 && entries[^1].Index + 1 != tailBegins)
        {
            throw new StorageDamagedException($"the segments end at index {entries[^1].Index}, the tail begins at {tailBegins}");
        }

        // Segments that no head refers to are there after a truncation, or when a node sealed one and crashed before it wrote the head, and in
        // front where a deletion was cut short.
        await _segments.FindLeftoversAsync(_firstSegment, end, _segmentTags);
        return entries;
    }
}
