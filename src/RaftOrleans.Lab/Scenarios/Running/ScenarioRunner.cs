namespace RaftOrleans.Lab;

/// <summary>Runs scenarios: creates the group, does the steps, checks the expectations and deletes the group.</summary>
internal static class ScenarioRunner
{
    /// <summary>Runs a scenario in any world. The seed decides which nodes are drawn and what the clients do.</summary>
    /// <param name="lab">The world, which stays the caller's.</param>
    /// <param name="cancellation">Ends the run; the group is taken away.</param>
    /// <exception cref="LabException">The group cannot be made, or the world is gone. What a step cannot do is part of the result instead.</exception>
    public static async Task<ScenarioResult> RunAsync(
        ILab lab, Scenario scenario, ScenarioRunOptions? options = null, CancellationToken cancellation = default)
    {
        options ??= new ScenarioRunOptions();
        Check(lab, scenario, options);
        ScenarioRun run = new(lab, scenario, options, cancellation);
        ScenarioResult result = await run.RunAsync();
        await (options.KeepGroup && run.Lab is ExactLab exact ? exact.KeepGroupAsync() : Task.CompletedTask);
        return result;
    }

    /// <exception cref="LabException">The scenario cannot run like this.</exception>
    internal static void Check(ILab lab, Scenario scenario, ScenarioRunOptions options)
    {
        new RunSize(scenario).CheckMemory(options.RecordsAll);
        string world = lab.Capabilities.World;
        if (!scenario.Worlds.Contains(world) && Scenario.AllWorlds.Contains(world))
        {
            throw new LabException(
                LabFailure.Unsupported,
                $"{scenario.Name} runs in the {string.Join(" and the ", scenario.Worlds)} world only, and this is the {world} one");
        }

        if (scenario.IsExact && scenario.Model.ContainsKey(ScenarioFault.SecondActivation))
        {
            throw new LabException(
                LabFailure.Invalid,
                "an exact run cannot have a second activation, which 'duplicate' with a node asks for; "
                + "remove that step, or write 'duplicate: { to: n2 }' to let a message come twice");
        }

        if (options.KeepGroup && lab is IRealTimeLab && scenario.Group.BrokenRule is not null)
        {
            throw new LabException(
                LabFailure.Invalid, "the group cannot be kept, because its nodes have a planted bug; look at it with --step instead");
        }
    }

    /// <summary>The simulator follows the grains where they can run the file too. Otherwise it draws its own times.</summary>
    internal static ExactLab? ExactViewOf(ILab lab, Scenario scenario, string group, long seed) => lab switch
    {
        _ when !scenario.IsExact => null,
        IRealTimeLab real => real.Exactly(group, seed),
        SimulatedLab simulated when scenario.PicksEvents || (scenario.Worlds.Contains("orleans") && !simulated.HasGuestNodes) =>
            simulated.Exactly(group, seed),
        _ => null,
    };

    /// <summary>Runs a scenario in a simulated world of its own, as fast as it goes. The same seed gives the same run.</summary>
    public static ScenarioResult RunSimulated(
        Scenario scenario, ScenarioRunOptions? options = null, CancellationToken cancellation = default) =>
        RunSimulated(
            WorldOfOneRun(options?.Seed ?? scenario.Seed, options?.RecordsAll == true) with { Guests = options?.Guests },
            scenario,
            options,
            cancellation);

    /// <summary>Recorded commands keep every value in memory, and only the points of a trace need them.</summary>
    internal static SimulatedLabOptions WorldOfOneRun(long seed, bool isTraced = false) =>
        isTraced ? new() { Seed = seed } : new() { Seed = seed, RecordingLimit = 0 };

    internal static ScenarioResult RunSimulated(
        SimulatedLabOptions world, Scenario scenario, ScenarioRunOptions? options, CancellationToken cancellation)
    {
        ScenarioResult? result = null;
        Breaks.OnOwnThread(cancellation).Finish(
            breaks => SimulatedLab.RunAsync(world, async lab => result = await RunAsync(lab, scenario, options, cancellation), breaks));
        return result!;
    }
}

internal sealed record ScenarioRunOptions
{
    /// <summary>The seed; null for the scenario's own.</summary>
    public long? Seed { get; init; }

    /// <summary>Name of the group that is made for the run; null for <c>scenario-</c> and the scenario's name.</summary>
    public string? Group { get; init; }

    /// <summary>The nodes of the user that the group is made of, in a simulated world of its own; null for those of this project.</summary>
    public GuestNodes? Guests { get; init; }

    /// <summary>Whether the group stays after the run, for inspection.</summary>
    public bool KeepGroup { get; init; }

    /// <summary>Whether the result includes trace and final logs for a report. The lab must be an <see cref="ITracingLab"/>.</summary>
    public bool RecordsAll { get; init; }

    /// <summary>Told of each step when it is done, in order; or null.</summary>
    public Action<TimelineEntry>? Narrate { get; init; }

    /// <summary>Awaited at each stop, before its action; or null. In a simulated world of its own it must block instead.</summary>
    internal Func<ScenarioStop, CancellationToken, Task>? AtStop { get; init; }
}
