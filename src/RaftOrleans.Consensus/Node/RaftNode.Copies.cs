using System.Collections.Immutable;

namespace RaftOrleans.Consensus;

/// <content>
/// Comparing copies. The leader names an entry that it has just committed, in every message that tells a follower of its commit. So each follower
/// can take a digest of its state after the same entry. The leader compares the digests, and <see cref="CopyVerdicts"/> decides what follows.
/// </content>
public partial class RaftNode
{
    /// <summary>How long the leader waits for digests, beyond the time that the size of the state allows for.</summary>
    private static readonly TimeSpan DigestTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The difference between copies that the group reports, or null.</summary>
    internal string? CopyDifference => _finding?.Text;

    /// <summary>Leader: the last entry after which it has compared the copies of at least two members; 0 for none.</summary>
    internal long ComparedIndex { get; private set; }

    /// <summary>Why the host must end this node, after it has sent the node's messages; null while the node may run.</summary>
    internal CopyDiffersException? Halt { get; private set; }

    private bool Compares => _copy is not null && _options.CompareInterval > TimeSpan.Zero && (_peers.Length > 0 || _past is not null);

    private TimeSpan DigestDeadline => _now + Slowed(DigestTimeout) + (_copy!.LastCost / 4);

    /// <summary>A sleeping leader wakes once more if it has not compared its last state, because that would have cost too much.</summary>
    private TimeSpan WakeToCompareAt => Role != Role.Leader || !Compares || _copy!.LastTaken == LastApplied ? TimeSpan.MaxValue
        : _copy.PaidAt > StandbyReadyAt ? _copy.PaidAt : StandbyReadyAt;

    private bool MayCompareNow => _copy!.HasBudget(_now) && IsStandbyReady;

    /// <summary>A sleeping leader needs a timer for missing digests only if those that it has differ.</summary>
    private TimeSpan ComparisonDeadline => Role == Role.Leader && _rounds is { Open: [var first, ..] open }
        && open.Any(round => CopyVerdicts.Compare(Membership, round.Of(Membership)) is not null)
            ? Earlier(first.Deadline, WakeToCompareAt)
            : WakeToCompareAt;

    /// <summary>Lets the node take part in comparisons. The host must then obey <see cref="Halt"/>.</summary>
    internal void CompareCopies()
    {
        _state.HashAnswers();
        _copy = new OwnCopy(_state, LastApplied);
        _rounds = new CopyRounds();
        if (_state.Machine is IPreviewsLog { GuardsPast: true })
        {
            GuardPast();
        }

        if (Home is not null)
        {
            // A silo that starts has better uses for its disk.
            _copy.PayFor(_stateBytes, _now);
        }
    }

    /// <summary>The applied state as a snapshot, to keep as evidence; null if it cannot be written. The node and all its work must have ended.</summary>
    internal Snapshot? TryWriteState()
    {
        if (_loan is { HasFailed: true } or WholeStateLoan { Job: SnapshotToInstall })
        {
            return null;
        }

        try
        {
            Snapshot frozen = _standby is { WasCompared: true, Work: not { Failure: not null } }
                ? SnapshotAt(_standby.Applied, _standby.State!.Freeze())
                : SnapshotAt(LastApplied + (_loan is HandlerLoan handlers ? handlers.Results.Count : 0), _state.Freeze());
            return _state.IsBuiltIn ? frozen : frozen.With(frozen.ToBytes());
        }
        catch (Exception)
        {
            return null;
        }
    }

    /// <summary>Leader: compares after the first command of each kind, because the next may overwrite its value.</summary>
    private void CompareAfterNewKinds()
    {
        if (_state.IsBuiltIn || Role != Role.Leader || !Compares || (_loan is not null && _state.Machine is not IDescribesWhileLent))
        {
            return;
        }

        for (long index = Math.Max(_describedIndex, AppliedAtMost) + 1; index <= CommitIndex && _rounds!.HasRoom && MayCompareNow; index++)
        {
            if (_rounds.IsNewKind(_state.Machine, _log[index]))
            {
                OpenComparison(index);
            }
        }

        _describedIndex = CommitIndex;
    }

