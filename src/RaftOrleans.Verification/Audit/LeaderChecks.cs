using static RaftOrleans.Verification.AuditedNode;

namespace RaftOrleans.Verification;

/// <summary>The rules of one leadership (paper, sections 5.3 and 5.4.2; dissertation, sections 3.10, 6.2 and 6.4).</summary>
internal sealed class LeaderChecks
{
    private readonly AuditedNode _node;
    private readonly List<PeerChecks> _peers = [];

    /// <summary>When each round was first sent.</summary>
    private readonly List<(long Round, TimeSpan At)> _rounds = [];
    private readonly TimeSpan _electedAt;
    private LogPrefix? _members;

    /// <summary>Since when it has been awake with these members. Silence before that does not count.</summary>
    private TimeSpan _since;
    private (NodeId Target, TimeSpan Began) _transfer;
    private bool _hasBegun;

    public LeaderChecks(AuditedNode node)
    {
        (_node, Term, Log, _electedAt) = (node, node.After.Term, node.After.Log, node.Now);
        node.Group.Elected(this);
    }

    public long Term { get; }

    /// <summary>Its log; after the leadership, its last one.</summary>
    public LogPrefix Log { get; private set; }

    /// <summary>Whether it has told a node to stand for election, which ends its leases.</summary>
    public bool HasTransferred { get; private set; }

    /// <summary>The latest round that it has sent; -1 before its first message.</summary>
    public long Round => _rounds.Count == 0 ? -1 : _rounds[^1].Round;

    /// <summary>Whether it led at any moment of the latest input.</summary>
    public bool HasLed => Leads || (_node.Before.Role == Role.Leader && _node.After.Term == Term);

    private bool Leads => _node.After.Role == Role.Leader && _node.After.Term == Term;

    private RaftOptions Options => _node.Options;

    public long AcknowledgedBy(NodeId member) => Find(member)?.Acknowledged ?? 0;

    /// <summary>Whether a majority has acknowledged a round or a later one.</summary>
    public bool IsConfirmed(long round) => HasMajorityWith(round, static (peer, round) => peer.Round >= round);

    /// <summary>Whether a majority has accepted an append after a time.</summary>
    public bool HasHeardMajority(TimeSpan since) => HasMajorityWith(since, static (peer, since) => peer.AcceptedAt > since);

    /// <summary>The first round that it has sent after a time, or else the next one.</summary>
    public long FirstRoundAfter(TimeSpan time)
    {
        int place = _rounds.Count;
        while (place > 0 && _rounds[place - 1].At > time)
        {
            place--;
        }

        return place < _rounds.Count ? _rounds[place].Round : Round + 1;
    }

    public void Took()
    {
        if (!HasLed)
        {
            return;
        }

        Log = _node.After.Log;
        bool isReply = _node.Taken is AppendEntriesReply or InstallSnapshotReply && _node.Taken.Term == Term;
        PeerChecks? replier = isReply ? Find(_node.Taken!.From) : null;
        long known = replier?.Acknowledged ?? 0;
        replier?.Took(_node.Taken!);

        // The members before the input decide its commit, and it may have removed one of them.
        if (_node.After.Commit > _node.Before.Commit)
        {
            CheckCommit();
        }

        if (Leads && _members == Log.Configured && replier?.Acknowledged > known)
        {
            CheckCommitted(replier.Acknowledged);
        }

        FollowMembers();
        if (Leads)
        {
            foreach (Progress said in _node.Node.Peers)
            {
                Find(said.Id)?.Compare(said);
            }

            CheckTransfer();
        }
    }

    public void Sent(Message message)
    {
        PeerChecks? peer = Find(message.To);
        peer?.SentAt = _node.Now;
        switch (message)
        {
            case AppendEntries append:
                NoteRound(append.Round);
                LogPosition end = append.Entries.IsEmpty ? append.Previous : append.Entries.Span[^1].Position;
                if (!Log.Holds(append.Previous) || !Log.Holds(end) || end.Index != append.Previous.Index + append.Entries.Length
                    || append.LeaderCommit != _node.After.Commit)
                {
                    _node.Report(
                        "append", $"the log of {_node.Id} ends at {Log.End} with commit index {_node.After.Commit}", $"it sends {append}");
                }

                peer?.Sent(append);
                break;
            case InstallSnapshot piece:
                NoteRound(piece.Round);
                if (piece.Data.Length > Options.SnapshotChunkBytes || piece.Last.Index > _node.After.Commit)
                {
                    _node.Report(
                        "snapshot",
                        $"a piece has at most {Options.SnapshotChunkBytes} bytes of a committed state",
                        $"{_node.Id} sends {piece}");
                }

                break;
            case TimeoutNow:
                HasTransferred = true;
                if (AcknowledgedBy(message.To) < Log.Index || !Log.Membership.IsVoter(message.To))
                {
                    _node.Report(
                        "transfer",
                        $"{message.To} has acknowledged {AcknowledgedBy(message.To)} of {Log.Index} entries",
                        $"it gets {message}");
                }

                break;
        }
    }

