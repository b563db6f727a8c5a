namespace RaftOrleans.Lab;

/// <content>Going to a point between two events of one time, and what is known there.</content>
public sealed partial class SimulatedLab
{
    private Violation? _verdict;

    /// <summary>The group of the search's run with which the world began, or null. Another group may take its name.</summary>
    private SimulatedGroup? _searched;

    /// <summary>The point of the run just now. Only in a turn, or when the world reports a step.</summary>
    internal RunPoint Point => new(_world.Events, _recorded.Count, _world.Now);

    /// <summary>
    /// Takes the world to a point of its known run and stops time. Like <see cref="IWorldStepping.RewindAsync"/> it keeps later commands,
    /// which are repeated until a user does something else.
    /// </summary>
    /// <exception cref="LabException">More was done than is recorded, or a script drives time.</exception>
    public Task VisitAsync(RunPoint point) => _turn is PacedWorld paced
        ? InTurnAsync(paced, breaks => VisitAsync(point, paced, breaks))
        : Task.FromException(new LabException(LabFailure.Unsupported, "a script drives virtual time: you cannot seek or rewind"));

    /// <summary>Opens a saved run at a point, or as near to it as the run comes.</summary>
    /// <inheritdoc cref="OpenAsync(RunRecording, TimeSpan?, StateMachineRegistry?)" path="/exception"/>
    internal static Task<SimulatedLab> OpenAtAsync(
        RunRecording recording, RunPoint point, StateMachineRegistry machines, CancellationToken cancellation) =>
        OpenAsync(recording, (lab, paced, breaks) => lab.RunAgainAsync(recording, point, paced, breaks), machines, cancellation);

    /// <summary>Lets time run, and stops it before a moment. A late caller therefore misses nothing of that moment.</summary>
    internal Task ApproachAsync(TimeSpan time, double speed) =>
        InTurnAsync(() => ((PacedWorld)_turn).RunUntil(time - TimeSpan.FromTicks(1), speed));

    /// <summary>Gives the world of a search's run the violation that only the search can see, as in the history of its clients.</summary>
    internal Task KnowVerdictAsync(Violation violation) => InTurnAsync(() => { _verdict = violation; });

    /// <summary>Only in a turn. A user's command before the verdict's moment has made this another run.</summary>
    internal IReadOnlyList<Violation> ViolationsOf(SimulatedGroup group) =>
        _verdict is { } verdict && _world.Now >= verdict.Time && _recorded.TrueForAll(command => command.At >= verdict.Time)
            && group == _searched && group.Violations.All(seen => seen.Property != verdict.Property)
            ? [.. group.Violations, verdict]
            : [.. group.Violations];

    private async ValueTask VisitAsync(RunPoint point, PacedWorld paced, Breaks breaks)
    {
        if (point.IsBefore(Point))
        {
            await RunAgainAsync(KnownRun, point, paced, breaks);
            return;
        }

        paced.SetPaused(true);
        await AdvanceAsync(_world, point, () => _recorded.Count < point.Commands, breaks);
        NoteTime();
    }

    private ValueTask RunAgainAsync(RunRecording run, RunPoint point, PacedWorld paced, Breaks breaks) => RunAgainAsync(
        run,
        run.Commands.Take(point.Commands).TakeWhile(command => command.At <= point.Time).Count(),
        world => AdvanceAsync(world, point, lacksCommands: static () => false, breaks),
        paced,
        breaks);

    /// <summary>Never passes the time of the point, because a link may name any number of events.</summary>
    private static async ValueTask AdvanceAsync(World world, RunPoint point, Func<bool> lacksCommands, Breaks breaks)
    {
        while (world.NextEvent < point.Time || (world.NextEvent == point.Time && (world.Events < point.Events || lacksCommands())))
        {
            world.Step();
            if (breaks.IsDue())
            {
                await breaks.TakeAsync();
            }
        }

        world.AdvanceTo(point.Time);
    }
}
