namespace RaftOrleans.Lab;

/// <summary>A chart: lines, steps and points over one horizontal axis, with bands and marks behind them.</summary>
internal sealed record Chart
{
    public required string Title { get; init; }

    public required ChartAxis X { get; init; }

    public required ChartAxis Y { get; init; }

    /// <summary>The series, in the order in which they are drawn.</summary>
    public required IReadOnlyList<ChartSeries> Series { get; init; }

    public IReadOnlyList<ChartBand> Bands { get; init; } = [];

    public IReadOnlyList<ChartMark> Marks { get; init; } = [];

    /// <summary>Width in pixels; 200 to 5,000.</summary>
    public int Width { get; init; } = 960;

    /// <summary>Height in pixels; 120 to 5,000.</summary>
    public int Height { get; init; } = 320;
}

/// <param name="IsLogarithmic">Whether equal distances are equal factors; points that are not above 0 are then left out.</param>
/// <param name="Minimum">Its lower end; null to fit the points.</param>
/// <param name="Maximum">Its upper end; null to fit the points.</param>
/// <param name="IsWhole">Whether things are counted, so that there is nothing between 1 and 2.</param>
internal sealed record ChartAxis(
    string Title, bool IsLogarithmic = false, double? Minimum = null, double? Maximum = null, bool IsWhole = false)
{
    /// <summary>The only values that get a tick, with their labels; null for evenly spaced numbers.</summary>
    internal IReadOnlyDictionary<double, string>? Ticks { get; init; }
}

/// <summary>A series of a chart, with one entry in the legend.</summary>
/// <param name="Name">Its name in the legend; empty for none.</param>
/// <param name="Points">Its points, in the order in which they are joined. A point that is not a number interrupts a line.</param>
internal sealed record ChartSeries(string Name, ChartSeriesKind Kind, IReadOnlyList<ChartPoint> Points)
{
    /// <summary>Its colour; by the series' place in the chart where null.</summary>
    public ReportColor? Color { get; init; }

    /// <summary>Whether lines are dashed, as for published values beside measured ones.</summary>
    public bool IsDashed { get; init; }

    /// <summary>The share of samples that are at most x, as steps from 0 to 1.</summary>
    /// <param name="most">Most points that are drawn, 2 or more; of more samples only every so many-th is.</param>
    public static ChartSeries Cdf(string name, IEnumerable<double> samples, int most = 1_000)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(most, 2);
        double[] sorted = [.. samples.Where(double.IsFinite).Order()];
        var points = new List<ChartPoint>();
        int count = Math.Min(sorted.Length, most);
        for (int i = 0; i < count; i++)
        {
            // The first and the last are always among them.
            int rank = count == 1 ? 0 : (int)((long)i * (sorted.Length - 1) / (count - 1));
            if (i == 0)
            {
                points.Add(new ChartPoint(sorted[0], 0));
            }

            points.Add(new ChartPoint(sorted[rank], (rank + 1.0) / sorted.Length));
        }

        return new ChartSeries(name, ChartSeriesKind.Steps, points);
    }
}

internal enum ChartSeriesKind
{
    Line,

    /// <summary>Joined by steps: a value holds until the next point.</summary>
    Steps,

    Points,
}

/// <param name="Low">Lower end of its confidence interval, or null where it has none.</param>
/// <param name="High">Upper end of its confidence interval, or null where it has none.</param>
internal readonly record struct ChartPoint(double X, double Y, double? Low = null, double? High = null);

/// <summary>A part of the horizontal axis with a meaning: a fault is in force, a node leads.</summary>
/// <param name="To">Its end, not before <paramref name="From"/>.</param>
/// <param name="Label">A short label; empty for none.</param>
internal sealed record ChartBand(double From, double To, string Label, ReportColor Color = ReportColor.Fault);

/// <summary>A vertical line at a moment, or at a value of the horizontal axis.</summary>
internal sealed record ChartMark(double At, string Label, ReportColor Color = ReportColor.Muted);