    /// <param name="isSettled">Whether it has no write in flight.</param>
    public void Stepped(NodeOutput output, bool isSettled)
    {
        if (!Leads)
        {
            if (HasLed && isSettled && _node.Source != InputSource.Caller && !_node.SharesOutput)
            {
                CheckStepDown();
            }

            return;
        }

        foreach (Progress said in _node.Node.Peers)
        {
            Find(said.Id)?.Stepped(said);
        }

        if (!_hasBegun)
        {
            CheckBeginning(output);
        }

        CheckUncommitted(output);
        if (_node.Source == InputSource.Timer && !_node.After.IsAsleep)
        {
            CheckSilence();
        }
    }

    private PeerChecks? Find(NodeId member)
    {
        foreach (PeerChecks peer in _peers)
        {
            if (peer.Id == member)
            {
                return peer;
            }
        }

        return null;
    }

    /// <summary>Whether it meets every election together with the members that have reached a limit, as a majority does.</summary>
    private bool HasMajorityWith<T>(T limit, Func<PeerChecks, T, bool> hasReached) => _node.Quorums.MeetElections(
        Log.Membership,
        (Leader: this, limit, hasReached),
        static (voter, at) => voter == at.Leader._node.Id || (at.Leader.Find(voter) is { } peer && at.hasReached(peer, at.limit)));

    private void NoteRound(long round)
    {
        if (round > Round)
        {
            _rounds.Add((round, _node.Now));
        }
    }

    private void FollowMembers()
    {
        if (_node.Before.IsAsleep)
        {
            _since = _node.Now;
        }

        if (_members == Log.Configured)
        {
            return;
        }

        (_members, _since) = (Log.Configured, _node.Now);
        _peers.RemoveAll(peer => !Log.Membership.Contains(peer.Id));
        foreach (NodeId member in Log.Membership.All.Where(member => member != _node.Id && Find(member) is null))
        {
            _peers.Add(new PeerChecks(_node, member));
        }
    }

    private void CheckCommit()
    {
        long index = _node.After.Commit;
        if (index > Log.Index || index == _node.Node.Snapshot?.Last.Index)
        {
            return;
        }

        LogPosition entry = new(index, Log.TermAt(index));
        if (entry.Term != Term)
        {
            _node.Report("commit", $"{_node.Id} leads term {Term}", $"it commits up to entry {entry} of an earlier term");
        }
        else if (!_node.Quorums.Commit(
            _node.Before.Log.Membership, (Leader: this, entry), static (voter, at) => at.Leader.Has(voter, at.entry)))
        {
            _node.Report(
                "commit",
                $"no {_node.Quorums.Noun} of {_node.Before.Log.Membership} has acknowledged entry {entry}",
                $"{_node.Id} commits it");
        }
    }

    /// <summary>The node may not know yet what its disk has, so its own copy counts only while it writes nothing.</summary>
    private void CheckCommitted(long index)
    {
        bool isStored = _node.Machine.IsDiskIdle && !_node.SharesOutput && _node.Before.Log == Log;
        if (index > _node.After.Commit && Log.TermAt(index) == Term && _node.Quorums.Commit(
            Log.Membership,
            (Leader: this, index, isStored),
            static (voter, at) => voter == at.Leader._node.Id ? at.isStored : at.Leader.AcknowledgedBy(voter) >= at.index))
        {
            _node.Report(
                "commit",
                $"a {_node.Quorums.Noun} of {Log.Membership} has entry {index} of term {Term}",
                $"{_node.Id} commits only {_node.After.Commit}");
        }
    }

    private void CheckBeginning(NodeOutput output)
    {
        _hasBegun = true;
        if (Log.End.Term != Term)
        {
            _node.Report("new leader", $"{_node.Id} has won term {Term}", "it appends no entry of that term");
        }
        else if (_peers.Find(peer => !output.Messages.Exists(sent => sent.To == peer.Id && sent.Term == Term)) is { } untold)
        {
            _node.Report("new leader", $"{_node.Id} has won term {Term}", $"it does not tell {untold.Id} at once");
        }
    }

