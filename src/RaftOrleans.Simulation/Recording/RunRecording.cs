using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>A whole run of a simulated world: its seed and what was done to it, and when. Everything else follows from that.</summary>
public sealed record RunRecording
{
    private static readonly JsonSerializerOptions Json = new()
    {
        WriteIndented = true,
        AllowTrailingCommas = true,
        ReadCommentHandling = JsonCommentHandling.Skip,

        // Tools that sort keys put the kind of a command behind its other fields.
        AllowOutOfOrderMetadataProperties = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Encoder = ReadableJsonEncoder.Instance,
    };

    /// <summary>Only for writing: a reader that the compiler makes takes 0 for a missing option, and not its default.</summary>
    private static readonly JsonSerializerOptions WrittenJson = new(Json) { TypeInfoResolver = RunJson.Default };

    /// <summary>The seed of the world.</summary>
    public required long Seed { get; init; }

    /// <summary>The usual speed of network and disks.</summary>
    public required WorldOptions World { get; init; }

    /// <summary>The search run with which it began, with its seed, world, clients and faults; null for an empty world.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FailingRun? Search { get; init; }

    /// <summary>What the classes of the application answered, by which a program without them repeats the run; null where it has none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<RecordedState>? States { get; init; }

    /// <summary>What the nodes of the user answered, by which a program without them repeats the run; null where it has none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal RecordedGuests? Guests { get; init; }

    /// <summary>The commands in order.</summary>
    public required IReadOnlyList<RecordedCommand> Commands { get; init; }

    /// <summary>Events the world had handled when the recording was taken.</summary>
    public required long Events { get; init; }

    /// <summary>The virtual time then.</summary>
    public required TimeSpan Time { get; init; }

    /// <summary>Stands for everything that had happened, as 16 hexadecimal digits: a repetition must come to the same.</summary>
    public required string EventHash { get; init; }

    /// <summary>A run of the search as a recording to which nothing was done yet.</summary>
    /// <param name="run">The run; the recording ends with its violation, or the end of its faults where it has none.</param>
    public static RunRecording Of(FailingRun run) =>
        new RunRecording
        {
            Seed = run.Plan.Seed,
            World = run.Plan.World,
            Search = run,
            Commands = [],
            Events = 0,

            // All that happens at that very time belongs to it.
            Time = run.End + TimeSpan.FromTicks(1),
            EventHash = FailingRun.HashText(0),
        };

    /// <summary>Reads a recording.</summary>
    /// <exception cref="LabException">The text is not a recording; the message says where.</exception>
    public static RunRecording Parse(string json) =>
        RunFiles.Parse<RunRecording>(json, Json, "recording of a run", static recording => recording.WhyNot());

    /// <summary>Reads a recording.</summary>
    /// <returns>Null if the text is not one.</returns>
    public static RunRecording? TryParse(string json)
    {
        try
        {
            return Parse(json);
        }
        catch (LabException)
        {
            return null;
        }
    }

    /// <summary>The recording as text.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, WrittenJson);

    /// <summary>Does everything again.</summary>
    /// <param name="machines">The state machines the groups were made with.</param>
    /// <returns>The world as it was when the recording was taken.</returns>
    /// <exception cref="LabException">A command does not fit: the recording or the program has changed.</exception>
    public World Repeat(StateMachineRegistry? machines = null, TextWriter? text = null) =>
        Breaks.None.Finish(breaks => RepeatAsync(machines, text, breaks));

    /// <summary>Does everything again, and tells the steps of one group on the way.</summary>
    /// <param name="machines">The state machines the groups were made with.</param>
    /// <exception cref="LabException">A command does not fit.</exception>
    public void Trace(string group, Action<TraceStep> sink, StateMachineRegistry? machines = null) =>
        Breaks.None.Finish(breaks => RepeatAsync(machines, null, breaks, TellSteps(group, sink)));

    /// <summary>Tells the steps of one group like <see cref="Trace"/>. In a browser it lets the page do its work in between.</summary>
    /// <param name="machines">The state machines the groups were made with.</param>
    /// <exception cref="LabException">A command does not fit.</exception>
    public Task TraceAsync(string group, Action<TraceStep> sink, StateMachineRegistry? machines = null) =>
        TraceAsync(group, sink, machines, Breaks.ForThisProgram()).AsTask();

