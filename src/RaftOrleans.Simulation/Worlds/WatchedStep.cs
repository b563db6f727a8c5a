namespace RaftOrleans.Simulation;

/// <summary>What a <see cref="StepWatcher"/> has seen.</summary>
/// <param name="Events">The last events, in order.</param>
/// <param name="IsComplete">Whether these are all.</param>
/// <param name="Nodes">Every node before and after the whole step.</param>
internal sealed record WatchedStep(IReadOnlyList<WatchedEvent> Events, bool IsComplete, IReadOnlyList<WatchedNode> Nodes);

/// <summary>An input of a node, a fault, or an event that no node has handled.</summary>
/// <param name="Group">Empty for an event outside all groups.</param>
internal sealed record WatchedEvent(TimeSpan Time, string Group)
{
    /// <summary>The input or fault; null if <see cref="Unhandled"/> is set.</summary>
    public TraceStep? Cause { get; init; }

    public PendingEvent? Unhandled { get; init; }

    public EventFate Fate { get; init; }

    /// <summary>The node's remarks and messages.</summary>
    public List<TraceStep> Effects { get; } = [];

    /// <summary>Null for an event outside all nodes.</summary>
    public WatchedNode? Node { get; set; }

    /// <summary>False if the group has a broken rule, or the nodes of a user.</summary>
    public bool HasStandardRules { get; init; }
}

/// <summary>What has become of a pending event.</summary>
internal enum EventFate
{
    Happened,
    Dropped,
    Delayed,
    Duplicated,
}

/// <param name="FirstWritten">The index from which on the entries of its log are new.</param>
internal sealed record WatchedNode(string Group, NodeMoment Before, NodeMoment After, long FirstWritten);

/// <param name="LastTerm">The term of the last log entry.</param>
/// <param name="LastTermStart">The first index of that term; 0 if it is unknown.</param>
internal sealed record NodeMoment(NodeStatus Status, long LastTerm, long LastTermStart)
{
    public static NodeMoment Of(SimulatedNode node, TimeSpan now)
    {
        NodeStatus status = SimulatedStatus.Of(node, now);
        return node.Core?.Log is { } log
            ? new NodeMoment(status, log.Last.Term, log.LastIndex >= log.FirstIndex ? log.FirstIndexOfTermAt(log.LastIndex) : 0)
            : new NodeMoment(status, node.Durable.Entries is [.., var last] ? last.Term : node.Durable.LogBase.Term, 0);
    }
}
