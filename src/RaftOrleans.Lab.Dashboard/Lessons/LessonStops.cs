namespace RaftOrleans.Lab.Dashboard;

/// <summary>A place of a lesson with a name, to which users can jump.</summary>
/// <param name="Name">The name in the address, such as <c>c</c>.</param>
/// <param name="Place">Index of its moment.</param>
public sealed record LessonStop(string Name, int Place);

/// <summary>
/// Stops for a run whose author has set none: the first fault, the next election, what is committed, the repair and the end. Each asks a
/// question before its event, and has its answer before the next one asks.
/// </summary>
internal static class LessonStops
{
    private const int Most = 6;

    /// <param name="start">Index of the moment with which the lesson begins.</param>
    /// <param name="end">Index of the first check after the last step; the number of moments if there is none.</param>
    /// <returns>The moments, with a new one for each question.</returns>
    public static IReadOnlyList<LessonMoment> Add(
        IReadOnlyList<LessonMoment> moments, IReadOnlyList<TimedFact> facts, ScenarioResult result, int start, int end, string? variant)
    {
        facts = [.. facts.TakeWhile(one => end > 0 && one.StepCount <= moments[end - 1].StepCount)];
        LessonQuestions questions = new(facts, variant);
        List<(string Name, int Place, LessonQuestion Question, int Answered)> stops = [];
        foreach ((string name, int place, TimedFact fact) in Find(moments, facts, start, end))
        {
            if (stops is not [.., var last] || last.Answered < place)
            {
                LessonQuestion question = questions.About(fact, moments[place]);
                stops.Add(
                    (name, place, question, place + moments.Skip(place).TakeWhile(one => one.StepCount < question.StepCount).Count()));
            }
        }

        if (end > start && moments.Skip(end).SelectMany(static moment => moment.Lines).Any(static line => line.Holds is not null))
        {
            stops.Add(("end", end, AboutEnd(result), moments.Count - 1));
        }

        List<LessonMoment> all = [.. moments];
        foreach ((string name, int place, LessonQuestion question, int answered) in Enumerable.Reverse(stops))
        {
            for (int open = place; open <= answered && !all[open].IsSaidNow; open++)
            {
                all[open] = all[open] with { Sayings = [question.Text] };
            }

            all[answered] = all[answered] with { Answer = question.Answer };

            // The question shows the state before the event.
            int first = Math.Max(1, moments[place].FirstStep);
            RunPoint point = all[place - 1].Point is { } before && result.Points[first - 1].IsBefore(before) ? before : result.Points[first - 1];
            all.Insert(place,
                new(point.Time, [question.Text], false, []) { Point = point, StepCount = first, Stop = name, Question = question.Text });
        }

        return all;
    }

    /// <summary>Names the stops of a run without adding questions.</summary>
    public static IReadOnlyList<LessonMoment> Name(IReadOnlyList<LessonMoment> moments, IReadOnlyList<TimedFact> facts)
    {
        int end = moments.Count - 1;
        Dictionary<int, string> names = Find(moments, facts, 0, end).ToDictionary(static stop => stop.Place, static stop => stop.Name);
        if (end > 0)
        {
            names[end] = "end";
        }

        return [.. moments.Select((moment, place) => moment with { Stop = names.GetValueOrDefault(place) })];
    }

    private static LessonQuestion AboutEnd(ScenarioResult result)
    {
        string verdict = result.Held ? "Yes." : "No.";
        if (result.Expectations is [var only])
        {
            return new LessonQuestion($"The run is over. Is it true that {only.Told}?", verdict, 0);
        }

        int met = result.Expectations.Count(static one => one.Verdict == ScenarioVerdict.Held);
        return new LessonQuestion(
            "The run is over. Has it met all expectations?", $"{verdict} It has met {met} of {result.Expectations.Count}.", 0);
    }

    private static IEnumerable<(string Name, int Place, TimedFact Fact)> Find(
        IReadOnlyList<LessonMoment> moments, IReadOnlyList<TimedFact> facts, int start, int end)
    {
        // A question needs a moment that begins before its fact, and tells it.
        List<(int Place, TimedFact Told)> told = [];
        int place = 0;
        foreach (TimedFact fact in facts)
        {
            while (place < end && moments[place].StepCount < fact.StepCount)
            {
                place++;
            }

            if (place > start && place < end && moments[place].FirstStep < fact.StepCount)
            {
                told.Add((place, fact));
            }
        }

        int fault = Next(0, static fact => FaultOf(fact.Step) is not null);
        int election = Next(fault, static fact => fact is NodeFact.Stands { Cause: not ElectionCause.PreVotes });
        (string Name, int Found)[] stops =
        [
            (fault < 0 ? "" : FaultOf(told[fault].Told.Fact.Step)!, fault),
            ("members", Next(0, static fact => fact is NodeFact.Happens { Step.Event: nameof(TraceKind.MembershipChanged) })),
            ("election", election),
            ("commit", Next(Math.Max(fault, election), static fact => fact is NodeFact.Commits { AsLeader: true })),
            ("snapshot", Next(fault, static fact => fact.Step.Event == nameof(TraceKind.SnapshotSent))),
            ("repair", fault < 0 ? -1 : Next(fault, IsRepair)),
            ("conflict", Next(fault, IsConflict)),
        ];
        return stops.Where(static stop => stop.Found >= 0).Select(stop => (stop.Name, told[stop.Found].Place, told[stop.Found].Told))
            .OrderBy(static stop => stop.Place).DistinctBy(static stop => stop.Place).Take(Most - 1);

        int Next(int from, Func<NodeFact, bool> isIt) => told.FindIndex(Math.Max(0, from), one => isIt(one.Told.Fact));
    }

    private static bool IsRepair(NodeFact fact) =>
        fact is NodeFact.Happens({ Event: TraceEvents.Restart or TraceEvents.Resume } or { Event: TraceEvents.Network, IsFaulty: false });

    private static bool IsConflict(NodeFact fact) =>
        fact is NodeFact.ChangesLog { Removed.IsEmpty: false, Step: { Event: nameof(TraceKind.LogTruncated), Why: null } };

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
