namespace RaftOrleans.Web.Dashboard;

/// <summary>A place of a lesson with a name, to which users can jump.</summary>
/// <param name="Name">The name in the address, such as <c>c</c>.</param>
/// <param name="Place">Index of its moment.</param>
public sealed record LessonStop(string Name, int Place);

/// <summary>
/// Stops for a run whose author has set none: the first fault, the next leader, what it commits, the repair and the end. Each asks a
/// question before its event.
/// </summary>
internal static class LessonStops
{
    private const int Most = 6;

    /// <param name="start">Index of the moment with which the lesson begins.</param>
    /// <param name="end">Index of the first check after the last step.</param>
    /// <returns>The moments, with a new one for each question.</returns>
    public static IReadOnlyList<LessonMoment> Add(IReadOnlyList<LessonMoment> moments, ScenarioResult result, int start, int end)
    {
        List<LessonMoment> all = [.. moments];
        foreach ((string name, int place) in Find(moments, result.Trace, start, end).OrderByDescending(static stop => stop.Place))
        {
            // The question shows the state before the event.
            string question = LessonTexts.Question(name);
            int first = Math.Max(1, moments[place].FirstStep);
            RunPoint point = all[place - 1].Point is { } before && result.Points[first - 1].IsBefore(before) ? before : result.Points[first - 1];
            all.Insert(place, new LessonMoment(point.Time, [question], false, []) { Point = point, StepCount = first, Stop = name, Question = question });
        }

        return all;
    }

    /// <summary>Names the stops of a run without adding questions.</summary>
    public static IReadOnlyList<LessonMoment> Name(IReadOnlyList<LessonMoment> moments, IReadOnlyList<TraceStep> trace)
    {
        Dictionary<int, string> names = Find(moments, trace, 0, moments.Count - 1).ToDictionary(static stop => stop.Place, static stop => stop.Name);
        return [.. moments.Select((moment, place) => moment with { Stop = names.GetValueOrDefault(place) })];
    }

    private static IReadOnlyList<(string Name, int Place)> Find(IReadOnlyList<LessonMoment> moments, IReadOnlyList<TraceStep> trace, int start, int end)
    {
        int begun = moments[start].StepCount;
        int fault = Next(begun, static step => FaultOf(step) is not null);
        int from = fault < 0 ? begun : fault;
        int election = Next(from, static step => step.Event == nameof(TraceKind.ElectionStarted));
        int repair = fault < 0 ? -1 : Next(from, static step => step is { Event: TraceEvents.Restart or TraceEvents.Resume } or { Event: TraceEvents.Network, IsFaulty: false });
        (string Name, int Step, string? Told)[] found =
        [
            (fault < 0 ? "" : FaultOf(trace[fault])!, fault, null),
            ("members", Next(begun, static step => step.Event == nameof(TraceKind.MembershipChanged)), null),
            ("election", election, nameof(TraceKind.ElectionStarted)),
            ("commit", Next(election < 0 ? from : election, static step => step is { Event: TraceEvents.Commit, State.Role: Role.Leader }), TraceEvents.Commit),
            ("snapshot", Next(from, static step => step.Event == nameof(TraceKind.SnapshotSent)), nameof(TraceKind.SnapshotSent)),
            ("repair", repair, null),
            ("conflict", Next(from, static step => step is { Event: nameof(TraceKind.LogTruncated), Why: null }), nameof(TraceKind.LogTruncated)),
        ];

        return
        [
            .. found.Where(static stop => stop.Step >= 0).Select(stop => (stop.Name, Place: PlaceOf(stop.Step, stop.Told)))
                .Where(stop => stop.Place > start && stop.Place < end).OrderBy(static stop => stop.Place).DistinctBy(static stop => stop.Place).Take(Most - 1),
            .. end > start ? [(trace[^1].Event == TraceEvents.Violation ? "violation" : "end", end)] : ((string, int)[])[],
        ];

        int Next(int after, Func<TraceStep, bool> isIt)
        {
            for (int i = after; i < trace.Count; i++)
            {
                if (isIt(trace[i]))
                {
                    return i;
                }
            }

            return -1;
        }

        // The question needs an answer, so it waits for a moment that tells such an event.
        int PlaceOf(int step, string? told) => moments.TakeWhile(moment => moment.StepCount <= step || (told is not null && !Tells(moment, step, told))).Count();

        bool Tells(LessonMoment moment, int step, string told) =>
            moment.Lines.Any(line => line.Event == told) || (moment.IsSaidNow && moment.FirstStep <= step && NameSearch.Names(moment.Sayings[0], trace[step].Node));
    }

    private static string? FaultOf(TraceStep step) => step switch
    {
        { Event: TraceEvents.Crash } => "crash",
        { Event: TraceEvents.Pause } => "pause",
        { Event: TraceEvents.Wipe } => "wipe",
        { Event: TraceEvents.Network, IsFaulty: true } => "network",
        { Event: TraceEvents.Disk, IsFaulty: true } => "disk",
        { Event: TraceEvents.Clock, IsFaulty: true } => "clock",
        _ => null,
    };
}
