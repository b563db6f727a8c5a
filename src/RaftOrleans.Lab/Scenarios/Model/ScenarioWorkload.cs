namespace RaftOrleans.Lab;

/// <summary>Clients of the key-value store that run from the beginning to the last step. What they see is recorded as a history.</summary>
internal sealed record ScenarioWorkload
{
    internal const int MaxClients = 512;
    internal const int MaxRate = 100_000;
    internal const int MaxSize = 512 << 10;

    /// <summary>A run keeps its requests and their values in memory.</summary>
    internal const int MaxRequests = 1_000_000;

    private const int MaxBytes = 256 << 20;
    private const int MaxSimpleClients = 64;

    /// <summary>How many; 1 to 512, default 2.</summary>
    public int Clients { get; init; } = 2;

    /// <summary>How many keys they share; 1 to 1,000, default 3.</summary>
    public int Keys { get; init; } = 3;

    /// <summary>Mean time between an answer and the next operation, drawn from zero to twice this; default 20 ms.</summary>
    public TimeSpan Think { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Share of operations that read, linearizably; 0 to 1, default 0.3.</summary>
    public double Reads { get; init; } = 0.3;

    /// <summary>Whether each operation goes to a random node instead of the leader.</summary>
    public bool ViaAny { get; init; }

    /// <summary>Whether each client has a session, in which it repeats a write with an unknown outcome until its timeout.</summary>
    public bool Sessions { get; init; }

    /// <summary>How long a client waits for an answer; default 1 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The requests a second of all clients together; null if each client waits for its answer.</summary>
    internal double? Rate { get; init; }

    /// <summary>Null for <see cref="Scenario.HealthyDeadline"/>.</summary>
    internal TimeSpan? Deadline { get; init; }

    internal ReadConsistency? Consistency { get; init; }

    /// <summary>Whether all reads go to the nearest node, as stale ones do.</summary>
    internal bool ViaNearest { get; init; }

    /// <summary>The bytes of each value; null for a few.</summary>
    internal int? Size { get; init; }

    /// <summary>The region of each client in turn; null if clients reach all nodes without delay.</summary>
    internal IReadOnlyList<string>? Regions { get; init; }

    /// <summary>All other workloads keep the simple clients, with which their seeds were chosen.</summary>
    internal bool UsesLibraryClient => Rate is not null || Consistency is not null || Size is not null || Regions is not null
        || Think < TimeSpan.FromMilliseconds(1) || Clients > MaxSimpleClients;

    internal int RequestLimit => Math.Min(MaxRequests, MaxBytes / (Size ?? 1));
}
