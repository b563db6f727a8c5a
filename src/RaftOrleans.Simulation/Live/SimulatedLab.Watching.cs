namespace RaftOrleans.Lab;

/// <content>What the latest step by hand has done. All members are for use in a turn.</content>
public sealed partial class SimulatedLab
{
    private (WatchedStep Step, World World, long Events, TimeSpan Time)? _watched;

    /// <summary>The latest step of <see cref="Clock"/> or <see cref="Stepping"/>.</summary>
    internal WatchedStep? LastStep { get; private set; }

    /// <summary>The step or command that has led to this moment; null if time has moved since.</summary>
    internal WatchedStep? CurrentStep =>
        _watched is var (step, world, events, time) && world == _world && events == _world.Events && time == _world.Now ? step : null;

    internal void NoteStep(WatchedStep step) => Keep(LastStep = step);

    /// <summary>While time is stopped, a write or a fault counts as a step. A read does not, because pages send them in the background.</summary>
    private void WatchIfStopped(WorldCommand command, Action carry)
    {
        if (_turn is PacedWorld { IsPaused: true } && _world.Watcher is null && command is not WorldCommand.Read)
        {
            Keep(StepWatcher.Watch(_world, carry, command.Group));
        }
        else
        {
            carry();
        }
    }

    private void Keep(WatchedStep step) => _watched = (step, _world, _world.Events, _world.Now);
}
