namespace RaftOrleans.Grains;

internal enum HoldVerb
{
    /// <summary>Waits until the nodes have nothing left to do.</summary>
    Look,
    List,
    Pause,
    Resume,
    Step,
    Deliver,
    Drop,
    Delay,
    Duplicate,
    Fire,
}

/// <summary>An order to the control about the hold of its group.</summary>
internal sealed record HoldOrder(HoldVerb Verb)
{
    /// <summary>The number of a pending event.</summary>
    public long Event { get; init; }

    /// <summary>The node whose timer fires.</summary>
    public NodeId Node { get; init; }

    public TimeSpan Delay { get; init; }

    /// <summary>If no event is due by then, a step only takes the group to this time.</summary>
    public TimeSpan? Until { get; init; }

    /// <summary>Whether the caller wants a <see cref="HoldState.LastStep"/>.</summary>
    public bool IsWatched { get; init; }

    /// <summary>Whether the event adds to the last step.</summary>
    public bool Continues { get; init; }

    /// <summary>An exact run takes no step while answers to its calls wait, or after its hold was lost.</summary>
    public bool IsOfRun { get; init; }
}

/// <summary>The control's answer.</summary>
/// <param name="Since">When the hold began; null if the group runs.</param>
/// <param name="Events">The events of this hold so far.</param>
internal sealed record HoldState(TimeSpan Now, TimeSpan? Since, long Events)
{
    /// <summary>The event that the order has handled or created, if any.</summary>
    public PendingStep? Step { get; init; }

    public IReadOnlyList<PendingStep> Pending { get; init; } = [];

    public WatchedStep? LastStep { get; init; }

    /// <summary>The nodes at which a <see cref="HeldAnswer"/> waits.</summary>
    public IReadOnlyList<NodeId> Answering { get; init; } = [];

    /// <summary>Null unless every step of the group has been judged.</summary>
    public IReadOnlyList<Violation>? Violations { get; init; }
}

/// <summary>The control's order to one node. The node first takes the time of the plan.</summary>
/// <param name="Verb">With <see cref="HoldVerb.Deliver"/>, the sender hands a message over; its receiver then gets a step with it.</param>
/// <param name="Event">The node's own number of the event.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.NodeOrder")]
internal sealed record NodeOrder(
    [property: Id(0)] FaultPlan Plan,
    [property: Id(1)] HoldVerb Verb,
    [property: Id(2)] long Event = 0,
    [property: Id(3)] bool IsWatched = false,
    [property: Id(4)] TimeSpan Delay = default,
    [property: Id(5)] MessageEnvelope? Message = null,
    [property: Id(6)] bool IsLost = false);

/// <summary>A node when it has nothing left to do.</summary>
/// <param name="Pending">Its events under its own numbers: all for a list, the new one of a delay or copy, and otherwise the next.</param>
/// <param name="Message">The message that it has handed over.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.NodeLook")]
internal sealed record NodeLook(
    [property: Id(0)] PendingStep[] Pending,
    [property: Id(1)] NodeNote[] Notes,
    [property: Id(2)] bool HasAnswers,
    [property: Id(3)] MessageEnvelope? Message,
    [property: Id(4)] WatchedEvent? Happened);

/// <summary>A client's call in an exact run: commands, a request, or else a read.</summary>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.HeldCall")]
internal sealed record HeldCall(
    [property: Id(0)] long Number = 0,
    [property: Id(1)] ProposalBatch? Commands = null,
    [property: Id(2)] LeaderRequest? Request = null,
    [property: Id(3)] ReadOnlyMemory<byte> Query = default,
    [property: Id(4)] ReadConsistency Consistency = default,
    [property: Id(5)] TimeSpan MaxAge = default,
    [property: Id(6)] long MinIndex = 0);

/// <param name="Replies">Null for a read.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.HeldAnswer")]
internal sealed record HeldAnswer(
    [property: Id(0)] long Number, [property: Id(1)] ProposalReplies? Replies, [property: Id(2)] ReadReply Read = default);
