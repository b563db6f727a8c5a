namespace RaftOrleans.Lab;

/// <summary>Decides whether a run in real time has failed because of the scenario, or because it was interrupted.</summary>
internal static class StallJudge
{
    private const string PollingHint = "this holds in the simulator, which checks a condition after every event, while grains are polled; "
        + "add 'exact: true' to the file";

    /// <param name="stalls">The stalls of all processes.</param>
    /// <param name="waits">The waits for the user, during which messages arrive and requests time out.</param>
    /// <returns>The result with its <see cref="ScenarioResult.StallMs"/> and <see cref="ScenarioResult.Undecided"/>.</returns>
    public static ScenarioResult Judge(
        Scenario scenario, ScenarioResult result, IReadOnlyList<Interruption> stalls, IReadOnlyList<Interruption> waits, CancellationToken cancellation)
    {
        // A heartbeat may be this late without an election. Its sender and its receiver can each use up half of that.
        RaftOptions options = scenario.Group.Options;
        TimeSpan harmless = (options.ElectionTimeoutMin - options.HeartbeatInterval) / 2;
        result = result with { StallMs = Longest(stalls.Where(static one => !one.IsLoss), result.Duration)?.TotalMilliseconds };
        ExpectationResult[] broken = [.. result.Expectations.Where(static expectation => expectation.Verdict == ScenarioVerdict.Broken)];
        if (broken.Length == 0 || result.Violation is not null || broken.Any(static expectation => expectation.IsViolation))
        {
            return result;
        }

        ExpectationResult first = broken[0];
        string? excuse = (Longest(stalls, first.Time), Longest(waits, first.Time)) switch
        {
            _ when Longest(stalls.Where(static one => one.IsLoss), first.Time) is not null => $"a silo was lost before {first.Place} failed",
            ({ } stall, var wait) when !(wait > stall) => $"the machine stalled for {stall.TotalMilliseconds:0} ms before {first.Place} failed",
            (_, { } wait) => $"the run waited for {wait.TotalSeconds:0.0} s at a stop before {first.Place} failed",
            _ when result.World == "simulated" => $"the host's virtual time ran on between the steps before {first.Place} failed",
            _ => null,
        };
        bool isPolled = result.World == "orleans" && scenario.Worlds.Contains("simulated") && scenario.Steps.Concat(scenario.Expectations)
            .Any(step => step.Line <= first.Line && (step.When is not null || step.Action is ScenarioAction.Expect));
        return (excuse is null && !isPolled) || FailsInSimulator()
            ? result
            : result with { Undecided = excuse, Hint = isPolled ? PollingHint : null };

        TimeSpan? Longest(IEnumerable<Interruption> all, TimeSpan before) => all
            .Where(one => one.Length >= harmless && one.From + one.Length > result.Began && one.From < result.Began + before)
            .Max(static one => (TimeSpan?)one.Length);

        // Nothing stalls in a simulated world of its own, so an expectation that fails there too has no excuse.
        bool FailsInSimulator() => scenario.Worlds.Contains("simulated")
            && ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { Seed = result.Seed }, cancellation).Expectations
                .Any(simulated => simulated.Verdict == ScenarioVerdict.Broken && broken.Any(real => real.Place == simulated.Place));
    }
}
