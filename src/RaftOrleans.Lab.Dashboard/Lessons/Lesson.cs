namespace RaftOrleans.Lab.Dashboard;

/// <summary>A run that users step through: its moments, with an explanation of each, and its messages.</summary>
public sealed class Lesson
{
    public const int MostMoments = 1_000;

    private const int FewColumns = 5;
    private const int MostColumns = 12;
    private const int MostInSight = 6;
    private const double ShortestSight = 0.005;
    private const double LongestSight = 1;
    private static readonly TimeSpan Close = TimeSpan.FromMilliseconds(20);
    private static readonly string[] Variables = ["currentTerm", "votedFor", "commitIndex", "lastApplied", "nextIndex", "matchIndex"];

    private readonly IReadOnlyList<TraceStep> _trace;
    private StepHistory _history = new();
    private int _taken;

    private Lesson(IReadOnlyList<LessonMoment> moments, int start, IReadOnlyList<TraceStep> trace, TimeSpan began)
    {
        Moments = moments;
        Start = start;
        NamesVariables = moments.SelectMany(static moment => moment.Sayings).Any(static saying => Variables.Any(name => saying.Contains(name, StringComparison.Ordinal)));
        Stops = [.. moments.Select(static (moment, place) => (moment.Stop, Place: place)).Where(static one => one.Stop is not null)
            .Select(static one => new LessonStop(one.Stop!, one.Place))];
        Nodes = [.. trace.Select(static step => step.Node.WithoutIncarnation()).Where(static node => node.IsMember).Distinct().Order()];
        _trace = [.. trace.Select(step => step with { Time = began + step.Time })];
        bool beginsWithLogs = trace.Any(static step => step is { Event: TraceEvents.Start, State.Length: > FewColumns });
        Columns = beginsWithLogs ? (int)Math.Clamp(trace.Max(static step => step.State?.Length ?? 0), FewColumns, MostColumns) : FewColumns;
    }

    /// <summary>At least one.</summary>
    public IReadOnlyList<LessonMoment> Moments { get; }

    /// <summary>Index of the moment with which the lesson begins: the first election, which all runs have, comes before it.</summary>
    public int Start { get; }

    /// <summary>The stops, in order.</summary>
    public IReadOnlyList<LessonStop> Stops { get; }

    /// <summary>How many entries of the logs to show: all where the nodes begin with logs that are to be compared, as in figure 7.</summary>
    public int Columns { get; }

    /// <summary>Whether there is room for values in the logs, not only for terms.</summary>
    public bool HasWideLogs => Columns == FewColumns;

    /// <summary>All nodes of the run, also later ones.</summary>
    public IReadOnlyList<NodeId> Nodes { get; }

    /// <summary>What a run of the search violates, at the moment with which its lesson ends; otherwise null.</summary>
    public Violation? Violation { get; private init; }

    /// <summary>Whether its author speaks of a variable of the paper's figure 2.</summary>
    internal bool NamesVariables { get; }

    /// <summary>Null for a run of the search.</summary>
    internal Scenario? Scenario { get; private init; }

    /// <summary>How many faults of each kind happen in it.</summary>
    internal IReadOnlyList<string> Faults => field ??= RunFaults.Count(_trace);

    /// <summary>Explains a scenario that was run in the simulated world with <see cref="ScenarioRunOptions.RecordsAll"/>.</summary>
    internal static Lesson Of(Scenario scenario, ScenarioResult result)
    {
        (IReadOnlyList<LessonMoment> moments, int start) = LessonBuilder.Build(scenario, result);
        LessonMoment[] shown = [.. moments.Take(MostMoments)];
        shown[^1] = shown[^1] with { Verdict = new LessonLine(LessonCheckTexts.Verdict(scenario, result), null, result.Held) };
        return new Lesson(shown, start, result.Trace, result.Began) { Scenario = scenario };
    }

