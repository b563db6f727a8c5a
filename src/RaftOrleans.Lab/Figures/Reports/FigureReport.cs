using System.Globalization;
using System.Text;

namespace RaftOrleans.Lab;

/// <summary>A figure as one page, and its trials as a file.</summary>
internal static class FigureReport
{
    /// <summary>The page, with table and charts; it needs nothing but itself.</summary>
    public static string Html(FigureResult result)
    {
        Figure figure = result.Figure;
        HtmlPage page = new(figure.Title, figure.Method);
        if (figure.Rows.Any(row => row.Published.Count + row.Computed.Count > 0))
        {
            page.Banner(Verdict(result), result.IsWithin ? HtmlTone.Good : HtmlTone.Bad);
        }

        page.Facts(Facts(result));
        page.Section("Values");
        foreach (IGrouping<string, FigureRowResult> table in result.Rows.GroupBy(row => string.Join(' ', row.Row.Statistics.Select(s => s.Name))))
        {
            AddTable(page, [.. table]);
        }

        page.Section("Charts");
        foreach (Chart chart in FigureCharts.Of(result))
        {
            page.Chart(chart);
        }

        return page.ToString();
    }

    /// <summary>Whether all published and computed values are within their tolerances, in a sentence.</summary>
    public static string Verdict(FigureResult result)
    {
        FigureValue[] judged = [.. result.Rows.SelectMany(row => row.Values).Where(value => value.Tolerance is not null)];
        int outside = judged.Count(value => !value.IsWithin);
        return $"{judged.Length - outside} of {judged.Length} published or computed values are within their tolerances";
    }

    /// <summary>Each trial on a line: row, number of the trial, value, whether it ended, whether in the first round.</summary>
    public static string Csv(FigureResult result)
    {
        StringBuilder csv = new("row,trial,value,ended,first_round\n");
        foreach (FigureRowResult row in result.Rows)
        {
            for (int i = 0; i < row.Outcomes.Count; i++)
            {
                TrialOutcome outcome = row.Outcomes[i];
                csv.Append($"\"{row.Row.Label}\",{i + 1},{outcome.Value:0.######},{(outcome.IsEnded ? 1 : 0)},{(outcome.IsFirstRound ? 1 : 0)}\n");
            }
        }

        return csv.ToString();
    }

    private static IEnumerable<(string Name, string Value)> Facts(FigureResult result)
    {
        yield return ("Figure", result.Figure.Name);
        yield return ("Seed", result.Seed.ToString());
        yield return ("Trials", result.Rows.Sum(row => (long)row.Trials).ToString("N0"));
        yield return ("Messages", result.Deliveries.ToString("N0"));
        yield return ("Event log hash", FailingRun.HashText(result.EventHash));
        yield return ("Published in", result.Figure.Source.Length == 0 ? "no published values" : result.Figure.Source);
        if (result.Figure.Fitted.Length > 0)
        {
            yield return ("Fitted", result.Figure.Fitted);
        }

        yield return ("Intervals", $"{100 * FigureRun.Confidence:0.#} % confidence");
        if (result.Rows.Any(row => row.Values.Any(value => value.Tolerance is not null)))
        {
            yield return ("Tolerance", FigureText.ToleranceOf(result.Figure));
        }
    }

    private static void AddTable(HtmlPage page, FigureRowResult[] rows)
    {
        Statistic[] statistics = [.. rows[0].Row.Statistics];
        page.Table(
            [$"row, {(rows[0].Row.Unit == "1" ? "shares" : rows[0].Row.Unit)}", new HtmlColumn("trials", IsNumber: true),
                .. statistics.Select(statistic => new HtmlColumn(statistic.Name, IsNumber: true))],
            rows.Select(row => (IReadOnlyList<HtmlCell>)
            [
                new HtmlCell(row.Row.Label),
                new HtmlCell(row.Trials.ToString("N0") + (row.Unended == 0 ? "" : $"\n{row.Unended} unfinished")),
                .. row.Values.Select(Cell),
            ]));
    }

    private static HtmlCell Cell(FigureValue value)
    {
        StringBuilder text = new(FigureText.Number(value.Measured));
        text.Append($"\n{FigureText.Range(value.Confidence)}");
        text.Append(value.Computed is { } computed ? $"\ncomputed {FigureText.Number(computed)}" : "");
        text.Append(value.Published is { } published ? $"\npublished {FigureText.Published(published)}" : "");
        text.Append(value.Tolerance is { } tolerance ? $"\ntolerance {FigureText.Range(tolerance)}" : "");
        return new HtmlCell(text.ToString(), value.IsWithin ? HtmlTone.Plain : HtmlTone.Bad);
    }
}

internal static class FigureCharts
{
    /// <summary>Most points of a curve: more would make the file larger and the curve no better.</summary>
    private const int MostPoints = 250;

    private const int Height = 420;