    private bool Has(NodeId voter, LogPosition entry) =>
        voter == _node.Id ? _node.Machine.Holds(entry) : AcknowledgedBy(voter) >= entry.Index;

    private void CheckTransfer()
    {
        NodeId target = _node.Node.TransferTarget;
        if (target != _transfer.Target)
        {
            _transfer = (target, _node.Now);
        }
        else if (!target.IsNone && _node.Source == InputSource.Timer && _node.Now - _transfer.Began > Options.ElectionTimeoutMax)
        {
            _node.Report("transfer", $"{_node.Id} began a transfer {InWords(_node.Now - _transfer.Began)} ago", "it has not given up");
        }
        else if (!target.IsNone && Log != _node.Before.Log && Log.Configured != Log)
        {
            _node.Report("transfer", $"{_node.Id} hands its leadership over to {target}", $"it appends entry {Log.End}");
        }
    }

    private void CheckUncommitted(NodeOutput output)
    {
        long bytes = Log.Bytes - _node.Group.Logs.Cut(Log, _node.After.Commit).Bytes;
        bool mayHold = !_transfer.Target.IsNone || _node.Node.LastApplied < _node.After.Commit;
        long said = _node.Node.UncommittedBytes;
        if (said < bytes || (said > bytes && !mayHold))
        {
            _node.Report("uncommitted", $"the uncommitted commands of {_node.Id} have {bytes} bytes", $"it counts {said}");
        }

        if (_node.SharesOutput || _node.Before.Role != Role.Leader)
        {
            return;
        }

        if (Log.Index > _node.Before.Log.Index && Log.Entry is { Kind: EntryKind.Command or EntryKind.SessionCommand } entry
            && bytes > Math.Max(entry.Command.Length, Options.MaxUncommittedBytes) && Log.Configured.Index <= _node.Before.Log.Index)
        {
            _node.Report("uncommitted", $"the limit is {Options.MaxUncommittedBytes} bytes", $"{_node.Id} takes a command and has {bytes}");
        }

        foreach ((_, ProposalAnswer answer) in output.Proposals)
        {
            if (answer.Outcome == ProposalOutcome.NotLeader
                || (answer.Outcome == ProposalOutcome.Busy && bytes == 0 && !mayHold && output.Applied.Count == 0))
            {
                _node.Report("answer", $"{_node.Id} leads, and has {bytes} uncommitted bytes", $"it answers {answer.Outcome}");
            }
        }
    }

    /// <summary>Only its timer has to notice silence: a paused or slow process takes other inputs first.</summary>
    private void CheckSilence()
    {
        TimeSpan limit = _node.Now - Options.ElectionTimeoutMax - (2 * Options.HeartbeatInterval);
        if (Options.CheckQuorum && _since < limit && !HasMajorityWith(limit, static (peer, limit) => peer.HeardAt >= limit))
        {
            _node.Report(
                "check quorum",
                $"no {_node.Quorums.Noun} of {Log.Membership} has answered {_node.Id} for {InWords(_node.Now - limit)}",
                "it still leads");
        }

        limit = _node.Now - (2 * Options.HeartbeatInterval);
        foreach (PeerChecks peer in _peers)
        {
            if (_since < limit && peer.SentAt < limit)
            {
                _node.Report("heartbeats", $"{_node.Id} leads", $"it has sent {peer.Id} nothing for {InWords(_node.Now - peer.SentAt)}");
            }
        }
    }

    private void CheckStepDown()
    {
        bool isRemoved = !Log.Membership.IsVoter(_node.Id) && Log.Configured.Index <= _node.After.Commit;
        bool isHeard = HasHeardMajority(_node.Now - Options.ElectionTimeoutMax);
        if (!isRemoved && (isHeard || !Options.CheckQuorum))
        {
            _node.Report("check quorum", $"{_node.Id} has a {_node.Quorums.Noun} and a working disk", $"it steps down in term {Term}");
        }
        else if (!isRemoved && _node.Now - _electedAt < Options.ElectionTimeoutMax)
        {
            _node.Report(
                "check quorum",
                $"a leader waits {InWords(Options.ElectionTimeoutMax)} for a {_node.Quorums.Noun}",
                $"{_node.Id} steps down {InWords(_node.Now - _electedAt)} after it has won term {Term}");
        }
    }
}
