namespace RaftOrleans.Lab;

/// <summary>A message that a node has got.</summary>
/// <param name="From">The sender.</param>
/// <param name="At">When it arrived, in the world's time.</param>
/// <param name="IsRefusal">Whether it says no.</param>
public sealed record ReceivedMessage(NodeId From, MessageKind Kind, TimeSpan At, bool IsRefusal, string What);

/// <summary>The purpose of a message between two nodes.</summary>
public enum MessageKind
{
    /// <summary>An <see cref="AppendEntries"/> without entries.</summary>
    Heartbeat,

    /// <summary>An <see cref="AppendEntries"/> with entries.</summary>
    Append,

    /// <summary>An <see cref="AppendEntriesReply"/>.</summary>
    AppendReply,

    /// <summary>A <see cref="RequestVote"/>.</summary>
    Vote,

    /// <summary>A <see cref="RequestVoteReply"/>.</summary>
    VoteReply,

    /// <summary>A piece of a snapshot.</summary>
    Snapshot,

    /// <summary>An answer to one.</summary>
    SnapshotReply,

    /// <summary>A follower's question about a read, or the answer.</summary>
    Read,

    /// <summary>A leader hands its leadership over.</summary>
    TimeoutNow,
}
