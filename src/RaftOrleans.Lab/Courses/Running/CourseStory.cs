namespace RaftOrleans.Lab;

/// <summary>Remembers the last steps of a course test and the last events of its nodes, and tells a failure as a scenario does.</summary>
internal sealed class CourseStory(World world)
{
    private const int MaxSteps = 10;

    private readonly Queue<(TimeSpan Time, string Sentence)> _steps = new();

    /// <summary>Most runs pass, so the events are put into words only for a failure.</summary>
    private readonly Queue<TraceEvent> _events = new();
    private int _forgottenSteps;

    public void AddStep(string sentence)
    {
        _steps.Enqueue((world.Now, sentence));
        if (_steps.Count > MaxSteps)
        {
            _steps.Dequeue();
            _forgottenSteps++;
        }
    }

    public void AddEvent(TraceEvent happened)
    {
        // Commits would push all other events out, and the logs show them.
        if (happened.Kind == TraceKind.Committed)
        {
            return;
        }

        _events.Enqueue(happened);
        if (_events.Count > GroupStory.Limit)
        {
            _events.Dequeue();
        }
    }

    /// <summary>The steps so far, the broken expectation, the events that led to it, and the logs at this moment.</summary>
    public IReadOnlyList<TranscriptLine> Tell(BrokenExpectation broken, IReadOnlyList<CourseNode> nodes)
    {
        GroupStory events = new();
        foreach (TraceEvent happened in _events)
        {
            events.Add(LabEvents.Of(in happened));
        }

        IReadOnlyList<string> logs =
        [
            .. LogRows.Of(world.Groups[0], id => nodes[id.Number - 1].IsCutOff ? $"{id} (cut off)" : $"{id}", broken.Entries),
            .. nodes.Where(static node => node.HasFailed)
                .Select(static node => $"{node} has failed on its last input. Its row shows what it had stored before that input."),
        ];
        StepTelling failure = new() { Sentence = $"{broken}", Failure = FailureScene.Of(events.Past, TimeSpan.Zero, logs) };
        List<TimelineEntry> timeline = [.. _steps.Select(static step => Entry(step.Time, new() { Sentence = step.Sentence }))];
        if (_forgottenSteps > 0)
        {
            string gap = $"The test begins with {Plural.Of(_forgottenSteps, "other step")}.";
            timeline.Insert(0, Entry(TimeSpan.Zero, new() { Sentence = gap }));
        }

        timeline.Add(Entry(world.Now, failure) with { Verdict = ScenarioVerdict.Broken });
        RunTranscript transcript = new();
        return [.. timeline.SelectMany(entry => transcript.Of(entry))];
    }

    private static TimelineEntry Entry(TimeSpan time, StepTelling telling) => new("", 0, time, null, "", null, null) { Telling = telling };
}
