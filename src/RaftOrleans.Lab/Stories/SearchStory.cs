namespace RaftOrleans.Lab;

/// <summary>A run of the search with the facts that the console and the dashboard tell of it.</summary>
/// <param name="Conflict">The operations that no order explains, if that is what it violates first.</param>
/// <param name="Mishaps">What has happened to the commands of that key on their way, up to the violation. No trace shows it.</param>
internal sealed record SearchStory(RecordedSearchRun Recorded, LinearizabilityViolation? Conflict, IReadOnlyList<CallMishap> Mishaps)
{
    /// <summary>The moment of its first violation; null without one.</summary>
    public TimeSpan? End => this switch
    {
        { Conflict: { } conflict } => HistoryWords.TimeOf(conflict),
        { Recorded.Result.Violations: [var first, ..] } => first.Time,
        _ => null,
    };

    /// <summary>Repeats a run.</summary>
    public static SearchStory Of(FailingRun run)
    {
        RecordedSearchRun recorded = run.Record();
        LinearizabilityViolation? conflict = recorded.FindConflict();
        IReadOnlyList<CallMishap> mishaps = conflict is null ? [] : CallWatch.Find(run, conflict.Key, HistoryWords.TimeOf(conflict));
        return new SearchStory(recorded, conflict, mishaps);
    }

    /// <summary>The points of some moments in the world that a link opens, which counts its events in its own way.</summary>
    /// <param name="times">In rising order. Each means its last event, except that the run ends with the event of its violation.</param>
    public IReadOnlyList<RunPoint> PointsAt(IEnumerable<TimeSpan> times)
    {
        SearchWorld begun = SearchWorld.Begin(Recorded.Run, new SearchObserver());
        List<RunPoint> points = [];
        foreach (TimeSpan time in times)
        {
            while (begun.World.NextEvent < time || (begun.World.NextEvent == time && !(time == End && begun.Group.Violations.Count > 0)))
            {
                begun.World.Step();
            }

            points.Add(new RunPoint(begun.World.Events, 0, time));
        }

        return points;
    }
}
