using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Client;

/// <summary>What can be done to virtual time.</summary>
[Obsolete(Replaced.Model)]
public enum WorldAction
{
    Pause,

    Resume,

    Step,

    Speed,
}

/// <summary>What the server's world is, and how its time runs. The clock's fields are null where time is real.</summary>
[Obsolete(Replaced.Model)]
public sealed record WorldView
{
    public string World { get; init; } = "";

    public bool VirtualTime { get; init; }

    public bool Silos { get; init; }

    public string? Storage { get; init; }

    public double? NowMs { get; init; }

    public bool? IsPaused { get; init; }

    public double? Speed { get; init; }

    public long? Events { get; init; }

    public long? Seed { get; init; }

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}

/// <summary>How a simulated world goes on by hand.</summary>
[Obsolete(Replaced.Model)]
public enum WorldStepKind
{
    Deliver,

    Drop,

    Hold,

    Duplicate,

    Fire,

    Message,

    Node,

    Seek,

    Rewind,
}

/// <summary>What is to happen next in a simulated world.</summary>
[Obsolete(Replaced.Model)]
public sealed record WorldStep(WorldStepKind Kind, long Event = 0, string? Node = null, TimeSpan Time = default);

/// <summary>Where the server's world stands after a step.</summary>
[Obsolete(Replaced.Model)]
public sealed record StepView
{
    public double NowMs { get; init; }

    public bool IsPaused { get; init; }

    public long Events { get; init; }

    public PendingRowView? Step { get; init; }
}

/// <summary>What is still to happen in the server's world.</summary>
[Obsolete(Replaced.Model)]
public sealed record PendingView
{
    public double NowMs { get; init; }

    public IReadOnlyList<PendingRowView> Pending { get; init; } = [];
}

/// <summary>Something that is still to happen.</summary>
[Obsolete(Replaced.Model)]
public sealed record PendingRowView
{
    public long Id { get; init; }

    public double AtMs { get; init; }

    public string Kind { get; init; } = "";

    public string? Group { get; init; }

    public string? Node { get; init; }

    public string? From { get; init; }

    public string What { get; init; } = "";

    public bool IsLost { get; init; }
}
