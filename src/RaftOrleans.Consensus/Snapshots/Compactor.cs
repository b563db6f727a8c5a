namespace RaftOrleans.Consensus;

/// <summary>
/// Decides when a node takes a snapshot, and how much of its log goes with it (paper, section 7; dissertation, chapter 5).
/// </summary>
internal sealed class Compactor(IStateOwner node, LogGrowth growth, StateLender lender, StandbyKeeper standby, SnapshotSender sender)
{
    /// <summary>From this size on, in bytes, a state waits for a longer log before the next snapshot.</summary>
    private const long LargeState = 64 << 20;

    /// <summary>How many times as large as the log since its last snapshot a large state may be when the next one is taken.</summary>
    private const int LargeStatePerLog = 4;

    /// <summary>So many bytes of entries may stay behind a snapshot, however small that is.</summary>
    private const long LeastTrailingBytes = 1 << 20;

    /// <summary>
    /// After a snapshot the next one waits this many times as long as it took, so commands have the state most of the time.
    /// </summary>
    private const int RestPerSnapshot = 3;

    /// <summary>The node applies so many more entries while its last snapshot is being saved.</summary>
    private const int LogsWhileSaving = 2;

    private bool _isWanted; // whether the host has asked for a snapshot
    private bool _isTrimWanted; // whether no entries stay behind that one
    private BackOff _writing; // of attempts to write a snapshot
    private TimeSpan _restUntil; // no snapshot of a lent state is due before

    /// <summary>Lowers <see cref="RaftOptions.SnapshotBytes"/> where memory is short. A quarter of it may trail a snapshot.</summary>
    public long MaxSnapshotBytes { get; set; } = long.MaxValue;

    /// <summary>The snapshot that the host turns into bytes.</summary>
    public SnapshotToTake? Taking { get; private set; }

    /// <summary>Why the node cannot write its state; null if it can.</summary>
    public string? Failure => _writing.Failure;

    /// <summary>Whether entries must wait until the last snapshot is saved. A leader then becomes busy.</summary>
    public bool WaitsForSave => node.State.IsSaving && growth.LogBytes >= LogsWhileSaving * node.Home?.LogBytes;

    /// <summary>Removals take little of the log, and the disk gets their room back only after a snapshot.</summary>
    private bool HasShrunk => node.Snapshot?.Documents is (_, var saved) && node.State.Machine is IHasQuota machine
        && DocumentTotals.HasShrunk(saved.Totals.QuotaBytes, machine.Use.Bytes);

    private PastGuard? Past => node.Copies?.Past;

    public void Want() => _isWanted = true;

    /// <inheritdoc cref="RaftNode.TrimLog"/>
    public bool WantTrim(int leastEntries)
    {
        bool isSmaller = node.State.Machine is DocumentStore and IHasQuota states
            && DocumentTotals.HasShrunk(node.Snapshot?.EstimatedBytes ?? 0, states.Use.Bytes);
        _isTrimWanted = node.IsAsleep && node.Options.SnapshotEntries > 0 && growth.Entries >= leastEntries
            && (isSmaller || IsLogWorthItsState())
            && Array.TrueForAll(node.Peers, peer => node.PresenceOf(peer.Id) == ServerPresence.Present);
        return _isTrimWanted;
    }

    public void NoteInstalled() => _writing = default;

    /// <summary>The standby has failed to take the snapshot, so the serving state takes it.</summary>
    public void TakeAgain() => (Taking, _isWanted) = (null, true);

    /// <param name="took">For how long the work has had an instance of the state.</param>
    public void OnTaken(SnapshotToTake work, TimeSpan took)
    {
        _restUntil = node.Now + (took * RestPerSnapshot);
        OnTaken(work);
    }

    public void OnTaken(SnapshotToTake work)
    {
        Taking = null;
        if (work.Failure is { } error)
        {
            NoteUnwritten(error);
        }
        else if (work.Snapshot.Last.Index > node.SnapshotIndex)
        {
            UseSnapshot(work.Written!, work.CoveredBytes, work.Trailing);
        }
    }

