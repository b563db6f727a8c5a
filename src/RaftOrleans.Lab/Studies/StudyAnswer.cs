namespace RaftOrleans.Lab;

/// <summary>Finds the measures that a study's file is about, and says its result in one sentence.</summary>
internal static class StudyAnswer
{
    /// <summary>The most important one comes first.</summary>
    public static IReadOnlyList<RunMeasure> SubjectsOf(Scenario file)
    {
        bool writes = file.Steps.Any(static step => step.Action is ScenarioAction.Write);
        bool hasFaults = file.Steps.Any(static step =>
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

    /// <returns>Null if no run has measured anything.</returns>
    public static string? Of(StudySummary summary)
    {
        if (summary.Headline is not { } measure)
        {
            return null;
        }

        // Measured values say more than predicted ones, and those places come last.
        StudyPlan plan = summary.Plan;
        string place = plan.Places.Last(one => plan.Variants.Any(variant => summary.SampleOf(measure, variant, one) is not null));
        StudyStatistic statistic = plan.Statistics[0];
        (StudyVariant Variant, double Value)[] values =
        [
            .. from variant in plan.Variants
               let estimate = summary.EstimateOf(measure, variant, place, statistic)
               where estimate is not null
               orderby estimate.Value
               select (variant, estimate.Value),
        ];
        string result = values switch
        {
            [var only] when plan.Variants.Count == 1 => $"is {measure.WithUnit(only.Value)}",
            [var only] => $"is {ValueAt(only)}; the other variants have none",
            _ when summary.Differs(measure, place, statistic) => $"ranges from {ValueAt(values[0])} to {ValueAt(values[^1])}",
            _ => $"is {Range(values[0].Value, values[^1].Value)}, with no clear difference between the variants",
        };
        string where = place == StudyPlan.Simulated ? "In the simulator" : "On grains";
        string doubt = summary.Rows.Count(static row => row.Holds == false) is > 0 and var broken
            ? $", but the scenario does not hold in {Plural.Of(broken, "run")}"
            : measure == RunMeasure.Outage && summary.Rows.Count(static row => row.Measures?.EndsInOutage == true) is > 0 and var cut
            ? $", but it had not ended at the last step of {Plural.Of(cut, "run")}"
            : "";
        string over = statistic == StudyStatistic.Median ? "" : $" ({statistic.Name} of the runs)";
        return $"{where}, the {measure.Noun}{over} {result}{doubt}.";

        string ValueAt((StudyVariant Variant, double Value) one) =>
            $"{measure.WithUnit(one.Value)} ({SettingValue.InWords(one.Variant.Values)})";

        string Range(double low, double high) =>
            measure.Format(low) == measure.Format(high) ? measure.WithUnit(low) : $"{measure.Format(low)} to {measure.WithUnit(high)}";
    }
}
