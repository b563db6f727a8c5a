namespace RaftOrleans.Lab.Dashboard;

/// <summary>A scenario that was run in a world of its own, with the recording that opens this world again.</summary>
internal sealed record RecordedScenario(RunRecording Run, Scenario Scenario, ScenarioResult Result)
{
    /// <summary>A lesson keeps every step in memory, and repeats the run whenever the user goes back.</summary>
    private const int MaxLessonEvents = 50_000;

    private static readonly TimeSpan MaxLessonWaits = TimeSpan.FromMinutes(10);

    /// <param name="isLesson">Whether to record every step of every node.</param>
    /// <exception cref="LabException">The run is too long for a lesson.</exception>
    public static async ValueTask<RecordedScenario> MakeAsync(Scenario scenario, long seed, Breaks breaks, bool isLesson = false)
    {
        if (isLesson)
        {
            CheckWaits(scenario);
        }

        RecordedScenario? made = null;
        SimulatedLab? world = null;
        int done = 0;
        await SimulatedLab.RunAsync(new SimulatedLabOptions { Seed = seed }, async lab =>
        {
            world = lab;
            ScenarioRunOptions options = new() { Seed = seed, Group = GroupSpecification.DefaultName, KeepGroup = true, RecordsAll = isLesson, Narrate = _ => done++ };
            ScenarioResult result = await ScenarioRunner.RunAsync(lab, scenario, options);
            made = new RecordedScenario(await lab.GetRecordingAsync(), scenario, result);
        }, isLesson ? breaks.Checking(CheckLength) : breaks);
        return made!;

        void CheckLength()
        {
            if (world?.Point.Events > MaxLessonEvents)
            {
                int line = scenario.Steps.Concat(scenario.Expectations).Take(done + 1).Last().Line;
                throw new LabException(LabFailure.Invalid, RunTexts.TooLong(line, MaxLessonEvents));
            }
        }
    }

    /// <summary>Refuses at once what a browser would take a long time to find out by running it.</summary>
    private static void CheckWaits(Scenario scenario)
    {
        foreach ((ScenarioStep step, TimeSpan time) in scenario.EarliestEnds())
        {
            if (time > MaxLessonWaits)
            {
                throw new LabException(LabFailure.Invalid, RunTexts.WaitsTooLong(step.Line, MaxLessonWaits));
            }
        }
    }
}
