namespace RaftOrleans.Consensus;

/// <content>Snapshots and log compaction (paper, section 7; dissertation, chapter 5).</content>
public partial class RaftNode
{
    /// <summary>The limit for indexes, as <see cref="MaxTerm"/> for terms: no log could continue after the last 64-bit number.</summary>
    private const long MaxSnapshotIndex = 1L << 62;

    /// <summary>From this size on, in bytes, a state waits for a longer log before the next snapshot.</summary>
    private const long LargeState = 64 << 20;

    /// <summary>How many times as large as the log since its last snapshot a large state may be when the next one is taken.</summary>
    private const int LargeStatePerLog = 4;

    /// <summary>The approximate bytes of memory for an entry besides its command.</summary>
    private const int EntryOverhead = 100;

    /// <summary>Bytes of a leader's snapshot that have arrived; 0 if none is coming.</summary>
    public int IncomingSnapshotBytes => (int)Math.Min(_incoming?.Received ?? 0, int.MaxValue);

    private long AppliedSinceSnapshot => LastApplied - (_snapshot?.Last.Index ?? 0);

    /// <summary>
    /// Hands the work that takes longer the larger the state is to the host (<see cref="NodeOutput.SnapshotWork"/>). The node continues
    /// meanwhile. Call it once, after creating the node: that may have taken long, too, so the timers start again.
    /// </summary>
    public void LeaveSnapshotWorkToHost(TimeSpan now)
    {
        Advance(now);
        _hasHelpfulHost = true;
        _started = _now;
        ResetElectionTimer();
        FreezeSnapshot();
    }

    /// <summary>Reports finished work. Work that is no longer needed changes nothing.</summary>
    public void SnapshotWorkDone(SnapshotWork work, TimeSpan now)
    {
        ArgumentNullException.ThrowIfNull(work);
        Advance(now);
        if (work is SnapshotToSend { Bytes: { } bytes })
        {
            foreach (Progress peer in _peers)
            {
                if (peer.Transfer is { } transfer && transfer.Snapshot == work.Snapshot)
                {
                    transfer.Bytes = bytes;
                    transfer.IsWaiting = false;
                }
            }
        }
        else if (work == _installing)
        {
            Install(_installing);
        }
    }

    /// <summary>Takes a snapshot of the applied state and compacts the log; does nothing if there is one already.</summary>
    public void TakeSnapshot(TimeSpan now)
    {
        Advance(now);
        _isSnapshotWanted = true;
    }

