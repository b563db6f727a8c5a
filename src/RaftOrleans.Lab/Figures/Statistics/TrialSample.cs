using MathNet.Numerics.Distributions;

namespace RaftOrleans.Lab;

/// <summary>The trials of a row, and estimates for the process behind them. Only an exponential tail is assumed.</summary>
/// <remarks>
/// <see cref="ConfidenceIntervals"/> has the ranges for the process. Those for another sample include its scatter: quantile ranges go from
/// one order statistic to another (levels by the arc sine transformation), and mean ranges are normal.
/// </remarks>
internal sealed class TrialSample
{
    /// <summary>The beginning of the tail, which is assumed to be exponential.</summary>
    private const double TailLevel = .9;

    private readonly double[] _sorted;
    private readonly double _firstRoundShare;
    private readonly double _deviation;

    public TrialSample(IEnumerable<TrialOutcome> outcomes)
    {
        TrialOutcome[] all = [.. outcomes];
        ArgumentOutOfRangeException.ThrowIfZero(all.Length, nameof(outcomes));
        _sorted = [.. all.Select(outcome => outcome.Value).Order()];
        _firstRoundShare = all.Count(outcome => outcome.IsFirstRound) / (double)all.Length;
        MeanValue = _sorted.Average();
        _deviation = Math.Sqrt(_sorted.Sum(value => (value - MeanValue) * (value - MeanValue)) / Math.Max(1, _sorted.Length - 1));
    }

    public IReadOnlyList<double> Sorted => _sorted;

    /// <summary>As a spreadsheet computes it: of an even number of values, the mean of the middle two.</summary>
    internal double Median => (_sorted[(Count - 1) / 2] + _sorted[Count / 2]) / 2;

    private double MeanValue { get; }

    private int Count => _sorted.Length;

    /// <returns>Null without values.</returns>
    internal static TrialSample? Of(IEnumerable<double> values)
    {
        TrialOutcome[] outcomes = [.. values.Select(static value => new TrialOutcome { Value = value })];
        return outcomes.Length == 0 ? null : new TrialSample(outcomes);
    }

    public double Value(Statistic statistic) => statistic.Kind switch
    {
        StatisticKind.Quantile => OrderStatistic(statistic.Level),
        StatisticKind.Maximum => _sorted[^1],
        StatisticKind.Mean => MeanValue,
        StatisticKind.FirstRoundShare => _firstRoundShare,
        _ => 1 - _firstRoundShare,
    };

    /// <param name="trials">Of a sample of so many trials; null for the process itself, so that the range is a confidence interval.</param>
    /// <param name="confidence">How sure the range is, above 0 and below 1.</param>
    public ValueRange Range(Statistic statistic, long? trials, double confidence)
    {
        if (trials is not { } other)
        {
            return Interval(statistic, confidence);
        }

        double spread = Normal.InvCDF(0, 1, .5 + (confidence / 2)) * Math.Sqrt((1.0 / Count) + (1.0 / other));
        return statistic.Kind switch
        {
            StatisticKind.Quantile => QuantileRange(statistic.Level, spread, other, confidence),
            StatisticKind.Maximum => MaximumRange(other, confidence),
            StatisticKind.Mean => new ValueRange(MeanValue - (spread * _deviation), MeanValue + (spread * _deviation)),
            _ => ShareRange(Value(statistic), spread),
        };
    }

    private ValueRange Interval(Statistic statistic, double confidence) => statistic.Kind switch
    {
        StatisticKind.Quantile => ConfidenceIntervals.OfQuantile(_sorted, statistic.Level, confidence),
        StatisticKind.Maximum => MaximumRange(Count, confidence),
        StatisticKind.Mean => ConfidenceIntervals.OfMean(MeanValue, _deviation, Count, confidence),
        _ => ConfidenceIntervals.OfShare((int)Math.Round(Value(statistic) * Count), Count, confidence),
    };

