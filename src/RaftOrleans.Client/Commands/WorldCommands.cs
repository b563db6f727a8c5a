using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>Time of the simulated world: <c>world</c>, <c>speed</c>, <c>pause-world</c>, <c>resume-world</c>, <c>step</c>.</summary>
internal sealed class WorldCommands : ICommandGroup
{
    private const double MinSpeed = 0.001;
    private const double MaxSpeed = 1_000_000;
    private const int MaxSteps = 1_000_000;

    private readonly Argument<double> _speed = new("factor")
    {
        Description = "Virtual seconds per second: 0.001 to 1000000; 1 is real time",
    };

    private readonly Argument<int> _events = new("events")
    {
        Description = "How many events to handle, 1 to 1000000",
        DefaultValueFactory = _ => 1,
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<bool> _message = new("--message") { Description = "Until a message has arrived, instead of a number of events" };
    private readonly Option<string?> _node = new("--node") { Description = "Until something has happened to this node", HelpName = "node" };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        yield return scope.Handle(new Command("world", "Show the host's world, with its time and speed"), ShowAsync);
        yield return scope.Handle(new Command("speed", "Simulated world: set how fast time runs") { _speed }, SpeedAsync);
        yield return scope.Handle(
            new Command("pause-world", "Stop time: for the group on grains, for all groups in the simulated world"),
            static (run, token) => ControlAsync(run, "pause", new { }, token));
        yield return scope.Handle(
            new Command("resume-world", "Resume time"),
            static (run, token) => ControlAsync(run, "resume", new { }, token));
        yield return scope.Handle(
            new Command("step", "Handle the next events and stop time") { _events, _message, _node }, StepAsync);
    }

    private static async Task<int> ShowAsync(Invocation run, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);
        Answer<WorldAnswer> world = await connection.GetAsync<WorldAnswer>(SteppingCommands.RouteOf(run, ""), cancellation);
        NoteGroup(connection, world.Value);
        return run.Done(Describe(world.Value), world);
    }

    private Task<int> SpeedAsync(Invocation run, CancellationToken cancellation)
    {
        double speed = run.Get(_speed);
        return speed is >= MinSpeed and <= MaxSpeed
            ? ControlAsync(run, "speed", new SpeedRequest(speed), cancellation)
            : throw CommandException.Usage($"the factor is {speed}; it must be {MinSpeed} to {MaxSpeed}");
    }

    private Task<int> StepAsync(Invocation run, CancellationToken cancellation)
    {
        if (run.Get(_message))
        {
            return SteppingCommands.StepAsync(run, "step-message", new { }, "", cancellation);
        }

        if (run.Get(_node) is { } node)
        {
            return StepNodeAsync(run, node, cancellation);
        }

        int events = run.Get(_events);
        return events is >= 1 and <= MaxSteps
            ? SteppingCommands.StepAsync(run, "step", new StepRequest(events), "", cancellation)
            : throw CommandException.Usage($"events is {events}; it must be 1 to {MaxSteps}");
    }

    private static async Task<int> StepNodeAsync(Invocation run, string node, CancellationToken cancellation) =>
        await SteppingCommands.StepAsync(run, "step-node", await SteppingCommands.NodeAsync(run, node, cancellation), "", cancellation);

    private static async Task<int> ControlAsync(Invocation run, string control, object request, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);
        Answer<WorldAnswer> world =
            await connection.PostAsync<WorldAnswer>(SteppingCommands.RouteOf(run, $"/{control}"), request, cancellation);
        NoteGroup(connection, world.Value);
        return run.Done(
            world.Value is { VirtualTime: false, Group: null } ? $"group '{run.Settings.Group}' runs" : Describe(world.Value), world);
    }

    /// <summary>The groups of a simulated world share their time, so the choice of one has no effect there.</summary>
    private static void NoteGroup(RaftConnection connection, WorldAnswer world)
    {
        if (!world.VirtualTime)
        {
            connection.NoteGroupUsed();
        }
    }

    private static string Describe(WorldAnswer world)
    {
        if (world.Group is { } group)
        {
            return $"group '{Terminal.Clean(group)}' is held at {world.NowMs / 1000:0.000000} s, "
                + $"{Plural.Of(world.Events ?? 0, "event")} so far";
        }

        string storage = $", storage: {Terminal.Clean(world.Storage)}";
        if (!world.VirtualTime)
        {
            return $"{world.World} world, real time{storage}";
        }

        string pace = world.IsPaused == true ? "paused" : $"runs at {world.Speed ?? 1:0.###}x";
        return $"{world.World} world at {world.NowMs / 1000:0.000} s, {pace}, {Plural.Of(world.Events ?? 0, "event")} so far, "
            + $"seed {world.Seed ?? 0}{storage}";
    }
}
