namespace RaftOrleans.Lab;

/// <summary>A repeatable experiment: the measured values, the conditions, and published values.</summary>
internal sealed record Figure
{
    public required string Name { get; init; }

    public required string Title { get; init; }

    public required string Method { get; init; }

    /// <summary>The source of the published values; empty if there are none.</summary>
    public string Source { get; init; } = "";

    /// <summary>Which parts of the conditions were chosen so that the published values come out; empty where none were.</summary>
    public string Fitted { get; init; } = "";

    /// <summary>By what share the model may differ from real measurements; 0 if the published values come from the same model.</summary>
    public double ModelTolerance { get; init; }

    /// <summary>The quantity that varies from row to row, with its unit; empty if none does.</summary>
    public string SweptName { get; init; } = "";

    public required IReadOnlyList<FigureRow> Rows { get; init; }

    public bool IsPublished => Rows.Any(row => row.Published.Count > 0);
}

/// <summary>A row of a figure: one set of conditions, tried many times.</summary>
internal sealed record FigureRow
{
    public required string Label { get; init; }

    /// <summary>The unit of the values: <c>ms</c>, or <c>1</c> for shares.</summary>
    public string Unit { get; init; } = "ms";

    public required Func<long, TrialOutcome> Trial { get; init; }

    public required int Trials { get; init; }

    public required IReadOnlyList<Statistic> Statistics { get; init; }

    public IReadOnlyList<PublishedValue> Published { get; init; } = [];

    /// <summary>How many trials the published values were taken from; null where they were computed.</summary>
    public int? PublishedTrials { get; init; }

    /// <summary>Values of statistics by a closed form; empty if there is none.</summary>
    public IReadOnlyList<PublishedValue> Computed { get; init; } = [];

    /// <summary>The chart that its distribution is drawn in, by title; null for none.</summary>
    public string? Panel { get; init; }

    /// <summary>Its value of <see cref="Figure.SweptName"/> on the horizontal axis, or null.</summary>
    public double? Swept { get; init; }
}

internal sealed record FigureOptions
{
    public const int MaxTrials = 10_000_000;

    /// <summary>Trials of each row; 1 to <see cref="MaxTrials"/>, null for as many as the row asks for.</summary>
    public int? Trials { get; init; }

    /// <summary>Everything random derives from it. Default 1.</summary>
    public long Seed { get; init; } = 1;

    /// <summary>How many trials run at once; 1 or more, default one for each core. Nothing but the time it takes depends on it.</summary>
    public int Cores { get; init; } = Environment.ProcessorCount;
}

/// <param name="EventHash">Stands for everything that happened in all trials: the same for the same seed, whatever ran at once.</param>
internal sealed record FigureResult(
    Figure Figure, long Seed, IReadOnlyList<FigureRowResult> Rows, ulong EventHash, long Deliveries, TimeSpan Elapsed)
{
    /// <summary>Whether all published and computed values are within their tolerances.</summary>
    public bool IsWithin => Rows.All(row => row.IsWithin);
}

/// <param name="Unended">Trials in which what was awaited has not happened in time.</param>
internal sealed record FigureRowResult(
    FigureRow Row,
    int Trials,
    int Unended,
    IReadOnlyList<TrialOutcome> Outcomes,
    TrialSample Sample,
    IReadOnlyList<FigureValue> Values,
    ulong EventHash)
{
    public bool IsWithin => Values.All(value => value.IsWithin);
}

/// <summary>A measured value beside what was published and computed.</summary>
/// <param name="Confidence">The confidence interval of it, by <see cref="FigureRun.Confidence"/>.</param>
/// <param name="Published">The published value, or null.</param>
/// <param name="Computed">The value by a closed form, or null.</param>
/// <param name="Tolerance">The range in which the published or else the computed value must lie; null if there is neither.</param>
/// <param name="IsWithin">Whether it does; true where there is neither.</param>
internal sealed record FigureValue(
    Statistic Statistic, double Measured, ValueRange Confidence, double? Published, double? Computed, ValueRange? Tolerance, bool IsWithin);

internal sealed record FigureProgress(string Row, long Done, long Trials);

/// <param name="Value">The measured value in the unit of its row; for a trial that did not end, how long it was watched.</param>
/// <param name="IsEnded">Whether what was awaited has happened.</param>
/// <param name="IsFirstRound">Whether it has happened in the first round of elections.</param>
/// <param name="EventHash">Stands for everything that happened in the trial.</param>
internal readonly record struct TrialOutcome(double Value, bool IsEnded, bool IsFirstRound, ulong EventHash, long Deliveries);
