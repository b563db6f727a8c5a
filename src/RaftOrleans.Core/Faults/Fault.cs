using System.Text.Json.Serialization;

namespace RaftOrleans.Core;

/// <summary>The beginning or end of one fault, with its nodes resolved. Console, scenarios and tests hand it to either world.</summary>
/// <remarks>Each family lists its kinds for JSON in its own file. Members are internal, so that JSON leaves them out.</remarks>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "fault")]
internal abstract partial record Fault
{
    /// <summary>Completes "this silo refuses to".</summary>
    internal abstract string Deed { get; }

    /// <summary>Whether an application accepts it in production. Only what ends a fault may say so.</summary>
    internal virtual bool IsHarmless => false;

    /// <summary>The step of a scenario that repeats it.</summary>
    internal abstract FaultStep Step { get; }

    internal IEnumerable<NodeId> Nodes => Step.Nodes.SelectMany(static nodes => nodes);

    /// <summary>The keys of its step that have a value, such as <c>disk.stall</c>.</summary>
    internal IEnumerable<string> Parts => Step.Fields.Where(static part => part.Value is not null).Select(part => $"{Step.Key}.{part.Key}");

    /// <returns>One line for each part that is not allowed in any group.</returns>
    internal virtual IReadOnlyList<string> Validate() => [];

    /// <returns>Null if its effects speak for themselves.</returns>
    internal abstract LabEvent? EventAt(TimeSpan time);
}

/// <summary>A fault of one node.</summary>
internal abstract record NodeFault(NodeId Node) : Fault
{
    /// <summary>What takes it back, given its node before it, after it and now; null if nothing is left to undo.</summary>
    internal abstract NodeFault? Undo(NodeStatus before, NodeStatus after, NodeStatus now);
}

/// <param name="Key">The key of the step in a scenario file.</param>
/// <param name="Nodes">The target, the two ends of a link, or the sides of a partition.</param>
/// <param name="Fields">Its other keys. A file leaves out those without a value.</param>
internal sealed record FaultStep(string Key, NodeId[][] Nodes, params (string Key, object? Value)[] Fields)
{
    /// <summary>A key that the file needs only if its value is not the default.</summary>
    public static (string Key, object? Value) Optional<T>(string key, T value)
        where T : struct => (key, value.Equals(default(T)) ? null : value);
}

/// <summary>Faults to inject in order. On grains, several faults of the network are one change.</summary>
internal sealed record FaultOrder(Fault[] Faults)
{
    /// <inheritdoc cref="GroupAction.Request"/>
    public string Request { get; init; } = "";

    /// <summary>The leader that the caller saw when it chose the nodes; null if it has not looked.</summary>
    public NodeId? Leader { get; init; }

    /// <summary>The journal's entry for one of its faults.</summary>
    public GroupAction Entry(Fault fault, TimeSpan start, TimeSpan end, bool isRefused = false) => new(ActionKind.Fault, fault.Step.Nodes)
    {
        Fault = fault,
        Start = start,
        End = end,
        Request = Request,
        Leader = Leader ?? NodeId.None,
        Outcome = isRefused ? ProposalOutcome.Refused : ProposalOutcome.Applied,
    };
}
