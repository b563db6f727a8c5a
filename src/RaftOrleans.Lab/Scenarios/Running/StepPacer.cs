namespace RaftOrleans.Lab;

/// <summary>The waits before actions: for the user, and short ones that keep the set-up of a run out of its measures.</summary>
internal sealed class StepPacer(ScenarioRun run, long seed)
{
    private static readonly TimeSpan Late = TimeSpan.FromMilliseconds(50);

    /// <summary>The file's own seed keeps the exact times, so that a plain run does what its author saw.</summary>
    private readonly HashSet<ScenarioStep> _tied =
        seed == run.Scenario.Seed || run.Scenario.PicksEvents || HeartbeatPhase.IsKept(run.Scenario)
            ? []
            : HeartbeatPhase.TiedSteps(run.Scenario);

    private bool _hasMovedLeader;
    private bool _areClocksHeld;

    /// <inheritdoc cref="ScenarioRun.Waits"/>
    public List<Interruption> Waits { get; } = [];

    /// <summary>A late step shortens the fault that the next <c>at</c> ends, which would look like a better result.</summary>
    public string? HintIfLate(ScenarioStep step) =>
        step.Action?.Faults.Any() == true && run.Between(run.Begin, run.Lab.Now) - step.At > Late && !HeartbeatPhase.IsKept(run.Scenario)
            ? "this fault came later than its 'at', because earlier steps took longer; give it its length with 'for'"
            : null;

    public async Task WaitAtStopAsync(
        ScenarioStep step, ScenarioStop? stop, Func<ScenarioStop, CancellationToken, Task>? wait, WorkloadRunner? workload)
    {
        if (wait is null)
        {
            return;
        }

        if (stop is null)
        {
            await HoldClocksAsync(LeadsToStopAtOnce(step));
            return;
        }

        TimeSpan from = run.Lab.Now;
        workload?.IsPaused = run.Lab is not ExactLab;
        await run.OutsideAsync(async () =>
        {
            await HoldClocksAsync(true);
            await wait(stop, run.Cancellation);
            await HoldClocksAsync(LeadsToStopAtOnce(step));
            return true;
        });
        workload?.IsPaused = false;
        Waits.Add(new Interruption(from, run.Lab.Now - from));
    }

    /// <summary>Holds or releases the clocks of the nodes. An exact group is held anyway.</summary>
    public async Task HoldClocksAsync(bool areHeld)
    {
        if (run is { Lab: not ExactLab, Watch: { } clocks } && areHeld != _areClocksHeld)
        {
            _areClocksHeld = areHeld;
            await clocks.HoldClocksAsync(areHeld);
        }
    }

    public async Task PrepareAsync(ScenarioStep step, WorkloadRunner? workload)
    {
        await (workload?.PrepareAsync(step.Action) ?? Task.CompletedTask);
        if (step.Action is ScenarioAction.Measure && _hasMovedLeader && workload is not null)
        {
            // The clients follow the leader.
            await run.Lab.DelayAsync(2 * run.Scenario.HealthyDeadline, run.Cancellation);
        }

        if (_tied.Contains(step))
        {
            await run.Lab.DelayAsync(run.Scenario.Group.Options.HeartbeatInterval * run.Chance.NextDouble(), run.Cancellation);
        }

        _hasMovedLeader |= step.Action is ScenarioAction.Transfer or ScenarioAction.Campaign;
        _hasMovedLeader &= step.Action?.Faults.Any() != true;
    }

    /// <summary>On a busy host, a crash takes longer than the election about which the next stop asks. So the clocks are held.</summary>
    private bool LeadsToStopAtOnce(ScenarioStep step) =>
        step.Action is ScenarioAction.Process { Kind: ProcessAction.Crash or ProcessAction.Pause }
        && run.Scenario.Steps.SkipWhile(one => !ReferenceEquals(one, step)).ElementAtOrDefault(1) is { When: null, At: null } next
        && (next.Stop is not null || LeadsToStopAtOnce(next));
}
