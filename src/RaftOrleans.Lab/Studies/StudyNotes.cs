namespace RaftOrleans.Lab;

/// <summary>What a reader must know before trusting the table of a study.</summary>
internal sealed class StudyNotes(StudySummary summary)
{
    private StudyPlan Plan => summary.Plan;

    private IReadOnlyList<StudyRow> Rows => summary.Rows;

    private Scenario First => Plan.Variants[0].Scenario;

    public IEnumerable<string> All() => [.. OnResults(), .. OnMeasures(), .. Hints().Select(static hint => $"hint: {hint}")];

    private static string Which(StudyRow row) =>
        string.Join(", ", [row.Place, $"seed {row.Seed}", .. row.Variant.Values.Select(static one => $"{one}")]);

    private IEnumerable<string> OnResults()
    {
        IEnumerable<StudyRow> others = Rows.Where(static row => row.Result != StudyRow.Held);
        foreach (IEnumerable<StudyRow> alike in others.GroupBy(row => (row.Result, row.Result == StudyRow.Broken ? row.FailedLine : null)))
        {
            StudyRow first = alike.MinBy(static row => row.Holds == true)!;
            string use = first.Result == StudyRow.Error ? "leave out" : "include";
            string runs = $"{Plural.Of(alike.Count(), "run")} with the result '{first.Result}'";
            yield return $"the medians {use} {runs}; in the first ({Which(first)}), {first.Reason}";
        }

        StudyRow[] late = [.. Rows.Where(static row => row.IsLate)];
        if (late.MaxBy(static row => Math.Max(row.Measures!.SendLagMs ?? 0, row.Measures.TimerLagMs ?? 0)) is { } worst)
        {
            string warnings = string.Join("; ", worst.Measures!.Warnings());
            yield return $"the medians include {Plural.Of(late.Length, "late run")}; in the worst ({Which(worst)}), {warnings}";
        }
    }

    private IEnumerable<string> OnMeasures()
    {
        if (summary.Deadline is { } deadline)
        {
            yield return $"the deadline for availability is {ScenarioDuration.Format(deadline)}; set the key 'deadline' to change it";
        }

        if (Count(static run => run.Failed > 0) is { } failing)
        {
            yield return $"{failing} had requests that were refused or timed out; these count as the slowest, and appear as 'unanswered'";
        }

        const string endless = "that counts as the longest election, and appears as 'no end'";
        if (Count(static run => run is { NoLeader: true, LeaderCannotCommit: false }) is { } unelected)
        {
            yield return $"{unelected} ended without a leader; {endless}";
        }

        if (Count(static run => run is { NoLeader: true, LeaderCannotCommit: true }) is { } unreplaced)
        {
            yield return $"{unreplaced} ended before a leader that was cut off had a successor; {endless}";
        }

        if (Count(static run => run.LeaderCannotCommit) is { } stuck)
        {
            yield return $"{stuck} ended with a leader that reached too few nodes to commit, so the outage may be longer than measured";
        }

        if (Count(static run => run is { EndsInOutage: true, LeaderCannotCommit: false }) is { } cut)
        {
            string advice = First.Steps is [.., { Action: ScenarioAction.Wait }] ? "" : "; end with a wait";
            yield return $"{cut} had no leader at the last step, so the outage may be longer than measured{advice}";
        }

        if (Rows.Count > 0 && RunMeasure.All.Except(summary.Measures).Select(static one => one.Noun).ToArray() is [_, ..] missing)
        {
            string why = First.Workload is null ? "; the measures of clients need a workload" : "";
            yield return $"there is nothing to measure for {string.Join(", ", missing)}{why}";
        }

        if (Plan.Runs < ConfidenceIntervals.FewestForMedian)
        {
            yield return $"an interval needs at least {ConfidenceIntervals.FewestForMedian} runs; try --runs 30";
        }
        else if (Plan.Statistics.FirstOrDefault(one => Plan.Runs < one.RunsForInterval && one.Level is > 0 and < 1) is { } tail)
        {
            yield return $"an interval for {tail.Name} needs at least {tail.RunsForInterval} runs";
        }
    }