    /// <summary>Distributions with the published values beside, by panel; then the sweep, with confidence intervals.</summary>
    public static IReadOnlyList<Chart> Of(FigureResult result)
    {
        List<Chart> charts = [.. result.Rows.Where(row => row.Row.Panel is not null).GroupBy(row => row.Row.Panel!).Select(Distribution)];
        FigureRowResult[] swept = [.. result.Rows.Where(row => row.Row.Swept is not null)];
        if (swept.Length > 0)
        {
            charts.Add(Sweep(result.Figure, swept));
        }

        return charts;
    }

    private static Chart Distribution(IGrouping<string, FigureRowResult> panel)
    {
        List<ChartSeries> series = [];
        int number = 0;
        foreach (FigureRowResult row in panel)
        {
            ReportColor color = ReportColors.Series(number++);
            series.Add(ChartSeries.Cdf(row.Row.Label, row.Sample.Sorted, MostPoints) with { Color = color, Kind = ChartSeriesKind.Line });
            ChartPoint[] published =
                [.. row.Row.Published.Where(value => value.Statistic.Kind == StatisticKind.Quantile)
                    .Select(value => new ChartPoint(value.Value, value.Statistic.Level))];
            if (published.Length > 0)
            {
                series.Add(new ChartSeries(number == 1 ? "dots: published" : "", ChartSeriesKind.Points, published) { Color = color });
            }
        }

        return new Chart
        {
            Title = panel.Key,
            X = new ChartAxis("time, ms", IsLogarithmic: true),
            Y = new ChartAxis("share of trials", Minimum: 0, Maximum: 1),
            Series = series,
            Height = Height,
        };
    }

    private static Chart Sweep(Figure figure, FigureRowResult[] rows)
    {
        List<ChartSeries> series = [];
        int number = 0;
        foreach (Statistic statistic in rows[0].Row.Statistics.Where(statistic => statistic.IsShare == rows[0].Row.Statistics[0].IsShare))
        {
            ReportColor color = ReportColors.Series(number++);
            ChartPoint[] measured = Points(rows, statistic, value => value.Measured, true);
            series.Add(new ChartSeries(statistic.Name, ChartSeriesKind.Points, measured) { Color = color });
            bool isComputed = rows.All(row => Value(row, statistic).Computed is not null);
            series.Add(new ChartSeries(
                isComputed ? "closed form" : "", ChartSeriesKind.Line,
                Points(rows, statistic, value => isComputed ? value.Computed!.Value : value.Measured, false))
            {
                Color = color,
                IsDashed = isComputed,
            });
        }

        return new Chart
        {
            Title = figure.Title,
            X = new ChartAxis(figure.SweptName),
            Y = new ChartAxis(rows[0].Row.Statistics[0].IsShare ? "share of trials" : "time, ms", Minimum: 0),
            Series = series,
            Height = Height,
        };
    }

    private static FigureValue Value(FigureRowResult row, Statistic statistic) => row.Values.First(value => value.Statistic == statistic);

    private static ChartPoint[] Points(FigureRowResult[] rows, Statistic statistic, Func<FigureValue, double> y, bool hasInterval) =>
    [
        .. rows.Select(row => (row.Row.Swept!.Value, Value: Value(row, statistic))).Select(point => hasInterval
            ? new ChartPoint(point.Item1, y(point.Value), point.Value.Confidence.Low, point.Value.Confidence.High)
            : new ChartPoint(point.Item1, y(point.Value))),
    ];
}

/// <summary>The numbers of figures as text: four digits are more than any of them is sure of.</summary>
internal static class FigureText
{
    /// <summary>A value of a statistic; shares of whole numbers as such.</summary>
    public static string Number(double value)
    {
        double size = Math.Abs(value);
        string format = size >= 1_000 ? "N0"
            : size >= 100 ? "0"
            : size >= 10 ? "0.0"
            : size >= 1 ? "0.##"
            : size >= .01 || size == 0 ? "0.###"
            : "0.#####";
        return value.ToString(format, CultureInfo.InvariantCulture);
    }

    public static string Published(double value) => value.ToString("#,0.######");

    public static string Range(ValueRange range) => $"{Number(range.Low)} to {Number(range.High)}";

    public static string ToleranceOf(Figure figure)
    {
        string scatter =
            $"A published value must lie in the range in which the same statistic of another such sample lies with a probability of "
            + $"{100 * FigureRun.ToleranceConfidence:0.##} %";
        return figure.ModelTolerance > 0
            ? $"{scatter}, widened by {100 * figure.ModelTolerance:0.#} % for what the model leaves out."
            : $"{scatter}.";
    }

    /// <summary>One value that is not within its tolerance.</summary>
    public static string Deviation(FigureRowResult row, FigureValue value)
    {
        string awaited = value.Published is { } published ? $"published {Published(published)}" : $"computed {Number(value.Computed!.Value)}";
        return $"{row.Row.Label} {value.Statistic.Name}: measured {Number(value.Measured)}, {awaited}, tolerance {Range(value.Tolerance!.Value)}";
    }
}
