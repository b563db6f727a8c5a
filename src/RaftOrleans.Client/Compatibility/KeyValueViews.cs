using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Client;

/// <summary>A change of the key-value store.</summary>
[Obsolete(Replaced.Model)]
public enum WriteKind
{
    Set,

    Delete,

    CompareAndSet,

    Append,
}

/// <summary>A write to the key-value store.</summary>
[Obsolete(Replaced.Model)]
public sealed record WriteRequest(
    WriteKind Kind,
    string Key,
    JsonElement Value = default,
    JsonElement Expected = default,
    string? Via = null,
    TimeSpan? Within = null,
    SessionUse? Session = null);

/// <summary>The answer to a write that was committed and applied.</summary>
[Obsolete(Replaced.Model)]
public sealed record WriteView
{
    public bool Success { get; init; }

    public string? Message { get; init; }

    public long? Index { get; init; }

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}

/// <summary>What a read may rest on.</summary>
[Obsolete(Replaced.Model)]
public readonly record struct ReadChoice(string Consistency, TimeSpan MaxAge = default, long MinIndex = 0)
{
    public static IReadOnlyList<string> Words { get; } = ["linearizable", "lease", "bounded", "session", "stale"];

    public static ReadChoice Linearizable { get; } = new("linearizable");

    public static ReadChoice Stale { get; } = new("stale");
}

/// <summary>The answer of <c>GET /api/get/{key}</c>.</summary>
[Obsolete(Replaced.Model)]
public sealed record ReadView
{
    public string Key { get; init; } = "";

    public JsonElement? Value { get; init; }

    public bool Found { get; init; }

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}

/// <summary>A command of any state machine, in words.</summary>
[Obsolete(Replaced.Model)]
public sealed record CallRequest(IReadOnlyList<string> Words, SessionUse? Session = null, string? Via = null);

/// <summary>The answer of a state machine to a command or a query.</summary>
[Obsolete(Replaced.Model)]
public sealed record CallView
{
    public bool Success { get; init; }

    public long? Index { get; init; }

    public JsonElement Result { get; init; }

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}

/// <summary>A write's place in a client session; with the same place it is the same write, sent again.</summary>
[Obsolete(Replaced.Model)]
public sealed record SessionUse(long Session, long Sequence, long FirstOutstanding);

/// <summary>A client session.</summary>
[Obsolete(Replaced.Model)]
public sealed record SessionView
{
    public long Session { get; init; }

    public string? Message { get; init; }

    [JsonExtensionData]
    public IDictionary<string, JsonElement>? More { get; set; }
}
