using System.Collections.Immutable;

namespace RaftOrleans.Consensus;

/// <summary>
/// What nodes tell each other to compare their copies. It rides on messages that they send anyway, so a comparison needs no entry, no write and no
/// message of its own.
/// </summary>
internal sealed record CopyNote
{
    /// <summary>From the leader: the committed entries after which it wants a digest, in order.</summary>
    public ImmutableArray<long> Asked { get; init; } = [];

    /// <summary>From a follower: its digests.</summary>
    public ImmutableArray<CopyDigest> Digests { get; init; } = [];

    /// <summary>From the leader: the difference that the group reports, or null.</summary>
    public CopyFinding? Finding { get; init; }

    /// <summary>From the leader: what the receiver must do because of <see cref="Finding"/>.</summary>
    public CopyOrder Order { get; init; }

    /// <summary>What a variant sends on the same way. Only groups of the laboratory have it.</summary>
    public VariantNote? OfVariant { get; init; }
}

/// <summary>What a node must do because copies differ.</summary>
internal enum CopyOrder : byte
{
    Continue,

    /// <summary>Stop, and let a new member take its place.</summary>
    StopAndBeReplaced,

    /// <summary>Stop until an operator acts (<see cref="RaftOptions.StopWhenCopiesDiffer"/>).</summary>
    Stop,
}

/// <summary>A node's state after one entry, as hashes. Client sessions are not part of it: versions may keep equal answers as different bytes.</summary>
/// <param name="Build">Identifies the code of the state machine. Only equal code must give equal snapshots and equal answers.</param>
/// <param name="AnswersAfter">The entry after which <paramref name="Answers"/> begins; -1 without a hash of the answers.</param>
/// <param name="Answers">The hash of all answers since then.</param>
/// <param name="Parts">The parts of the state; empty if the node has no digest for this entry.</param>
internal sealed record CopyDigest(long Index, ulong Build, long AnswersAfter, ulong Answers, ImmutableArray<CopyPart> Parts)
{
    /// <summary>Maximum of named parts. Further ones are compared as one, and only between equal builds.</summary>
    public const int MaxParts = 1024;

    /// <summary>Maximum of digests that a node asks for, owes, or keeps.</summary>
    public const int MaxInFlight = 8;

    /// <summary>The digest of a node that has passed the entry already.</summary>
    public static CopyDigest Missed(long index) => new(index, 0, -1, 0, []);
}

/// <summary>The hash of a part of a state.</summary>
/// <param name="Name">Empty for a whole snapshot.</param>
internal readonly record struct CopyPart(string Name, ulong Hash);

/// <summary>A difference between copies. All nodes keep it, so that it outlasts a change of leaders.</summary>
/// <param name="Index">The entry after which the copies differed.</param>
/// <param name="Build">The build of the leader that found it.</param>
/// <param name="Differing">The minority; without a majority all nodes that were compared.</param>
/// <param name="IsRepaired">Whether these nodes are to be replaced.</param>
/// <param name="Text">The difference and its consequence, for people.</param>
internal sealed record CopyFinding(long Index, ulong Build, ImmutableArray<NodeId> Differing, bool IsRepaired, string Text)
{
    /// <summary>Whether the states were equal, and only answers differed.</summary>
    public bool IsOfAnswers { get; init; }
}
