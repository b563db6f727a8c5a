namespace RaftOrleans.Client;

/// <summary>The steps of a run that explain a violation: faults, elections, commits, removed entries, members and snapshots.</summary>
internal static class ReplayStory
{
    /// <summary>A run that was not shrunk has thousands of lines, and the last ones lead to the violation.</summary>
    private const int MaxLines = 50;

    public static void Print(Terminal terminal, SearchStory story)
    {
        TimeSpan? end = story.End;
        IReadOnlyList<NodeFact> facts = new FactReader().Read(
            story.Recorded.Trace.TakeWhile(step => end is null || (step.Time <= end && step.Event != TraceEvents.Violation)));
        List<TraceStep> steps = [.. facts.OfType<NodeFact.Happens>().Select(static fact => fact.Step)];
        List<(TimeSpan Time, string Text)> lines =
        [
            .. Lines(facts, GroupChanges(steps)).Concat(story.Mishaps.Select(static one => (one.Time, Text: one.Words)))
                .OrderBy(static line => line.Time),
        ];
        if (lines.Count > MaxLines)
        {
            terminal.Line($"  ({Plural.Of(lines.Count - MaxLines, "earlier line")} left out)");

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

    private static List<(TimeSpan Time, string Text)> Lines(IReadOnlyList<NodeFact> facts, IEnumerable<TraceStep> groupChanges)
    {
        List<(TimeSpan Time, string Text)> lines = [];
        (long First, long Last, int Line) commits = (0, 0, -1);
        (TimeSpan Time, int Lines)? network = null;
        List<TraceStep> links = [];

        // Votes are many, and only those of the last leader can have caused the violation just now.
        long lastTerm = facts.OfType<NodeFact.Leads>().Max(static leader => (long?)leader.Term) ?? 0;
        HashSet<TraceStep> changes = new(groupChanges, ReferenceEqualityComparer.Instance);
        foreach (NodeFact fact in facts)
        {
            TraceStep step = fact.Step;
            if (step.Event == TraceEvents.Network && network == (step.Time, lines.Count))
            {
                // One fault changes several links, each in a step of its own.
                links.Add(step);
                lines[^1] = (step.Time, string.Join("; ", Narrator.Network(links)));
            }
            else if (fact is NodeFact.Commits { AsLeader: true, Entries: var entries } && entries.Last > commits.Last)
            {
                // Commits that follow each other share a line.
                long first = commits.Last + 1;
                if (lines.Count > 0 && commits.Line == lines.Count - 1)
                {
                    first = commits.First;
                    lines.RemoveAt(commits.Line);
                }

                commits = (first, entries.Last, lines.Count);
                lines.Add((step.Time, $"{fact.Node} commits {new EntryRange(first, entries.Last, null)} in term {fact.Term}"));
            }
            else if ((changes.Contains(step) ? DescribeChange(step) : Describe(fact, lastTerm)) is { } text)
            {
                lines.Add((step.Time, text));
                network = step.Event == TraceEvents.Network ? (step.Time, lines.Count) : null;
                links = [step];
            }
        }

        return lines;
    }

    private static string? Describe(NodeFact fact, long lastTerm) => fact switch
    {
        NodeFact.Leads => $"{fact.Node} is elected leader of term {fact.Term}",
        NodeFact.Votes { Step: { IsPreVote: false, State: { } voter } } when voter.Term == lastTerm =>
            $"{fact.Node} votes for {fact.Step.Peer} in term {voter.Term}; its own log "
            + (voter.Length == 0 ? "is empty" : $"ends at entry {voter.Length} of term {voter.LastTerm}"),
        NodeFact.ChangesLog { Removed.IsEmpty: false } change => Narrator.Log(change),
        NodeFact.InstallsSnapshot => Narrator.Snapshot(fact.Step),
        NodeFact.Strays stray => stray.Words,
        NodeFact.Happens(var step) => Describe(step),
        _ => null,
    };

    private static string? Describe(TraceStep step) => step.Event switch
    {
        TraceEvents.Crash => $"{step.Node} crashes",
        TraceEvents.Restart => $"{step.Node} restarts from its disk",
        TraceEvents.Start when step.Time > TimeSpan.Zero => $"{step.Node} starts with an empty disk",
        TraceEvents.Pause => $"{step.Node} is paused",
        TraceEvents.Resume => $"{step.Node} continues",
        TraceEvents.Wipe => $"{step.Node} loses its disk",
        TraceEvents.Network => Narrator.Network(step),
        TraceEvents.Disk or TraceEvents.Clock => Narrator.Machine(step),
        nameof(TraceKind.TransferStarted) or nameof(TraceKind.TransferEnded) => Narrator.Transfer(step),
        _ => null,
    };
}
