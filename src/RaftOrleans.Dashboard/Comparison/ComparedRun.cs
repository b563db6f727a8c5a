namespace RaftOrleans.Web.Dashboard;

/// <summary>One of two runs that are compared.</summary>
/// <param name="Recording">The run, which opens as a world.</param>
/// <param name="Steps">Every step of every node of the group.</param>
/// <param name="Lines">The steps in words, with their times.</param>
public sealed record ComparedRun(RunRecording Recording, IReadOnlyList<TraceStep> Steps, IReadOnlyList<ComparedLine> Lines)
{
    /// <summary>Null for the run of a world, which expects nothing.</summary>
    public ScenarioResult? Result { get; init; }

    /// <param name="isBusy">Whether clients write all the time, so that single entries are not worth a line.</param>
    internal static async ValueTask<ComparedRun> OfAsync(RunRecording recording, string group, StateMachineRegistry machines, bool isBusy, Breaks breaks)
    {
        List<TraceStep> steps = [];
        await recording.TraceAsync(group, steps.Add, machines, breaks);
        LessonNarrator narrator = new(isBusy, isAlone: true);
        List<ComparedLine> lines = [];
        foreach (IGrouping<TimeSpan, TraceStep> atOnce in steps.GroupBy(static step => step.Time))
        {
            lines.AddRange(narrator.Tell([.. atOnce]).Select(line => new ComparedLine(atOnce.Key, line.Words, line.Section)));
            if (breaks.IsDue())
            {
                await breaks.TakeAsync();
            }
        }

        return new ComparedRun(recording, steps, lines);
    }
}

/// <param name="Section">The section of the paper or the dissertation, or null.</param>
public sealed record ComparedLine(TimeSpan Time, string Words, string? Section);
