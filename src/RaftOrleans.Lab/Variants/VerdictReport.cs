namespace RaftOrleans.Lab;

/// <summary>The tables of a <see cref="VariantVerdict"/>, and the whole as a page and as JSON.</summary>
internal static class VerdictReport
{
    public static string[] CrashesHeader => ["crashes survived (Raft)", "elections", "writes", "reads"];

    public static string[] CostsHeader => ["", "", "standard Raft", "variant", ""];

    public static IEnumerable<string[]> Crashes(VariantVerdict verdict) => verdict.Crashes.Select(static string[] (one) =>
    [
        Plural.Of(one.Own.Voters, "voter"),
        $"{one.Own.Elections} ({one.Standard.Elections})",
        $"{one.Own.Writes} ({one.Standard.Writes})",
        $"{one.Own.Reads} ({one.Standard.Reads})",
    ]);

    public static IEnumerable<string[]> Costs(VariantCosts costs) => costs.Rows.Select(
        static string[] (row) => [row.Place, row.Name, row.Cell(row.Standard), row.Cell(row.Changed), row.Difference]);

    public static object Document(QuorumProof proof) => new
    {
        Safe = proof.Gap is null,
        Sizes = proof.Sizes ?? [.. Enumerable.Range(1, QuorumProof.MaxVoters)],
        proof.Sets,
        proof.OwnSizes,
        Gap = proof.Gap is not { } gap ? null : new
        {
            Voters = Names(gap.Voters),
            Electing = Names(gap.Electing),
            Other = Names(gap.Other),
            gap.OtherCommits,
        },
    };

    /// <param name="files">Those that the command has written.</param>
    public static object Document(VariantVerdict verdict, IReadOnlyList<string> files) => new
    {
        Variant = verdict.Variant.Name,
        verdict.Variant.Build,
        verdict.Holds,
        verdict.Conclusion,
        Safe = new { verdict.Safe.Holds, verdict.Safe.Lines },
        Live = new
        {
            verdict.Live.Holds,
            verdict.Live.Lines,
            Crashes = verdict.Crashes.Select(static one => new { one.Own, one.Standard }),
        },
        Quorums = Document(verdict.Proof),
        Searches = verdict.Searches.Select(static search => new
        {
            search.FirstSeed,
            search.Totals.Runs,
            search.Coverage.Sizes,
            search.Coverage.DifferingSizes,
            search.Coverage.Service.Answered,
        }),
        Costs = verdict.Costs?.Rows.Select(row => new
        {
            verdict.Costs.Nodes,
            row.Place,
            Measure = row.Measure.Name,
            Standard = Figure(row, row.Standard),
            Variant = Figure(row, row.Changed),
            row.Difference,
        }),
        Files = files,
    };

    public static string Html(VariantVerdict verdict, string command)
    {
        HtmlPage page =
            new($"The verdict on {verdict.Variant.Name}", Prose.Sentences($"it concerns {VerdictWords.Subject(verdict.Variant)}"));
        page.Banner(verdict.Conclusion, verdict.Holds switch { true => HtmlTone.Good, false => HtmlTone.Bad, null => HtmlTone.Unsure });
        AddAnswer("Safe?", verdict.Safe);
        AddAnswer("Live?", verdict.Live);
        AddTable(CrashesHeader, Crashes(verdict));
        page.Section("Cheap?").Paragraph(Prose.Sentences(verdict.Cheap, verdict.CostsCovered));
        if (verdict.Costs is { } costs)
        {
            AddTable(CostsHeader, Costs(costs));
            foreach (CostRow row in costs.Rows)
            {
                page.Details($"{row.Place}: {row.Name}", _ => AddStudy(row));
            }
        }

        return page.Section("Command").Code(command).ToString();

        void AddAnswer(string question, VerdictAnswer answer) =>
            page.Section(question).Paragraph(Prose.Sentences([answer.Word, .. answer.Lines]));

        void AddTable(string[] header, IEnumerable<string[]> rows) => page.Table(
            [.. header.Select(HtmlColumn.FromString)], rows.Select(static HtmlCell[] (row) => [.. row.Select(HtmlCell.FromString)]));

        void AddStudy(CostRow row)
        {
            foreach ((_, Chart chart) in row.Study.Rows.Any(run => StudySummary.ValueOf(row.Measure, run) is not null)
                ? new StudyCharts(row.Study).Main(row.Measure)
                : [])
            {
                page.Chart(chart);
            }

            page.Code(row.Standard.Scenario.Text);
        }
    }

    private static IEnumerable<string> Names(IEnumerable<NodeId> nodes) => nodes.Select(static node => $"{node}");

    /// <summary>JSON has no infinity.</summary>
    private static object Figure(CostRow row, StudyVariant one) => new
    {
        Median = Finite(row.EstimateOf(one)?.Value),
        Low = Finite(row.EstimateOf(one)?.Interval?.Low),
        High = Finite(row.EstimateOf(one)?.Interval?.High),
        RunsWithoutService = row.Unfinished(one),
    };

    private static double? Finite(double? value) => value is { } number && double.IsFinite(number) ? number : null;
}
