using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>Something that happened in a group.</summary>
/// <param name="Number">
/// 1, 2, 3, ... without gaps. A <see cref="LabEventKind.Lost"/> event has the number of the last lost one, or 0 if the numbers have begun
/// again.
/// </param>
/// <param name="Time">When, in the world's time.</param>
/// <param name="Kind">The kind of event.</param>
/// <param name="Name">Which event exactly, one word.</param>
/// <param name="Node">The node, or <see cref="NodeId.None"/>.</param>
/// <param name="Term">The node's term, or 0.</param>
/// <param name="Details">The rest in words for a person; for a refusal with its reason.</param>
public sealed record LabEvent(
    long Number, TimeSpan Time, string Group, LabEventKind Kind, string Name, NodeId Node, long Term, string Details)
{
    private readonly Uncompared<EventFacts> _facts;

    /// <summary>Null if the event has none.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal EventFacts? Facts { get => _facts.Value; init => _facts = new(value); }

    internal EventFacts ReadFacts() => Facts ?? EventFacts.None;
}

/// <summary>The kinds of <see cref="LabEvent"/>.</summary>
public enum LabEventKind
{
    /// <summary>Something a node did or refused; <see cref="LabEvent.Name"/> is the name of a <see cref="Consensus.TraceKind"/>.</summary>
    Node,

    /// <summary>A process was started, crashed, paused, resumed; or its disk or clock was changed.</summary>
    Process,

    /// <summary>The network was changed.</summary>
    Network,

    /// <summary>A group was created or deleted.</summary>
    Group,

    /// <summary>A safety property does not hold; the details name the two facts that conflict.</summary>
    Violation,

    /// <summary>Events are missing here; the details say how many, or that the numbers have begun again.</summary>
    Lost,
}
