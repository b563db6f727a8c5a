namespace RaftOrleans.Consensus;

/// <summary>What a leader knows of one follower, and what it has sent without an acknowledgement.</summary>
internal sealed class Progress(NodeId id)
{
    // ---- The log (paper, figure 2, 'volatile state on leaders') -----------------------------------------------------
    public NodeId Id { get; } = id;
    public long MatchIndex { get; private set; } // up to here the follower's durable log equals the leader's; goes back only if it forgets
    public long NextIndex { get; private set; } = 1; // the next entry to send; always above MatchIndex
    public ProgressState State { get; private set; }
    public bool IsProbing { get; private set; } // in the state Probe: whether the one allowed message is under way
    public SnapshotTransfer? Transfer { get; private set; } // in the state Snapshot: the snapshot on its way
    public long? SnapshotFloor { get; set; } // the entry that the first snapshot of an empty member of a typed group must cover
    public CatchUp? CatchUp { get; set; } // how far a joining member has caught up; null for others

    // ---- Sent without an acknowledgement ----------------------------------------------------------------------------
    private readonly Queue<(long LastIndex, long Bytes)> _inflight = new();
    public int Inflight => _inflight.Count;
    public long InflightBytes { get; private set; }
    public Retries Retries; // starts anew whenever MatchIndex rises

    // ---- Rounds and commit index, in this leadership ----------------------------------------------------------------
    public TimeSpan LastContact { get; private set; } // when the follower last answered
    public long AcknowledgedRound { get; private set; }
    public long SentRound { get; private set; }
    public long SentCommit { get; private set; }
    public long WantedCommit { get; set; } // the commit index that a read on the follower waits for; 0 for none

    // ---- Its memory -------------------------------------------------------------------------------------------------
    public (long Round, long Acknowledged) Suspicion { get; set; } // from this round on, the follower must hold this index
    public bool HasForgotten { get; private set; }

    /// <summary>Forgets everything at the start of a leadership.</summary>
    public void Reset(long nextIndex, TimeSpan now)
    {
        MatchIndex = 0;
        NextIndex = nextIndex;
        LastContact = now;
        AcknowledgedRound = 0;
        SentRound = 0;
        SentCommit = 0;
        WantedCommit = 0;
        CatchUp = null;
        SnapshotFloor = null;
        Retries = default;
        Suspicion = default;
        HasForgotten = false;
        Probe();
    }

    /// <summary>Takes back all acknowledgements of a follower that has lost an entry.</summary>
    public void Forgot(long missing)
    {
        (HasForgotten, Suspicion, MatchIndex, NextIndex) = (true, default, 0, missing);
        Probe();
    }

    /// <summary>Notes that a message was sent.</summary>
    /// <param name="lastIndex">The message's last entry, or the previous entry if it has none.</param>
    public void Sent(long lastIndex, int entries, long bytes, long commit, long round)
    {
        SentRound = round;
        SentCommit = commit;
        Retries.Sent(bytes);
        if (State == ProgressState.Probe)
        {
            IsProbing = true;
        }
        else if (entries > 0)
        {
            NextIndex = lastIndex + 1;
            _inflight.Enqueue((lastIndex, bytes));
            InflightBytes += bytes;
        }
    }

    /// <summary>Notes that a piece of a snapshot, or a heartbeat beside it, was sent.</summary>
    public void SentBesideLog(long commit, long round)
    {
        SentCommit = commit;
        SentRound = round;
    }

    /// <summary>Switches to a snapshot, because the leader has compacted the entries that the follower needs next.</summary>
    public void BeginSnapshot(SnapshotTransfer transfer)
    {
        State = ProgressState.Snapshot;
        Transfer = transfer;
        IsProbing = false;
        ClearInflight();
    }

    public void Contacted(TimeSpan now, long round)
    {
        LastContact = now;
        AcknowledgedRound = Math.Max(AcknowledgedRound, round);
    }

    /// <summary>Notes that the follower's durable log equals the leader's up to an index. Returns whether that is new.</summary>
    public bool Acknowledged(long index)
    {
        bool isNews = index > MatchIndex;
        if (isNews)
        {
            MatchIndex = index;
            Retries = default;
            NextIndex = Math.Max(NextIndex, index + 1);
        }

        if (State == ProgressState.Snapshot && index >= Transfer!.Snapshot.Last.Index)
        {
            Probe();
        }

        // A heartbeat acknowledges what is durable, which may be less than what matches.
        if (State == ProgressState.Probe && (isNews || index == NextIndex - 1))
        {
            State = ProgressState.Replicate;
            IsProbing = false;
            NextIndex = MatchIndex + 1;
        }

        while (_inflight.TryPeek(out (long LastIndex, long Bytes) sent) && sent.LastIndex <= index)
        {
            InflightBytes -= _inflight.Dequeue().Bytes;
        }

        return isNews;
    }

    /// <summary>Notes that the follower does not hold the entry before those that were sent.</summary>
    /// <param name="previous">The previous entry, which did not match.</param>
    /// <param name="hint">The next index to try.</param>
    public void Rejected(long previous, long hint)
    {
        if (previous <= MatchIndex || State == ProgressState.Snapshot || (State == ProgressState.Probe && previous != NextIndex - 1))
        {
            // The answer is outdated.
            return;
        }

        NextIndex = State == ProgressState.Replicate ? MatchIndex + 1 : Math.Clamp(hint, MatchIndex + 1, previous);
        Probe();
    }

    /// <summary>At each heartbeat: asks again without waiting for an answer, because messages may be lost.</summary>
    public void ProbeAgain()
    {
        Retries.Heartbeat();
        IsProbing = false;
        Transfer?.SendAgain();
    }

    private void Probe()
    {
        State = ProgressState.Probe;
        IsProbing = false;
        Transfer = null;
        ClearInflight();
    }

    private void ClearInflight()
    {
        _inflight.Clear();
        InflightBytes = 0;
    }
}

/// <summary>
/// Lets a joining member catch up in rounds (dissertation, section 4.2.1). A round lasts until the member has everything that the log held
/// when the round began. A round shorter than an election timeout shows that the member will not slow the group down.
/// </summary>
internal sealed class CatchUp(long lastIndex, TimeSpan now)
{
    private long _target = lastIndex;
    private TimeSpan _since = now;
    private int _rounds;

    /// <summary>Whether the member may become a voter.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Notes what the member has acknowledged.</summary>
    /// <param name="match">The index up to which the member has the log.</param>
    /// <param name="short">The longest round that shows that the member is fast enough.</param>
    /// <param name="maxRounds">The number of rounds after which even a slow member may become a voter.</param>
    public void Progressed(long match, long lastIndex, TimeSpan now, TimeSpan @short, int maxRounds)
    {
        if (match < _target || IsDone)
        {
            return;
        }

        _rounds++;
        IsDone = now - _since <= @short || _rounds >= maxRounds;
        _target = lastIndex;
        _since = now;
    }
}
