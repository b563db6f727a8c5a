namespace RaftOrleans.Consensus;

/// <content>The past of a typed group, which a build with other handlers must not change. See <see cref="OwnPast"/>.</content>
public partial class RaftNode
{
    /// <summary>Whether a developer may edit the handlers at any time and kill the process. Each digest then gets a snapshot.</summary>
    internal bool IsCodeEdited { get; init; }

    private long SnapshotIndex => _snapshot?.Last.Index ?? 0;

    private bool CannotTakeSnapshot => _writing.Failure is not null || _state.Machine is IPreviewsLog { Objection: not null };

    private bool IsPastDue => _past is { SnapshotFloor: var floor } && SnapshotIndex < floor && LastApplied >= floor;

    /// <summary>A stale read gets no answer from a replay that may still be refused.</summary>
    private bool HasQueries => _queries.Count > 0 && (_past?.Awaited is null || HasCaughtUp || CommitIndex == SnapshotIndex);

    /// <summary>Takes no further commands, and works towards a snapshot of those in the log. A stopping host repeats the call.</summary>
    /// <param name="waitsForCommit">Whether uncommitted commands still count. They may have been acknowledged by the leader.</param>
    /// <returns>Whether the host has got a snapshot that covers those commands; null until that is decided.</returns>
    internal bool? SavePast(bool waitsForCommit, TimeSpan now)
    {
        Advance(now);
        if (_past is null)
        {
            return true;
        }

        if (Role == Role.Leader && !IsAsleep)
        {
            // The followers must learn of the last commit before this node is gone.
            _isHeartbeatDue = true;
        }

        long last = _past.StopIndex ??= FindLast(static entry => OwnPast.IsCommand(entry.Kind))?.Index ?? 0;
        _past.SnapshotFloor = waitsForCommit ? last : Math.Min(last, CommitIndex);
        if (SnapshotIndex < _past.SnapshotFloor)
        {
            bool isStuck = CannotTakeSnapshot || (!waitsForCommit && _past.Awaited?.Index > CommitIndex);
            return isStuck ? false : null;
        }

        _past.StopTicket ??= _storage.LogTicket;
        return _storage.DurableTicket < _past.StopTicket ? null : SnapshotIndex >= last;
    }

    private void GuardPast()
    {
        _past = new OwnPast(IsCodeEdited);
        if (FindLast(RecordedDigest.IsIn) is { } entry)
        {
            _past.Note(entry, LastApplied + 1);
        }
    }

    /// <summary>Searches the entries after the snapshot.</summary>
    private LogEntry? FindLast(Func<LogEntry, bool> matches)
    {
        for (long index = _log.LastIndex; index > SnapshotIndex; index--)
        {
            if (matches(_log[index]))
            {
                return _log[index];
            }
        }

        return null;
    }

    private void AskForRecordedDigest()
    {
        if (_past?.Awaited is not { } awaited)
        {
            return;
        }

        if (_options.CompareInterval == TimeSpan.Zero)
        {
            _past.Check(CopyDigest.Missed(awaited.Index));
        }
        else
        {
            AskOwnCopy(awaited.Index);
        }
    }

    /// <summary>Leader: appends a digest on which a majority agrees.</summary>
    private void RecordDigest(List<(NodeId Node, CopyDigest Digest)> equal)
    {
        NodeId[] compared = [.. equal.Where(static one => !one.Digest.Parts.IsEmpty).Select(static one => one.Node)];
        if (_past is null || _transfer is not null || !compared.Contains(Id) || !CopyVerdicts.IsMajority(Membership, compared))
        {
            return;
        }

        CopyDigest own = equal.Find(one => one.Node == Id).Digest;
        if (_past.Lacks(own))
        {
            Wake();
            _past.Note(AppendOwn(EntryKind.NoOp, RecordedDigest.Encode(own)), applied: long.MaxValue);
        }
    }

    /// <summary>Leader: gives an empty member a snapshot of all commands so far, because it may run other handlers.</summary>
    /// <returns>Whether the member must wait for that snapshot.</returns>
    private bool WaitsForFirstSnapshot(Progress peer)
    {
        if (_past is null || peer is not { NextIndex: 1, State: ProgressState.Probe })
        {
            return false;
        }

        long floor = peer.SnapshotFloor ??= _past.LastCommand;
        if (SnapshotIndex < floor && !CannotTakeSnapshot)
        {
            _past.SnapshotFloor = Math.Max(_past.SnapshotFloor, floor);
            return true;
        }

        if (_snapshot is not null)
        {
            BeginSnapshot(peer);
        }

        return false;
    }
}
