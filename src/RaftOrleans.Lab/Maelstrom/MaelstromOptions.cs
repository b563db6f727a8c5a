namespace RaftOrleans.Lab;

/// <summary>A run of nodes that speak Maelstrom's protocol.</summary>
internal sealed record MaelstromOptions
{
    /// <summary>Most nodes; each is a process.</summary>
    public const int MaxNodes = 25;

    /// <summary>Most clients.</summary>
    public const int MaxClients = 100;

    /// <summary>Longest time with clients and faults.</summary>
    public static readonly TimeSpan MaxTime = TimeSpan.FromHours(1);

    /// <summary>Longest mean time of a fault.</summary>
    public static readonly TimeSpan MaxFaultTime = TimeSpan.FromMinutes(1);

    /// <summary>The program of a node, and its arguments.</summary>
    public required IReadOnlyList<string> Command { get; init; }

    /// <summary>How many nodes; 1 to <see cref="MaxNodes"/>.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>How many clients; 1 to <see cref="MaxClients"/>.</summary>
    public int Clients { get; init; } = 4;

    /// <summary>How long clients work while faults happen; above 0 to <see cref="MaxTime"/>.</summary>
    public TimeSpan Time { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The kinds of faults, out of <see cref="MaelstromFaults.Kinds"/>. The default suits nodes that store nothing on disk.</summary>
    public FaultKinds Faults { get; init; } = FaultKinds.Partitions | FaultKinds.Delays;

    /// <summary>How long a fault lasts on average; above 0 to <see cref="MaxFaultTime"/>.</summary>
    public TimeSpan FaultTime { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Faults and the choices of clients derive from it.</summary>
    public long Seed { get; init; } = 1;

    /// <summary>Whether names begin with n1 and messages have no <c>id</c>. By default both are as in Maelstrom: n0, and an <c>id</c>.</summary>
    public bool IsLegacyProtocol { get; init; }

    /// <summary>How long a node may take to answer <c>init</c>.</summary>
    public TimeSpan InitTime { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long the nodes may take to serve every client again after the last fault.</summary>
    public TimeSpan RecoveryTime { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long the linearizability check may take.</summary>
    public TimeSpan CheckTime { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The name of a node in the protocol and in all output.</summary>
    internal string NameOf(NodeId node) => $"n{(IsLegacyProtocol ? node.Number : node.Number - 1)}";
}