    private static ValueRange ShareRange(double share, double spread)
    {
        double angle = Math.Asin(Math.Sqrt(share));
        return new ValueRange(AtAngle(angle - (spread / 2)), AtAngle(angle + (spread / 2)));

        static double AtAngle(double at) => Math.Pow(Math.Sin(Math.Clamp(at, 0, Math.PI / 2)), 2);
    }

    private ValueRange QuantileRange(double level, double spread, long trials, double confidence)
    {
        ValueRange levels = ShareRange(level, spread);
        double last = 1 - ((1 - confidence) / 2 / Math.Min(Count, trials));
        return new ValueRange(OrderStatistic(levels.Low), AtLevel(Math.Min(levels.High, last)));
    }

    /// <summary>How many trials of one sample exceed all of another depends on their sizes alone; by how much, on the tail.</summary>
    private ValueRange MaximumRange(double other, double confidence)
    {
        double miss = (1 - confidence) / 2;
        double above = Math.Log(miss) / Math.Log(Count / (Count + other));
        return new ValueRange(OrderStatistic(1 - (above / Count)), AtLevel(1 - (miss / other)));
    }

    private double OrderStatistic(double level) => _sorted[Math.Clamp((int)Math.Ceiling((level * Count) - 1e-9) - 1, 0, Count - 1)];

    private double AtLevel(double level)
    {
        double measured = OrderStatistic(level);
        if (level < 1 - (1.0 / Count))
        {
            return measured;
        }

        double begin = OrderStatistic(TailLevel);
        double[] tail = [.. _sorted.Where(value => value > begin)];
        double excess = tail.Length == 0 ? 0 : tail.Average() - begin;
        return Math.Max(measured, begin + (excess * Math.Log((1 - TailLevel) / (1 - level))));
    }
}

/// <summary>A number that sums up the trials of a row.</summary>
/// <param name="Name">Its name in tables and documents, such as <c>p50</c>.</param>
/// <param name="Level">Of a quantile, the share of trials that are at most as long; 0 to 1.</param>
internal sealed record Statistic(string Name, StatisticKind Kind, double Level = 0)
{
    public static Statistic P10 { get; } = new("p10", StatisticKind.Quantile, .1);

    public static Statistic P50 { get; } = new("p50", StatisticKind.Quantile, .5);

    public static Statistic P90 { get; } = new("p90", StatisticKind.Quantile, .9);

    public static Statistic P99 { get; } = new("p99", StatisticKind.Quantile, .99);

    public static Statistic P999 { get; } = new("p99.9", StatisticKind.Quantile, .999);

    public static Statistic P9999 { get; } = new("p99.99", StatisticKind.Quantile, .9999);

    public static Statistic Max { get; } = new("max", StatisticKind.Maximum);

    public static Statistic Mean { get; } = new("mean", StatisticKind.Mean);

    /// <summary>The share of trials that were over in the first round.</summary>
    public static Statistic FirstRound { get; } = new("first_round", StatisticKind.FirstRoundShare);

    /// <summary>The share of trials that were not.</summary>
    public static Statistic SplitVote { get; } = new("split_vote", StatisticKind.LaterRoundShare);

    /// <summary>Whether it is a share of the trials, and not in the unit of their values.</summary>
    public bool IsShare => Kind is StatisticKind.FirstRoundShare or StatisticKind.LaterRoundShare;
}

internal enum StatisticKind
{
    /// <summary>A value that a given share of the trials do not exceed.</summary>
    Quantile,

    Maximum,

    Mean,

    /// <summary>The share of trials that were over in the first round.</summary>
    FirstRoundShare,

    /// <summary>The share of trials that were not.</summary>
    LaterRoundShare,
}

/// <param name="Rounding">Half a unit of its last digit, where it was computed and not measured; else 0.</param>
internal sealed record PublishedValue(Statistic Statistic, double Value, double Rounding = 0);

/// <summary>A range of values, both ends included.</summary>
internal readonly record struct ValueRange(double Low, double High)
{
    public bool Contains(double value) => value >= Low && value <= High;

    /// <summary>The range with both ends moved away from each other by a share of them.</summary>
    public ValueRange WidenedBy(double share) => new(Low / (1 + share), High * (1 + share));
}
