using System.Collections.Immutable;

namespace RaftOrleans.Consensus;

/// <summary>
/// A node's part in comparing copies. The leader names an entry that it has just committed, in every message that tells a follower of its
/// commit. So each follower can take a digest of its state after the same entry. The leader compares the digests, and
/// <see cref="CopyVerdicts"/> decides what follows.
/// </summary>
internal sealed class CopyComparer
{
    /// <summary>How long the leader waits for digests, beyond the time that the size of the state allows for.</summary>
    private static readonly TimeSpan DigestTimeout = TimeSpan.FromSeconds(5);

    private readonly INodeInside _node;
    private readonly StandbyKeeper _standby;
    private readonly OwnCopy _copy;
    private ImmutableArray<CopyDigest> _owedDigests = []; // follower: they wait for the next reply to the leader
    private CopyFinding? _finding; // the difference that the group reports
    private TimeSpan _differedAt; // when the node last learned of a difference
    private TimeSpan _repairedAt = -CopyVerdicts.ComesBackWithin; // when it last learned that a node is replaced for its copy
    private ImmutableArray<NodeId> _repaired = []; // the nodes that were to be replaced then
    private long _describedIndex; // leader: the last entry that was checked for a new kind of command

    public CopyComparer(INodeInside node, StandbyKeeper standby, bool isCodeEdited, bool isOnDisk)
    {
        (_node, _standby) = (node, standby);
        node.State.HashAnswers();
        _copy = new OwnCopy(node.State, node.LastApplied);
        Past = node.State.Machine is IPreviewsLog { GuardsPast: true } ? new PastGuard(node, this, isCodeEdited) : null;
        if (isOnDisk)
        {
            // A silo that starts has better uses for its disk.
            _copy.PayFor(standby.StateBytes, node.Now);
        }
    }

    /// <summary>Null unless the group is typed.</summary>
    public PastGuard? Past { get; }

    /// <summary>Leader: the comparisons in flight.</summary>
    public CopyRounds Rounds { get; } = new();

    public string? Difference => _finding?.Text;

    public long ComparedIndex { get; private set; }

    public CopyDiffersException? Halt { get; private set; }

    public long NextAsked => _copy.NextAsked;

    /// <summary>Why the node cannot take a digest, or null.</summary>
    public string? Failure => _copy.Failure;

    public bool IsOn => _node.Options.CompareInterval > TimeSpan.Zero && (_node.Peers.Length > 0 || Past is not null);

    /// <summary>A sleeping leader needs a timer for missing digests only if those that it has differ.</summary>
    public TimeSpan Deadline => Leads && Rounds.Open is [var first, ..] && Rounds.Open.Any(Differs) && first.Deadline < WakeAt
        ? first.Deadline
        : WakeAt;

    /// <summary>A sleeping leader wakes once more if it has not compared its last state, because that would have cost too much.</summary>
    public TimeSpan WakeAt => !Leads || !IsOn || _copy.LastTaken == _node.LastApplied ? TimeSpan.MaxValue
        : _copy.PaidAt > _standby.ReadyAt ? _copy.PaidAt : _standby.ReadyAt;

    private bool Leads => _node.Role == Role.Leader;

    private TimeSpan DigestDeadline => _node.Now + _node.Slowed(DigestTimeout) + (_copy.LastCost / 4);

    private bool MayCompareNow => _copy.HasBudget(_node.Now) && _standby.IsReady(NextAsked);

    /// <summary>Leader: compares after the first command of each kind, because the next may overwrite its value.</summary>
    public void CompareAfterNewKinds()
    {
        ReplicatedState state = _node.State;
        if (state.IsBuiltIn || !Leads || !IsOn || (_node.IsStateLent && state.Machine is not IDescribesWhileLent))
        {
            return;
        }

        long first = Math.Max(_describedIndex, _node.AppliedAtMost) + 1;
        for (long index = first; index <= _node.CommitIndex && Rounds.HasRoom && MayCompareNow; index++)
        {
            if (Rounds.IsNewKind(state.Machine, _node.Log[index]))
            {
                Open(index);
            }
        }

        _describedIndex = _node.CommitIndex;
    }

