using System.Text.Json.Serialization;

namespace RaftOrleans.Verification;

/// <summary>One line of a trace: a step of a node with its state afterwards, or an action on nodes and links.</summary>
public sealed record TraceStep
{
    private readonly Uncompared<TraceReason> _cause;
    private readonly Uncompared<LogTerms> _terms;
    private readonly Uncompared<Membership> _members;

    /// <summary>The time since the run began, by one clock for all nodes; negative for events before the first step.</summary>
    public required TimeSpan Time { get; init; }

    /// <summary>The node; <see cref="NodeId.None"/> for the network.</summary>
    public required NodeId Node { get; init; }

    /// <summary>The event: one of <see cref="TraceEvents"/>, or the name of a <see cref="TraceKind"/>.</summary>
    public required string Event { get; init; }

    /// <summary>The node's state after the step; null if no process of it runs.</summary>
    public TraceState? State { get; init; }

    /// <summary>The message that is sent, received or lost; otherwise null.</summary>
    public TraceMessage? Message { get; init; }

    /// <summary>The other node that is concerned, or <see cref="NodeId.None"/>.</summary>
    public NodeId Peer { get; init; }

    /// <summary>The log index that is concerned, or 0.</summary>
    public long Index { get; init; }

    /// <summary>Details in words, such as a request, a reason, or the links; null if there are none.</summary>
    public string? Why { get; init; }

    /// <summary>For network, disks and clocks: whether anything is wrong from now on; null for other steps.</summary>
    public bool? IsFaulty { get; init; }

    /// <summary>The faults that the changed parts have from now on, as in <c>n1>n2: cut + clogged; n1>n3: ok</c>; otherwise null.</summary>
    public string? Faults { get; init; }

    /// <summary>The facts behind the <see cref="Why"/> of a node's remark; null in a step from a file or an older silo.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal TraceReason? Cause { get => _cause.Value; init => _cause = new(value); }

    /// <summary>The terms of the node's log if they differ from those at its last step; always null in a step from a file.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal LogTerms? Terms { get => _terms.Value; init => _terms = new(value); }

    /// <summary>The same for the node's membership.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal Membership? Members { get => _members.Value; init => _members = new(value); }
}

/// <summary>The state of a node after a step.</summary>
/// <param name="Term">The node's term.</param>
/// <param name="Role">The node's role.</param>
/// <param name="Vote">The candidate that got its vote in this term, or <see cref="NodeId.None"/>.</param>
/// <param name="Length">Index of the last entry of its log; 0 for an empty one.</param>
/// <param name="LastTerm">Term of that entry; 0 for an empty log.</param>
/// <param name="Commit">Its commit index.</param>
public readonly record struct TraceState(long Term, Role Role, NodeId Vote, long Length, long LastTerm, long Commit)
{
    /// <summary>Reads the state of a node.</summary>
    public static TraceState Of(RaftNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        LogPosition last = node.Log.Last;
        return new TraceState(node.Term, node.Role, node.VotedFor, last.Index, last.Term, node.CommitIndex);
    }
}

/// <summary>The message of a step that sends, receives or loses one. Fields that its type does not have are null.</summary>
public sealed record TraceMessage
{
    /// <summary>
    /// <c>RV</c> and <c>RVR</c> (RequestVote and its reply), <c>PV</c> and <c>PVR</c> (the same of a PreVote), <c>AE</c> and <c>AER</c>
    /// (AppendEntries), <c>IS</c> and <c>ISR</c> (InstallSnapshot), <c>RI</c> and <c>RIR</c> (ReadIndex), <c>TN</c> (TimeoutNow).
    /// </summary>
    public required string Type { get; init; }

    /// <summary>The sender.</summary>
    public required NodeId From { get; init; }

    /// <summary>The receiver.</summary>
    public required NodeId To { get; init; }

    /// <summary>The message's term.</summary>
    public required long Term { get; init; }

    /// <summary>The number of the message, the same for all its copies; null if the world does not know it.</summary>
    public long? Id { get; init; }

    /// <summary>Term of the last entry of the sender (RV, PV) or the snapshot (IS, ISR), or of the conflict (AER that is not ok).</summary>
    public long? LastLogTerm { get; init; }

    /// <summary>Index of the same entry.</summary>
    public long? LastLogIndex { get; init; }

    /// <summary>For a reply: whether the vote is given, the entries match, the snapshot is installed, or the read is confirmed.</summary>
    public bool? Ok { get; init; }

    /// <summary>Index of the entry before those that are sent (AE), or of the one that did not match (AER that is not ok).</summary>
    public long? Previous { get; init; }

    /// <summary>Term of the entry before those that are sent (AE).</summary>
    public long? PreviousTerm { get; init; }

    /// <summary>The number of entries (AE).</summary>
    public int? Count { get; init; }

    /// <summary>The leader's commit index (AE), or the index at which a read may be answered (RIR).</summary>
    public long? Commit { get; init; }

    /// <summary>The index up to which the logs are known to be equal (AER that is ok).</summary>
    public long? Match { get; init; }

