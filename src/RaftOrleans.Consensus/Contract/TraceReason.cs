namespace RaftOrleans.Consensus;

/// <summary>Why a node took a step: a code and its fields. Views decide by these, and never by the words.</summary>
internal sealed record TraceReason(TraceCode Code)
{
    public static readonly TraceReason None = new(TraceCode.Other);
    public static readonly TraceReason PreVote = None with { IsPreVote = true };
    public static readonly TraceReason ElectionTimeout = new(TraceCode.ElectionTimeout);
    public static readonly TraceReason AsksForPreVotes = new(TraceCode.AsksForPreVotes);
    public static readonly TraceReason StartsElection = new(TraceCode.StartsElection);
    public static readonly TraceReason NotLeader = new(TraceCode.NotLeader);
    public static readonly TraceReason NoLongerLeader = new(TraceCode.NoLongerLeader);
    public static readonly TraceReason NoQuorum = new(TraceCode.NoQuorum);
    public static readonly TraceReason LogMismatch = new(TraceCode.LogMismatch);

    /// <summary>The words of <see cref="TraceCode.Other"/>, or the membership of <see cref="TraceCode.RolledBack"/>.</summary>
    public string Text { get; init; } = "";

    public bool IsPreVote { get; init; }

    /// <summary>The leader or the candidate.</summary>
    public NodeId Node { get; init; }

    /// <summary>The other node's term, or the end of its log.</summary>
    public LogPosition Theirs { get; init; }

    /// <summary>This node's term, or the end of its log.</summary>
    public LogPosition Own { get; init; }

    /// <summary>A reason that is only shown.</summary>
    public static implicit operator TraceReason(string text) => text.Length == 0 ? None : new(TraceCode.Other) { Text = text };

    public static TraceReason Elected(NodeId leader, long term) => new(TraceCode.Elected) { Node = leader, Theirs = new(0, term) };

    public static TraceReason OldTerm(long theirs, long own) => new(TraceCode.OldTerm) { Theirs = new(0, theirs), Own = new(0, own) };

    public static TraceReason OlderLog(LogPosition theirs, LogPosition own) => new(TraceCode.OlderLog) { Theirs = theirs, Own = own };

    public static TraceReason Voted(NodeId candidate, long term) => new(TraceCode.Voted) { Node = candidate, Own = new(0, term) };

    public static TraceReason RolledBack(string membership) => new(TraceCode.RolledBack) { Text = membership };

    /// <summary>The reason in the node's own words.</summary>
    public string ToClause() => Code switch
    {
        TraceCode.ElectionTimeout => "no leader was heard from for an election timeout",
        TraceCode.AsksForPreVotes => "it asks whether an election could be won",
        TraceCode.StartsElection => "it starts an election",
        TraceCode.NotLeader => "this node does not lead",
        TraceCode.NoLongerLeader => "this node does not lead any more",
        TraceCode.NoQuorum => "no quorum has answered for an election timeout",
        TraceCode.LogMismatch => "the previous entry does not match",
        TraceCode.Elected => $"{Node} leads term {Theirs.Term}",
        TraceCode.OldTerm => $"the sender's term {Theirs.Term} is over; this node is in term {Own.Term}",
        TraceCode.OlderLog => $"its log ends at {Theirs}, this one at {Own}",
        TraceCode.Voted => $"the vote of term {Own.Term} went to {Node}",
        TraceCode.LeaderHeard => "the leader is still heard",
        TraceCode.LeasePromised => "a leader's lease may still be valid",
        TraceCode.RolledBack => $"back to {Text}",
        _ => Text,
    };

    public override string ToString() => Code switch
    {
        TraceCode.LeaderHeard or TraceCode.LeasePromised => $"{(IsPreVote ? "PreVote" : "RequestVote")} of {Node} while {ToClause()}",
        _ when !IsPreVote => ToClause(),
        _ => ToClause() is { Length: > 0 } clause ? $"PreVote {clause}" : "PreVote",
    };
}

/// <remarks>Grain calls carry the numbers and the REST API the names, so members are only appended.</remarks>
internal enum TraceCode
{
    Other,
    ElectionTimeout,
    AsksForPreVotes,
    StartsElection,
    NotLeader,
    NoLongerLeader,
    NoQuorum,
    LogMismatch,
    Elected,
    OldTerm,
    OlderLog,
    Voted,
    LeaderHeard,
    LeasePromised,
    RolledBack,
}

/// <summary>An internal field of a public record. It does not count for equality, because programs and files cannot set it.</summary>
internal readonly record struct Uncompared<T>(T? Value)
    where T : class
{
    public bool Equals(Uncompared<T> other) => true;

    public override int GetHashCode() => 0;
}
