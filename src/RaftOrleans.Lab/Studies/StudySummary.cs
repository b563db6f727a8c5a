namespace RaftOrleans.Lab;

/// <summary>The statistics of a study's rows, and their text for the console and the report.</summary>
internal sealed class StudySummary(StudyPlan plan, IReadOnlyList<StudyRow> rows)
{
    /// <summary>Simulated intervals can be so narrow that they separate variants which no user could tell apart.</summary>
    private const double MinRatio = 1.05;

    private const int RangesPerLine = 3;

    private readonly ILookup<(IReadOnlyList<int>, string), StudyRow> _cells = rows.ToLookup(static row => (row.Variant.Levels, row.Place));

    public StudyPlan Plan => plan;

    public IReadOnlyList<StudyRow> Rows => rows;

    /// <summary>The measures that any run has.</summary>
    public IEnumerable<RunMeasure> Measures => RunMeasure.All.Where(measure => rows.Any(row => ValueOf(measure, row) is not null));

    /// <summary>
    /// The measures that the file is about, and then those in which variants may differ; all measures if there are none such.
    /// </summary>
    public IReadOnlyList<RunMeasure> Leading =>
        field ??= Subjects.Union(Measures.Where(MayDiffer)).ToArray() is [_, ..] some ? some : [.. Measures];

    /// <summary>The measures in which the intervals of two variants are apart.</summary>
    public IEnumerable<RunMeasure> Differing => Measures.Where(Differs);

    /// <summary>The measure that answers the file's question; null without any.</summary>
    public RunMeasure? Headline => Subjects.Where(Differs).Concat(Leading).FirstOrDefault();

    private IEnumerable<RunMeasure> Subjects => StudyAnswer.SubjectsOf(plan.Variants[^1].Scenario).Intersect(Measures);

    public string Verdict => rows.Count == plan.AllRuns
        ? $"{Plural.Of(rows.Count, "run")}: {Results(rows)}"
        : $"only {rows.Count} of {Plural.Of(plan.AllRuns, "run")} finished: {Results(rows)}";

    public bool IsClean =>
        rows.Count(static row => row is { Result: StudyRow.Held, IsLate: false, Measures.Failed: not > 0 }) == plan.AllRuns;

    /// <summary>The deadline of the availability; null without a workload, or if the study varies it.</summary>
    public TimeSpan? Deadline =>
        plan.Variants.DistinctBy(static one => one.Scenario.Deadline).ToArray() is [{ Scenario.Workload: not null } only]
            ? only.Scenario.Deadline
            : null;

    public IReadOnlyList<string> Header => ["median (95 % interval)", .. plan.Variations.Select(static one => one.Name), .. plan.Places];

    public static string Results(IEnumerable<StudyRow> some)
    {
        StudyRow[] all = [.. some];
        string late = all.Count(static row => row.IsLate) is > 0 and var count ? $" ({count} late)" : "";
        return string.Join(
            ", ", all.CountBy(row => row.Result).Select(one => $"{one.Value} {StudyRow.InWords(one.Key)}").DefaultIfEmpty("none")) + late;
    }

    public IEnumerable<StudyRow> RowsOf(StudyVariant variant, string place) => _cells[(variant.Levels, place)];

    /// <returns>Null if no run has this measure.</returns>
    public TrialSample? SampleOf(RunMeasure measure, StudyVariant variant, string place) =>
        TrialSample.Of(RowsOf(variant, place).Select(row => ValueOf(measure, row)).OfType<double>());

    /// <inheritdoc cref="SampleOf"/>
    public Estimate? EstimateOf(RunMeasure measure, StudyVariant variant, string place, StudyStatistic statistic) =>
        SampleOf(measure, variant, place) is { } sample ? statistic.Of(sample, measure) : null;

    /// <summary>The rows below the <see cref="Header"/>: a block of variants for each leading measure and statistic.</summary>
    public IEnumerable<string[]> Table() =>
    [
        .. Leading.SelectMany(measure => plan.Statistics.OrderBy(static one => one != StudyStatistic.Median).SelectMany(statistic => Block(
            statistic == StudyStatistic.Median ? measure.Label : $"{measure.Label}, {statistic.Name}",
            (variant, place) => Cell(measure, variant, place, statistic)))),
        .. Block("result", (variant, place) => Results(RowsOf(variant, place))),
    ];

