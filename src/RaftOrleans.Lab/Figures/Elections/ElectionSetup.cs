namespace RaftOrleans.Lab;

/// <summary>The conditions of a measured election between nodes without PreVote, CheckQuorum, stickiness and leases.</summary>
internal sealed record ElectionSetup
{
    public required TimeSpan TimeoutMin { get; init; }

    public required TimeSpan TimeoutMax { get; init; }

    /// <summary>The speed of the network, and the timers. Disks take the time of <see cref="VoteSync"/>.</summary>
    public required WorldOptions World { get; init; }

    public required ElectionStart Start { get; init; }

    /// <summary>How many servers; 1 to 25, default 5.</summary>
    public int Nodes { get; init; } = 5;

    /// <summary>How many servers are down from the beginning, besides a leader that crashes; 0 or more, default 0.</summary>
    public int Failed { get; init; }

    /// <summary>How long a voter's disk takes for a vote or a new term; default zero. A candidate's own disk takes no time.</summary>
    public TimeSpan VoteSync { get; init; }

    /// <summary>
    /// Whether each server has one entry more than the last; default false. Only for <see cref="ElectionStart.LeaderCrash"/>.
    /// </summary>
    public bool HasUnequalLogs { get; init; }

    /// <summary>While time is taken each clock runs up to this share too fast or too slow, drawn evenly; 0 to below 1, default 0.</summary>
    public double ClockDrift { get; init; }

    /// <summary>Servers begin in terms from 0 to this, drawn evenly; default 0. Only for <see cref="ElectionStart.FreshTimers"/>.</summary>
    public int TermSpread { get; init; }

    /// <summary>How long a trial is watched before it counts as one without a leader; default 1 h of virtual time.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromHours(1);

    /// <summary>The heartbeat interval: half the shortest timeout (paper, section 9.3).</summary>
    public TimeSpan HeartbeatInterval => TimeoutMin / 2;

    public RaftOptions Options => new()
    {
        ElectionTimeoutMin = TimeoutMin,
        ElectionTimeoutMax = TimeoutMax,
        HeartbeatInterval = HeartbeatInterval,
        PreVote = false,
        CheckQuorum = false,
        LeaderStickiness = false,
        Leases = false,
        DiskStallTimeout = TimeSpan.Zero,
    };
}

/// <summary>How a measured election begins, and when it is over.</summary>
internal enum ElectionStart
{
    /// <summary>From the crash of a leader, at a random moment, until a server receives the first heartbeat of another one.</summary>
    LeaderCrash,

    /// <summary>From the start of all timers at once to the moment at which a candidate has the votes of a majority.</summary>
    FreshTimers,
}

/// <summary>Election timeouts that follow the network: the shortest is a multiple of the longest round trip that was measured.</summary>
internal static class AdaptiveTimeouts
{
    public const int Measured = 20;

    public const int Factor = 4;

    private const ulong Purpose = 5;

    /// <summary>The conditions of an election with timeouts that are adapted to its network.</summary>
    /// <param name="setup">The conditions; their timeouts do not count.</param>
    public static ElectionSetup Adapt(ElectionSetup setup, long seed)
    {
        DeterministicRandom random = new(DeterministicRandom.Derive((ulong)seed, FigureRun.TrialPurpose, Purpose));
        TimeSpan longest = Enumerable.Range(0, Measured).Max(_ => Way() + Way());
        return setup with { TimeoutMin = longest * Factor, TimeoutMax = longest * Factor * 2 };

        TimeSpan Way() => random.NextTime(setup.World.LatencyMin, setup.World.LatencyMax);
    }
}
