namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// Puts the steps of nodes and the sentences of a scenario's author into one order. Each sentence and each event of a node is a moment of
/// its own, with the state as it was then.
/// </summary>
internal sealed class LessonBuilder
{
    /// <summary>More would not fit above the ring.</summary>
    internal const int MostLines = 4;

    private readonly ScenarioResult _result;
    private readonly LessonNarrator _narrator;
    private readonly Scenario _scenario;
    private readonly FactReader _reader = new();
    private readonly List<TimedFact> _facts = [];
    private readonly List<LessonMoment> _moments = [];
    private IReadOnlyList<string> _sayings;
    private int _told;
    private int _first;
    private int _start;
    private int? _end;
    private bool _isUnderWay;

    /// <summary>Whether an expectation reads from nodes, which is no part of the story.</summary>
    private bool _isChecking;

    private LessonBuilder(Scenario scenario, ScenarioResult result)
    {
        (_scenario, _result) = (scenario, result);
        _narrator = new LessonNarrator(isBusy: scenario.Workload is not null, isBroken: scenario.Group.BrokenRule is not null)
        {
            Variant = scenario.Group.Options.Variant,
        };
        _sayings = [scenario.ChangeText ?? scenario.Title];
    }

    /// <param name="result">A run of the simulated world with all its steps.</param>
    /// <returns>The moments, and the index of the one after the first election, with which the story of the scenario begins.</returns>
    public static (IReadOnlyList<LessonMoment> Moments, int Start) Build(Scenario scenario, ScenarioResult result)
    {
        LessonBuilder builder = new(scenario, result);
        ILookup<bool, TimelineEntry> isSafety = result.Timeline.ToLookup(static entry => entry.Place == TimelineEntry.SafetyPlace);
        foreach ((TimelineEntry entry, ScenarioStep step) in isSafety[false].Zip(scenario.Steps.Concat(scenario.Expectations)))
        {
            builder.Tell(entry, step, isExpectation: scenario.Expectations.Any(last => ReferenceEquals(last, step)));
        }

        // The nodes of a stopped run go on while it cleans up, which is no part of its story.
        bool isWhole = result.Stopped is null;
        foreach (TimelineEntry entry in isSafety[true].Where(IsTold))
        {
            builder.Tell(entry, new ScenarioStep { Action = new ScenarioAction.Expect(new ScenarioFact.IsSafe()) }, isExpectation: true);
        }

        if (isWhole && result.Points is [.., var last])
        {
            builder.TellUntil(last);
        }

        // Until the author's first notes the speaker sees what the scenario is about.
        int start = Math.Min(builder._start, builder._moments.Count - 1);
        LessonMoment opening = builder._moments[start];
        builder._moments[start] = opening with { Notes = opening.Notes ?? builder.Resolve(scenario.Introduction) };
        return LessonFolding.Fold(
            builder._moments.Exists(static moment => moment.Stop is not null)
                ? builder._moments
                : LessonStops.Add(
                    builder._moments, builder._facts, result, start, builder._end ?? builder._moments.Count, scenario.Group.Options.Variant),
            start);

        bool IsTold(TimelineEntry check) => isWhole ? check.Verdict is not null : check.Verdict == ScenarioVerdict.Broken;
    }

    private void Tell(TimelineEntry entry, ScenarioStep step, bool isExpectation)
    {
        // The end of a timed fault waits first, and is told after all that happens meanwhile.
        RunPoint done = entry.Done!.Value;
        RunPoint begun = step.Action is ScenarioAction.EndFault ? done : entry.Begun!.Value;
        TellUntil(begun);
        bool isStart = NoteStart(step);
        if (isExpectation)
        {
            _end ??= _moments.Count;
        }

        int before = _moments.Count;
        if (entry.Question is not null && step.Action is ScenarioAction.Expect && LastWordsOfStopped(done) is { } arrived)
        {
            TellUntil(begun = arrived);
        }

        Ask(entry, step, begun);

        // What the step does at once belongs to its sentence. What it waits for comes after that.
        string? deed = _scenario.IsByHand && done.Time == begun.Time ? entry.Report?.Deed : null;
        _narrator.TellsAll = deed is not null;
        RunPoint atOnce = deed is null ? begun with { Commands = done.Commands } : done;
        RunPoint now = done.Events == begun.Events || deed is not null ? done : begun;
        List<LessonLine> lines = [];
        _first = _told;
        _isChecking = step.Action is ScenarioAction.Expect;
        while (TakeEvent(atOnce) is var (point, more))
        {
            now = deed is null ? point : now;
            lines.AddRange(more);
        }

        _narrator.TellsAll = false;
        if (entry.Verdict is null && IsSeenInNoNode(step.Action) && (deed is null || entry.Say is not null))
        {
            lines.Add(new LessonLine(LessonCheckTexts.Of(step.Action, entry)) { Nodes = entry.Report?.Nodes });
        }

        if (entry.Hint is not null)
        {
            lines.AddRange(entry.Remarks.Select(static remark => new LessonLine($"{Words.Sentence(remark)}.") { IsKey = true }));
        }

        AddStep(entry, step, now, lines, deed);
        TellUntil(done);
        _isChecking = false;
        TellVerdict(entry, step, done);
        KeepInSight(entry.Telling?.Entry, before);
        if (isStart && _start == _moments.Count)
        {
            // The step has no words of its own, and the next moment may already be a fault.
            _start = Math.Max(0, _start - 1);
        }
    }

