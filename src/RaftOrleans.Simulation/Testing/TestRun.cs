namespace RaftOrleans.Simulation;

/// <summary>A run of the code of a test in a simulated world with faults.</summary>
/// <param name="Traces">The steps of each group, if they were wanted.</param>
/// <param name="Recording">The run as a file, if it was wanted and is not too large.</param>
internal sealed record TestRun(SearchResult Result, IReadOnlyDictionary<string, List<TraceStep>> Traces, RunRecording? Recording)
{
    /// <summary>A test that takes more simulated time waits for something that never comes.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    /// <summary>Makes the run of a plan.</summary>
    /// <param name="isTraced">Whether to record it.</param>
    public static TestRun Execute(SearchPlan plan, BrokenRule? broken, Func<TestWorld, Task> test, bool isTraced = false)
    {
        StateMachineRegistry machines = new();
        TestWorld? begun = null;
        Exception? failure = null;
        try
        {
            SimulatedLab.Run(new SimulatedLabOptions { Seed = plan.Seed, World = plan.World, StateMachines = machines, IsClosed = true }, lab =>
            {
                begun = new TestWorld(lab, plan, broken, machines) { IsTraced = isTraced };
                lab.After(Longest, static () => throw new OutsideWorldException(
                    $"the test has not ended after {Longest.TotalHours} h of simulated time; what it waits for never comes, or comes from outside of the simulated world"));
                return test(begun);
            });
        }
        catch (Exception error)
        {
            failure = error;
        }

        World world = begun!.Lab.World;
        Violation[] violations = begun.FindViolation() is { } violation ? [violation] : [];
        SearchResult result = new(
            plan, violations, [], world.Log.Hash, world.Events, world.Deliveries, world.Now, begun.Committed, IsHistoryJudged: true)
        {
            Thrown = failure,
        };
        return new TestRun(result, begun.Traces, isTraced ? begun.Record() : null);
    }
}
