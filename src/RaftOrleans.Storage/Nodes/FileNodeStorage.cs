using System.Runtime.CompilerServices;

namespace RaftOrleans.Storage;

/// <summary>A node's disk as a stream of a write-ahead log.</summary>
/// <param name="stream">The stream's name; 1 to 255 bytes of UTF-8.</param>
/// <param name="owner">The node's <see cref="NodeId.Incarnation"/>. Data of earlier ones is set aside, of a later one refused.</param>
public sealed class FileNodeStorage(WriteAheadLog log, string stream, int owner = 0) : INodeStorage
{
    private long _claim;
    private bool _isUncertain;

    /// <summary>The last entry of the snapshot that the stream refers to.</summary>
    private volatile StrongBox<LogPosition>? _stored;

    /// <summary>Snapshots that are written, or being written, and that no change refers to yet.</summary>
    private readonly List<(Snapshot Snapshot, Task<SnapshotReference> Reference)> _prepared = [];

    /// <inheritdoc/>
    public long Incarnation { get; private set; }

    /// <summary>The life of the node's group; see <see cref="Coverage"/>. A disk gets it once it has opened without damage.</summary>
    internal long Life { get; init; }

    /// <summary>Gives the node's latest snapshot on any thread, so that a damaged file can be written anew.</summary>
    internal Func<Snapshot?>? LatestSnapshot { get; set; }

    /// <summary>Where the node's documents go; null if they stay in memory.</summary>
    internal StateHome? Home { get; init; }

    /// <summary>Is told the bytes of a state that is about to move to the other engine, which takes a while.</summary>
    internal Action<long>? Moving { get; init; }

    /// <summary>Is told the new name of a disk that is kept instead of deleted, on the thread of the log.</summary>
    internal Action<string>? Kept { get; init; }

    /// <inheritdoc/>
    public async Task<PersistentState> OpenAsync()
    {
        long claim = log.NewClaim();
        (StreamHead head, IReadOnlyList<LogEntry> entries) = await log.AskAsync(files => Take(files, claim));
        await log.DeleteUnclaimedSnapshotsAsync(stream, 0, claim - 1);
        _claim = claim;
        _isUncertain = false;
        Incarnation = head.Incarnation;
        PersistentState disk = new(head.HardState, null, head.LogBase, entries);
        (PersistentState state, StorageWrite? move) = head.Snapshot is { } file
            ? await log.ReadSnapshotAsync(file, isLazy: Home is { IsOpen: true }, snapshot => log.Stores.Open(disk with { Snapshot = snapshot }, Home))
            : (disk, null);
        _stored = state.Snapshot is null ? null : new(state.Snapshot.Last);
        if (head.Life != Life && Life != Coverage.UnknownLife)
        {
            await log.AskAsync(files =>
            {
                files.Stage(new StreamChange(stream, MineOf(files).Head with { Life = Life }));
                return true;
            });
        }

        if (move is null)
        {
            return state;
        }

        Moving?.Invoke(move.Snapshot!.EstimatedBytes);
        StorageBatch batch = new();
        batch.Add(move);
        await WriteAsync(batch);
        return await OpenAsync();
    }

    /// <inheritdoc/>
    public async Task WriteAsync(StorageBatch batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        if (_isUncertain || Incarnation == 0)
        {
            throw new InvalidOperationException($"the disk of {stream} is not open, or a change of it is in progress or has failed");
        }

        _isUncertain = true;
        Snapshot? snapshot = batch.Snapshot;
        SnapshotReference? written = null;
        if (snapshot is not null)
        {
            written = await PreparedAsync(snapshot);
            log.ClaimSnapshot(written.Value);
        }

        await log.AskAsync(files =>
        {
            files.Stage(StreamChange.Of(stream, MineOf(files).Head, batch, written));
            _stored = snapshot is null ? _stored : new(snapshot.Last);
            return true;
        });
        if (snapshot is not null && _prepared.RemoveAll(one => one.Snapshot.Last.Index <= snapshot.Last.Index) > 0 && _prepared.Count == 0)
        {
            // No change will refer to the earlier ones.
            await log.DeleteUnclaimedSnapshotsAsync(stream, _claim, _claim);
        }

        _isUncertain = false;
    }

    /// <inheritdoc/>
    public Task PrepareAsync(Snapshot snapshot) => PreparedAsync(snapshot);

    /// <inheritdoc/>
    public Task<(HardState HardState, long LastIndex)> PeekAsync() => log.AskAsync(files =>
        Find(files) is { } state ? (state.Head.HardState, state.Head.LastIndex) : default);

    /// <inheritdoc/>
    public Task<PersistentState> ReadAsync() => ReadAsync(Find);

    /// <inheritdoc/>
    public Task ClearAsync() => ClearAsync(int.MaxValue);

    /// <summary>Removes the disks of the members up to <paramref name="lastOwner"/>, with those that are set aside.</summary>
    /// <inheritdoc cref="FormerDisks.Drop" path="/param"/>
    internal Task ClearAsync(int lastOwner, CopyHistory? successor = null) => log.AskAsync(files =>
    {
        foreach (StreamState disk in FormerDisks.Of(files, stream).Where(disk => disk.Head.Owner <= lastOwner))
        {
            Report(FormerDisks.Drop(files, disk, successor));
        }

        return true;
    });

