namespace RaftOrleans.Core;

/// <summary>What a step by hand has done, in either world.</summary>
/// <param name="Events">The last events, in order.</param>
/// <param name="IsComplete">Whether these are all.</param>
/// <param name="Nodes">Every node before and after the whole step.</param>
internal sealed record WatchedStep(IReadOnlyList<WatchedEvent> Events, bool IsComplete, IReadOnlyList<WatchedNode> Nodes)
{
    /// <summary>A longer step keeps its last events.</summary>
    public const int MaxEvents = 20;

    public static WatchedStep None { get; } = new([], IsComplete: true, []);

    /// <summary>The step with one more event of a node.</summary>
    public WatchedStep Then(WatchedEvent next) => new(
        [.. Events.TakeLast(MaxEvents - 1), next],
        IsComplete && Events.Count < MaxEvents,
        [
            .. Nodes.Append(next.Node!).GroupBy(static node => node.After.Status.Id.Number).OrderBy(static same => same.Key)
                .Select(same => same.First() with { After = same.Last().After }),
        ]);
}

/// <summary>An input of a node, a fault, or an event that no node has handled.</summary>
/// <param name="Group">Empty for an event outside all groups.</param>
internal sealed record WatchedEvent(TimeSpan Time, string Group)
{
    /// <summary>The input or fault; null if <see cref="Unhandled"/> is set.</summary>
    public TraceStep? Cause { get; init; }

    public UnhandledEvent? Unhandled { get; init; }

    public EventFate Fate { get; init; }

    /// <summary>The node's remarks and messages.</summary>
    public List<TraceStep> Effects { get; init; } = [];

    /// <summary>Null for an event outside all nodes.</summary>
    public WatchedNode? Node { get; set; }

    /// <summary>False if the group has a broken rule, or the nodes of a user.</summary>
    public bool HasStandardRules { get; init; }

    /// <summary>Whether a step of a trace begins an event, rather than being one of its effects.</summary>
    public static bool IsCause(TraceStep step) => step.Event switch
    {
        TraceEvents.Drop => step.Node == step.Message!.To,
        TraceEvents.Send or TraceEvents.Dup or TraceEvents.Leader or TraceEvents.Role or TraceEvents.Commit => false,
        var name => !Enum.TryParse<TraceKind>(name, out _),
    };
}

internal sealed record UnhandledEvent(PendingKind Kind, NodeId Node, TraceMessage? Message)
{
    public static UnhandledEvent Of(PendingKind kind, NodeId node, Message? message) =>
        new(kind, node, message is null ? null : TraceMessage.Of(message));
}

/// <summary>What has become of a pending event.</summary>
internal enum EventFate
{
    Happened,
    Dropped,
    Delayed,
    Duplicated,
}

internal sealed record WatchedNode(string Group, NodeMoment Before, NodeMoment After);

/// <param name="LastTerm">The term of the last log entry.</param>
/// <param name="Terms">Null for a node that does not run, and from a silo of an earlier release.</param>
internal sealed record NodeMoment(NodeStatus Status, long LastTerm, LogTerms? Terms)
{
    public static NodeMoment Of(NodeStatus status, RaftLog log) => new(status, log.Last.Term, log.Terms());
}
