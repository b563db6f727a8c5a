namespace RaftOrleans.Consensus;

/// <summary>What one node sends another. Replies are messages, too. Any may be lost, duplicated, late, or out of order.</summary>
public abstract class Message
{
    private protected Message(NodeId from, NodeId to, long term)
    {
        From = from;
        To = to;
        Term = term;
    }

    /// <summary>The sender, who also gets the reply.</summary>
    public NodeId From { get; }

    /// <summary>The receiver.</summary>
    public NodeId To { get; }

    /// <summary>The sender's term. A PreVote request, and the reply that grants it, carry the next term instead.</summary>
    public long Term { get; }

    /// <summary>What rides along for the comparison of copies, or null. It is set before the message leaves its node.</summary>
    internal CopyNote? Note { get; set; }
}

/// <summary>Asks for a vote (paper, section 5.2), or whether the voter would give one (PreVote, dissertation, section 9.6).</summary>
public sealed class RequestVote(NodeId from, NodeId to, long term, NodeId candidate, LogPosition lastLog, bool isPreVote, bool isForced)
    : Message(from, to, term)
{
    /// <summary>The candidate; the same as the sender, except in hand-made messages.</summary>
    public NodeId Candidate { get; } = candidate;

    /// <summary>The end of the candidate's log.</summary>
    public LogPosition LastLog { get; } = lastLog;

    /// <summary>Whether this only asks if the voter would give its vote.</summary>
    public bool IsPreVote { get; } = isPreVote;

    /// <summary>Whether voters must listen even if they hear a leader (dissertation, section 4.2.3).</summary>
    public bool IsForced { get; } = isForced;

    /// <inheritdoc/>
    public override string ToString() =>
        $"{(IsPreVote ? "PreVote" : "RequestVote")} {From}->{To} term {Term} candidate {Candidate} log {LastLog}"
        + (IsForced ? " forced" : "");
}

/// <summary>The reply to <see cref="RequestVote"/>.</summary>
public sealed class RequestVoteReply(NodeId from, NodeId to, long term, bool isPreVote, bool isGranted)
    : Message(from, to, term)
{
    /// <summary>Whether this answers a PreVote.</summary>
    public bool IsPreVote { get; } = isPreVote;

    /// <summary>Whether the voter gives its vote, or would give it.</summary>
    public bool IsGranted { get; } = isGranted;

    /// <inheritdoc/>
    public override string ToString() =>
        $"{(IsPreVote ? "PreVoteReply" : "RequestVoteReply")} {From}->{To} term {Term} {(IsGranted ? "granted" : "refused")}";
}

/// <summary>Replicates entries and shows that the leader is alive (paper, section 5.3). Without entries it is a heartbeat.</summary>
public sealed class AppendEntries(
    NodeId from,
    NodeId to,
    long term,
    NodeId leader,
    LogPosition previous,
    ReadOnlyMemory<LogEntry> entries,
    long leaderCommit,
    long round)
    : Message(from, to, term)
{
    /// <summary>The leader; the same as the sender, except in hand-made messages.</summary>
    public NodeId Leader { get; } = leader;

    /// <summary>The entry just before the new ones. The follower must hold it.</summary>
    public LogPosition Previous { get; } = previous;

    /// <summary>The new entries, in order; may be empty.</summary>
    public ReadOnlyMemory<LogEntry> Entries { get; } = entries;

    /// <summary>The leader's commit index.</summary>
    public long LeaderCommit { get; } = leaderCommit;

    /// <summary>
    /// The leader's latest confirmation round. The reply returns it: only acknowledgements of messages that were sent after a read began
    /// can confirm the read (dissertation, section 6.4).
    /// </summary>
    public long Round { get; } = round;

    /// <summary>Whether this is the last heartbeat before the group sleeps (<see cref="RaftNode.Watch"/>).</summary>
    public bool IsLast { get; init; }

    /// <inheritdoc/>
    public override string ToString() =>
        $"AppendEntries {From}->{To} term {Term} prev {Previous} entries {Entries.Length} commit {LeaderCommit} round {Round}{(IsLast ? " last" : "")}";
}

/// <summary>The reply to <see cref="AppendEntries"/>.</summary>
public sealed class AppendEntriesReply(NodeId from, NodeId to, long term, bool isSuccess, long index, LogPosition conflict, long round)
    : Message(from, to, term)
{
    /// <summary>Whether the follower holds the entry before the new ones.</summary>
    public bool IsSuccess { get; } = isSuccess;

    /// <summary>
    /// On success the index up to which the follower's durable log equals the leader's; otherwise that of the missing entry.
    /// </summary>
    public long Index { get; } = index;

    /// <summary>
    /// On failure a hint that lets the leader skip a whole term (paper, section 5.3): the conflicting term and the first index that the
    /// follower holds of it. If the follower's log is too short: term 0 and the index after its end.
    /// </summary>
    public LogPosition Conflict { get; } = conflict;

    /// <summary>The round of the request.</summary>
    public long Round { get; } = round;

    /// <inheritdoc/>
    public override string ToString() => IsSuccess
        ? $"AppendEntriesReply {From}->{To} term {Term} match {Index} round {Round}"
        : $"AppendEntriesReply {From}->{To} term {Term} mismatch at {Index} hint {Conflict} round {Round}";
}

