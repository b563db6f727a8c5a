using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>The faults of a group's network.</summary>
/// <param name="Links">Every directed link that is cut, clogged or has faults, in order of its ends; the others are well.</param>
public sealed record NetworkStatus(IReadOnlyList<LinkStatus> Links)
{
    /// <summary>Whether entries reach a follower, and its answers the leader.</summary>
    internal bool Replicates(NodeId leader, NodeId follower) => new LinkTable([leader, follower], Links).Replicates(leader, follower);
}

/// <summary>One direction of a link.</summary>
/// <param name="IsCut">Whether nothing passes.</param>
public sealed record LinkStatus(NodeId From, NodeId To, bool IsCut, LinkFaults Faults)
{
    /// <summary>Whether messages wait until the link is released.</summary>
    public bool IsClogged { get; init; }

    /// <summary>The messages that are lost, if the link is cut only for some.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public MessageTypes CutFor { get; init; }

    /// <summary>The messages that wait, if the link is clogged only for some.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public MessageTypes CloggedFor { get; init; }

    internal MessageTypes Cut
    {
        get => IsCut ? MessageTypes.All : CutFor;
        init => (IsCut, CutFor) = value == MessageTypes.All ? (true, MessageTypes.None) : (false, value);
    }

    internal MessageTypes Clogged
    {
        get => IsClogged ? MessageTypes.All : CloggedFor;
        init => (IsClogged, CloggedFor) = value == MessageTypes.All ? (true, MessageTypes.None) : (false, value);
    }

    internal bool IsSound => Cut == MessageTypes.None && Clogged == MessageTypes.None && Faults.IsNone;

    /// <summary>The messages of which none arrives.</summary>
    internal MessageTypes Blocked => Cut | Clogged | (Faults.Drop < 1 ? MessageTypes.None : Faults.Messages ?? MessageTypes.All);

    internal static LinkStatus Sound(NodeId from, NodeId to) => new(from, to, IsCut: false, LinkFaults.None);

    /// <summary>Each of its faults in words.</summary>
    internal IEnumerable<string> Describe() => new[]
    {
        Cut == MessageTypes.None ? null : TracedFaults.Cut + Cut.Suffix(),
        Clogged == MessageTypes.None ? null : TracedFaults.Clogged + Clogged.Suffix(),
        Faults.IsNone ? null : Faults.Describe(),
    }.OfType<string>();
}