    private string? Count(Func<RunMeasures, bool> counts) =>
        Rows.Count(row => row.Measures is { } run && counts(run)) is > 0 and var runs ? Plural.Of(runs, "run") : null;

    public IEnumerable<string> Hints()
    {
        // Hints of one line differ between runs in their nodes and numbers.
        IEnumerable<string> ofSteps = Rows.SelectMany(static row => row.Hints)
            .DistinctBy(static hint => (hint.Line, string.Concat(hint.Text.Where(char.IsLetter))))
            .Select(static hint => $"line {hint.Line}: {hint.Text}");
        foreach (string hint in ofSteps.Concat(Plan.Variations.SelectMany(WithoutEffect)))
        {
            yield return hint;
        }

        if (Plan.Runs > 1 && HeartbeatPhase.IsKept(First) && HeartbeatPhase.TiedSteps(First).Count > 0)
        {
            yield return "a lesson keeps its exact times, so a fault can meet the same phase of the heartbeat in every run; add 'measure'";
        }

        if (Plan.Variants.DistinctBy(static one => one.Scenario.Workload?.UsesLibraryClient).Count() > 1)
        {
            yield return "only some variants use the library's client; to use it in all, set consistency=linearizable";
        }

        if (Plan.Variants.Any(static one => one.Scenario.Workload?.Timeout < one.Scenario.Deadline))
        {
            yield return "the clients give up before the deadline; raise the workload's timeout";
        }

        if (Plan.Variants.Any(static one => one.Scenario.Workload is { ViaAny: true }))
        {
            yield return "with 'via: any', a write that a follower refers to the leader is not sent on, and counts in no measure";
        }

        if (Plan.Places.Contains(StudyPlan.Simulated) && Plan.Variants.Any(static one => IsFasterThanSimulator(one.Scenario.Group)))
        {
            yield return "the simulator cannot show so short a delay, because its messages take at least 0.5 to 2 ms; scale all times up";
        }

        if (Plan.Places.Contains(StudyPlan.Simulated) && Plan.Variants.Any(static one => AsksForCapacity(one.Scenario)))
        {
            yield return "simulated nodes need no time for computing or sending; model that with a 'slow' step, or with 'bandwidth'";
        }
    }

    private static bool IsFasterThanSimulator(GroupSpecification group) => group.Layout is not { Regions.Count: > 1 }
        && group.Network is { Delay.Ticks: > 0 } links && links.Delay + links.Jitter < WorldOptions.Default.LatencyMax;

    private static bool AsksForCapacity(Scenario scenario) =>
        scenario.Workload is { Size: not null } or { Rate: >= 5_000 } or { Rate: null, Think.TotalMilliseconds: < 1 }
        && scenario.Group.Layout is not { BytesPerSecond: > 0 } && !scenario.Model.ContainsKey(ScenarioFault.SlowProcess);

    /// <summary>Finds values that give the same simulated rows, seed by seed.</summary>
    private IEnumerable<string> WithoutEffect(Variation variation, int index)
    {
        ILookup<int, StudyRow> byLevel = Rows.Where(static row => row is { Place: StudyPlan.Simulated, Measures: not null })
            .ToLookup(row => row.Variant.Levels[index]);
        return byLevel
            .GroupBy(level => byLevel.First(other => Numbers(other).SequenceEqual(Numbers(level))).Key, level => variation.Label(level.Key))
            .Where(static same => same.Count() > 1)
            .Select(same => $"{variation.Name} changes no row between '{string.Join("' and '", same)}'{Advice(variation)}");

        static IEnumerable<double?> Numbers(IEnumerable<StudyRow> rows) =>
            rows.SelectMany(static row => RunMeasure.All.Select(measure => StudySummary.ValueOf(measure, row)));
    }

    private string Advice(Variation variation) => variation.Name switch
    {
        "leases" => "; only a workload with 'consistency: lease' uses them",
        "think" or "clients" when First.Workload?.Rate is not null => "; the rate alone decides when requests arrive",
        "maxEntriesPerMessage" => "; a leader batches only when maxInflightMessages makes entries wait",
        _ => "",
    };
}