/// <summary>A piece of a snapshot for a follower that needs entries which the leader no longer has (paper, section 7, figure 13).</summary>
public sealed class InstallSnapshot(
    NodeId from,
    NodeId to,
    long term,
    LogPosition last,
    Membership membership,
    long membershipIndex,
    long totalBytes,
    uint checksum,
    long offset,
    ReadOnlyMemory<byte> data,
    long round)
    : Message(from, to, term)
{
    /// <summary>The last entry that the snapshot covers.</summary>
    public LogPosition Last { get; } = last;

    /// <summary>The membership as of that entry.</summary>
    public Membership Membership { get; } = membership;

    /// <summary>Index of the entry that holds the membership.</summary>
    public long MembershipIndex { get; } = membershipIndex;

    /// <summary>Size of the whole snapshot, in bytes.</summary>
    public long Size { get; } = totalBytes;

    /// <summary><see cref="Size"/>, or <see cref="int.MaxValue"/> if it is larger.</summary>
    public int TotalBytes => (int)Math.Min(Size, int.MaxValue);

    /// <summary>CRC-32C of the whole snapshot.</summary>
    public uint Checksum { get; } = checksum;

    /// <summary>Offset of this piece, in bytes.</summary>
    public long Start { get; } = offset;

    /// <summary><see cref="Start"/>, or <see cref="int.MaxValue"/> if it is larger.</summary>
    public int Offset => (int)Math.Min(Start, int.MaxValue);

    /// <summary>The bytes of this piece.</summary>
    public ReadOnlyMemory<byte> Data { get; } = data;

    /// <summary>The leader's confirmation round, as in <see cref="AppendEntries.Round"/>.</summary>
    public long Round { get; } = round;

    /// <inheritdoc/>
    public override string ToString() =>
        $"InstallSnapshot {From}->{To} term {Term} to {Last} bytes {Start}..{Start + Data.Length} of {Size} round {Round}";
}

/// <summary>The reply to <see cref="InstallSnapshot"/>.</summary>
internal sealed class InstallSnapshotReply(
    NodeId from, NodeId to, long term, LogPosition last, long received, bool isInstalled, long round)
    : Message(from, to, term)
{
    /// <summary>The last entry that the snapshot covers.</summary>
    public LogPosition Last { get; } = last;

    /// <summary>How many bytes the follower has, from the beginning. The next piece starts there.</summary>
    public long ReceivedBytes { get; } = received;

    /// <summary>Whether the follower's disk holds everything that the snapshot covers.</summary>
    public bool IsInstalled { get; } = isInstalled;

    /// <summary>The round of the request.</summary>
    public long Round { get; } = round;

    /// <inheritdoc/>
    public override string ToString() =>
        $"InstallSnapshotReply {From}->{To} term {Term} to {Last} {(IsInstalled ? "installed" : $"received {ReceivedBytes}")} round {Round}";
}

/// <summary>A follower asks the leader for the index at which it may answer reads (dissertation, section 6.4).</summary>
internal sealed class ReadIndexRequest(NodeId from, NodeId to, long term, long request, bool mayUseLease = false) : Message(from, to, term)
{
    /// <summary>Whether the leader may answer from its lease (dissertation, section 6.4.1).</summary>
    public bool MayUseLease { get; } = mayUseLease;

    /// <summary>The follower's number for this request; the reply returns it.</summary>
    public long Request { get; } = request;

    /// <inheritdoc/>
    public override string ToString() => $"ReadIndexRequest {From}->{To} term {Term} request {Request}{(MayUseLease ? " lease" : "")}";
}

/// <summary>The reply to <see cref="ReadIndexRequest"/>.</summary>
internal sealed class ReadIndexReply(NodeId from, NodeId to, long term, long request, bool isGranted, long readIndex)
    : Message(from, to, term)
{
    /// <summary>The follower's number for the request.</summary>
    public long Request { get; } = request;

    /// <summary>Whether the leadership was confirmed; false if the node does not lead, or no longer leads.</summary>
    public bool IsGranted { get; } = isGranted;

    /// <summary>If granted, the index that the follower must apply before it answers the reads.</summary>
    /// <remarks>Otherwise it is 0, or a commit index for which the follower must confirm the term itself.</remarks>
    public long ReadIndex { get; } = readIndex;

    /// <inheritdoc/>
    public override string ToString() =>
        $"ReadIndexReply {From}->{To} term {Term} request {Request} {(IsGranted ? $"index {ReadIndex}" : "refused")}";
}

/// <summary>A leader tells its successor to stand for election at once (dissertation, section 3.10).</summary>
public sealed class TimeoutNow(NodeId from, NodeId to, long term) : Message(from, to, term)
{
    /// <inheritdoc/>
    public override string ToString() => $"TimeoutNow {From}->{To} term {Term}";
}

/// <summary>A message between nodes whose rules run elsewhere. Only they understand it.</summary>
/// <param name="type">What it is in the words of traces, such as <c>RV</c>, or in its sender's own.</param>
/// <param name="body">Its content as JSON.</param>
/// <param name="isReply">Whether its sender reacts to a message of its receiver.</param>
/// <param name="vote">The vote of its sender in the term, of which it may speak.</param>
internal sealed class GuestMessage(NodeId from, NodeId to, long term, string type, string body, bool isReply, NodeId vote) : Message(from, to, term)
{
    public NodeId Vote { get; } = vote;

    public string Type { get; } = type;

    public string Body { get; } = body;

    public bool IsReply { get; } = isReply;

    /// <inheritdoc/>
    public override string ToString() => $"{Type}{(IsReply ? " reply" : "")} {From}->{To} {Body}";
}