    /// <summary>Leader: compares regularly and before it sleeps, judges what is complete, and stops if its own copy is in the minority.</summary>
    private void DriveComparisons()
    {
        if (_copy is null)
        {
            return;
        }

        if (_isHeartbeatDue && Compares && HasCommittedInTerm
            && (_sleepRound > 0 || _now >= _rounds!.DueAt) && (_copy.LastTaken == CommitIndex || MayCompareNow))
        {
            _rounds!.Postpone(_now + _options.CompareInterval);
            OpenComparison(CommitIndex);
        }

        // Comparisons are judged in order, so that the first difference is the one that is reported.
        while (_rounds!.Open is [var round, ..] && IsComplete(round))
        {
            Judge(round);
        }

        if (_finding is not null && _options.CompareInterval == TimeSpan.Zero)
        {
            Adopt(null);
        }
        else if (_finding is not null && _isHeartbeatDue)
        {
            // If it stops, the heartbeats of this turn tell the others why.
            Obey(OrderFor(Id), _finding);
        }
    }

    private void WakeToCompare()
    {
        if (_now >= WakeToCompareAt)
        {
            Wake();
        }
    }

    private void OpenComparison(long index)
    {
        if (_rounds!.Find(index) is null)
        {
            if (!_rounds.HasRoom)
            {
                Judge(_rounds.Open[0]);
            }

            CopyRound round = new(index, _log.LastIndex);
            _rounds.Add(round);
            AskOwnCopy(index);
            round.Deadline = DigestDeadline;
        }
    }

    private bool IsComplete(CopyRound round)
    {
        bool isComplete = round.Has(Id);
        foreach (Progress peer in _peers)
        {
            isComplete &= round.Has(peer.Id) || PresenceOf(peer.Id) == ServerPresence.Absent;
        }

        return isComplete || _now >= round.Deadline;
    }

    private void Judge(CopyRound round)
    {
        _rounds!.Remove(round);
        _past?.NoteCompared(round.Index);
        List<(NodeId Node, CopyDigest Digest)> digests = round.Of(Membership);
        int compared = digests.Count(static one => !one.Digest.Parts.IsEmpty);
        ComparedIndex = compared > 1 ? round.Index : ComparedIndex;
        CopyFinding? finding = _finding;
        if (CopyVerdicts.Compare(Membership, digests) is { } difference)
        {
            // A new member has another name, so a difference of the same ones means that they were not replaced yet.
            bool hasComeBack = _now - _repairedAt < CopyVerdicts.ComesBackWithin && !difference.Nodes.All(_repaired.Contains);
            finding = CopyVerdicts.Decide(difference, round.Index, _copy!.Build, finding, hasComeBack);
            _differedAt = _now;
        }
        else if (finding is null)
        {
            RecordDigest(digests);
        }
        else if (compared == Membership.All.Count() && CopyVerdicts.IsOver(finding, Membership, _copy!.Build, _now - _differedAt))
        {
            finding = null;
        }

        if (finding != _finding)
        {
            Adopt(finding);
            Wake();
            _isHeartbeatDue = true;
        }
    }

    private void Adopt(CopyFinding? finding)
    {
        if (finding?.Text != _finding?.Text)
        {
            Trace(finding is null ? TraceKind.CopiesAgree : TraceKind.CopiesDiffer, index: finding?.Index ?? LastApplied, reason: finding?.Text ?? "");
            _differedAt = _now;
            (_repairedAt, _repaired) = finding is { IsRepaired: true } ? (_now, finding.Differing) : (_repairedAt, _repaired);
        }

        _finding = finding;
    }

    private CopyOrder OrderFor(NodeId node)
    {
        IEnumerable<NodeId> reachable = _peers
            .Where(peer => PresenceOf(peer.Id) != ServerPresence.Absent && _now - peer.LastContact < Slowed(_options.ElectionTimeoutMin))
            .Select(static peer => peer.Id);
        return CopyVerdicts.OrderFor(node, _finding!, Membership, reachable.Append(Id), _options.StopWhenCopiesDiffer);
    }

    private void Obey(CopyOrder order, CopyFinding finding) =>
        Halt ??= order == CopyOrder.Continue ? null : new CopyDiffersException(finding.Text, order == CopyOrder.StopAndBeReplaced);

    private void AskOwnCopy(long index)
    {
        if (_copy!.Ask(index, AppliedAtMost) is { } digest)
        {
            PassOn(digest);
        }

        TakeDigestIfAsked();
    }

