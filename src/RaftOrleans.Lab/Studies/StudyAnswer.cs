namespace RaftOrleans.Lab;

/// <summary>Finds the measures that a study's file is about, and says what differs between its variants.</summary>
internal static class StudyAnswer
{
    private const int MaxNamed = 5;
    private const string NoDifference = "with no clear difference between the variants";

    /// <summary>The most important one comes first.</summary>
    public static IReadOnlyList<RunMeasure> SubjectsOf(Scenario file)
    {
        // The steps before 'measure' only set the group up.
        ScenarioStep[] measured = [.. file.Steps.SkipWhile(step => file.HasMeasureStep && step.Action is not ScenarioAction.Measure)];
        bool writes = measured.Any(static step => step.Action is ScenarioAction.Write);
        bool hasFaults = measured.Any(static step =>
            step.Action is ScenarioAction.Transfer or ScenarioAction.StepDown || step.Action?.Faults.Any(IsOutage) == true);
        return file switch
        {
            _ when file.Steps.Any(static step => step.Action is ScenarioAction.Failures) => [RunMeasure.Availability, RunMeasure.Outage],
            { Workload: { Rate: null, Think.Ticks: 0 } } => [RunMeasure.Throughput, RunMeasure.WriteP50, RunMeasure.ReadP50],
            _ when !hasFaults => [RunMeasure.WriteP50, RunMeasure.ReadP50],
            { Workload: not null } => [RunMeasure.Outage, RunMeasure.Election, RunMeasure.Availability],
            _ => writes ? [RunMeasure.Outage, RunMeasure.WriteP50, RunMeasure.Election] : [RunMeasure.Election],
        };

        static bool IsOutage(ScenarioFault fault) => fault is not (ScenarioFault.Delay or ScenarioFault.Duplication);
    }

    /// <returns>Null if no run has measured anything, and all variants have the same verdict.</returns>
    public static string? Of(StudySummary summary)
    {
        string? verdicts = OfVerdicts(summary);
        if (summary.Headline is not { } measure)
        {
            return verdicts;
        }

        string measured = OfMeasure(summary, measure, doubt: Doubt(summary, measure, isVerdictTold: verdicts is not null));
        return verdicts is null ? measured : $"{verdicts} {measured}";
    }

    /// <returns>Null unless the scenario holds in some variants and fails in others. That matters more than any measure.</returns>
    private static string? OfVerdicts(StudySummary summary)
    {
        (StudyVariant Variant, StudyRow[] Rows)[] all =
            [.. summary.Plan.Variants.Select(one => (one, summary.Plan.Places.SelectMany(place => summary.RowsOf(one, place)).ToArray()))];
        var holding = Array.FindAll(all, static one => one.Rows.Length > 0 && one.Rows.All(static row => row.Holds == true));
        var failing = Array.FindAll(all, static one => one.Rows.Any(static row => row.Holds == false));
        if (holding.Length == 0 || failing.Length == 0)
        {
            return null;
        }

        StudyRow[] rows = [.. failing.SelectMany(static one => one.Rows)];
        int broken = rows.Count(static row => row.Holds == false);
        string share = broken == rows.Length ? "all" : $"{broken} of {rows.Length}";
        return $"The scenario holds in the runs {With(holding.Select(static one => one.Variant))}, "
            + $"but fails in {share} runs {With(failing.Select(static one => one.Variant))}.";
    }

    private static string OfMeasure(StudySummary summary, RunMeasure measure, string doubt)
    {
        // Measured values say more than predicted ones, and those places come last.
        StudyPlan plan = summary.Plan;
        string place = plan.Places.Last(one => plan.Variants.Any(variant => summary.SampleOf(measure, variant, one) is not null));
        StudyStatistic statistic = plan.Statistics[0];

        // Values that read the same are the same to a reader, so no range lies between them.
        (double Value, StudyVariant[] Variants)[] levels =
        [
            .. from variant in plan.Variants
               let estimate = summary.EstimateOf(measure, variant, place, statistic)
               where estimate is not null
               orderby estimate.Value
               group (variant, estimate.Value) by measure.Format(estimate.Value) into same
               select (same.First().Value, same.Select(static one => one.variant).ToArray()),
        ];
        int measured = levels.Sum(static level => level.Variants.Length);
        bool differs = measured < plan.Variants.Count || (levels.Length > 1 && summary.Differs(measure, place, statistic));
        string result = levels switch
        {
            [var only] when plan.Variants.Count == 1 => Is(only.Value),
            [var only] when differs => $"{Is(only.Value)} ({Names(only.Variants)}); the other variants have no such measure",
            [var only] => $"{Is(only.Value)}, {NoDifference}",
            _ when differs => $"ranges from {At(levels[0])} to {At(levels[^1])}",
            _ when !summary.HasIntervals(measure, place, statistic) =>
                $"was {At(levels[0])} to {At(levels[^1])}, which may be chance, because {WhyNoInterval(statistic)}",
            _ => $"is {measure.Format(levels[0].Value)} to {measure.WithUnit(levels[^1].Value)}, {NoDifference}",
        };
        string where = place == StudyPlan.Simulated ? "In the simulator" : "On grains";
        string over = statistic == StudyStatistic.Median ? "" : $" ({statistic.Name} of the runs)";
        string[] others = differs ? [] : [.. summary.Differing.Where(one => one != measure).Select(static one => $"the {one.Noun}")];
        return $"{where}, the {measure.Noun}{over} {result}{doubt}." + (others.Length == 0 ? "" : $" They differ in {Few(others)}.");

        string Is(double value) =>
            $"{(measure == RunMeasure.Election && double.IsInfinity(value) ? "has" : "is")} {measure.WithUnit(value)}";

        string At((double Value, StudyVariant[] Variants) level) => $"{measure.WithUnit(level.Value)} ({Names(level.Variants)})";
    }

    private static string WhyNoInterval(StudyStatistic statistic) => statistic.Level is 0 or 1
        ? $"the {statistic.Name} has no interval"
        : $"an interval needs {statistic.RunsForInterval} measured runs of each variant";

    private static string Doubt(StudySummary summary, RunMeasure measure, bool isVerdictTold)
    {
        int broken = summary.Rows.Count(static row => row.Holds == false);
        if (broken > 0 && !isVerdictTold)
        {
            return $", but the scenario does not hold in {Plural.Of(broken, "run")}";
        }

        int cut = summary.Rows.Count(static row => row.Measures?.EndsInOutage == true);
        return measure == RunMeasure.Outage && cut > 0 ? $", but it had not ended at the last step of {Plural.Of(cut, "run")}" : "";
    }

    /// <summary><c>with nodes=3 and nodes=5</c>, as the command line names them.</summary>
    private static string With(IEnumerable<StudyVariant> variants) =>
        $"with {Few([.. variants.Select(static one => string.Join(' ', one.Values))])}";

    /// <summary>A variant of several values has commas of its own.</summary>
    private static string Names(StudyVariant[] variants)
    {
        string[] names = [.. variants.Select(static one => SettingValue.InWords(one.Values))];
        return variants[0].Values.Count == 1 ? Few(names) : string.Join(" / ", Limited(names));
    }

    private static string Few(string[] names) => Prose.List(Limited(names));

    private static string[] Limited(string[] names) =>
        names.Length <= MaxNamed ? names : [.. names[..(MaxNamed - 1)], $"{names.Length - MaxNamed + 1} more"];
}
