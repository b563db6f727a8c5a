namespace RaftOrleans.Lab;

/// <summary>Split votes and the earliest of several timeouts: formulas and measurements (dissertation, chapter 9).</summary>
internal static class SplitVotesFigure
{
    private const int Trials = 10_000;

    /// <summary>An outcome of one trial in 1,700 needs many trials.</summary>
    private const int ManyTrials = 50_000;

    private static readonly TimeSpan RangeOfTimeouts = TimeSpan.FromMilliseconds(100);

    public static Figure Make() => new()
    {
        Name = "split-votes",
        Title = "Split votes and the earliest of several timeouts: formulas and measurements",
        Method = "The servers have equal logs, and all timers start together. Timeouts are uniform within a range, latency is a fixed fraction "
            + "of that range, and disks take no time. A vote is split if the first term has no leader. The 'earliest' rows show how far into the "
            + "range, from 0 to 1, the first election starts.",
        Source = "dissertation, chapter 9",
        SweptName = "one-way latency, share of the range of timeouts",
        Rows =
        [
            Split(5, 4, .01, ManyTrials, new PublishedValue(Statistic.SplitVote, .0006, Rounding: .00005)),
            Split(5, 4, .05, Trials, null),
            Split(5, 4, .1, Trials, new PublishedValue(Statistic.SplitVote, .052, Rounding: .0005)),
            Split(5, 4, .2, Trials, new PublishedValue(Statistic.SplitVote, .181, Rounding: .0005)),
            Split(5, 4, .3, Trials, null),
            Split(3, 2, .1, Trials, null),
            Split(5, 3, .1, Trials, null),
            Split(5, 5, .1, Trials, null),
            Split(9, 8, .1, Trials, null),
            Earliest(1),
            Earliest(2),
            Earliest(4),
            Earliest(9),
        ],
    };

    private static ElectionSetup Setup(int members, int servers, double latency) => new()
    {
        Start = ElectionStart.FreshTimers,
        TimeoutMin = RangeOfTimeouts * 2,
        TimeoutMax = RangeOfTimeouts * 3,
        World = new WorldOptions { LatencyMin = RangeOfTimeouts * latency, LatencyMax = RangeOfTimeouts * latency },
        Nodes = members,
        Failed = members - servers,
    };

    private static FigureRow Split(int members, int servers, double latency, int trials, PublishedValue? published)
    {
        ElectionSetup setup = Setup(members, servers, latency);
        return new FigureRow
        {
            Label = $"split vote, {servers} of {members} up, latency {latency}",
            Unit = "1",
            Swept = (members, servers) == (5, 4) ? latency : null,
            Trial = seed => ElectionTrial.RunFirstRound(setup, seed),
            Trials = trials,
            Statistics = [Statistic.SplitVote],
            Published = published is null ? [] : [published],
            Computed = [new PublishedValue(Statistic.SplitVote, SplitVotes.Probability(members, servers, latency))],
        };
    }

    private static FigureRow Earliest(int servers)
    {
        ElectionSetup setup = Setup(servers, servers, .01);
        return new FigureRow
        {
            Label = $"earliest of {servers}",
            Unit = "1",
            Trial = seed => ElectionTrial.RunFirstRound(setup, seed),
            Trials = Trials,
            Statistics = [Statistic.Mean],
            Computed = [new PublishedValue(Statistic.Mean, SplitVotes.EarliestTimeout(servers))],
        };
    }
}

/// <summary>Closed forms for the timing of elections (dissertation, chapter 9).</summary>
internal static class SplitVotes
{
    /// <summary>The mean position of the earliest of several timeouts in their range, 0 to 1.</summary>
    /// <param name="servers">How many draw a timeout; 1 or more.</param>
    public static double EarliestTimeout(int servers)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(servers, 1);
        return 1.0 / (servers + 1);
    }

    /// <summary>The probability that so many servers stand for election before they hear of each other that none of them wins.</summary>
    /// <param name="members">Members of the group; 2 or more.</param>
    /// <param name="servers">How many of them are up, and can stand and win; more than half.</param>
    /// <param name="latency">One-way time of a message as a share of the range of timeouts, 0 to 1.</param>
    public static double Probability(int members, int servers, double latency)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(members, 2);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(servers, members);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(servers, members / 2);
        ArgumentOutOfRangeException.ThrowIfNegative(latency);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(latency, 1);

        // As many candidates as leave too few others; the distance from the first timeout to the last of theirs has a beta distribution.
        int candidates = servers - (members / 2) + 1;
        double probability = 0;
        for (int k = candidates - 1; k <= servers; k++)
        {
            probability += Binomial(servers, k) * Math.Pow(latency, k) * Math.Pow(1 - latency, servers - k);
        }

        return probability;
    }

    private static double Binomial(int all, int some)
    {
        double ways = 1;
        for (int i = 1; i <= some; i++)
        {
            ways = ways * (all - some + i) / i;
        }

        return ways;
    }
}
