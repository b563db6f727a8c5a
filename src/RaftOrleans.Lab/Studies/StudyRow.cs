namespace RaftOrleans.Lab;

internal sealed record StepHint(int Line, string Text);

/// <summary>All that a study keeps of one run.</summary>
/// <param name="Result">One of the constants of this type.</param>
/// <param name="Holds">The scenario's verdict; null if the run has none.</param>
/// <param name="Reason">Explains every result but <see cref="Held"/>.</param>
internal sealed record StudyRow(
    string Place, StudyVariant Variant, long Seed, string Result, bool? Holds, RunMeasures? Measures, string? Reason)
{
    public const string Held = "held";
    public const string Broken = "broken";
    public const string NoLeader = "no_leader";
    public const string Stalled = "stalled";
    public const string Error = "error";

    private const int MaxReason = 300;

    /// <summary>The hints that a single run would print.</summary>
    public IReadOnlyList<StepHint> Hints { get; init; } = [];

    /// <summary>The property that the run has violated, with the facts; or null.</summary>
    public string? Violation { get; init; }

    /// <summary>The line that the reason is about; null if no step has failed.</summary>
    public int? FailedLine { get; init; }

    /// <summary>Whether the machine was too slow for the rate or the timers.</summary>
    public bool IsLate => Measures?.Warnings().Any() == true;

    /// <summary>A result for readers. "Held" would be taken for a group whose time is stopped.</summary>
    public static string InWords(string result) => result == Held ? "passed" : result;

    public static bool IsFixedName(string name) =>
        name is "on" or "seed" or "result" || RunMeasure.All.Any(measure => measure.Name == name);

    public static StudyRow Of(string place, StudyVariant variant, ScenarioResult run)
    {
        ExpectationResult[] broken = [.. run.Expectations.Where(static one => one.Verdict == ScenarioVerdict.Broken)];
        ExpectationResult? failed = broken.MaxBy(static one => one.IsViolation);
        string? failure = failed is null ? null : $"line {failed.Line} expects that {failed.Expected}, but {failed.Found}";
        failure = failure?.ReplaceLineEndings(" ");
        bool isSafe = run.Violation is null && !run.Expectations.Any(static one => one.IsViolation);
        (string result, string? reason) = run switch
        {
            { Undecided: { } excuse } => (Stalled, excuse),
            { Measures.NoLeader: true, Held: false } when isSafe => (NoLeader, failure),
            { Held: false } => (Broken, failure),
            { Measures: null } => (Error, "a silo did not report its nodes; it was lost"),
            { Measures: { NoLeader: true, LeaderCannotCommit: true } } => (NoLeader, "the cut-off leader got no successor in time"),
            { Measures.NoLeader: true } => (NoLeader, "the run ended without a leader"),
            { StallMs: { } stall } => (Stalled, $"the machine stalled for {stall:0} ms"),
            _ => (Held, null),
        };
        bool? holds = run.Undecided is null && result != Error ? run.Held : null;
        return new StudyRow(place, variant, run.Seed, result, holds, run.Measures, reason is null ? null : Excerpt.Of(reason, MaxReason))
        {
            FailedLine = failed?.Line,
            Violation = isSafe ? null : Excerpt.Of((run.Violation?.Words ?? failure ?? "").ReplaceLineEndings(" "), MaxReason),
            Hints = [.. run.Timeline.Where(step => step.Hint is not null).Select(step => new StepHint(step.Line, step.Hint!)).Distinct()],
        };
    }

    public static IEnumerable<string> Names(StudyPlan plan) =>
        ["on", "seed", .. plan.Columns.Select(static column => column.Name), "result", .. RunMeasure.All.Select(static one => one.Name)];

    /// <summary>A value for each of the <see cref="Names"/>.</summary>
    public IEnumerable<object?> Values(StudyPlan plan) =>
    [
        Place,
        Seed,
        .. plan.Columns.Zip(Variant.Values, static (column, value) => column.Read(value.Text)),
        Result,
        .. RunMeasure.All.Select(measure => Measures is null ? null : measure.Of(Measures)),
    ];
}
