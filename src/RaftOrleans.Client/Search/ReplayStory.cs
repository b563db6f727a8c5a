namespace RaftOrleans.Client;

/// <summary>The steps of a run that explain a violation: faults, elections, commits, removed entries, members and snapshots.</summary>
internal static class ReplayStory
{
    /// <summary>A run that was not shrunk has thousands of lines, and the last ones lead to the violation.</summary>
    private const int MaxLines = 50;

    /// <param name="end">The time of the violation; null for a run without one.</param>
    public static void Print(Terminal terminal, IEnumerable<TraceStep> trace, TimeSpan? end)
    {
        List<TraceStep> steps = [.. trace.TakeWhile(step => end is null || (step.Time <= end && step.Event != TraceEvents.Violation))];
        List<(TimeSpan Time, string Text)> lines = Lines(steps);
        if (lines.Count > MaxLines)
        {
            terminal.Line($"  ({Words.Count(lines.Count - MaxLines, "earlier line")} left out)");

            // The members decide what a majority is in all later lines.
            if (GroupChanges(steps).LastOrDefault(step => IsOfMembers(step) && step.Time < lines[^MaxLines].Time) is { } change)
            {
                Print(terminal, (change.Time, Narrator.Members(change)));
            }
        }

        foreach ((TimeSpan Time, string Text) line in lines.TakeLast(MaxLines))
        {
            Print(terminal, line);
        }
    }

    private static void Print(Terminal terminal, (TimeSpan Time, string Text) line) =>
        terminal.Wrapped(Terminal.Clean(line.Text), $"{line.Time.TotalSeconds,10:F6} s  ");

    private static bool IsOfMembers(TraceStep step) => step.Event == nameof(TraceKind.MembershipChanged);

    /// <summary>Of the steps that many nodes repeat: the first with each membership, and the last snapshot of each node.</summary>
    private static IEnumerable<TraceStep> GroupChanges(List<TraceStep> trace) =>
    [
        .. trace.Where(IsOfMembers).DistinctBy(static step => (step.Index, step.Why)),
        .. trace.Where(static step => step.Event is nameof(TraceKind.SnapshotTaken) or nameof(TraceKind.SnapshotSent))
            .Reverse().DistinctBy(static step => (step.Event, step.Node, step.Peer)),
    ];

    private static string DescribeChange(TraceStep step) => IsOfMembers(step) ? Narrator.Members(step) : Narrator.Snapshot(step);

    private static List<(TimeSpan Time, string Text)> Lines(List<TraceStep> trace)
    {
        List<(TimeSpan Time, string Text)> lines = [];
        HashSet<(NodeId Node, long Term)> leaders = [];
        (long First, long Last, int Line) commits = (0, 0, -1);
        (TimeSpan Time, int Lines)? network = null;
        List<TraceStep> links = [];

        // Votes are many, and only those of the last leader can have caused the violation just now.
        long lastTerm = trace.Max(static step => step.State is { Role: Role.Leader } state ? state.Term : (long?)null) ?? 0;
        RunWitness witness = new();
        HashSet<TraceStep> changes = new(GroupChanges(trace), ReferenceEqualityComparer.Instance);
        foreach (TraceStep step in trace)
        {
            witness.Take(step);
            if (step.Event == TraceEvents.Network && network == (step.Time, lines.Count))
            {
                // One fault changes several links, each in a step of its own.
                links.Add(step);
                lines[^1] = (step.Time, string.Join("; ", Narrator.Network(links)));
            }
            else if ((changes.Contains(step) ? DescribeChange(step) : Describe(step, lastTerm, witness)) is { } text)
            {
                lines.Add((step.Time, text));
                network = step.Event == TraceEvents.Network ? (step.Time, lines.Count) : null;
                links = [step];
            }

            if (step.State is not { Role: Role.Leader } state)
            {
                continue;
            }

            if (leaders.Add((step.Node, state.Term)))
            {
                lines.Add((step.Time, $"{step.Node} is elected leader of term {state.Term}"));
            }

            if (state.Commit > commits.Last)
            {
                // Commits that follow each other share a line.
                bool continues = commits.Line == lines.Count - 1;
                if (continues)
                {
                    lines.RemoveAt(commits.Line);
                }

                commits = (continues ? commits.First : commits.Last + 1, state.Commit, lines.Count);
                string entries = commits.First == commits.Last ? $"entry {commits.Last}" : $"entries {commits.First} to {commits.Last}";
                lines.Add((step.Time, $"{step.Node} commits {entries} in term {state.Term}"));
            }
        }

        return lines;
    }

    private static string? Describe(TraceStep step, long lastTerm, RunWitness witness) => step.Event switch
    {
        TraceEvents.Crash => $"{step.Node} crashes",
        TraceEvents.Restart => $"{step.Node} restarts from its disk",
        TraceEvents.Start when step.Time > TimeSpan.Zero => $"{step.Node} starts with an empty disk",
        TraceEvents.Pause => $"{step.Node} is paused",
        TraceEvents.Resume => $"{step.Node} continues",
        TraceEvents.Wipe => $"{witness.Wiped(step)} loses its disk",
        TraceEvents.Network when witness.HealsNothing(step) => null,
        TraceEvents.Network => Narrator.Network(step),
        TraceEvents.Disk or TraceEvents.Clock => Narrator.Machine(step),
        nameof(TraceKind.SnapshotInstalled) => Narrator.Snapshot(step),
        nameof(TraceKind.TransferStarted) or nameof(TraceKind.TransferEnded) => Narrator.Transfer(step),
        nameof(TraceKind.LogTruncated) => witness.ExplainRemoval(step),
        nameof(TraceKind.VoteGranted) when step is { IsPreVote: false, State: { } voter } && voter.Term == lastTerm =>
            $"{step.Node} votes for {step.Peer} in term {voter.Term}; its own log "
            + (voter.Length == 0 ? "is empty" : $"ends at entry {voter.Length} of term {voter.LastTerm}"),
        _ => witness.Suspicion(step),
    };
}