    /// <summary>The confirmation round (AE, AER, IS, ISR), or the number of the read (RI, RIR).</summary>
    public long? Round { get; init; }

    /// <summary>Bytes of the snapshot before this piece (IS), or received so far (ISR).</summary>
    public long? Bytes { get; init; }

    /// <summary>Describes a message that has this number, or none.</summary>
    public static TraceMessage Of(Message message, long? id = null)
    {
        ArgumentNullException.ThrowIfNull(message);
        LogPosition? last = message switch
        {
            RequestVote vote => vote.LastLog,
            AppendEntriesReply { IsSuccess: false } reply => reply.Conflict,
            InstallSnapshot snapshot => snapshot.Last,
            InstallSnapshotReply reply => reply.Last,
            _ => null,
        };
        TraceMessage common = new()
        {
            Type = "?",
            From = message.From,
            To = message.To,
            Term = message.Term,
            Id = id,
            LastLogTerm = last?.Term,
            LastLogIndex = last?.Index,
        };
        return message switch
        {
            RequestVote vote => common with { Type = vote.IsPreVote ? "PV" : "RV" },
            RequestVoteReply reply => common with { Type = reply.IsPreVote ? "PVR" : "RVR", Ok = reply.IsGranted },
            AppendEntries append => common with
            {
                Type = "AE",
                Previous = append.Previous.Index,
                PreviousTerm = append.Previous.Term,
                Count = append.Entries.Length,
                Commit = append.LeaderCommit,
                Round = append.Round,
            },
            AppendEntriesReply { IsSuccess: true } reply => common with { Type = "AER", Ok = true, Match = reply.Index, Round = reply.Round },
            AppendEntriesReply reply => common with { Type = "AER", Ok = false, Previous = reply.Index, Round = reply.Round },
            InstallSnapshot snapshot => common with { Type = "IS", Bytes = snapshot.Start, Round = snapshot.Round },
            InstallSnapshotReply reply => common with { Type = "ISR", Ok = reply.IsInstalled, Bytes = reply.ReceivedBytes, Round = reply.Round },
            ReadIndexRequest request => common with { Type = "RI", Round = request.Request },
            ReadIndexReply { IsGranted: true } reply => common with { Type = "RIR", Ok = true, Commit = reply.ReadIndex, Round = reply.Request },
            ReadIndexReply reply => common with { Type = "RIR", Ok = false, Round = reply.Request },
            TimeoutNow => common with { Type = "TN" },
            GuestMessage own => common with { Type = own.IsReply ? $"{own.Type}R" : own.Type },
            _ => throw new ArgumentException($"a {message.GetType().Name} has no place in traces", nameof(message)),
        };
    }
}

/// <summary>The events of a trace. A node's other remarks have the names of <see cref="Consensus.TraceKind"/>.</summary>
internal static class TraceEvents
{
    /// <summary>A process starts with an empty disk.</summary>
    public const string Start = "Start";

    /// <summary>A process starts from its disk.</summary>
    public const string Restart = "Restart";

    /// <summary>A process ends.</summary>
    public const string Crash = "Crash";

    /// <summary>A process is frozen.</summary>
    public const string Pause = "Pause";

    /// <summary>A frozen process continues.</summary>
    public const string Resume = "Resume";

    /// <summary>A node loses its disk.</summary>
    public const string Wipe = "Wipe";

    /// <summary>The election timer has expired.</summary>
    public const string Timeout = "Timeout";

    /// <summary>Another timer has expired: for heartbeats, reads or transfers.</summary>
    public const string Tick = "Tick";

    /// <summary>A node sends a message.</summary>
    public const string Send = "Send";

    /// <summary>A node handles a message.</summary>
    public const string Recv = "Recv";

    /// <summary>One more copy of a message will arrive.</summary>
    public const string Dup = "Dup";

    /// <summary>One copy of a message will never arrive.</summary>
    public const string Drop = "Drop";

    /// <summary>A client sends a request to a node.</summary>
    public const string Client = "Client";

    /// <summary>A user triggers an action of a node: a snapshot, an election, other options.</summary>
    public const string Control = "Control";

    /// <summary>A write is durable.</summary>
    public const string Synced = "Synced";

    /// <summary>The node leads its term.</summary>
    public const string Leader = "Leader";

    /// <summary>The node has another role, but does not lead.</summary>
    public const string Role = "Role";

    /// <summary>The commit index has moved.</summary>
    public const string Commit = "Commit";

    /// <summary>Links are cut, disturbed, or healed.</summary>
    public const string Network = "Network";

    /// <summary>A disk is slow, is stalled, or works again.</summary>
    public const string Disk = "Disk";

    /// <summary>A clock is set, or changes its speed.</summary>
    public const string Clock = "Clock";

    /// <summary>A process is slowed down, or returns to normal speed.</summary>
    public const string Speed = "Speed";

    /// <summary>A safety property is violated.</summary>
    public const string Violation = "Violation";
}
