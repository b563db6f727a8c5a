namespace RaftOrleans.Core;

/// <content>Writes. One sync is under way at a time, and what comes meanwhile is synced together by the next one (group commit).</content>
internal abstract partial class NodeHost
{
    private long _lastTicket;
    private long _syncedTicket;
    private bool _isSyncing;
    private bool _mustSync;

    /// <summary>The write with the latest snapshot of this node that is not on its way to the disk yet.</summary>
    private StorageWrite? _ownSnapshot;

    /// <summary>The write whose snapshot is on its way.</summary>
    private StorageWrite? _preparing;

    /// <summary>The position of a leader's snapshot; an own snapshot that ends before it is not needed any more.</summary>
    private long _installedTo;

    /// <summary>
    /// Whether snapshots of this node are written beside the log: their entries are on the disk until then, so nothing waits for them. A leader's
    /// snapshot is part of its write, because its entries are not there.
    /// </summary>
    protected abstract bool WritesSnapshotsBeside { get; }

    /// <summary>Whether no sync is in flight and no input waits, so that the node knows all its writes to be complete.</summary>
    public bool IsDiskIdle => !_isSyncing && !_mustSync && _inbox.Count == 0;

    /// <summary>See <see cref="RaftNode.SavePast"/>. It also waits for the snapshot's way to the disk, which no ticket covers.</summary>
    public bool? SavePast(bool waitsForCommit)
    {
        bool? isSaved = null;
        Input("snapshot", (core, now) => isSaved = core.SavePast(waitsForCommit, now));
        return _ownSnapshot is null && _preparing is null && !_isSyncing && !_mustSync ? isSaved : null;
    }

    /// <summary>Hands what the node wants written to the disk.</summary>
    protected void Store(NodeOutput output)
    {
        if (output.Write is not { } write)
        {
            return;
        }

        _lastTicket = write.Ticket;
        if (write.Snapshot is null || !WritesSnapshotsBeside)
        {
            Add(write);
        }
        else if (write.Snapshot == output.Installed)
        {
            _installedTo = write.Snapshot.Last.Index;
            Add(write);
        }
        else
        {
            _ownSnapshot = write;
            PrepareIfIdle();
            Add(write with { Snapshot = null, LogStart = null });
        }
    }

    /// <summary>Writes a snapshot beside the log, and then calls back or <see cref="DiskFailed"/>. It counts with the next sync that has it.</summary>
    protected abstract void Prepare(Snapshot snapshot, Action prepared);

    /// <summary>Begins a sync as soon as none is under way.</summary>
    protected void SyncAgain()
    {
        _mustSync = true;
        SyncIfIdle();
    }

    /// <summary>The disk has made durable all that it had when the sync began.</summary>
    protected void Synced()
    {
        long ticket = duties.ReportsOnlySynced() ? _syncedTicket : _lastTicket;
        _isSyncing = false;
        _isBlocked = false;
        SyncIfIdle();
        HandleInTurn(ticket, static (core, ticket, now) => core.StorageCompleted(ticket, now), new StepCause("synced", TraceEvents.Synced));
        if (WaitsForDisk && _inbox.Count > 0)
        {
            WorkLater();
        }
    }

    /// <summary>A sync has failed. Another one may succeed although this one has lost its data, so the disk gets no more writes.</summary>
    protected void SyncFailed(Exception error)
    {
        if (duties.StopsWhenWriteFails())
        {
            DiskFailed(error);
        }
        else
        {
            Forget();
            Synced();
        }
    }

    /// <summary>The process ends as soon as it learns that its disk has failed.</summary>
    protected void DiskFailed(Exception error)
    {
        _isBlocked = false;
        HandleInTurn(error, static (_, error, _) => throw new DiskFailedException(error), new StepCause("disk failed", TraceEvents.Disk));
    }

    /// <summary>Gives the disk a change. It need not be durable before the next <see cref="Sync"/> has ended.</summary>
    protected abstract void Write(StorageWrite write);

    /// <summary>Makes durable what the disk was given, and then calls <see cref="Synced"/> or <see cref="SyncFailed"/>.</summary>
    protected abstract void Sync();

    /// <summary>What a failed sync was to write is taken for written.</summary>
    protected virtual void Forget()
    {
    }

    /// <summary>Adds a change of the disk to those of the next sync.</summary>
    private void Add(StorageWrite write)
    {
        Write(write);
        SyncAgain();
    }

    private void PrepareIfIdle()
    {
        if (_ownSnapshot is { Snapshot: { } snapshot } write && _preparing is null)
        {
            _ownSnapshot = null;
            _preparing = write;
            Gate.Pass(WorkKinds.Store, snapshot, own => Prepare(own, OnPrepared));
        }
    }

    private void OnPrepared()
    {
        StorageWrite write = _preparing!;
        _preparing = null;
        if (write.Snapshot!.Last.Index > _installedTo)
        {
            Add(new StorageWrite(_lastTicket, null, write.Snapshot, write.LogStart, 0, []));
        }

        PrepareIfIdle();
    }

    private void SyncIfIdle()
    {
        if (_mustSync && !_isSyncing && Core is not null)
        {
            _mustSync = false;
            _isSyncing = true;
            _syncedTicket = _lastTicket;
            _isBlocked = WaitsForDisk;
            Sync();
        }
    }

    private void ForgetWrites()
    {
        _mustSync = false;
        _isSyncing = false;
        _isBlocked = false;
        _ownSnapshot = null;
        _preparing = null;
        _installedTo = 0;
    }
}

/// <summary>Thrown where a process learns that its disk has failed a write.</summary>
internal sealed class DiskFailedException(Exception cause) : Exception(cause.Message, cause);
