namespace RaftOrleans.Lab.Dashboard;

/// <summary>One of two runs that are compared.</summary>
/// <param name="Recording">The run, which opens as a world.</param>
/// <param name="Steps">Every step of every node of the group.</param>
/// <param name="Lines">The steps in words, with their times.</param>
public sealed record ComparedRun(RunRecording Recording, IReadOnlyList<TraceStep> Steps, IReadOnlyList<ComparedLine> Lines)
{
    /// <summary>Null for the run of a world, which expects nothing.</summary>
    public ScenarioResult? Result { get; init; }

    /// <summary>When the group was created.</summary>
    internal TimeSpan Began { get; init; }

    /// <param name="isBusy">Whether clients write all the time, so that single entries are not worth a line.</param>
    internal static async ValueTask<ComparedRun> OfAsync(RunRecording recording, string group, StateMachineRegistry machines, bool isBusy, Breaks breaks)
    {
        List<(TraceStep Step, RunPoint Point)> trace = [];
        await recording.TraceAsync(group, (step, point) => trace.Add((step, point)), machines, breaks);

        // Earlier steps belong to a deleted group of that name.
        (int created, RecordedCommand? creation) = recording.Commands.Index()
            .LastOrDefault(one => one.Item.Command is WorldCommand.CreateGroup && one.Item.Command.Group == group);
        trace.RemoveAll(one => one.Point.Commands <= created);
        LessonNarrator narrator = new(isBusy, isAlone: true);
        List<ComparedLine> lines = [];
        foreach (IGrouping<RunPoint, TraceStep> atOnce in trace.GroupBy(static one => one.Point, static one => one.Step))
        {
            lines.AddRange(narrator.Tell([.. atOnce]).Select(line => new ComparedLine(atOnce.Key, line.Words, line.Section)));
            if (breaks.IsDue())
            {
                await breaks.TakeAsync();
            }
        }

        return new ComparedRun(recording, [.. trace.Select(static one => one.Step)], lines) { Began = creation?.At ?? TimeSpan.Zero };
    }
}

/// <param name="Section">The section of the paper or the dissertation, or null.</param>
public sealed record ComparedLine(RunPoint Point, string Words, string? Section)
{
    public TimeSpan Time => Point.Time;

    /// <summary>Two runs have the same line even if they count other events up to it.</summary>
    internal bool IsLike(ComparedLine other) => (Time, Words, Section) == (other.Time, other.Words, other.Section);
}