    /// <summary>For each place, a few lines with the range of each measure that the <see cref="Table"/> leaves out.</summary>
    public IEnumerable<string> Rest()
    {
        StudyStatistic statistic = plan.Statistics[0];
        return from place in plan.Places
               let ranges = Measures.Except(Leading).Select(measure => RangeOf(measure, place)).OfType<string>().ToArray()
               where ranges.Length > 0
               from line in ranges.Chunk(RangesPerLine).Select(static some => $"  {string.Join("; ", some)}")
                   .Prepend($"{(plan.Variants.Count == 1 ? "other measures" : "no clear difference")} ({statistic.Name}, {place}):")
               select line;

        string? RangeOf(RunMeasure measure, string place)
        {
            IEnumerable<double> values = plan.Variants.Select(one => EstimateOf(measure, one, place, statistic)?.Value).OfType<double>();
            return values.Order().Select(measure.Format).Distinct().ToArray() switch
            {
                [] => null,
                [var only] => $"{measure.Label} {only}",
                [var low, .., var high] => $"{measure.Label} {low} to {high}",
            };
        }
    }

    public string Cell(RunMeasure measure, StudyVariant variant, string place, StudyStatistic statistic)
    {
        if (SampleOf(measure, variant, place) is not { } sample)
        {
            return "-";
        }

        (Estimate estimate, int runs) = (statistic.Of(sample, measure), RowsOf(variant, place).Count());
        string interval = estimate.Interval is { } range && double.IsFinite(range.Low)
            ? $" ({measure.Format(range.Low)} to {measure.Format(range.High)})"
            : "";
        return measure.Format(estimate.Value) + interval + (sample.Sorted.Count < runs ? $" in {sample.Sorted.Count} of {runs} runs" : "");
    }

    /// <inheritdoc cref="StudyNotes"/>
    public IEnumerable<string> Notes() => new StudyNotes(this).All();

    /// <summary>An election that did not end counts as infinitely long, because leaving it out would make the median too short.</summary>
    public static double? ValueOf(RunMeasure measure, StudyRow row) => row.Measures switch
    {
        null => null,
        { NoLeader: true } when measure == RunMeasure.Election => double.PositiveInfinity,
        var measures => measure.Of(measures),
    };

    private bool Differs(RunMeasure measure) => plan.Places.Any(place => plan.Statistics.Any(one => Differs(measure, place, one)));

    /// <summary>A value without an interval proves no difference. That only some variants have the measure is one.</summary>
    public bool Differs(RunMeasure measure, string place, StudyStatistic statistic) =>
        AreApart(measure, place, statistic, static one => one.Interval);

    /// <summary>Whether each variant with this measure has enough runs for an interval.</summary>
    public bool HasIntervals(RunMeasure measure, string place, StudyStatistic statistic) =>
        plan.Variants.All(variant => EstimateOf(measure, variant, place, statistic) is null or { Interval: not null });

    /// <summary>Chooses the rows of the table, which claim nothing. So it also counts values without an interval.</summary>
    private bool MayDiffer(RunMeasure measure) => plan.Places.Any(place => plan.Statistics.Any(statistic =>
        AreApart(measure, place, statistic, static one => one.Interval ?? new ValueRange(one.Value, one.Value))));

    private bool AreApart(RunMeasure measure, string place, StudyStatistic statistic, Func<Estimate, ValueRange?> rangeOf)
    {
        Estimate[] all = [.. plan.Variants.Select(variant => EstimateOf(measure, variant, place, statistic)).OfType<Estimate>()];
        if (all.Length < plan.Variants.Count)
        {
            return all.Length > 0;
        }

        ValueRange[] ranges = [.. all.Select(rangeOf).OfType<ValueRange>()];
        return ranges.Length > 1
            && ranges.Max(static range => range.Low) > ranges.Min(static range => range.High) * (measure.IsShare ? 1 : MinRatio);
    }

    /// <summary>Variants that all read the same share one row.</summary>
    private IEnumerable<string[]> Block(string name, Func<StudyVariant, string, string> cell)
    {
        string[][] cells = [.. plan.Variants.Select(variant => plan.Places.Select(place => cell(variant, place)).ToArray())];
        if (cells.Length > 1 && cells.All(cells[0].SequenceEqual))
        {
            return [[name, .. plan.Variations.Select(static _ => "each"), .. cells[0]]];
        }

        return plan.Variants.Select(string[] (variant, i) =>
            [i == 0 ? name : "", .. plan.Variations.Zip(variant.Levels, static (variation, level) => variation.Label(level)), .. cells[i]]);
    }
}
