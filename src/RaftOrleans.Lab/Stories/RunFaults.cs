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
}
