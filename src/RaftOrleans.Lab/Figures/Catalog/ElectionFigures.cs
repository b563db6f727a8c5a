namespace RaftOrleans.Lab;

internal static class FigureCatalog
{
    /// <summary>The figures: those with published values first.</summary>
    public static IReadOnlyList<Figure> All { get; } =
        [ElectionLanFigure.Make(), ElectionWanFigure.Make(), SplitVotesFigure.Make(), .. SweepFigures.All(), .. ServiceFigures.All()];
}

/// <summary>Time to elect a new leader in a local network (Raft paper, section 9.3, figure 16; dissertation, section 9.3).</summary>
/// <remarks>
/// The paper does not tell latency, disk times and timer lateness of its machines, only that a broadcast took about 15 ms. They were chosen
/// once, for all rows together.
/// </remarks>
internal static class ElectionLanFigure
{
    private const int Trials = 1_000;

    /// <summary>As published for the first row; a trial of it takes hundreds of elections.</summary>
    private const int FewTrials = 100;

    public static WorldOptions World { get; } = new()
    {
        LatencyMin = TimeSpan.FromMilliseconds(.5),
        LatencyMax = TimeSpan.FromMilliseconds(6.5),
        TimerLatenessMax = TimeSpan.FromMilliseconds(.08),
    };

    /// <summary>The time of a voter's disk that fits.</summary>
    public static TimeSpan VoteSync { get; } = TimeSpan.FromMilliseconds(1.5);

    public static Figure Make() => new()
    {
        Name = "election-lan",
        Title = "Time to elect a new leader in a local network, by range of election timeouts",
        Method = "Five servers have logs of five different lengths, so two of the four survivors can win. The leader crashes at a random moment "
            + "after a heartbeat that all servers receive simultaneously. The heartbeat interval is half the minimum election timeout. A trial "
            + "measures the time from the crash until a server receives a message from a new leader. PreVote, CheckQuorum, stickiness and leases "
            + "are off. The column first_round is the fraction of trials in which no server started a second election.",
        Source = "Raft paper, section 9.3, figure 16",
        Fitted = "one-way latency of 0.5 to 6.5 ms, 1.5 ms for a voter's disk, and timers up to 0.08 ms late; all ranges are uniform and apply "
            + "to every row",
        ModelTolerance = .05,
        Rows =
        [
            Row(150, 150, FewTrials, [19_969, 41_104, 84_933, null, 527_964, 54_572, 0]),
            Row(150, 151, Trials, [434, 1_198, 3_131, 5_981, 8_231, 1_536, .025]),
            Row(150, 155, Trials, [119, 287, 606, 1_224, 2_143, 345, .29]),
            Row(150, 175, Trials, [107, 141, 291, 462, 610, 164, .84]),
            Row(150, 200, Trials, [110, 146, 193, 345, 512, 156, .93]),
            Row(150, 300, Trials, [124, 171, 244, 405, 603, 181, .95]),
            Row(12, 24, Trials, [19.7, 30.0, 52.4, 86.8, 151.7, 34.7, null]),
            Row(25, 50, Trials, [30.5, 43.0, 73.3, 118, 276, 47.9, null]),
            Row(50, 100, Trials, [47.5, 66.7, 95.6, 168, 253, 71.4, null]),
            Row(100, 200, Trials, [85.1, 120, 166, 273, 335, 125.5, null]),
        ],
    };

    public static ElectionSetup Setup(int min, int max) => new()
    {
        Start = ElectionStart.LeaderCrash,
        TimeoutMin = TimeSpan.FromMilliseconds(min),
        TimeoutMax = TimeSpan.FromMilliseconds(max),
        World = World,
        VoteSync = VoteSync,
        HasUnequalLogs = true,
    };

    private static FigureRow Row(int min, int max, int trials, double?[] published)
    {
        ElectionSetup setup = Setup(min, max);
        Statistic[] statistics =
            [Statistic.P10, Statistic.P50, Statistic.P90, Statistic.P99, Statistic.Max, Statistic.Mean, Statistic.FirstRound];
        return new FigureRow
        {
            Panel = min * 2 == max && min != 150 ? "Longest timeout twice the shortest" : "Timeouts from 150 ms on",
            Label = $"{min}-{max}",
            Trial = seed => ElectionTrial.Run(setup, seed),
            Trials = trials,
            Statistics = statistics,
            Published = [.. statistics.Zip(published).Where(pair => pair.Second is not null)
                .Select(pair => new PublishedValue(pair.First, pair.Second!.Value))],
            PublishedTrials = trials,
        };
    }
}

/// <summary>Time to elect a leader in a wide area network, with all timers started at once (dissertation, chapter 9).</summary>
internal static class ElectionWanFigure
{
    private const int Trials = 10_000;

    public static Figure Make() => new()
    {
        Name = "election-wan",
        Title = "Time to elect a leader in a wide area network, by number of failed servers",
        Method = "Five servers have equal logs, and up to two of them are down. Latency is uniform between 30 and 40 ms, and election timeouts "
            + "between 300 and 600 ms. Disks and processors take no time. All timers start together, and a trial ends when a candidate has a "
            + "majority. PreVote, CheckQuorum, stickiness and leases are off.",
        Source = "dissertation, chapter 9",
        Rows =
        [
            Row(0, [430, 410, 489, 830, 985, 1_332]),
            Row(1, [469, 423, 562, 1_000, 1_385, 1_669]),
            Row(2, [632, 469, 1_070, 1_920, 2_853, 3_692]),
        ],
    };

    public static ElectionSetup Setup(int failed) => new()
    {
        Start = ElectionStart.FreshTimers,
        TimeoutMin = TimeSpan.FromMilliseconds(300),
        TimeoutMax = TimeSpan.FromMilliseconds(600),
        World = new WorldOptions { LatencyMin = TimeSpan.FromMilliseconds(30), LatencyMax = TimeSpan.FromMilliseconds(40) },
        Failed = failed,
    };

    private static FigureRow Row(int failed, double[] published)
    {
        ElectionSetup setup = Setup(failed);
        Statistic[] statistics = [Statistic.Mean, Statistic.P50, Statistic.P90, Statistic.P99, Statistic.P999, Statistic.P9999];
        return new FigureRow
        {
            Panel = "By number of failed servers",
            Label = $"{failed} failed",
            Trial = seed => ElectionTrial.Run(setup, seed),
            Trials = Trials,
            Statistics = statistics,
            Published = [.. statistics.Zip(published).Select(pair => new PublishedValue(pair.First, pair.Second))],
            PublishedTrials = Trials,
        };
    }
}