    /// <summary>Explains a run of the search up to its violation.</summary>
    internal static Lesson Of(SearchStory story)
    {
        (RecordedSearchRun run, LinearizabilityViolation? conflict, IReadOnlyList<CallMishap> mishaps) = story;
        Violation? violation = run.Result.Violations is [var first, ..] ? RunFaults.Fit(first, run.Run) : null;
        if (conflict is not null)
        {
            violation = HistoryWords.ViolationOf(conflict);
        }

        TimeSpan end = violation?.Time ?? run.Result.SimulatedTime;

        // After the violation the search only heals the faults.
        TraceStep[] trace = [.. run.Trace.TakeWhile(step => step.Time < end || (step.Time == end && step.Event != TraceEvents.Violation))];
        LessonNarrator narrator = new(isBusy: true, isAlone: true, isBroken: run.Run.Rule is not null) { Variant = run.Run.Plan.Options.Variant };
        SortedDictionary<TimeSpan, List<LessonLine>> told = [];
        List<TimedFact> facts = [];
        FactReader reader = new();
        int steps = 0;
        foreach (IGrouping<TimeSpan, TraceStep> atOnce in trace.GroupBy(static step => step.Time))
        {
            IReadOnlyList<NodeFact> read = reader.Read(atOnce);
            steps += atOnce.Count();
            facts.AddRange(read.Select(fact => new TimedFact(fact, steps)));
            Add(told, atOnce.Key, narrator.Tell(read));
        }

        foreach (CallMishap mishap in mishaps)
        {
            Add(told, mishap.Time, [new LessonLine($"{mishap.Words}.", LessonTexts.Clients)]);
        }

        foreach (Operation operation in conflict?.Operations.Where(operation => operation.Call <= end.Ticks) ?? [])
        {
            Add(told, new TimeSpan(operation.Call), [new LessonLine(LessonTexts.Called(operation), LessonTexts.Clients)]);

            // An operation that overlaps the violation is answered after the lesson's end.
            if (new TimeSpan(operation.Return ?? operation.Call) is var answered && answered <= end)
            {
                Add(told, answered, [new LessonLine(LessonTexts.Conflicting(operation), LessonTexts.Clients)]);
            }
        }

        if (violation is not null)
        {
            Add(told, end, [new LessonLine(LessonTexts.Violation(violation), null, false)]);
        }

        // The end matters most.
        IReadOnlyList<string> title = [run.Run.Rule is { } rule ? LessonTexts.Broken(rule) : LessonTexts.Search(run.Run.Plan.Seed)];
        List<LessonMoment> moments = [];
        steps = 0;
        foreach (((TimeSpan time, List<LessonLine> lines), RunPoint point) in told.Zip(story.PointsAt(told.Keys)))
        {
            int before = steps;
            for (; steps < trace.Length && trace[steps].Time <= time; steps++)
            {
                before += trace[steps].Time < time ? 1 : 0;
            }

            moments.Add(new LessonMoment(time, title, false, lines) { Point = point, StepCount = steps, FirstStep = before });
        }

        return new Lesson(LessonStops.Name([.. moments.TakeLast(MostMoments)], facts), 0, trace, TimeSpan.Zero) { Violation = violation };
    }

    /// <summary>Index of the latest moment up to now; -1 before the first.</summary>
    public int PlaceAt(RunPoint now) => Moments.TakeWhile(moment => !now.IsBefore(moment.Point)).Count() - 1;

    /// <summary>
    /// Length of the time shown with a moment: events that belong together, such as an election, or the wait before a single event.
    /// </summary>
    public double SecondsAt(int place)
    {
        int from = Math.Max(0, place);
        int last = from;
        while (from > 0 && last - from < MostInSight && Moments[from].Time - Moments[from - 1].Time < Close)
        {
            from--;
        }

        TimeSpan sight = Moments[last].Time - Moments[from == last ? Math.Max(0, last - 1) : from].Time;
        return SpaceTimeScale.Nearest(Math.Clamp(sight.TotalSeconds, ShortestSight, LongestSight));
    }

    /// <summary>The index of a stop by its name in any case, or of a moment by its number from 1; null if there is none.</summary>
    public int? PlaceOf(string? stop)
    {
        if (LessonAddress.Beginning.Equals(stop, StringComparison.OrdinalIgnoreCase))
        {
            return Start;
        }

        LessonStop? named = Stops.FirstOrDefault(one => one.Name == stop)
            ?? Stops.FirstOrDefault(one => one.Name.Equals(stop, StringComparison.OrdinalIgnoreCase));
        return named?.Place ?? (int.TryParse(stop, out int number) && number >= 1 && number <= Moments.Count ? number - 1 : null);
    }

