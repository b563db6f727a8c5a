namespace RaftOrleans.Lab;

/// <summary>
/// Runs a scenario on a lab that runs by itself and has other users: for the console, the dashboard and tests alike. It gives the run a group of
/// its own, and distinguishes a stall of the machine from a failure of Raft.
/// </summary>
internal sealed class LiveScenario(ILab lab, Scenario scenario, ScenarioRunOptions options)
{
    /// <summary>How often a scenario runs at most while stalls spoil it.</summary>
    public const int MaxRuns = 3;

    /// <summary>Silos and consoles choose names without asking each other.</summary>
    public string Group { get; } = $"{GroupSpecification.ScenarioPrefix}{scenario.Name}-{Random.Shared.Next(1 << 24):x6}";

    /// <summary>Whether a name has the form of <see cref="Group"/>.</summary>
    /// <remarks>Only the status of a group says whether it is a scenario's. A deleted group has nothing but its name.</remarks>
    internal static bool IsNameOfRun(string name) => name.StartsWith(GroupSpecification.ScenarioPrefix, StringComparison.Ordinal)
        && name.Split('-') is [_, _, .., { Length: 6 } number] && number.All(char.IsAsciiHexDigitLower);

    /// <summary>Called when the lab has accepted the scenario, with the address of a silo's dashboard or null.</summary>
    public Action<string?>? Started { get; init; }

    /// <summary>Called with the reason before the scenario starts again.</summary>
    public Action<string>? Repeating { get; init; }

    /// <summary>Awaited with the final result, before the group is deleted.</summary>
    public Func<ScenarioResult, CancellationToken, Task>? Ending { get; init; }

    /// <summary>Whether a stalled run stands. A study that repeated such runs would drop them from its statistics.</summary>
    public bool RunsOnce { get; init; }

    /// <summary>Says why a scenario needs the simulator, or returns null.</summary>
    public static string? WhyNotLive(Scenario scenario) => scenario.Worlds.Contains("orleans") ? null
        : $"{scenario.Name} needs the simulator, because "
            + (scenario.Group.BeyondGrains is { } what ? $"only that can {what}" : "its 'worlds' setting does not include Orleans");

    /// <exception cref="LabException">The scenario cannot run on this lab.</exception>
    public async Task<ScenarioResult> RunAsync(CancellationToken cancellation)
    {
        CheckWorld();
        for (int run = 1; ; run++)
        {
            bool traces = options.RecordsAll || scenario.IsByHand;
            await using IRunWatch? watch = lab is IRealTimeLab real ? await real.WatchRunAsync(Group, traces, cancellation) : null;
            (run == 1 ? Started : null)?.Invoke(watch?.Dashboard);
            Scenario leased = scenario with { Group = scenario.Group with { IsTemporary = true } };
            ScenarioRun attempt = new(lab, leased, options with { Group = Group, KeepGroup = true }, cancellation) { Watch = watch };
            bool mustDelete = true;
            try
            {
                ScenarioResult result = await JudgeAsync(attempt, await attempt.RunAsync(), watch);

                // A user who steps through the run decides about another one.
                if (result.Undecided is null || run == MaxRuns || RunsOnce || options.AtStop is not null)
                {
                    await (options.KeepGroup ? KeepGroupAsync(watch) : Task.CompletedTask);
                    mustDelete = !options.KeepGroup;
                    result = result with { KeptGroup = options.KeepGroup ? Group : null };
                    await (Ending?.Invoke(result, cancellation) ?? Task.CompletedTask);
                    return result;
                }

                // The next run needs the name of the group.
                mustDelete = false;
                if (!await DeleteGroupAsync())
                {
                    return result;
                }

                Repeating?.Invoke($"{result.Undecided}; run {run + 1} of {MaxRuns} follows");
            }
            catch (LabException failure) when (failure.Reason == LabFailure.NotFound)
            {
                throw new LabException(
                    LabFailure.Unavailable, $"group '{Group}' was deleted during the run: by a command, or because the runner stalled for seconds", failure);
            }
            finally
            {
                await (attempt.HasGroup && mustDelete ? DeleteGroupAsync() : Task.CompletedTask);
            }
        }
    }

    private Task KeepGroupAsync(IRunWatch? watch) =>
        watch?.KeepGroupAsync() ?? (lab as SimulatedLab)?.KeepGroupAsync(Group) ?? Task.CompletedTask;

    private void CheckWorld()
    {
        if (WhyNotLive(scenario) is { } reason)
        {
            throw new LabException(LabFailure.Unsupported, reason);
        }

        if (lab.Capabilities.VirtualTime && !scenario.Worlds.Contains(lab.Capabilities.World))
        {
            throw new LabException(LabFailure.Unsupported, $"{scenario.Name} needs grains; start the host without --world simulated");
        }

        if (lab is not IRealTimeLab && (scenario.SaysExact || scenario.PicksEvents || scenario.Group.SimulatedOnly is not null))
        {
            throw new LabException(
                LabFailure.Invalid,
                $"{scenario.Name} needs the simulator to itself, because the groups of this host share their time; use --on simulated");
        }

        ScenarioRunner.Check(lab, scenario, options);
    }

    private async Task<ScenarioResult> JudgeAsync(ScenarioRun run, ScenarioResult result, IRunWatch? watch)
    {
        IReadOnlyList<RunObservation> observed = watch is null ? [] : await watch.ReadAsync();
        if (watch is not null)
        {
            result = run.Meter.Measure(result, observed);
        }

        if (watch is not null && options.RecordsAll)
        {
            // The silos are read at different moments after the run, so one may have the arrival of a message whose departure another lacks.
            IEnumerable<TraceStep> steps = TraceMerger.Merge(observed).Select(step => step with { Time = step.Time.Since(result.Began) });
            result = result with { Trace = [.. steps.TakeWhile(step => step.Time <= result.Duration || step.Message is not { Id: null })] };
        }

        // No stall changes what happens in an exact run.
        return result.Exact ? result : await Task.Run(
            () => StallJudge.Judge(scenario, result, [.. observed.SelectMany(static process => process.Stalls)], run.Waits, run.Cancellation), run.Cancellation);
    }

    /// <returns>False if a silo does not answer. The silos then delete the group when its lease has ended and that silo is back.</returns>
    private async Task<bool> DeleteGroupAsync()
    {
        try
        {
            await lab.DeleteGroupAsync(Group, CancellationToken.None);
            return true;
        }
        catch (LabException failure)
        {
            return failure.Reason == LabFailure.NotFound;
        }
    }
}
