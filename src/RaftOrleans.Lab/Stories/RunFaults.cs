namespace RaftOrleans.Lab;

/// <summary>Words about the faults of a search's run. They come from its steps, because its plan lists only the scheduled faults.</summary>
internal static class RunFaults
{
    /// <summary>The number of faults of each kind that the steps have, such as <c>3 crashes</c>.</summary>
    public static IReadOnlyList<string> Count(IReadOnlyList<TraceStep> trace)
    {
        (int Count, string One, string Many)[] kinds =
        [
            (trace.Count(static step => step.Event == TraceEvents.Crash), "crash", "crashes"),
            (trace.Count(static step => step.Event == TraceEvents.Pause), "pause", "pauses"),
            (trace.Count(static step => step.Event == TraceEvents.Wipe), "lost disk", "lost disks"),
            (Faulty(TraceEvents.Network).Where(static step => !IsRepair(step)).DistinctBy(static step => step.Time).Count(), "network fault", "network faults"),
            (Faulty(TraceEvents.Disk).DistinctBy(static step => step.Node.Number).Count(), "faulty disk", "faulty disks"),
            (trace.Where(static step => step.Event == TraceEvents.Clock).DistinctBy(static step => step.Node.Number).Count(), "wrong clock", "wrong clocks"),
        ];
        return [.. kinds.Where(static kind => kind.Count > 0).Select(static kind => $"{kind.Count} {(kind.Count == 1 ? kind.One : kind.Many)}")];

        IEnumerable<TraceStep> Faulty(string happened) => trace.Where(step => step.Event == happened && step.IsFaulty == true);

        static bool IsRepair(TraceStep step) => step.Network.IsRepair;
    }

    /// <summary>A violation in words that are true of this run. Files keep the original, by which runs are compared.</summary>
    public static Violation Fit(Violation violation, FailingRun run) =>
        RecordedNotes.MeaningOf(violation, hasKnownBug: run.Rule is not null, run.Plan.HasStuckDisk);

    /// <summary>The violations of a run at their moments. Files keep the later time at which the history was checked.</summary>
    public static IReadOnlyList<Violation> Dated(SearchResult result) => [.. result.Violations.Select(violation =>
        violation.Property == SafetyProperty.Linearizability
        && LinearizabilityChecker.Check(new OperationHistory(result.History)).Violation is { } conflict
            ? violation with { Time = HistoryWords.TimeOf(conflict) }
            : violation)];

    /// <summary>The violation of a file at its moment, or null. Only a repetition has the history.</summary>
    public static Violation? Dated(FailingRun run) => run.Violation is { Property: SafetyProperty.Linearizability }
        ? Dated(run.Repeat()).FirstOrDefault(static violation => violation.Property == SafetyProperty.Linearizability, run.Violation)
        : run.Violation;
}
