namespace RaftOrleans.Lab;

/// <summary>Words about the faults of a search's run. They come from its steps, because its plan lists only the scheduled faults.</summary>
internal static class RunFaults
{
    /// <summary>How a trace records the trouble of a disk, and what that means.</summary>
    private static readonly (string Recorded, string Meaning)[] DiskTroubles =
    [
        ("Fails = True", "fails every write"),
        ("IsFull = True", "is full"),
        ("Lies = True", "acknowledges writes without syncing them"),
        ("IsRotten = True", "has a corrupt record"),
        ("Unsynced = Everything", "will lose all unsynced writes in a crash"),
        ("Unsynced = Nothing", "will keep all unsynced writes in a crash"),
        ("Unsynced = Torn", "will tear a record in a crash"),
    ];

    private static readonly (string Recorded, string Meaning)[] RecordedPhrases =
    [
        ("clients were answered as they were", "clients got their answers"),
        ("not every client was answered a read and a write", "not every client has completed a read and a write"),
        ("the membership is still under way", "the membership change is still in progress"),
        ("the nodes have not come to agree", "the nodes have not converged"),
        ("it writes down a snapshot to", "it takes a snapshot up to"),
    ];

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

        static bool IsRepair(TraceStep step) => step.Why?.Split(' ') is [.., "restored" or "released"] or [.., "no", "faults"];
    }

    /// <summary>A change of a disk or a clock. The recorded words are part of a run's event hash, so they are translated here.</summary>
    public static string Describe(TraceStep step) => $"{step.Node}'s " + step.Why switch
    {
        "disk goes on" => "disk recovers",
        "disk is as fast as usual" => "disk runs at normal speed",
        "its disk is another" => "disk is replaced",
        { } why when why.StartsWith("disk: ", StringComparison.Ordinal) => "disk " + string.Join(" and ", DiskTroubles
            .Where(trouble => why.Contains(trouble.Recorded, StringComparison.Ordinal)).Select(static trouble => trouble.Meaning).DefaultIfEmpty("stores writes correctly again")),
        { } why when why == FormattableString.Invariant($"disk stalls for {TimeSpan.MaxValue.TotalMilliseconds} ms") => "disk stalls indefinitely",
        var why => why,
    };

    /// <summary>A violation without the standard phrases that are untrue of this run. Files keep the original, by which runs are compared.</summary>
    public static Violation Fit(Violation violation, FailingRun run)
    {
        // The usual causes of differing copies are in the user's class, and a run with a known bug has none.
        int guess = run.Rule is null ? -1 : violation.Conflict.IndexOf(". A handler probably", StringComparison.Ordinal);
        return violation with
        {
            Fact = violation.Fact.Split(' ') is ["all", "faults", "were", "healed", var seconds, "s", "ago"]
                ? $"the group has had no fault{(run.Plan.HasStuckDisk ? " except one stalled disk" : "")} for the last {seconds} s"
                : Reword(violation.Fact),
            Conflict = Reword(guess < 0 ? violation.Conflict : violation.Conflict[..guess]),
        };
    }

    private static string Reword(string recorded) => RecordedPhrases.Aggregate(
        ViolationWords.Plain(recorded), static (text, one) => text.Replace(one.Recorded, one.Meaning, StringComparison.Ordinal));
}
