namespace RaftOrleans.Consensus;

/// <summary>
/// What the parts beside Raft may see of their node, and ask of it: <see cref="CommitHold"/>, <see cref="CopyComparer"/>,
/// <see cref="PastGuard"/> and <see cref="StandbyKeeper"/>. None of them can change the term, a vote or the commit index.
/// </summary>
internal interface INodeInside
{
    NodeId Id { get; }

    Role Role { get; }

    NodeId Leader { get; }

    long Term { get; }

    long CommitIndex { get; }

    long LastApplied { get; }

    RaftLog Log { get; }

    Snapshot? Snapshot { get; }

    Membership Membership { get; }

    RaftOptions Options { get; }

    bool IsAsleep { get; }

    TimeSpan Now { get; }

    Progress[] Peers { get; }

    ReplicatedState State { get; }

    long SnapshotIndex { get; }

    /// <summary>The last entry that the state may have reached when it comes back from a loan.</summary>
    long AppliedAtMost { get; }

    bool IsStateLent { get; }

    bool HasCommittedInTerm { get; }

    bool OffersSleep { get; }

    bool IsTransferring { get; }

    bool CannotTakeSnapshot { get; }

    /// <summary>The latest round that a quorum has acknowledged.</summary>
    long AcknowledgedRound { get; }

    /// <summary>The write that has the whole log, and the last one that is durable.</summary>
    (long Log, long Durable) Tickets { get; }

    bool IsHeartbeatDue { get; set; }

    TimeSpan Slowed(TimeSpan time);

    ServerPresence PresenceOf(NodeId server);

    LogPosition PositionOf(long index);

    Progress? FindPeer(NodeId id);

    Snapshot SnapshotAt(long index, IStateView state);

    void Advance(TimeSpan now);

    void Wake();

    void Trace(TraceKind kind, NodeId peer = default, long index = 0, TraceReason? reason = null);

    /// <summary>Leader: commits what Raft's rules allow.</summary>
    void AdvanceCommit();

    /// <summary>Leader: asks the followers to acknowledge a new round, and returns its number.</summary>
    long OpenRound();

    /// <summary>Leader: appends an entry that changes no state.</summary>
    LogEntry AppendNoOp(ReadOnlyMemory<byte> content);

    /// <summary>Follower: asks the leader for its commit index, and returns the number of the request.</summary>
    long AskForCommitIndex();

    /// <summary>Gives the host work for its background.</summary>
    void HandOut(SnapshotWork work);

    /// <returns>False if the work is too small for the host, or the host does none.</returns>
    bool TryHandOut(StateToHash work);
}
