namespace RaftOrleans.Consensus;

/// <summary>One step of a node, for people and checkers. The node's own properties show the state after the step.</summary>
/// <param name="Kind">What happened.</param>
/// <param name="Time">The node's clock.</param>
/// <param name="Node">The node.</param>
/// <param name="Term">The node's term.</param>
/// <param name="Role">The node's role.</param>
/// <param name="Peer">The other node that is concerned, or <see cref="NodeId.None"/>.</param>
/// <param name="Index">The log index that is concerned, or 0.</param>
/// <param name="Reason">The reason in words; empty where the kind says it all.</param>
public readonly record struct TraceEvent(
    TraceKind Kind, TimeSpan Time, NodeId Node, long Term, Role Role, NodeId Peer, long Index, string Reason)
{
    private readonly Uncompared<TraceReason> _cause;

    /// <summary>The facts behind <see cref="Reason"/>; null if it has none, or another program has created the event.</summary>
    internal TraceReason? Cause { get => _cause.Value; init => _cause = new(value); }
}

/// <summary>What a <see cref="TraceEvent"/> reports.</summary>
public enum TraceKind
{
    /// <summary>The node's role changed; the reason says why.</summary>
    RoleChanged,

    /// <summary>The node learned a higher term.</summary>
    TermChanged,

    /// <summary>The node follows another leader than before, or none.</summary>
    LeaderChanged,

    /// <summary>The election timer ran out, or the host asked for an election.</summary>
    ElectionStarted,

    /// <summary>The node gave its vote, or answered a PreVote with yes.</summary>
    VoteGranted,

    /// <summary>The node refused its vote; the reason says why.</summary>
    VoteRefused,

    /// <summary>The node received a vote.</summary>
    VoteReceived,

    /// <summary>The node refused entries; the reason says why.</summary>
    AppendRefused,

    /// <summary>The node removed a suffix of its log. The suffix conflicts with the leader's log, unless the event has a reason.</summary>
    LogTruncated,

    /// <summary>The commit index moved.</summary>
    Committed,

    /// <summary>A leader confirmed its leadership, so reads up to this index can be answered.</summary>
    ReadConfirmed,

    /// <summary>The node refused a proposal; the reason says why.</summary>
    ProposalRefused,

    /// <summary>The node refused a read; the reason says why.</summary>
    ReadRefused,

    /// <summary>The node took a snapshot of the applied state and compacted its log.</summary>
    SnapshotTaken,

    /// <summary>A leader starts to send its snapshot to a follower.</summary>
    SnapshotSent,

    /// <summary>A leader's snapshot has replaced the state.</summary>
    SnapshotInstalled,

    /// <summary>Another membership is in force; the reason names it.</summary>
    MembershipChanged,

    /// <summary>A leader starts to transfer its leadership.</summary>
    TransferStarted,

    /// <summary>A leadership transfer has succeeded, or has failed for the given reason.</summary>
    TransferEnded,

    /// <summary>The node ignored a message; the reason says why.</summary>
    MessageIgnored,

    /// <summary>The node could not write its snapshot, or could not read the leader's; the reason says why. It tries again later.</summary>
    SnapshotFailed,

    /// <summary>The node learned that copies of the state differ; the reason says where.</summary>
    CopiesDiffer,

    /// <summary>The group no longer reports a difference between its copies.</summary>
    CopiesAgree,
}
