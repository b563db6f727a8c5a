namespace RaftOrleans.Lab;

/// <summary>The kinds of messages at which a fault of a link can aim, named as in traces.</summary>
[Flags]
public enum MessageTypes
{
    /// <summary>No message.</summary>
    None = 0,

    /// <summary>An <c>AppendEntries</c> without entries.</summary>
    Heartbeat = 1,

    /// <summary>An <c>AppendEntries</c> with entries.</summary>
    Entries = 1 << 1,

    /// <summary>Every <c>AppendEntries</c>.</summary>
    AppendEntries = Heartbeat | Entries,

    /// <summary>The reply to a heartbeat or to entries.</summary>
    AppendEntriesReply = 1 << 2,

    /// <summary>A request for a pre-vote.</summary>
    PreVote = 1 << 3,

    /// <summary>A pre-vote, granted or refused.</summary>
    PreVoteReply = 1 << 4,

    /// <summary>A request for a real vote.</summary>
    RequestVote = 1 << 5,

    /// <summary>A vote, granted or refused.</summary>
    RequestVoteReply = 1 << 6,

    /// <summary>A piece of a snapshot.</summary>
    InstallSnapshot = 1 << 7,

    /// <summary>The reply to a piece of a snapshot.</summary>
    InstallSnapshotReply = 1 << 8,

    /// <summary>A follower's request for the index at which it may answer a read.</summary>
    ReadIndex = 1 << 9,

    /// <summary>The leader's reply with that index.</summary>
    ReadIndexReply = 1 << 10,

    /// <summary>The order to take the leadership over.</summary>
    TimeoutNow = 1 << 11,

    /// <summary>Every message.</summary>
    All = (1 << 12) - 1,
}
