namespace RaftOrleans.Consensus;

/// <summary>The answer to a proposal. Only <see cref="ProposalOutcome.Applied"/> is success.</summary>
/// <param name="Outcome">What became of the proposal.</param>
/// <param name="Index">If applied, the index of the entry; otherwise 0.</param>
/// <param name="Result">If applied, the state machine's result.</param>
/// <param name="Leader">The leader as far as the answering node knows, or <see cref="NodeId.None"/>.</param>
/// <param name="Reason">Why the proposal was refused, or why its outcome stays unknown however often a client asks, or null.</param>
public readonly record struct ProposalAnswer(
    ProposalOutcome Outcome, long Index, ReadOnlyMemory<byte> Result, NodeId Leader, string? Reason = null)
{
    /// <summary>An answer with <see cref="ProposalOutcome.Applied"/>.</summary>
    public static ProposalAnswer Applied(long index, ReadOnlyMemory<byte> result, NodeId leader) =>
        new(ProposalOutcome.Applied, index, result, leader);

    /// <summary>An answer with <see cref="ProposalOutcome.NotLeader"/>.</summary>
    public static ProposalAnswer NotLeader(NodeId leader) => new(ProposalOutcome.NotLeader, 0, default, leader);

    /// <summary>An answer with <see cref="ProposalOutcome.Busy"/>.</summary>
    public static ProposalAnswer Busy(NodeId leader) => new(ProposalOutcome.Busy, 0, default, leader);

    /// <summary>An answer with <see cref="ProposalOutcome.Refused"/>.</summary>
    public static ProposalAnswer Refused(NodeId leader, string reason) => new(ProposalOutcome.Refused, 0, default, leader, reason);

    /// <summary>An answer with <see cref="ProposalOutcome.Dropped"/>.</summary>
    public static ProposalAnswer Dropped(NodeId leader) => new(ProposalOutcome.Dropped, 0, default, leader);

    /// <summary>An answer with <see cref="ProposalOutcome.Unknown"/>.</summary>
    public static ProposalAnswer Unknown(NodeId leader) => new(ProposalOutcome.Unknown, 0, default, leader);
}

/// <summary>What became of a proposal.</summary>
public enum ProposalOutcome
{
    /// <summary>The command is committed and applied.</summary>
    Applied,

    /// <summary>The node does not lead and did nothing. Send the command to the leader.</summary>
    NotLeader,

    /// <summary>The leader has too much uncommitted data and did nothing. Send the command again later.</summary>
    Busy,

    /// <summary>The command was not applied and never will be.</summary>
    Dropped,

    /// <summary>The session has expired, was closed, or never existed. This proposal did not apply the command.</summary>
    SessionExpired,

    /// <summary>The request is not allowed now, and nothing was done. The answer gives the reason.</summary>
    Refused,

    /// <summary>The command may have been applied, may be applied later, or never.</summary>
    Unknown,
}

/// <summary>A query to the state machine.</summary>
/// <param name="Query">The query.</param>
/// <param name="Consistency">What the answer must reflect.</param>
public readonly record struct ReadRequest(ReadOnlyMemory<byte> Query, ReadConsistency Consistency)
{
    /// <summary>For <see cref="ReadConsistency.Bounded"/>: how old the state may be; zero or more.</summary>
    public TimeSpan MaxAge { get; init; }

    /// <summary>For <see cref="ReadConsistency.Session"/>: the index that must be applied; 0 or more.</summary>
    public long MinIndex { get; init; }
}

/// <summary>What the answer to a read must reflect.</summary>
public enum ReadConsistency
{
    /// <summary>
    /// Everything that was answered before the read began. The leader confirms its leadership with a round of acknowledgements (ReadIndex,
    /// dissertation, section 6.4); a follower asks the leader for the index.
    /// </summary>
    Linearizable,

    /// <summary>
    /// The same, but a leader with a lease answers without asking others. That relies on clocks whose speeds differ by no more than
    /// <see cref="RaftOptions.LeaseDriftBound"/> (dissertation, section 6.4.1). Without a lease the read is <see cref="Linearizable"/>.
    /// </summary>
    Lease,

    /// <summary>Everything that was answered up to <see cref="ReadRequest.MaxAge"/> ago. Other nodes ask the leader.</summary>
    Bounded,

    /// <summary>
    /// The state as of <see cref="ReadRequest.MinIndex"/> or later. A client that passes the index of its last answer never sees the state
    /// go back, whichever node it asks, and sees its own writes.
    /// </summary>
    Session,

    /// <summary>What the node has applied; it asks no other node.</summary>
    Stale,
}

/// <summary>The answer to a read.</summary>
/// <param name="Outcome">What became of the read.</param>
/// <param name="Index">If answered, the last applied index of the state that answered.</param>
/// <param name="Result">If answered, the state machine's answer.</param>
/// <param name="Leader">The leader as far as the answering node knows, or <see cref="NodeId.None"/>.</param>
public readonly record struct ReadAnswer(ReadOutcome Outcome, long Index, ReadOnlyMemory<byte> Result, NodeId Leader);

/// <summary>What became of a read. A read changes nothing, so the client may always retry it.</summary>
public enum ReadOutcome
{
    /// <summary>Answered with the requested consistency.</summary>
    Answered,

    /// <summary>The node knows no leader, or stopped leading while the read waited.</summary>
    NotLeader,

    /// <summary>The leadership was not confirmed, or the index was not applied, in time.</summary>
    TimedOut,

    /// <summary>The state machine threw, and would on other nodes too. The result is the type and message of the exception in UTF-8.</summary>
    Failed,
}
