namespace RaftOrleans.Consensus;

/// <summary>The role of a node (paper, section 5.1; PreCandidate: dissertation, section 9.6).</summary>
public enum Role
{
    /// <summary>Answers candidates and the leader.</summary>
    Follower,

    /// <summary>Asks whether it could win an election, without raising its term.</summary>
    PreCandidate,

    /// <summary>Asks for votes in a new term.</summary>
    Candidate,

    /// <summary>Decides the log of its term.</summary>
    Leader,
}

/// <summary>What a leader knows of a follower.</summary>
/// <param name="Id">The follower.</param>
/// <param name="MatchIndex">Index up to which the follower's durable log is known to equal the leader's.</param>
/// <param name="NextIndex">The next entry that the leader will send.</param>
/// <param name="State">How the leader sends entries.</param>
/// <param name="Inflight">Messages with entries that the follower has not acknowledged.</param>
public readonly record struct FollowerProgress(NodeId Id, long MatchIndex, long NextIndex, ProgressState State, int Inflight);

/// <summary>How a leader sends entries to a follower.</summary>
public enum ProgressState
{
    /// <summary>One message at a time, because the leader does not know yet where the logs diverge.</summary>
    Probe,

    /// <summary>The logs match, so the leader sends messages without waiting for replies.</summary>
    Replicate,

    /// <summary>The follower needs entries that the leader has compacted, so it gets a snapshot piece by piece.</summary>
    Snapshot,
}
