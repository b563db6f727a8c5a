using System.Buffers;
using System.Globalization;

namespace RaftOrleans.Lab;

/// <summary>A study as a page, as JSON and as CSV.</summary>
internal static class StudyReport
{
    private static readonly SearchValues<char> NeedQuotes = SearchValues.Create(",;\"\t\r\n");

    /// <param name="name">The beginning of the names of its charts' files.</param>
    public static string Html(StudySummary summary, Scenario scenario, string command, string name)
    {
        HtmlPage page = new(scenario.Heading, scenario.Lesson.Length == 0 ? null : scenario.Lesson.ReplaceLineEndings(" "));
        page.Banner(Prose.Sentences(StudyAnswer.Of(summary), summary.Verdict), summary.IsClean ? HtmlTone.Good : HtmlTone.Unsure);
        StudyCharts charts = new(summary);
        AddCharts(summary.Headline is { } headline ? charts.Main(headline) : []);
        foreach (string note in summary.Notes())
        {
            page.Paragraph(note);
        }

        RunMeasure[] others = [.. summary.Measures.Except(summary.Leading)];
        page.Section(others.Length == 0 ? "Measures" : "Main measures");
        AddMeasures(summary.Leading);
        if (others.Length > 0)
        {
            page.Section("Measures without a clear difference");
            page.Details(string.Join(", ", others.Select(static measure => measure.Noun)), _ => AddMeasures(others));
        }

        return page.Section("Command").Code(command).Section("File").Code(scenario.Text).ToString();

        void AddMeasures(IReadOnlyList<RunMeasure> measures)
        {
            AddTables(page, summary, measures);
            foreach (RunMeasure measure in measures)
            {
                AddCharts(measure == summary.Headline ? [] : charts.Main(measure));
                if (charts.Spread(measure).ToArray() is [_, ..] spread)
                {
                    page.Details($"Distribution of the {measure.Noun} over the runs", _ => AddCharts(spread));
                }
            }
        }

        void AddCharts(IEnumerable<(string Name, Chart Chart)> some) =>
            some.ToList().ForEach(one => page.SavableChart(one.Chart, $"{name}-{one.Name}.svg"));
    }

    public static object Document(StudySummary summary, Scenario scenario, IReadOnlyList<string> files)
    {
        StudyPlan plan = summary.Plan;
        return new
        {
            Scenario = scenario.Name,
            Held = summary.Rows.Count(static row => row.Holds == true) == plan.AllRuns,
            PlannedRuns = plan.AllRuns,
            DeadlineMs = summary.Deadline?.TotalMilliseconds,
            Summary = plan.Variants.SelectMany(variant => plan.Places.Select(place => Cell(summary, variant, place))),
            Runs = summary.Rows.Select(row => StudyRow.Names(plan).Zip(row.Values(plan).Select(Finite)).ToDictionary()),
            Notes = summary.Notes(),
            Files = files,
        };
    }

    public static string CsvLine(IEnumerable<object?> values) => string.Join(',', values.Select(static value => value switch
    {
        null => "",
        string text => CsvText(text),

        // R and pandas read this as a number. They would leave an empty field out, and so improve the result.
        double.PositiveInfinity => "Inf",
        double number => number.ToString("0.############", CultureInfo.InvariantCulture),
        _ => GroupOptions.Format(value),
    })) + "\n";

    /// <summary>A spreadsheet would evaluate text that begins like a formula, even in quotes.</summary>
    private static string CsvText(string text)
    {
        string plain = text.TrimStart() is ['=' or '+' or '-' or '@', ..] ? $"'{text}" : text;
        return plain.AsSpan().ContainsAny(NeedQuotes) ? $"\"{plain.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : plain;
    }

    private static Dictionary<string, object?> Cell(StudySummary summary, StudyVariant variant, string place)
    {
        Dictionary<string, object?> cell = new() { ["on"] = place };
        foreach ((StudyColumn column, SettingValue value) in summary.Plan.Columns.Zip(variant.Values))
        {
            cell[column.Name] = column.Read(value.Text);
        }

        cell["result"] = summary.RowsOf(variant, place).CountBy(static row => row.Result).ToDictionary();
        foreach (RunMeasure measure in RunMeasure.All)
        {
            Dictionary<string, object?> values = new() { ["runs"] = summary.SampleOf(measure, variant, place)?.Sorted.Count ?? 0 };
            foreach (StudyStatistic statistic in summary.Plan.Statistics)
            {
                Estimate? estimate = summary.EstimateOf(measure, variant, place, statistic);
                values[statistic.Name] = Finite(estimate?.Value);
                values[statistic == StudyStatistic.Median ? "interval" : $"{statistic.Name}_interval"] =
                    estimate?.Interval is { } range ? new[] { Finite(range.Low), Finite(range.High) } : null;
            }

            cell[measure.Name] = values;
        }

        return cell;
    }

    private static object? Finite(object? value) => value is double.PositiveInfinity ? null : value;

    /// <summary>For each statistic, a table with a row for each variant and place.</summary>
    private static void AddTables(HtmlPage page, StudySummary summary, IReadOnlyList<RunMeasure> measures)
    {
        foreach (StudyStatistic statistic in summary.Plan.Statistics)
        {
            page.Table(
                [$"{statistic.Name} (95 % interval)", "on", .. measures.Select(static one => new HtmlColumn(one.Label)), "result"],
                summary.Plan.Variants.SelectMany(variant => summary.Plan.Places.Select(HtmlCell[] (place) =>
                [
                    SettingValue.InWords(variant.Values),
                    place,
                    .. measures.Select(measure => new HtmlCell(summary.Cell(measure, variant, place, statistic))),
                    StudySummary.Results(summary.RowsOf(variant, place)),
                ])));
        }
    }
}
