using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace RaftOrleans.Grains;

/// <summary>The stored record of a group, with the faults that users have injected into it.</summary>
internal sealed record ControlState : GroupRecord
{
    /// <summary>The processes that users have crashed or paused, by the number of the node.</summary>
    public ImmutableSortedDictionary<int, NodeCondition> Conditions { get; init; } = ImmutableSortedDictionary<int, NodeCondition>.Empty;

    /// <summary>Version of the faults of network, disks and clocks.</summary>
    public long PlanVersion { get; init; }

    /// <summary>The faults of disks and clocks, by the number of the node; nodes without faults are left out.</summary>
    public ImmutableSortedDictionary<int, NodeFaults> Faults { get; init; } = ImmutableSortedDictionary<int, NodeFaults>.Empty;

    /// <summary>Every directed link that is cut or has faults.</summary>
    public ImmutableList<LinkStatus> Links { get; init; } = [];

    /// <summary>Whether the nodes are held. The hold itself lives in the control's memory, so the next activation ends it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsHeld { get; init; }

    internal FaultPlan Plan => new(PlanVersion, [.. Links], [.. Faults.Values]);

    public NodeFaults FaultsOf(NodeId node) => Faults.GetValueOrDefault(node.Number, new NodeFaults(node.Number));

    /// <summary>A status that has only the faults of a node.</summary>
    public NodeStatus StatusOf(NodeId node, TimeSpan now)
    {
        NodeHealth health = Conditions.GetValueOrDefault(node.Number) switch
        {
            NodeCondition.Crashed => NodeHealth.Crashed,
            NodeCondition.Paused => NodeHealth.Paused,
            _ => NodeHealth.Running,
        };
        return FaultsOf(node).ShowIn(new NodeStatus { Id = node, Health = health }, now);
    }

    /// <summary>Ends the hold. Stalls keep the time that they have left.</summary>
    /// <param name="jump">How far the group's time jumps to reach real time.</param>
    public ControlState Released(TimeSpan jump) => Faults.Values
        .Where(static faults => faults.StalledUntil != TimeSpan.Zero && faults.StalledUntil != TimeSpan.MaxValue)
        .Aggregate(this with { IsHeld = false }, (state, faults) => state.With(faults with { StalledUntil = faults.StalledUntil + jump }));

    public ControlState With(NodeFaults faults) =>
        this with { Faults = faults == new NodeFaults(faults.Number) ? Faults.Remove(faults.Number) : Faults.SetItem(faults.Number, faults) };

    public ControlState With(NodeId node, NodeCondition condition) => condition == Conditions.GetValueOrDefault(node.Number)
        ? this
        : this with { Conditions = condition == NodeCondition.Running ? Conditions.Remove(node.Number) : Conditions.SetItem(node.Number, condition) };

    /// <summary>A new member runs.</summary>
    public override GroupRecord With(NodeId member, string? home = null) => ((ControlState)base.With(member, home)).With(member, NodeCondition.Running);

    /// <summary>The next node with this number inherits no fault.</summary>
    public override GroupRecord Without(int number) => (ControlState)base.Without(number) with
    {
        Conditions = Conditions.Remove(number),
        PlanVersion = PlanVersion + (Faults.IsEmpty && Links.IsEmpty ? 0 : 1),
        Faults = Faults.Remove(number),
        Links = Links.RemoveAll(link => link.From.Number == number || link.To.Number == number),
    };
}
