namespace RaftOrleans.Lab.Dashboard;

/// <summary>The numbers that sum up a run.</summary>
/// <param name="Elections">Terms in which a node asked for votes. A PreVote begins no term.</param>
/// <param name="Leaders">Terms that had a leader.</param>
/// <param name="Committed">The highest commit index.</param>
/// <param name="LongestPause">The longest time between two commits; null with fewer than two.</param>
/// <param name="Messages">Messages between nodes.</param>
internal sealed record RunFigures(int Elections, int Leaders, long Committed, TimeSpan? LongestPause, int Messages)
{
    public static RunFigures Of(IEnumerable<TraceStep> steps)
    {
        HashSet<long> elections = [];
        (int leaders, int messages, long committed) = (0, 0, 0);
        (TimeSpan? lastCommit, TimeSpan? longest) = (null, null);
        foreach (TraceStep step in steps)
        {
            leaders += step.Event == TraceEvents.Leader ? 1 : 0;
            messages += step.Event == TraceEvents.Send ? 1 : 0;
            if (step.State is { Role: Role.Candidate or Role.Leader } state)
            {
                elections.Add(state.Term);
            }

            if (step.Event == TraceEvents.Commit && step.Index > committed)
            {
                TimeSpan? pause = step.Time - lastCommit;
                (committed, lastCommit, longest) = (step.Index, step.Time, pause > longest ? pause : longest ?? pause);
            }
        }

        return new RunFigures(elections.Count, leaders, committed, longest, messages);
    }
}
