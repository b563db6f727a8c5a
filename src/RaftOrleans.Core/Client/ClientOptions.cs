namespace RaftOrleans.Core;

/// <summary>The limits of a <see cref="GroupClient"/>.</summary>
internal sealed record ClientOptions
{
    public const int DefaultMaxWaitingCalls = 100_000;

    /// <summary>Longer than any process lives.</summary>
    public static readonly TimeSpan NoTimeout = TimeSpan.FromDays(36_500);

    /// <summary>How long a call of an application may take.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>With this many unanswered calls, the next one is refused.</summary>
    public int MaxWaitingCalls { get; init; } = DefaultMaxWaitingCalls;

    /// <summary>The maximum number of commands in one call to the leader.</summary>
    public int MaxCommandsPerBatch { get; init; } = 1_024;

    /// <summary>Several batches are in flight, so that one that waits for its commit does not delay the next.</summary>
    public int MaxBatchesInFlight { get; init; } = 4;

    /// <summary>Creates the exception for a call that has run out of time.</summary>
    public Func<string, Exception> Late { get; init; } = static message => new TimeoutException(message);

    /// <summary>Explains why the group does not exist.</summary>
    public string WhyMissing { get; init; } = GroupTrouble.Missing;

    /// <summary>Whether writes start activities. The periodic writes that keep a cluster alive do not.</summary>
    public bool IsTraced { get; init; } = true;

    /// <summary>Shared by the clients of a process. Null for the founders and for leases, on which all others depend.</summary>
    public SearchBudget? Searches { get; init; }

    public ClientDuties Duties { get; init; } = ClientDuties.Standard;
}

/// <summary>What the guarantees require of a client. The search overrides one method at a time to plant a bug; nothing else may.</summary>
internal class ClientDuties
{
    public static ClientDuties Standard { get; } = new();

    /// <summary>Whether sessions have random numbers. Indexes repeat in a group that is restored or recreated.</summary>
    public virtual bool UsesKeys() => true;

    /// <summary>Whether an attempt is awaited as long as the leader works on it, and its answer counts however late it is.</summary>
    public virtual bool KeepsWaiting() => true;

    /// <summary>Whether calls wait for room. A session remembers only so many answers.</summary>
    public virtual bool LimitsCalls() => true;

    /// <summary>Whether a command is given up if its session ended while its outcome was unknown. A new session could apply it again.</summary>
    public virtual bool StaysInSession() => true;

    /// <summary>Whether a watch accepts an answer with a lower index, which comes from a group that was restored or recreated.</summary>
    public virtual bool FollowsNewHistory() => true;

    /// <summary>Whether commands name a <see cref="VersionFloor"/>.</summary>
    public virtual bool RaisesVersions() => true;
}

/// <summary>What an application gets unless it says otherwise.</summary>
internal static class LibraryDefaults
{
    /// <summary>A busy machine keeps these timeouts, and a lost leader is replaced within about a second.</summary>
    public static readonly RaftOptions Options = new()
    {
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(500),
        ElectionTimeoutMax = TimeSpan.FromSeconds(1),
        HeartbeatInterval = TimeSpan.FromMilliseconds(100),

        // A write that begins a new file of the log waits for about ten syncs. The followers commit without the leader's disk meanwhile.
        DiskStallTimeout = TimeSpan.FromSeconds(15),
    };
}