    /// <summary>Leader: compares regularly and before it sleeps, judges what is complete, and stops if its own copy is in the minority.</summary>
    public void Drive()
    {
        if (_node.IsHeartbeatDue && IsOn && _node.HasCommittedInTerm
            && (_node.OffersSleep || _node.Now >= Rounds.DueAt) && (_copy.LastTaken == _node.CommitIndex || MayCompareNow))
        {
            Rounds.Postpone(_node.Now + _node.Options.CompareInterval);
            Open(_node.CommitIndex);
        }

        // Comparisons are judged in order, so that the first difference is the one that is reported.
        while (Rounds.Open is [var round, ..] && IsComplete(round))
        {
            Judge(round);
        }

        if (_finding is not null && _node.Options.CompareInterval == TimeSpan.Zero)
        {
            Adopt(null);
        }
        else if (_finding is not null && _node.IsHeartbeatDue)
        {
            // If it stops, the heartbeats of this turn tell the others why.
            Obey(OrderFor(_node.Id), _finding);
        }
    }

    /// <summary>Leader: compares the copies after an entry.</summary>
    public void Open(long index)
    {
        if (Rounds.Find(index) is null)
        {
            if (!Rounds.HasRoom)
            {
                Judge(Rounds.Open[0]);
            }

            CopyRound round = new(index, _node.Log.LastIndex);
            Rounds.Add(round);
            AskOwnCopy(index);
            round.Deadline = DigestDeadline;
        }
    }

    public void AskOwnCopy(long index)
    {
        if (_copy.Ask(index, _node.AppliedAtMost) is { } digest)
        {
            PassOn(digest);
        }

        TakeDigestIfAsked();
    }

    public void TakeDigestIfAsked()
    {
        long applied = _node.LastApplied;
        if (NextAsked != applied || _node.IsStateLent || _standby.IsAwaited(NextAsked))
        {
            return;
        }

        StateToHash work = _copy.Take(new LogPosition(applied, _node.Log.TermAt(applied)), _node.Now);

        // No caller gets an answer before a replay is checked.
        bool isReplay = Past?.Own.Awaited?.Index == applied;
        if ((isReplay || !_standby.TryHash(work)) && !_node.TryHandOut(work))
        {
            work.Run();
            PassOn(_copy.Keep(work, TimeSpan.Zero, _node.Now));
        }
    }

    /// <param name="took">How long the work has had the state.</param>
    public void OnHashed(StateToHash work, TimeSpan took)
    {
        _standby.StateBytes = Math.Max(_standby.StateBytes, work.Bytes);
        PassOn(_copy.Keep(work, took, _node.Now));
        if (_node.IsAsleep && !Leads)
        {
            // The digest needs a reply to ride on.
            _node.Wake();
        }
    }

    /// <summary>A snapshot has taken the state past the entries that were asked for.</summary>
    public void NoteInstalled() => _copy.Skipped(_node.LastApplied);

