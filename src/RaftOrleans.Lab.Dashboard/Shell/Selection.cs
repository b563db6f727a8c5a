namespace RaftOrleans.Lab.Dashboard;

/// <summary>What the user has selected, on all panels. Parts combine: an entry on a node is one selection.</summary>
public sealed record Selection
{
    internal const string NodeParameter = "node";
    internal const string PeerParameter = "peer";
    internal const string EntryParameter = "entry";
    internal const string MessageParameter = "message";
    internal const string MomentParameter = "at";

    public static Selection Nothing { get; } = new();

    /// <summary>A node, or the sender of a link.</summary>
    public NodeId Node { get; init; }

    public NodeId Peer { get; init; }

    /// <summary>Index of a log entry, or 0.</summary>
    public long Entry { get; init; }

    public long Message { get; init; }

    /// <summary>Null for now.</summary>
    public TimeSpan? Moment { get; init; }

    public bool IsLink => !Node.IsNone && !Peer.IsNone;

    public static Selection Of(NodeId node) => new() { Node = node };

    public static Selection Of(NodeId from, NodeId to) => new() { Node = from, Peer = to };

    /// <summary>Reads it from an address. <see cref="AddressCheck"/> reports the invalid parts.</summary>
    public static Selection From(Func<string, string?> parameter) => new()
    {
        Node = NodeId.TryParse(parameter(NodeParameter), out NodeId node) ? node : NodeId.None,
        Peer = NodeId.TryParse(parameter(PeerParameter), out NodeId peer) && peer != node ? peer : NodeId.None,
        Entry = AddressValues.Count(parameter(EntryParameter)) ?? 0,
        Message = AddressValues.Count(parameter(MessageParameter)) ?? 0,
        Moment = AddressValues.Time(parameter(MomentParameter)),
    };

    public IEnumerable<KeyValuePair<string, string?>> ToParameters() =>
    [
        new(NodeParameter, Node.IsNone ? null : Node.ToString()),
        new(PeerParameter, Peer.IsNone ? null : Peer.ToString()),
        new(EntryParameter, Entry == 0 ? null : Entry.ToString()),
        new(MessageParameter, Message == 0 ? null : Message.ToString()),
        new(MomentParameter, Moment?.TotalSeconds.ToString("0.######")),
    ];
}
