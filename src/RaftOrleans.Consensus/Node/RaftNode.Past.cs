namespace RaftOrleans.Consensus;

/// <content>The past of a typed group, which a build with other handlers must not change. See <see cref="OwnPast"/>.</content>
public partial class RaftNode
{
    /// <summary>Whether a developer may edit the handlers at any time and kill the process. Each digest then gets a snapshot.</summary>
    internal bool IsCodeEdited { get; init; }

    private bool CannotTakeSnapshot => _writing.Failure is not null || _state.Machine is IPreviewsLog { Objection: not null };

    private bool IsPastDue => _past?.WantsSnapshot(SnapshotIndex, LastApplied) == true;

    /// <summary>Whether a leader must compare what it has replayed before it answers. The group may have stopped for that state.</summary>
    private bool IsReplayInDoubt =>
        _past is { IsReplayCompared: false } && Role == Role.Leader && _peers.Length > 0 && Compares && _options.StopWhenCopiesDiffer;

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

        if (waitsForCommit && _past.StopIndex is null && !TryCatchUpForStop(_past))
        {
            return null;
        }

        long last = _past.StopIndex ??= FindLastCommand();
        _past.StopFloor = waitsForCommit ? last : Math.Min(last, CommitIndex);
        if (SnapshotIndex < _past.StopFloor)
        {
            bool isStuck = CannotTakeSnapshot || (!waitsForCommit && _past.Awaited?.Index > CommitIndex);
            return isStuck ? false : null;
        }

        _past.StopTicket ??= _storage.LogTicket;
        return _storage.DurableTicket < _past.StopTicket ? null : SnapshotIndex >= last;
    }

    /// <summary>Follower: asks what is committed. A command that it lacks at its stop would meet the handlers of its next build.</summary>
    /// <returns>Whether it has those commands, or has nobody to ask.</returns>
    private bool TryCatchUpForStop(OwnPast past)
    {
        if (Role != Role.Follower || Leader.IsNone || PresenceOf(Leader) == ServerPresence.Absent)
        {
            return true;
        }

        if (past.StopQuestion.Leader != Leader)
        {
            past.StopQuestion = (Leader, ++_lastReadRequest, null);
            SendAfter(_storage.HardStateTicket, new ReadIndexRequest(Id, Leader, Term, _lastReadRequest));
        }

        return CommitIndex >= past.StopQuestion.Commit;
    }

    private void GuardPast()
    {
        _past = new OwnPast(IsCodeEdited, lastReplayed: FindLastCommand()) { FirstSnapshot = SnapshotIndex };
        if (FindLast(RecordedDigest.IsIn) is { } entry)
        {
            _past.Note(entry, LastApplied + 1);
        }
    }

    private long FindLastCommand() => FindLast(static entry => OwnPast.IsCommand(entry.Kind))?.Index ?? 0;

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

    /// <summary>Leader: compares its replay at once, whatever that costs. Callers do not wait for silent members.</summary>
    private void CompareReplay()
    {
        if (!IsReplayInDoubt || !HasCommittedInTerm)
        {
            return;
        }

        if (_rounds!.Open.LastOrDefault(round => round.Index >= _past!.LastReplayed) is not { } covering)
        {
            OpenComparison(CommitIndex);
            _isHeartbeatDue = true;
        }
        else if (covering.Of(Membership) is var digests && HasOwnMajority(digests) && CopyVerdicts.Compare(Membership, digests) is null)
        {
            _past!.NoteCompared(covering.Index);
        }
    }

    private bool HasOwnMajority(List<(NodeId Node, CopyDigest Digest)> digests)
    {
        NodeId[] compared = [.. digests.Where(static one => !one.Digest.Parts.IsEmpty).Select(static one => one.Node)];
        return compared.Contains(Id) && CopyVerdicts.IsMajority(Membership, compared);
    }

    /// <summary>Leader: appends a digest on which a majority agrees.</summary>
    private void RecordDigest(List<(NodeId Node, CopyDigest Digest)> equal)
    {
        if (_past is null || _transfer is not null || !HasOwnMajority(equal))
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
        if (_past is null || peer is not { NextIndex: 1, State: not ProgressState.Snapshot })
        {
            return false;
        }

        long floor = peer.SnapshotFloor ??= _past.LastCommand;
        if (SnapshotIndex < floor && !CannotTakeSnapshot)
        {
            _past.WantSnapshot(floor);
            return true;
        }

        if (_snapshot is not null)
        {
            BeginSnapshot(peer);
        }

        return false;
    }
}