    /// <summary>Removes the disks of lives that a command has deleted, and leaves all others as they are.</summary>
    internal Task ClearLivesAsync(long[] deleted) => log.AskAsync(files =>
    {
        foreach (StreamState disk in FormerDisks.Of(files, stream).Where(disk => deleted.Contains(disk.Head.Life)))
        {
            Report(FormerDisks.Drop(files, disk, CopyHistory.AllOf(disk.Head.Life)));
        }

        return true;
    });

    /// <summary>Frees the name of the node from a disk of another life.</summary>
    internal Task KeepOtherLifeAsync() => log.AskAsync(files =>
    {
        Report(Find(files) is { } disk && disk.Head.Life != Life ? FormerDisks.Drop(files, disk, CopyHistory.AllOf(Life)) : null);
        return true;
    });

    /// <summary>The life that the disk belongs to; null if this member has never opened it.</summary>
    internal Task<long?> FindLifeAsync() => log.AskAsync(files => Find(files)?.Head.Life);

    /// <summary>Reads the disk without its snapshot, which may be damaged.</summary>
    internal Task<PersistentState> ReadLogAsync() => log.AskAsync(files =>
    {
        StreamState state = ExistingOf(files);
        return new PersistentState(state.Head.HardState, null, state.Head.LogBase, state.Entries());
    });

    /// <summary>Opens the disk without its snapshot, for a write that replaces that.</summary>
    internal Task<PersistentState> OpenLogAsync() => log.AskAsync(files =>
    {
        _ = ExistingOf(files);
        (StreamHead head, IReadOnlyList<LogEntry> entries) = Take(files, _claim = log.NewClaim());
        (_isUncertain, Incarnation) = (false, head.Incarnation);
        return new PersistentState(head.HardState, null, head.LogBase, entries);
    });

    /// <summary>Reads the disk of this very member, also if a later one has set it aside.</summary>
    internal Task<PersistentState> ReadOwnAsync() => ReadAsync(files => Array.Find(FormerDisks.Of(files, stream), disk => disk.Head.Owner == owner));

    /// <summary>The stored snapshot from the node's memory; null if the node does not run or has a newer one, which it is about to store.</summary>
    internal Snapshot? CopyOfStoredSnapshot() => LatestSnapshot?.Invoke() is { } latest && latest.Last == _stored?.Value ? latest : null;

    /// <summary>The stream; null if only an earlier member has used it.</summary>
    private StreamState? Find(SegmentedLog files) => files.Find(stream) is { } state && state.Head.Owner >= owner ? state : null;

    private void Report(string? kept)
    {
        if (kept is not null)
        {
            Kept?.Invoke(kept);
        }
    }

    private StreamState ExistingOf(SegmentedLog files) =>
        files.Find(stream) is { Head.Snapshot: not null } state && state.Head.Owner == owner
            ? state
            : throw new StorageTakenException($"the disk of {stream} has no snapshot of this member");

    private async Task<PersistentState> ReadAsync(Func<SegmentedLog, StreamState?> find)
    {
        (StreamHead head, IReadOnlyList<LogEntry> entries) = await log.AskAsync(files =>
            find(files) is { } state ? (state.Head, state.Entries()) : (default, []));
        PersistentState disk = new(head.HardState, null, head.LogBase, entries);
        return head.Snapshot is { } file ? await log.ReadSnapshotAsync(file, isLazy: false, snapshot => log.Stores.Read(disk with { Snapshot = snapshot })) : disk;
    }

    private Task<SnapshotReference> PreparedAsync(Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        if (_prepared.Find(prepared => prepared.Snapshot == snapshot).Reference is { } known)
        {
            return known;
        }

        // Neither the thread that writes the log, on which others wait, nor the caller should do this.
        Task<SnapshotReference> reference = log.WriteSnapshotAsync(new CopyLabel(stream, Life), _claim, snapshot, Home);
        _prepared.Add((snapshot, reference));
        return reference;
    }

    private (StreamHead Head, IReadOnlyList<LogEntry> Entries) Take(SegmentedLog files, long claim)
    {
        StreamState? state = files.Find(stream);
        if (state?.Head.Owner > owner)
        {
            throw new StorageTakenException($"the disk of {stream} belongs to a later member of the same server");
        }

        long incarnation = (state?.Head.Incarnation ?? 0) + 1;
        if (state?.Head.Owner == owner)
        {
            files.Stage(new StreamChange(stream, state.Head with { Incarnation = incarnation }));
        }
        else
        {
            if (state is not null)
            {
                Report(FormerDisks.SetAside(files, state));
            }

            files.Stage(new StreamChange(stream, new StreamHead(incarnation, owner, default, default, 0, null, Life)) { IsWhole = true });
            state = files.Find(stream)!;
        }

        (state.Claim, state.Owner) = (claim, this);
        return (state.Head, state.Entries());
    }

    private StreamState MineOf(SegmentedLog files) => files.Find(stream) switch
    {
        { } state when state.Claim == _claim => state,
        { Claim: 0 } => throw new StorageFailedException($"the log has failed and was read again since {stream} was opened"),
        _ => throw new StorageTakenException($"another owner has opened or cleared the disk of {stream} since opening {Incarnation}"),
    };
}