    /// <inheritdoc cref="Trace"/>
    internal async ValueTask TraceAsync(string group, Action<TraceStep> sink, StateMachineRegistry? machines, Breaks breaks) =>
        await RepeatAsync(machines, null, breaks, TellSteps(group, sink));

    /// <summary>The same, with the point of the run after the event or command that has caused each step.</summary>
    internal async ValueTask TraceAsync(string group, Action<TraceStep, RunPoint> sink, StateMachineRegistry machines, Breaks breaks)
    {
        int commands = 0;
        (World world, CommandRunner runner) = Begin(machines, null, begun =>
            TellSteps(group, step => sink(step, new RunPoint(begun.World.Events, commands, begun.World.Now)))(begun));
        foreach (RecordedCommand recorded in Commands)
        {
            await AdvanceAsync(world, recorded.AfterEvents, recorded.At, breaks);
            commands++;
            await ReplayAsync(world, runner, [recorded], breaks);
        }

        await AdvanceAsync(world, Events, Time, breaks);
    }

    /// <inheritdoc cref="Repeat"/>
    internal async ValueTask<World> RepeatAsync(
        StateMachineRegistry? machines, TextWriter? text, Breaks breaks, Action<SimulatedGroup>? prepare = null)
    {
        (World world, CommandRunner runner) = Begin(machines ?? new StateMachineRegistry(), text, prepare);
        await ReplayAsync(world, runner, Commands, breaks);
        await AdvanceAsync(world, Events, Time, breaks);
        return world;
    }

    internal (World World, CommandRunner Runner) Begin(StateMachineRegistry machines, TextWriter? text, Action<SimulatedGroup>? prepare)
    {
        machines = RecordedMachine.AddTo(machines, States);
        if (Search is null)
        {
            World empty = new(Seed, World);
            empty.Log.Text = text;
            return (empty, new CommandRunner(empty, machines) { Prepare = prepare, Guest = GuestRecorder.NodesOf(Guests) });
        }

        SearchWorld begun = SearchWorld.Begin(Search, new SearchObserver { Text = text, AtBegin = prepare });
        CommandRunner runner = new(begun.World, machines) { Prepare = prepare };
        runner.Adopt(begun.Group, Search.StateMachine);
        return (begun.World, runner);
    }

    /// <summary>Does the commands again, each at its moment.</summary>
    /// <param name="done">Told of each command as soon as it is done, or null.</param>
    internal static async ValueTask ReplayAsync(
        World world, CommandRunner runner, IEnumerable<RecordedCommand> commands, Breaks breaks, Action<WorldCommand>? done = null)
    {
        foreach (RecordedCommand recorded in commands)
        {
            await AdvanceAsync(world, recorded.AfterEvents, recorded.At, breaks);
            try
            {
                runner.Run(recorded.Command);
            }
            catch (Exception e) when (e is ArgumentException or KeyNotFoundException or CodecException)
            {
                throw new LabException(
                    LabFailure.Invalid,
                    $"the recording does not fit: {recorded.Command.GetType().Name} after {Plural.Of(recorded.AfterEvents, "event")}: "
                    + $"{MachineFailures.ReasonOf(e)}",
                    e);
            }

            done?.Invoke(recorded.Command);
        }
    }

    /// <summary>Runs a world on to a moment.</summary>
    internal static async ValueTask AdvanceAsync(World world, long events, TimeSpan time, Breaks breaks)
    {
        while (world.Events < events && world.Step())
        {
            if (breaks.IsDue())
            {
                await breaks.TakeAsync();
            }
        }

        // Nothing is left to happen before the time in the run that was recorded; in an edited recording there may be.
        while (world.NextEvent < time)
        {
            world.Step();
        }

        world.AdvanceTo(time);
    }

    private static Action<SimulatedGroup> TellSteps(string group, Action<TraceStep> sink) => begun =>
    {
        if (begun.Settings.Name == group)
        {
            begun.Steps = sink;
        }
    };

    private string? WhyNot() => World is null || Commands is null || Commands.Any(static command => command?.Command is null)
        ? "its world or its commands are missing"
        : Events < 0 || Time < TimeSpan.Zero ? "events or time are negative"
        : RunChecks.WhyNot(World)
            ?? RunChecks.WhyNotMoment("Time", Time)
            ?? RunChecks.First(Commands, RunChecks.WhyNot)
            ?? RunChecks.First(States ?? [], static state => state is null ? "a state is missing" : state.WhyNot())
            ?? Search?.WhyNot() ?? Guests?.WhyNot();
}