    /// <summary>
    /// Has a sleeping node replace its whole log by a snapshot, to save memory. It does so only if no peer is missing, which would need the
    /// snapshot then, and if the log is not much smaller than the state. The node sleeps on.
    /// </summary>
    /// <param name="leastEntries">How many entries it must have applied since its last snapshot.</param>
    /// <returns>Whether the next <see cref="Collect"/> takes the snapshot.</returns>
    public bool TrimLog(int leastEntries, TimeSpan now)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(leastEntries, 1);
        Advance(now);
        long applied = AppliedSinceSnapshot;
        _isTrimWanted = IsAsleep && _options.SnapshotEntries > 0 && applied >= leastEntries && IsLogWorthItsState(applied)
            && Array.TrueForAll(_peers, peer => PresenceOf(peer.Id) == ServerPresence.Present);
        return _isTrimWanted;
    }

    /// <summary>Replaces the bytes of the latest snapshot by a frozen view of the state, which needs no extra memory.</summary>
    private void FreezeSnapshot()
    {
        if (_hasHelpfulHost && _snapshot is not null && _state.IsFreezable)
        {
            _snapshot = _snapshot.With(_state.Freeze());
        }
    }

    /// <summary>Takes a snapshot before new entries are applied: then earlier writes contain everything that it replaces.</summary>
    private void TakeSnapshotIfDue()
    {
        long applied = AppliedSinceSnapshot;
        bool isLong = (_options.SnapshotEntries > 0 && applied >= _options.SnapshotEntries)
            || (_options.SnapshotBytes > 0 && _bytesSinceSnapshot >= _options.SnapshotBytes);
        bool isDue = _isSnapshotWanted || _isTrimWanted || (isLong && IsWorthASnapshot(applied));
        long trailing = _isTrimWanted ? 0 : _options.SnapshotTrailing;
        _isSnapshotWanted = _isTrimWanted = false;
        if (!isDue || applied == 0)
        {
            return;
        }

        (long membershipIndex, Membership membership) = _memberships.At(LastApplied);
        _snapshot = Snapshot.Of(new LogPosition(LastApplied, _log.TermAt(LastApplied)), membership, membershipIndex, _state.Freeze());
        _bytesSinceSnapshot = 0;
        _storage.SnapshotTaken(_snapshot);
        Trace(TraceKind.SnapshotTaken, index: LastApplied);
        Compact(trailing);
    }

    /// <summary>Whether the log has grown enough for the cost of writing a large state.</summary>
    private bool IsWorthASnapshot(long applied) => (_snapshot?.EstimatedBytes ?? 0) < LargeState || IsLogWorthItsState(applied);

    private bool IsLogWorthItsState(long applied) =>
        _bytesSinceSnapshot + (applied * EntryOverhead) >= (_snapshot?.EstimatedBytes ?? 0) / LargeStatePerLog;

    /// <summary>Removes the entries that the snapshot covers, except for some that spare slightly slower followers the snapshot.</summary>
    private void Compact(long trailing)
    {
        long index = _snapshot!.Last.Index;
        long bytes = 0;
        while (index > _log.Base.Index && _snapshot.Last.Index - index < trailing
            && (bytes += _log[index].Command.Length) <= _options.SnapshotTrailingBytes)
        {
            index--;
        }

        if (index > _log.Base.Index)
        {
            _log.CompactTo(index);
            _memberships.CompactTo(index);
            _storage.LogCompacted();
        }
    }

    /// <summary>Starts with the snapshot of the disk and the memberships of the log.</summary>
    private void Restore(Snapshot? snapshot)
    {
        if (snapshot is not null)
        {
            _state.Use(_state.Read(snapshot));
            TakeOver(snapshot);
        }
        else if (_log.Base != LogPosition.Start)
        {
            throw new ArgumentException($"the log begins after {_log.Base}, and no snapshot stands for what was before", nameof(snapshot));
        }

        for (long index = Math.Max(_log.FirstIndex, CommitIndex + 1); index <= _log.LastIndex; index++)
        {
            NoteMembership(_log[index]);
        }

        UseMembership();
    }

    /// <summary>Makes a snapshot the state and the start of the log.</summary>
    private void TakeOver(Snapshot snapshot)
    {
        long committed = CommitIndex;
        _snapshot = snapshot;
        _bytesSinceSnapshot = 0;
        CommitIndex = snapshot.Last.Index;
        LastApplied = snapshot.Last.Index;
        if (_rules.KeepsLogAfter(_log, snapshot.Last))
        {
            // Later memberships stay; the one as of the snapshot's end and earlier ones are in the snapshot.
            _memberships.CompactTo(snapshot.Last.Index);
            if (_memberships.CurrentIndex <= snapshot.MembershipIndex)
            {
                _memberships.ResetTo(snapshot.MembershipIndex, MembershipOf(snapshot));
            }
        }
        else
        {
            _log.ResetTo(snapshot.Last);
            _memberships.ResetTo(snapshot.MembershipIndex, MembershipOf(snapshot));
            _storage.LogReplaced(committed);
        }
    }

    /// <summary>
    /// The membership of a snapshot, or the founders if it names none. The founders are in no log entry. So a node that was added later
    /// does not know them, and its snapshots lack them until it reaches the first membership in the log.
    /// </summary>
    private Membership MembershipOf(Snapshot snapshot) => snapshot.Membership.IsEmpty ? _founders : snapshot.Membership;

    private void OnInstallSnapshot(InstallSnapshot piece)
    {
        if (piece.Term < Term)
        {
            AnswerPiece(piece, 0, isInstalled: false, _storage.HardStateTicket);
            return;
        }

        if (IgnoresRival(piece, piece.From))
        {
            return;
        }

        FollowLeader(piece.Term, piece.From);
        if (WhyMalformed(piece) is { } problem)
        {
            Trace(TraceKind.MessageIgnored, piece.From, piece.Last.Index, problem);
            AnswerPiece(piece, 0, isInstalled: false, _storage.HardStateTicket);
            return;
        }

        if (piece.Last.Index <= CommitIndex)
        {
            // The leader holds everything that is committed here, so the logs are equal up to the snapshot's end.
            _incoming = null;
            AnswerInstalled(piece);
            return;
        }

        if (_installing is not null)
        {
            // The host is reading a snapshot. Afterwards this piece is not needed, or the leader repeats it.
            return;
        }

        if (_incoming is null || !_incoming.IsSame(piece))
        {
            _incoming = new IncomingSnapshot(piece);
        }

        _incoming.Add(piece);
        if (!_incoming.IsComplete)
        {
            AnswerPiece(piece, _incoming.Received, isInstalled: false, _storage.HardStateTicket);
            return;
        }

        Snapshot? snapshot = _incoming.Finish(piece);
        _incoming = null;
        if (snapshot is null)
        {
            RefuseDamaged(piece, "its checksum is wrong");
            return;
        }

        _installing = new SnapshotToInstall(snapshot, _state, piece);
        if (_hasHelpfulHost && _state.IsFreezable)
        {
            _snapshotWork.Add(_installing);
        }
        else
        {
            _installing.Run();
            Install(_installing);
        }
    }

    /// <summary>Says why a piece cannot be from a real leader, or returns null.</summary>
    private static string? WhyMalformed(InstallSnapshot piece)
    {
        bool isPlausible = piece.Last.Index is >= 1 and <= MaxSnapshotIndex && piece.Last.Term >= 1 && piece.Last.Term <= piece.Term
            && piece.MembershipIndex >= 0 && piece.MembershipIndex <= piece.Last.Index
            && (piece.Membership == Membership.None ? piece.MembershipIndex == 0 : piece.Membership.Validate() is null);
        return isPlausible
            ? null
            : $"no snapshot of term {piece.Term} ends at {piece.Last} with the membership of entry {piece.MembershipIndex}";
    }

    /// <summary>Installs a leader's snapshot that has been read, unless newer entries have arrived meanwhile.</summary>
    private void Install(SnapshotToInstall work)
    {
        _installing = null;
        Snapshot snapshot = work.Snapshot;
        if (work.State is not { } state)
        {
            RefuseDamaged(work.Piece, work.Damage ?? "it was not read");
            return;
        }

        if (snapshot.Last.Index > CommitIndex)
        {
            _state.Use(state);
            TakeOver(snapshot);
            _storage.SnapshotTaken(snapshot);
            _installed = snapshot;
            _proposals.Skipped(snapshot.Last, Leader, _proposalAnswers);
            UseMembership();
            Trace(TraceKind.SnapshotInstalled, work.Piece.From, snapshot.Last.Index);
            FreezeSnapshot();
        }

        AnswerInstalled(work.Piece);
    }

    private void RefuseDamaged(InstallSnapshot piece, string why)
    {
        Trace(TraceKind.MessageIgnored, piece.From, piece.Last.Index, $"the snapshot to {piece.Last} is damaged: {why}");
        AnswerPiece(piece, 0, isInstalled: false, _storage.HardStateTicket);
    }

    /// <summary>Acknowledges a snapshot, but only in the piece's term: its round means nothing to the leader of another.</summary>
    private void AnswerInstalled(InstallSnapshot piece)
    {
        if (piece.Term == Term)
        {
            AnswerPiece(piece, piece.Size, isInstalled: true, Math.Max(_storage.LogTicket, _storage.HardStateTicket));
        }
    }

    private void AnswerPiece(InstallSnapshot piece, long received, bool isInstalled, long ticket) =>
        SendAfter(ticket, new InstallSnapshotReply(Id, piece.From, Term, piece.Last, received, isInstalled, piece.Round));

    /// <summary>Sends the next piece if the rate and the last acknowledgement allow it.</summary>
    private bool TrySendPiece(Progress peer)
    {
        SnapshotTransfer transfer = peer.Transfer!;
        if (transfer.IsUnderWay || _now < transfer.NextAt)
        {
            return false;
        }

        Snapshot snapshot = transfer.Snapshot;
        if (BytesOf(transfer) is not { } bytes)
        {
            return false;
        }

        int length = (int)Math.Min(_options.SnapshotChunkBytes, bytes.Length - transfer.Received);
        Send(new InstallSnapshot(
            Id, peer.Id, Term, snapshot.Last, snapshot.Membership, snapshot.MembershipIndex,
            bytes.Length, bytes.Checksum, transfer.Received, bytes.Slice(transfer.Received, length), _round));
        double seconds = _options.SnapshotBytesPerSecond == 0 ? 0 : (double)length / _options.SnapshotBytesPerSecond;
        transfer.Sent(_now + TimeSpan.FromSeconds(seconds));
        peer.SentBesideLog(peer.SentCommit, _round);
        return true;
    }

    /// <summary>The bytes to send, which all followers share that need the same snapshot; null until the host has made them.</summary>
    private SnapshotBytes? BytesOf(SnapshotTransfer transfer)
    {
        if (transfer.Bytes is not null || transfer.IsWaiting)
        {
            return transfer.Bytes;
        }

        if (!_hasHelpfulHost)
        {
            return transfer.Bytes = transfer.Snapshot.Bytes;
        }

        SnapshotTransfer? other = Array.Find(_peers, peer => peer.Transfer is { } same && same != transfer
            && same.Snapshot == transfer.Snapshot && (same.IsWaiting || same.Bytes is not null))?.Transfer;
        if (other is null)
        {
            _snapshotWork.Add(new SnapshotToSend(transfer.Snapshot));
        }

        transfer.Bytes = other?.Bytes;
        transfer.IsWaiting = transfer.Bytes is null;
        return transfer.Bytes;
    }

    private void OnInstallSnapshotReply(InstallSnapshotReply reply)
    {
        if (FindReplier(reply, reply.Round) is not { } peer)
        {
            return;
        }

        OnContact(peer, reply.Round);
        if (reply.IsInstalled && reply.Last.Index <= _log.LastIndex)
        {
            OnProgress(peer, reply.Last.Index);
        }
        else if (peer.Transfer is { } transfer && transfer.Snapshot.Last == reply.Last)
        {
            transfer.Acknowledged(reply.ReceivedBytes);
        }
    }
}