    /// <summary>Takes the note of a message that the node has handled.</summary>
    public void TakeNote(Message message)
    {
        if (message.Term != _node.Term || !message.From.IsMember)
        {
            return;
        }

        if (message is AppendEntriesReply { Note: { } reply } && Leads)
        {
            foreach (CopyDigest digest in reply.Digests)
            {
                Rounds.Find(digest.Index)?.Add(message.From, digest);
            }
        }
        else if (message is AppendEntries append && _node.Role == Role.Follower && message.From == _node.Leader)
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
    public void AttachNotes(List<Message> messages)
    {
        if (Rounds.Open.Count == 0 && _finding is null && _owedDigests.IsEmpty)
        {
            return;
        }

        if (!Leads)
        {
            Rounds.Clear();
        }

        foreach (Message message in messages)
        {
            if (message is AppendEntriesReply && message.To == _node.Leader && !_owedDigests.IsEmpty)
            {
                message.Note = new CopyNote { Digests = _owedDigests };
                _owedDigests = [];
            }
            else if (message is AppendEntries append && Leads && _node.FindPeer(message.To) is { } peer)
            {
                message.Note = NoteFor(peer, isHeartbeat: append.Entries.IsEmpty);
            }
        }
    }

    private CopyNote? NoteFor(Progress peer, bool isHeartbeat)
    {
        ImmutableArray<long> asked = Rounds.AskedOf(peer, isHeartbeat);
        CopyFinding? finding = isHeartbeat ? _finding : null;
        return asked.IsEmpty && finding is null
            ? null
            : new CopyNote { Asked = asked, Finding = finding, Order = finding is null ? CopyOrder.Continue : OrderFor(peer.Id) };
    }

    private bool Differs(CopyRound round) => CopyVerdicts.Compare(_node.Membership, round.Of(_node.Membership)) is not null;

    private bool IsComplete(CopyRound round)
    {
        bool isComplete = round.Has(_node.Id);
        foreach (Progress peer in _node.Peers)
        {
            isComplete &= round.Has(peer.Id) || _node.PresenceOf(peer.Id) == ServerPresence.Absent;
        }

        return isComplete || _node.Now >= round.Deadline;
    }

    private void Judge(CopyRound round)
    {
        (Membership members, TimeSpan now) = (_node.Membership, _node.Now);
        Rounds.Remove(round);
        Past?.Own.NoteCompared(round.Index);
        List<(NodeId Node, CopyDigest Digest)> digests = round.Of(members);
        int compared = digests.Count(static one => !one.Digest.Parts.IsEmpty);
        ComparedIndex = compared > 1 ? round.Index : ComparedIndex;
        CopyFinding? finding = _finding;
        if (CopyVerdicts.Compare(members, digests) is { } difference)
        {
            // A new member has another name, so a difference of the same ones means that they were not replaced yet.
            bool hasComeBack = now - _repairedAt < CopyVerdicts.ComesBackWithin && !difference.Nodes.All(_repaired.Contains);
            finding = CopyVerdicts.Decide(difference, round.Index, _copy.Build, finding, hasComeBack);
            _differedAt = now;
        }
        else if (finding is null)
        {
            Past?.Record(digests);
        }
        else if (compared == members.All.Count() && CopyVerdicts.IsOver(finding, members, _copy.Build, now - _differedAt))
        {
            finding = null;
        }

        if (finding != _finding)
        {
            Adopt(finding);
            _node.Wake();
            _node.IsHeartbeatDue = true;
        }
    }

    private void Adopt(CopyFinding? finding)
    {
        if (finding?.Text != _finding?.Text)
        {
            TraceKind kind = finding is null ? TraceKind.CopiesAgree : TraceKind.CopiesDiffer;
            _node.Trace(kind, index: finding?.Index ?? _node.LastApplied, reason: finding?.Text ?? "");
            _differedAt = _node.Now;
            (_repairedAt, _repaired) = finding is { IsRepaired: true } ? (_node.Now, finding.Differing) : (_repairedAt, _repaired);
        }

        _finding = finding;
    }

    private CopyOrder OrderFor(NodeId member)
    {
        TimeSpan silence = _node.Slowed(_node.Options.ElectionTimeoutMin);
        IEnumerable<NodeId> reachable = _node.Peers
            .Where(peer => _node.PresenceOf(peer.Id) != ServerPresence.Absent && _node.Now - peer.LastContact < silence)
            .Select(static peer => peer.Id);
        return CopyVerdicts.OrderFor(member, _finding!, _node.Membership, reachable.Append(_node.Id), _node.Options.StopWhenCopiesDiffer);
    }

    private void Obey(CopyOrder order, CopyFinding finding) =>
        Halt ??= order == CopyOrder.Continue ? null : new CopyDiffersException(finding.Text, order == CopyOrder.StopAndBeReplaced);

    private void PassOn(CopyDigest digest)
    {
        Past?.Own.Check(digest);
        if (Leads)
        {
            if (Rounds.Find(digest.Index) is { } round)
            {
                // The followers may take as long as this node has.
                round.Add(_node.Id, digest);
                round.Deadline = DigestDeadline;
            }
        }
        else if (_owedDigests.Length < CopyDigest.MaxInFlight && !_owedDigests.Any(owed => owed.Index == digest.Index))
        {
            _owedDigests = _owedDigests.Add(digest);
        }
    }
}

/// <summary>Ends a node because the copies of its group differ.</summary>
/// <param name="isToBeReplaced">Whether the node is in the minority; otherwise <see cref="RaftOptions.StopWhenCopiesDiffer"/> stops the whole group.</param>
internal sealed class CopyDiffersException(string message, bool isToBeReplaced) : Exception(message)
{
    public bool IsToBeReplaced => isToBeReplaced;
}
