namespace RaftOrleans.Lab;

/// <summary>Raft as in the paper: five nodes, no extensions, and timeouts that are long enough to watch.</summary>
internal static class PaperPreset
{
    public const string Name = "paper";

    public const int Nodes = 5;

    /// <summary>The default options without the extensions that change elections and reads.</summary>
    public static RaftOptions PlainElections { get; } =
        RaftOptions.Default with { PreVote = false, CheckQuorum = false, LeaderStickiness = false, Leases = false, FollowerReads = false };

    /// <param name="isSimulated">The two worlds need different values of <see cref="RaftOptions.SleepAfter"/> to keep a group awake.</param>
    public static RaftOptions Options(bool isSimulated) => PlainElections with
    {
        // Ten times the usual times. An election still ends within the five seconds that the controls wait for it.
        ElectionTimeoutMin = TimeSpan.FromSeconds(1.5),
        ElectionTimeoutMax = TimeSpan.FromSeconds(3),
        HeartbeatInterval = TimeSpan.FromSeconds(0.5),
        DiskStallTimeout = TimeSpan.Zero,
        CompareInterval = TimeSpan.Zero,

        // In a silo, a group also stays awake while a client watches it or a fault is in force.
        SleepAfter = isSimulated ? TimeSpan.Zero : TimeSpan.FromHours(1),
    };
}