    /// <summary>The picture at a time, without anything that comes later.</summary>
    public SpaceTimeWindow Show(TimeSpan from, TimeSpan now) => Show(from, now, _trace.Count(step => step.Time <= now));

    /// <summary>The picture at a moment, without anything that comes later, at the same time or after it.</summary>
    public SpaceTimeWindow Show(TimeSpan from, LessonMoment moment) => Show(from, moment.Time, moment.StepCount);

    private SpaceTimeWindow Show(TimeSpan from, TimeSpan now, int steps)
    {
        if (steps < _taken)
        {
            (_history, _taken) = (new StepHistory(), 0);
        }

        while (_taken < steps)
        {
            _history.Take(_trace[_taken++]);
        }

        return _history.Show(from, now);
    }

    /// <summary>Adds lines to a moment, each once.</summary>
    private static void Add(SortedDictionary<TimeSpan, List<LessonLine>> told, TimeSpan time, IEnumerable<LessonLine> lines)
    {
        foreach (LessonLine line in lines)
        {
            if (!told.TryGetValue(time, out List<LessonLine>? before))
            {
                told.Add(time, before = []);
            }

            if (!before.Contains(line))
            {
                before.Add(line);
            }
        }
    }
}

/// <param name="Sayings">The latest texts of the scenario.</param>
/// <param name="IsSaidNow">Whether they belong to this moment.</param>
public sealed record LessonMoment(TimeSpan Time, IReadOnlyList<string> Sayings, bool IsSaidNow, IReadOnlyList<LessonLine> Lines)
{
    /// <summary>The point of the run, since several moments may have the same time.</summary>
    public required RunPoint Point { get; init; }

    /// <summary>How many steps of the trace have happened by then.</summary>
    public int StepCount { get; init; }

    /// <summary>Index of the first of its own steps in the trace.</summary>
    internal int FirstStep { get; init; }

    /// <summary>Whether it is a step of the author without a sentence.</summary>
    internal bool IsSilent { get; init; }

    /// <summary>Its name as a stop, or null.</summary>
    public string? Stop { get; init; }

    /// <summary>The question that is asked here, before the next moment answers it; or null.</summary>
    public string? Question { get; init; }

    /// <summary>The answer to the latest question that the lesson has asked by itself; null at all other moments.</summary>
    internal string? Answer { get; init; }

    /// <summary>The index that its step is about, or null.</summary>
    internal long? Entry { get; init; }

    /// <summary>What the step of the scenario does that begins here, as a clause; or null.</summary>
    internal string? Deed { get; init; }

    /// <summary>Notes for the speaker, or null.</summary>
    public string? Notes { get; init; }

    /// <summary>The verdict on the scenario, at the last moment of its lesson; otherwise null.</summary>
    public LessonLine? Verdict { get; init; }
}

/// <param name="Section">The section of the paper or the dissertation, or null.</param>
/// <param name="Holds">The verdict of an expectation or a property; null for other lines.</param>
public sealed record LessonLine(string Words, string? Section = null, bool? Holds = null)
{
    private readonly Uncompared<IReadOnlyList<NodeId>> _nodes;

    /// <summary>Whether it is one of many small events, such as a vote, that are told together.</summary>
    public bool IsSmall { get; init; }

    /// <summary>
    /// Whether a question or an expectation may be about it. Only the author of a narrated file can tell it in its place.
    /// </summary>
    internal bool IsKey { get; init; }

    /// <summary>The event of the node that it tells, as in a trace; null for other lines.</summary>
    internal string? Event { get; init; }

    /// <summary>The message that it tells, or null. Without a receiver it goes to the other <see cref="Nodes"/>, or to all if there are none.</summary>
    internal NamedMessage? Message { get; init; }

    /// <summary>The nodes whose event it tells; null for other lines.</summary>
    internal IReadOnlyList<NodeId>? Nodes { get => _nodes.Value; init => _nodes = new(value); }

    /// <summary>Whether a sentence of the author names all its nodes. Then the line would say the same again.</summary>
    internal bool IsSaidBy(string saying) => !IsKey && Nodes?.All(node => NameSearch.Names(saying, node)) == true;
}
