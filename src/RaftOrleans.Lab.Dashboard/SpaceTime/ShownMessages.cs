namespace RaftOrleans.Lab.Dashboard;

/// <summary>Limits the picture to the messages and events of some nodes and kinds, as its address says. Nothing chosen shows everything.</summary>
public sealed record ShownMessages
{
    private const string NodesParameter = "nodes";
    private const string KindsParameter = "kinds";

    private const string Votes = "votes";
    private const string Entries = "entries";
    private const string Heartbeats = "heartbeats";
    private const string Snapshots = "snapshots";
    private const string Lost = "lost";
    private const string Commits = "commits";

    public static ShownMessages None { get; } = new();

    /// <summary>The names of all kinds, as they stand in addresses and on the page.</summary>
    public static IReadOnlyList<string> AllKinds { get; } = [Votes, Entries, Heartbeats, Snapshots, Lost, Commits];

    /// <summary>The nodes that take part; none for all.</summary>
    public IReadOnlyList<NodeId> Nodes { get; private init; } = [];

    /// <summary>The kinds that are shown; none for all.</summary>
    public IReadOnlyList<string> Kinds { get; private init; } = [];

    /// <summary>Reads it from an address, without the invalid parts.</summary>
    public static ShownMessages From(Func<string, string?> parameter)
    {
        return new ShownMessages
        {
            Nodes = [.. Split(NodesParameter).Select(static name => NodeId.TryParse(name, out NodeId node) ? node : NodeId.None)
                .Where(static node => node.IsMember).Distinct()],
            Kinds = [.. AllKinds.Intersect(Split(KindsParameter))],
        };

        string[] Split(string name) => parameter(name)?.Split(',') ?? [];
    }

    public IEnumerable<KeyValuePair<string, string?>> ToParameters() =>
    [
        new(NodesParameter, Nodes.Count == 0 ? null : string.Join(',', Nodes)),
        new(KindsParameter, Kinds.Count == 0 ? null : string.Join(',', Kinds)),
    ];

    public bool Has(NodeId node) => Nodes.Any(chosen => chosen.Number == node.Number);

    /// <summary>Adds a node, or removes it.</summary>
    public ShownMessages Toggle(NodeId node) =>
        this with { Nodes = Has(node) ? [.. Nodes.Where(chosen => chosen.Number != node.Number)] : [.. Nodes.Append(node).Order()] };

    /// <summary>Adds a kind, or removes it.</summary>
    public ShownMessages Toggle(string kind) =>
        this with { Kinds = Kinds.Contains(kind) ? [.. Kinds.Where(chosen => chosen != kind)] : [.. AllKinds.Intersect(Kinds.Append(kind))] };

    public bool Shows(Flight flight) => (Nodes.Count == 0 || Has(flight.Message.From) || Has(flight.Message.To))
        && (Kinds.Count == 0 || Kinds.Contains(KindOf(flight)) || (flight.Loss is not null && Kinds.Contains(Lost)));

    /// <summary>Elections and faults stay whatever the kinds, because they explain the messages.</summary>
    public bool Shows(Happening happening) => (Nodes.Count == 0 || happening.IsForAll || Has(happening.Step.Node))
        && (Kinds.Count == 0 || !happening.IsRoutine || Kinds.Contains(Commits));

    private static string KindOf(Flight flight) => flight.Message switch
    {
        { Type: "RV" or "RVR" or "PV" or "PVR" or "TN" } => Votes,
        { Type: "IS" or "ISR" } => Snapshots,
        { Type: "AE", Count: > 0 } or { Type: "AER", Ok: false } => Entries,
        _ => Heartbeats,
    };
}