    private void TakeDigestIfAsked()
    {
        if (_copy is null || _copy.NextAsked != LastApplied || _loan is not null || IsWaitingForStandby)
        {
            return;
        }

        StateToHash work = _copy.Take(new LogPosition(LastApplied, _log.TermAt(LastApplied)), _now);

        // No caller gets an answer before a replay is checked.
        if (_past?.Awaited?.Index != LastApplied && TryHashAsStandby(work))
        {
            return;
        }

        if (!work.IsFrozen && _lends)
        {
            Lend(work);
        }
        else if (work.IsFrozen && _hasHelpfulHost && (_lends || work.Snapshot.EstimatedBytes >= OwnCopy.LargeState))
        {
            _snapshotWork.Add(work);
        }
        else
        {
            work.Run();
            PassOn(_copy.Keep(work, TimeSpan.Zero, _now));
        }
    }

    /// <param name="took">How long the work has had the state.</param>
    private void OnHashed(StateToHash work, TimeSpan took)
    {
        _stateBytes = Math.Max(_stateBytes, work.Bytes);
        PassOn(_copy!.Keep(work, took, _now));
        if (IsAsleep && Role != Role.Leader)
        {
            // The digest needs a reply to ride on.
            Wake();
        }
    }

    private void PassOn(CopyDigest digest)
    {
        _past?.Check(digest);
        if (Role == Role.Leader)
        {
            if (_rounds!.Find(digest.Index) is { } round)
            {
                // The followers may take as long as this node has.
                round.Add(Id, digest);
                round.Deadline = DigestDeadline;
            }
        }
        else if (_owedDigests.Length < CopyDigest.MaxInFlight && !_owedDigests.Any(owed => owed.Index == digest.Index))
        {
            _owedDigests = _owedDigests.Add(digest);
        }
    }

    /// <summary>Takes the note of a message that the node has handled.</summary>
    private void TakeNote(Message message)
    {
        if (_copy is null || message.Term != Term || !message.From.IsMember)
        {
            return;
        }

        if (message is AppendEntriesReply { Note: { } reply } && Role == Role.Leader)
        {
            foreach (CopyDigest digest in reply.Digests)
            {
                _rounds!.Find(digest.Index)?.Add(message.From, digest);
            }
        }
        else if (message is AppendEntries append && Role == Role.Follower && message.From == Leader)
        {
            foreach (long index in append.Note?.Asked ?? [])
            {
                AskOwnCopy(index);
            }

            // Each heartbeat carries the leader's finding, so one without it ends the report.
            if (append.Entries.IsEmpty)
            {
                Adopt(append.Note?.Finding);
            }

            if (append.Note is { Finding: { } finding } note)
            {
                Obey(note.Order, finding);
            }
        }
    }

    /// <summary>Adds notes to the messages that leave now.</summary>
    private void AttachNotes(List<Message> messages)
    {
        if (_copy is null || (_rounds!.Open.Count == 0 && _finding is null && _owedDigests.IsEmpty))
        {
            return;
        }

        if (Role != Role.Leader)
        {
            _rounds.Clear();
        }

        foreach (Message message in messages)
        {
            if (message is AppendEntriesReply && message.To == Leader && !_owedDigests.IsEmpty)
            {
                message.Note = new CopyNote { Digests = _owedDigests };
                _owedDigests = [];
            }
            else if (message is AppendEntries { Entries.IsEmpty: var isHeartbeat } && Role == Role.Leader && FindPeer(message.To) is { } peer)
            {
                ImmutableArray<long> asked = _rounds.AskedOf(peer, isHeartbeat);
                CopyFinding? finding = isHeartbeat ? _finding : null;
                message.Note = asked.IsEmpty && finding is null
                    ? null
                    : new CopyNote { Asked = asked, Finding = finding, Order = finding is null ? CopyOrder.Continue : OrderFor(peer.Id) };
            }
        }
    }
}

/// <summary>Ends a node because the copies of its group differ.</summary>
/// <param name="isToBeReplaced">Whether the node is in the minority; otherwise <see cref="RaftOptions.StopWhenCopiesDiffer"/> stops the whole group.</param>
internal sealed class CopyDiffersException(string message, bool isToBeReplaced) : Exception(message)
{
    public bool IsToBeReplaced => isToBeReplaced;
}
