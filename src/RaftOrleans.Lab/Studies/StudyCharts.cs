namespace RaftOrleans.Lab;

/// <summary>The charts of a study. The first variation is the horizontal axis; the others and the places are lines.</summary>
internal sealed class StudyCharts(StudySummary summary)
{
    private const int Height = 380;
    private const int MaxColors = 4;
    private const int MaxCurves = 6;
    private const int MaxLinearSpread = 20;
    private const int MaxTicks = 12;

    /// <summary>Lines are shifted by this share of the axis, so that their intervals do not hide each other.</summary>
    private const double Shift = 0.008;

    private StudyPlan Plan => summary.Plan;

    private StudyStatistic Statistic => Plan.Statistics[0];

    /// <summary>Each chart with the end of its file's name.</summary>
    public IEnumerable<(string Name, Chart Chart)> All() => summary.Measures.SelectMany(measure => Main(measure).Concat(Spread(measure)));

    public IEnumerable<(string Name, Chart Chart)> Main(RunMeasure measure) => Named(
        measure.Name,
        Plan.Variations.Count == 0
            ? [Distribution(measure, Plan.Variants)]
            : Plan.Variants.GroupBy(LineOf).Chunk(MaxColors).Select(lines => Estimates(measure, lines)));

    /// <summary>The distributions behind the main charts.</summary>
    public IEnumerable<(string Name, Chart Chart)> Spread(RunMeasure measure) => Plan.Variations.Count == 0 || Plan.Runs == 1
        ? []
        : Named($"{measure.Name}-runs", Plan.Variants.Chunk(MaxCurves).Select(variants => Distribution(measure, variants)));

    private static IEnumerable<(string, Chart)> Named(string name, IEnumerable<Chart> charts) =>
        charts.Select((chart, i) => (i == 0 ? name : $"{name}-{i + 1}", chart));

    private static bool IsWide(double low, double high) => low > 0 && high > MaxLinearSpread * low;

    private static string NameOf(string line, string place) => line.Length == 0 ? place : $"{line}, {place}";

    private string LineOf(StudyVariant variant) => SettingValue.InWords(variant.Values.Skip(Plan.Variations[0].Settings.Count));

    private bool IsPrediction(string place) => place == StudyPlan.Simulated && Plan.Places.Count > 1;

    /// <summary>A saved chart must say its deadline itself.</summary>
    private string TitleOf(RunMeasure measure) => measure == RunMeasure.Availability && summary.Deadline is { } deadline
        ? $"{measure.Title} of {ScenarioDuration.Format(deadline)}"
        : measure.Title;

    private Chart Distribution(RunMeasure measure, IReadOnlyList<StudyVariant> variants)
    {
        ChartSeries[] curves = [.. variants.Index().SelectMany(_ => Plan.Places.Index(), Curve)];
        double[] all = [.. curves.SelectMany(static curve => curve.Points).Select(static point => point.X).DefaultIfEmpty()];
        return new Chart
        {
            Title = TitleOf(measure),
            X = new ChartAxis(measure.Label, IsWide(all.Min(), all.Max())),
            Y = new ChartAxis("share of runs", Minimum: 0, Maximum: 1),
            Series = curves,
            Height = Height,
        };

        // With elections that never ended, the curve stays below 1.
        ChartSeries Curve((int Index, StudyVariant Item) variant, (int Index, string Item) place)
        {
            IReadOnlyList<double> values = summary.SampleOf(measure, variant.Item, place.Item)?.Sorted ?? [];
            int endless = values.Count(double.IsInfinity);
            string line = variant.Item.Levels is [var level, ..] && Plan.Variations[0].Settings.Count > 1
                ? $"{Plan.Variations[0].Label(level)} {LineOf(variant.Item)}".Trim()
                : SettingValue.InWords(variant.Item.Values);
            string mark = endless == 0 ? "" : $" ({endless} {EndlessText(measure)})";
            ChartSeries curve = ChartSeries.Cdf(NameOf(line, place.Item) + mark, values);
            return curve with
            {
                Points = [.. curve.Points.Select(point => point with { Y = point.Y * (values.Count - endless) / values.Count })],
                Color = ReportColors.Series(variants.Count == 1 ? place.Index : variant.Index),
                IsDashed = IsPrediction(place.Item),
            };
        }
    }

    private static string EndlessText(RunMeasure measure) => measure == RunMeasure.Election ? "never elected" : "unanswered";

