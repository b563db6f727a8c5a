using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Client;

/// <summary>The answer of <c>GET /api/status</c>.</summary>
[Obsolete(Replaced.Model)]
public sealed record GroupView
{
    public string? Group { get; init; }

    public int ClusterSize { get; init; }

    public IReadOnlyList<NodeView> Nodes { get; init; } = [];

    public string? Leader { get; init; }

    public JsonElement? Timestamp { get; init; }

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}

/// <summary>One node in the answer of <c>GET /api/status</c>.</summary>
[Obsolete(Replaced.Model)]
public sealed record NodeView
{
    public string NodeId { get; init; } = "";

    public string State { get; init; } = "";

    public string? Role { get; init; }

    public long Term { get; init; }

    public string? VotedFor { get; init; }

    public string? Leader { get; init; }

    public long LogLength { get; init; }

    public long CommitIndex { get; init; }

    public long LastApplied { get; init; }

    public string? Disk { get; init; }

    public string? Clock { get; init; }

    public double? StepMs { get; init; }

    public string? Failure { get; init; }

    public bool IsAlive { get; init; }

    public string? Health { get; init; }

    public double? LastSeenMs { get; init; }

    public string? Silo { get; init; }

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}

/// <summary>The answer of a node's own <c>GET /api/status</c>, without its state machine.</summary>
[Obsolete(Replaced.Model)]
public sealed record NodeDetail
{
    public string NodeId { get; init; } = "";

    public string State { get; init; } = "";

    public long CurrentTerm { get; init; }

    public string? VotedFor { get; init; }

    public long CommitIndex { get; init; }

    public long LastApplied { get; init; }

    public string? LeaderId { get; init; }
}

/// <summary>One row of <c>GET /api/groups</c>.</summary>
[Obsolete(Replaced.Model)]
public sealed record GroupEntry
{
    public string Name { get; init; } = "";

    public int? Nodes { get; init; }

    public string? Leader { get; init; }

    public string? StateMachine { get; init; }

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}

/// <summary>One row of <c>GET /api/silos</c>.</summary>
[Obsolete(Replaced.Model)]
public sealed record SiloView
{
    public string Name { get; init; } = "";

    public string Address { get; init; } = "";

    public string Status { get; init; } = "";

    public IReadOnlyList<string> Nodes { get; init; } = [];

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}

/// <summary>One event of a group.</summary>
[Obsolete(Replaced.Model)]
public sealed record EventView
{
    public long Number { get; init; }

    public double TimeMs { get; init; }

    public string? Group { get; init; }

    public string Kind { get; init; } = "";

    public string Name { get; init; } = "";

    public string? Node { get; init; }

    public long Term { get; init; }

    public string? Details { get; init; }

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}

/// <summary>Parts of the logs of a group's nodes.</summary>
[Obsolete(Replaced.Model)]
public sealed record LogsView
{
    public IReadOnlyDictionary<string, IReadOnlyList<LogLineView>> Logs { get; init; }
        = new Dictionary<string, IReadOnlyList<LogLineView>>();

    public IReadOnlyDictionary<string, string>? Unavailable { get; init; }

    public static string NameOf(string node) => "node_" + node;

    public static string NodeOf(string name) => name.StartsWith("node_", StringComparison.Ordinal) ? name["node_".Length..] : name;

    public IReadOnlyList<LogLineView> Of(string node) => Logs.TryGetValue(NameOf(node), out IReadOnlyList<LogLineView>? log) ? log : [];
}

/// <summary>One entry of a node's log.</summary>
[Obsolete(Replaced.Model)]
public sealed record LogLineView
{
    public long Index { get; init; }

    public long Term { get; init; }

    public JsonElement Command { get; init; }

    public JsonElement? Timestamp { get; init; }

    public string? Kind { get; init; }

    public bool? Committed { get; init; }

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}