    /// <summary>Takes a snapshot before new entries are applied: then earlier writes contain everything that it replaces.</summary>
    public void TakeSnapshotIfDue()
    {
        // The disk gets the changes since the last snapshot, so it must have that first.
        if (node.State.IsSaving || Past?.Own.IsSettledAt(node.LastApplied) == false)
        {
            return;
        }

        bool isLong = IsLogLong();
        bool isNeeded = _isTrimWanted || _writing.Failure is not null || isLong || Past is { WantsSnapshot: true };
        bool isDue = _isWanted || (isNeeded && !_writing.IsWaiting(node.Now));

        // After a stop, a node that has stopped earlier gets the snapshot, and not the commands that it has missed.
        long trailing = _isTrimWanted || Past?.Own.StopIndex is not null ? 0 : node.Options.SnapshotTrailing;
        _isWanted = _isTrimWanted = false;
        if (!isDue || growth.Entries == 0 || Taking is not null || node.State.Machine is IPreviewsLog { Objection: not null })
        {
            return;
        }

        if (isLong && Past is not null)
        {
            // A busy group may compact its log faster than it compares, and a replay needs a digest after the snapshot.
            node.Copies!.Rounds.ForgetKinds();
        }

        if (standby.Exists)
        {
            Taking = standby.TakeSnapshot(growth.CommandBytes, trailing);
            return;
        }

        if (lender.IsOn && !node.State.IsFreezable)
        {
            Taking = new SnapshotToTake(node.SnapshotAt(node.LastApplied, node.State.Unfrozen()), growth.CommandBytes, trailing);
            lender.Lend(Taking);
            return;
        }

        Snapshot frozen;
        try
        {
            frozen = node.SnapshotAt(node.LastApplied, node.Home is null ? node.State.Freeze() : node.State.Seal());
        }
        catch (Exception error) when (!node.State.IsBuiltIn)
        {
            NoteUnwritten(error);
            return;
        }

        if (node.State.IsBuiltIn || !node.State.IsFreezable)
        {
            UseSnapshot(frozen, growth.CommandBytes, trailing);
            return;
        }

        // The view of an application may throw whenever it is written. So it becomes bytes first, while the log still has its entries.
        Taking = new SnapshotToTake(frozen, growth.CommandBytes, trailing);
        if (node.HasHelpfulHost)
        {
            node.HandOut(Taking);
        }
        else
        {
            Taking.Run();
            OnTaken(Taking);
        }
    }

    private bool IsLogLong()
    {
        bool isLong = (node.Options.SnapshotEntries > 0 && growth.Entries >= node.Options.SnapshotEntries)
            || (node.Options.SnapshotBytes > 0 && growth.CommandBytes >= Math.Min(node.Options.SnapshotBytes, MaxSnapshotBytes));
        return node.Home is { } home
            ? isLong || growth.LogBytes >= home.LogBytes || HasShrunk
            : isLong && IsWorthASnapshot() && !(lender.IsOn && node.Now < _restUntil);
    }

    /// <param name="coveredBytes">Bytes of the commands between the last snapshot and this one.</param>
    private void UseSnapshot(Snapshot snapshot, long coveredBytes, long trailing)
    {
        standby.StateBytes = snapshot.EstimatedBytes;
        _writing = default;
        growth.CommandBytes -= coveredBytes;
        node.UseSnapshot(snapshot);
        Compact(trailing);
    }

    private void NoteUnwritten(Exception error)
    {
        _writing = _writing.After($"its snapshot cannot be written, so its log grows: {MachineFailures.Describe(error)}", node.Now);
        node.Trace(TraceKind.SnapshotFailed, index: node.LastApplied, reason: _writing.Failure!);
    }

    /// <summary>Whether the log has grown enough for the cost of writing a large state.</summary>
    private bool IsWorthASnapshot() => (node.Snapshot?.EstimatedBytes ?? 0) < LargeState || IsLogWorthItsState();

    private bool IsLogWorthItsState() => growth.LogBytes >= (node.Snapshot?.EstimatedBytes ?? 0) / LargeStatePerLog;

    /// <summary>Removes the entries that the snapshot covers, except for some that spare slightly slower followers the snapshot.</summary>
    private void Compact(long trailing)
    {
        long index = node.Snapshot!.Last.Index;
        long bytes = 0, maxBytes = Math.Min(node.Options.SnapshotTrailingBytes, MaxSnapshotBytes / 4);
        if (node.State.Machine is DocumentStore)
        {
            // More would cost a follower more than the snapshot does, and keep cleared states on the disk of an idle group for ever.
            maxBytes = Math.Min(maxBytes, Math.Max(node.Snapshot.EstimatedBytes, LeastTrailingBytes));
        }

        while (index > node.Log.Base.Index && node.Snapshot.Last.Index - index < trailing
            && (bytes += node.Log[index].Command.Length) <= maxBytes)
        {
            index--;
        }

        node.CompactTo(sender.HoldBack(index));
    }
}
