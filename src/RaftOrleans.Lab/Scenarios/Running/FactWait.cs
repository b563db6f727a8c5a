namespace RaftOrleans.Lab;

/// <summary>Waits for a check to pass. Where the world allows it, the wait ends with the very event that makes it pass.</summary>
internal static class FactWait
{
    /// <param name="fact">Says which values of the group the check reads.</param>
    public static Task UntilAsync(this ScenarioRun run, ScenarioFact fact, Func<Task<bool>> check, TimeSpan within) => run.Lab switch
    {
        SimulatedLab simulated when fact.IsSeen =>
            simulated.WatchUntilAsync(check, new FactInputs(run, simulated, fact).HaveChanged, within, run.Cancellation),
        ExactLab exact when fact.IsSeen => exact.WatchUntilAsync(check, within),
        _ => run.Lab.WaitUntilAsync(check, within, run.Cancellation),
    };
}