    private Chart Estimates(RunMeasure measure, IGrouping<string, StudyVariant>[] lines)
    {
        (ChartAxis axis, double[] positions) = Horizontal();
        double step = Shift * (axis.Maximum - axis.Minimum)!.Value;
        double shift = -step * ((lines.Length * Plan.Places.Count) - 1) / 2;
        List<ChartSeries> series = [];
        List<ChartMark> marks = [];
        foreach ((int lineNumber, IGrouping<string, StudyVariant> line) in lines.Index())
        {
            foreach ((int placeNumber, string place) in Plan.Places.Index())
            {
                (double X, Estimate? Estimate)[] estimates =
                    [.. line.Select(one => (positions[one.Levels[0]] + shift, summary.EstimateOf(measure, one, place, Statistic)))];
                ChartPoint[] points = [.. estimates.Select(static one => Point(one.X, one.Estimate)).OrderBy(static at => at.X)];
                ReportColor color = ReportColors.Series(lines.Length == 1 ? placeNumber : lineNumber);
                marks.AddRange(estimates.Where(static one => one.Estimate?.Value is double.PositiveInfinity)
                    .Select(one => new ChartMark(one.X, EndlessText(measure), color)));
                series.Add(new(NameOf(line.Key, place), ChartSeriesKind.Line, points) { Color = color, IsDashed = IsPrediction(place) });
                series.Add(new("", ChartSeriesKind.Points, [.. points.Select(static at => new ChartPoint(at.X, at.Y))]) { Color = color });
                shift += step;
            }
        }

        ChartAxis vertical = Vertical(measure, series);
        return new Chart { Title = TitleOf(measure), X = axis, Y = vertical, Series = series, Marks = marks, Height = Height };
    }

    /// <summary>It begins at zero, unless that would flatten the small values, or the nines of an availability.</summary>
    private ChartAxis Vertical(RunMeasure measure, List<ChartSeries> series)
    {
        ChartPoint[] points = [.. series.SelectMany(static one => one.Points).Where(static at => double.IsFinite(at.Y)).DefaultIfEmpty()];
        (double low, double high) = (points.Min(static at => at.Low ?? at.Y), points.Max(static at => at.High ?? at.Y));
        ChartAxis axis = new($"{measure.Label}: {Statistic.Name}, 95 % interval", Minimum: 0, Maximum: high == 0 ? 1 : 1.1 * high);
        if (measure == RunMeasure.Availability && low < 1)
        {
            return axis with { Minimum = Math.Max(0, 1 - (1.2 * (1 - low))), Maximum = 1 + (0.05 * (1 - low)) };
        }

        return IsWide(low, high) ? axis with { IsLogarithmic = true, Minimum = null, Maximum = null } : axis;
    }

    private static ChartPoint Point(double x, Estimate? estimate) => estimate switch
    {
        null or { Value: double.PositiveInfinity } => new(x, double.NaN),
        { Interval: { High: < double.PositiveInfinity } range } => new(x, estimate.Value, range.Low, range.High),
        _ => new(x, estimate.Value),
    };

    /// <summary>Numbers are drawn to scale, and other values evenly spaced.</summary>
    private (ChartAxis Axis, double[] Positions) Horizontal()
    {
        Variation variation = Plan.Variations[0];
        double[] numbers = [.. variation.Levels.Select(level => Plan.Columns[0].Read(level[0].Text)).OfType<double>().Distinct()];
        bool isToScale = variation.Settings.Count == 1 && numbers.Length == variation.Levels.Count;
        bool isLogarithmic = isToScale && IsWide(numbers.Min(), numbers.Max());
        numbers = isLogarithmic ? Array.ConvertAll(numbers, Math.Log) : numbers;
        double[] positions = isToScale ? numbers : [.. Enumerable.Range(0, variation.Levels.Count)];
        double width = positions.Length == 1 ? 1 : positions.Max() - positions.Min();
        Dictionary<double, string> ticks = [];
        foreach ((int level, double position) in positions.Index())
        {
            if (ticks.Keys.All(tick => Math.Abs(tick - position) >= width / MaxTicks))
            {
                ticks[position] = variation.Label(level).Replace(", ", "\n", StringComparison.Ordinal);
            }
        }

        double margin = width / MaxTicks;
        string title = isLogarithmic ? $"{variation.Name} (logarithmic)" : variation.Name;
        return (new ChartAxis(title, Minimum: positions.Min() - margin, Maximum: positions.Max() + margin) { Ticks = ticks }, positions);
    }
}