    private void AddStep(TimelineEntry entry, ScenarioStep step, RunPoint now, List<LessonLine> lines, string? deed)
    {
        int told = _moments.Count;
        if (entry.Say is { } say)
        {
            _sayings = [Resolve(say)];
            lines.RemoveAll(line => line.IsSaidBy(_sayings[0]));
            Add(now, lines, isSaidNow: true);
            Mark(step, entry, isQuestion: false);
        }
        else if (deed is not null)
        {
            // In a run by hand the author has chosen every event, so each is a step of the lesson.
            _sayings = [Prose.Sentence(deed)];
            lines.RemoveAll(static line => line.Event == TraceEvents.Client);
            Add(now, lines, isSaidNow: true);
        }
        else if (lines.Count > 0)
        {
            Add(now, lines);
            _moments[^1] = _moments[^1] with { IsSilent = true };
        }

        if (told < _moments.Count)
        {
            _moments[told] = _moments[told] with { Deed = entry.Report?.Deed };
        }
    }

    /// <summary>
    /// The arrival of the last message that a crashed node had sent, if no timer runs out before it. Such a message restarts a timer, so
    /// the picture can answer a question only after it.
    /// </summary>
    private RunPoint? LastWordsOfStopped(RunPoint end)
    {
        HashSet<NodeId> crashed =
        [
            .. _result.Trace.Take(_told).Where(static step => step.Event is TraceEvents.Crash or TraceEvents.Restart)
                .GroupBy(static step => step.Node).Where(static steps => steps.Last().Event == TraceEvents.Crash)
                .Select(static steps => steps.Key),
        ];
        return _result.Trace.Zip(_result.Points, static (step, point) => (Step: step, Point: point)).Skip(_told)
            .TakeWhile(one => one.Point.IsBefore(end) && one.Step.Event != TraceEvents.Timeout)
            .Where(one => one.Step is { Event: TraceEvents.Recv, Message.From: var sender } && crashed.Contains(sender))
            .Select(static one => (RunPoint?)one.Point).LastOrDefault();
    }

    /// <summary>Gives an entry to the sentences of a step, and to its verdict, which may stand in an earlier moment.</summary>
    private void KeepInSight(long? index, int from)
    {
        for (int place = Math.Max(0, Math.Min(from, _moments.Count - 1)); place < _moments.Count; place++)
        {
            if (place == _moments.Count - 1 || _moments[place] is { IsSaidNow: true } or { Question: not null })
            {
                _moments[place] = _moments[place] with { Entry = _moments[place].Entry ?? index };
            }
        }
    }

    private void Ask(TimelineEntry entry, ScenarioStep step, RunPoint begun)
    {
        if (entry.Question is { } question)
        {
            _sayings = [Resolve(question)];
            Add(begun, []);
            Mark(step, entry, isQuestion: true);
        }
    }

    private void TellVerdict(TimelineEntry entry, ScenarioStep step, RunPoint done)
    {
        if (entry.Verdict is { } verdict)
        {
            // In a narrated file, the success of a step is worth a line only if the author speaks of it, or checks it at the end.
            bool isSmall = verdict == ScenarioVerdict.Held && entry.Say is null && _end is null;
            LessonLine check = new(LessonCheckTexts.Of(step.Action, entry), null, verdict == ScenarioVerdict.Held);
            Check(done, check with { IsSmall = isSmall, IsKey = !_scenario.IsNarrated && step.Action is ScenarioAction.Expect });
        }
    }

