using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Client;

/// <summary>What can be done to a node's process.</summary>
[Obsolete(Replaced.Model)]
public enum ProcessAction
{
    Crash,

    Restart,

    Pause,

    Resume,

    Wipe,

    Snapshot,
}

/// <summary>The answer to a control that was carried out.</summary>
[Obsolete(Replaced.Model)]
public sealed record ControlView
{
    public bool Success { get; init; }

    public string? Message { get; init; }

    public IReadOnlyList<string> Nodes { get; init; } = [];

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}

/// <summary>One direction of a link that is cut or has faults.</summary>
[Obsolete(Replaced.Model)]
public sealed record LinkView
{
    public string From { get; init; } = "";

    public string To { get; init; } = "";

    public bool IsCut { get; init; }

    public double Drop { get; init; }

    public double Duplicate { get; init; }

    public double Reorder { get; init; }

    public double DelayMs { get; init; }

    public double JitterMs { get; init; }

    public string? Distribution { get; init; }

    public bool IsClogged { get; init; }
}

/// <summary>What is to become of a group's membership. Nodes that it does not name stay what they are.</summary>
[Obsolete(Replaced.Model)]
public sealed record MembersChange(
    IReadOnlyList<string> Voters,
    IReadOnlyList<string> Learners,
    IReadOnlyList<string> Removed,
    bool AtOnce = false,
    bool Joint = false,
    long? ExpectedIndex = null);

/// <summary>Who belongs to a group, as its leader sees it.</summary>
[Obsolete(Replaced.Model)]
public sealed record MembersView
{
    public long Index { get; init; }

    public bool IsCommitted { get; init; }

    public IReadOnlyList<string> Voters { get; init; } = [];

    public IReadOnlyList<string> Outgoing { get; init; } = [];

    public IReadOnlyList<string> Learners { get; init; } = [];

    public IReadOnlyList<string> Joining { get; init; } = [];

    public IReadOnlyList<string> Strangers { get; init; } = [];
}

/// <summary>How the nodes of a group behave.</summary>
[Obsolete(Replaced.Model)]
public sealed record OptionsView
{
    public IReadOnlyList<OptionView> Options { get; init; } = [];
}

/// <summary>An option of a group.</summary>
[Obsolete(Replaced.Model)]
public sealed record OptionView
{
    public string Name { get; init; } = "";

    public string Value { get; init; } = "";

    public string Usual { get; init; } = "";

    public string Allowed { get; init; } = "";

    public string Change { get; init; } = "";

    public string? Reason { get; init; }
}
