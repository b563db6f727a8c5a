namespace RaftOrleans;

/// <summary>The options of all typed groups and recipes.</summary>
public sealed class RaftGroupOptions
{
    internal const int MaxWaitingCallsLimit = 10_000_000;

    /// <summary>How long a call may take; 10 ms to 1 h, default 30 s.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How many calls of one process may wait for one group; 1 to 10,000,000, default 100,000. The next one fails at once with a
    /// <see cref="RaftOverloadedException"/>.
    /// </summary>
    public int MaxWaitingCalls { get; set; } = ClientOptions.DefaultMaxWaitingCalls;

    /// <summary>Whether <see cref="Timeout"/> is in its range.</summary>
    internal bool IsValid => Timeout >= TimeSpan.FromMilliseconds(10) && Timeout <= TimeSpan.FromHours(1);
}