    /// <summary>The story begins where the author first waits for a leader, unless something was broken before. Slow links are part of the setting.</summary>
    /// <returns>Whether it begins with this step.</returns>
    private bool NoteStart(ScenarioStep step)
    {
        _isUnderWay |= step.Stop is not null || (step.Action is not ScenarioAction.Link && step.Action?.Faults.Any() == true);
        if (!_isUnderWay && step.When is ScenarioFact.Leader { State: not LeaderState.None })
        {
            _start = _moments.Count;
            _isUnderWay = true;
            return true;
        }

        return false;
    }

    /// <summary>A check stands beside what it is about, where the state is still the same and there is room. Those at the end stand together.</summary>
    private void Check(RunPoint point, LessonLine line)
    {
        if (_moments is [.., { Question: null, Lines.Count: < MostLines } last]
            && _moments.Count != _end
            && (_moments.Count > _end || (last.Point.Events, last.Point.Commands) == (point.Events, point.Commands)))
        {
            _moments[^1] = last with { Time = point.Time, Point = point, StepCount = _told, Lines = [.. last.Lines.Append(line).Distinct()] };
        }
        else
        {
            Add(point, [line]);
        }
    }

    private void TellUntil(RunPoint end)
    {
        for (_first = _told; TakeEvent(end) is var (point, told); _first = _told)
        {
            LessonLine[] lines = [.. told.Distinct()];
            if (lines.Length > 0 && _moments is [.., { IsSaidNow: false, Question: null, Lines: [_, ..] } last]
                && last.Lines.Concat(lines).All(static line => line.IsSmall) && last.Lines.Count + lines.Length <= MostLines)
            {
                _moments[^1] = last with { Time = point.Time, Point = point, StepCount = _told, Lines = [.. last.Lines.Union(lines)] };
            }
            else if (lines.Length > 0)
            {
                Add(point, lines);
            }
        }
    }

    /// <summary>The lines of the next event or command, up to a point of the run; null if there is none.</summary>
    private (RunPoint Point, IEnumerable<LessonLine> Lines)? TakeEvent(RunPoint end)
    {
        if (_told >= _result.Points.Count)
        {
            return null;
        }

        RunPoint point = _result.Points[_told];
        if (point.Events > end.Events || point.Commands > end.Commands)
        {
            return null;
        }

        int first = _told;
        while (_told < _result.Points.Count && _result.Points[_told] == point)
        {
            _told++;
        }

        IEnumerable<TraceStep> steps = _result.Trace.Skip(first).Take(_told - first);
        NodeFact[] facts = [.. _reader.Read(steps).Where(fact => !_isChecking || !IsOfClient(fact.Step))];
        _facts.AddRange(facts.Select(fact => new TimedFact(fact, _told)));
        return (point, _narrator.Tell(facts).Select(line => _scenario.IsNarrated ? line with { IsKey = false } : line));
    }

    private void Add(RunPoint point, IReadOnlyList<LessonLine> lines, bool isSaidNow = false)
    {
        IEnumerable<LessonLine[]> pages = lines.Count == 0 ? [[]] : lines.Distinct().Chunk(MostLines);
        foreach ((int place, LessonLine[] page) in pages.Index())
        {
            // The further lines of a step by hand must not move under the heading of the next.
            LessonLine[] shown = place > 0 && _scenario.IsByHand ? [.. page.Select(static line => line with { IsKey = true })] : page;
            _moments.Add(new LessonMoment(point.Time, _sayings, isSaidNow, shown) { Point = point, StepCount = _told, FirstStep = _first });
            isSaidNow = false;
        }
    }

    /// <summary>Makes the latest moment the stop of a step, or the answer to its question.</summary>
    private void Mark(ScenarioStep step, TimelineEntry entry, bool isQuestion)
    {
        _moments[^1] = _moments[^1] with
        {
            Stop = isQuestion || entry.Question is null ? step.Stop : null,
            Question = isQuestion ? _sayings[0] : null,
            Notes = step.Notes is { } notes && entry.Telling?.IsPrepared == true ? Resolve(notes) : null,
        };
    }

    /// <summary>A lesson comes after its run, so it also knows the names that a later step gives.</summary>
    private string Resolve(string text) => NamedNodes.Resolve(text, _result.Names);

    private static bool IsOfClient(TraceStep step) => step.Event is TraceEvents.Client or nameof(TraceKind.ReadConfirmed) or nameof(TraceKind.ReadRefused);

    /// <summary>Whether an action changes the surroundings of nodes, which their own steps do not report.</summary>
    private static bool IsSeenInNoNode(ScenarioAction? action) => action is { Machine: not null } or { ChangesLinks: true }
        or ScenarioAction.ChangeOptions or ScenarioAction.AddNode or ScenarioAction.Duplicate or ScenarioAction.LoseRecords
        or ScenarioAction.EndFault;
}
