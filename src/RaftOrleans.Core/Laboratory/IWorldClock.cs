namespace RaftOrleans.Lab;

/// <summary>The control of virtual time.</summary>
public interface IWorldClock
{
    /// <summary>Whether time runs, and how fast.</summary>
    Task<ClockStatus> GetStatusAsync(CancellationToken cancellation = default);

    /// <summary>Stops time.</summary>
    Task PauseAsync(CancellationToken cancellation = default);

    /// <summary>Lets time run on.</summary>
    Task ResumeAsync(CancellationToken cancellation = default);

    /// <summary>Handles the next events, one after the other, and stops time.</summary>
    /// <param name="events">How many; 1 to 1,000,000.</param>
    Task StepAsync(int events = 1, CancellationToken cancellation = default);

    /// <summary>Sets how fast virtual time runs against the wall clock.</summary>
    /// <param name="speed">0.001 to 1,000,000; 1 is real time.</param>
    Task SetSpeedAsync(double speed, CancellationToken cancellation = default);
}

/// <summary>How virtual time runs.</summary>
/// <param name="Speed">Virtual seconds per second of the wall clock while it runs.</param>
/// <param name="Events">Events handled so far.</param>
/// <param name="Seed">The seed of the world.</param>
public sealed record ClockStatus(TimeSpan Now, bool IsPaused, double Speed, long Events, long Seed)
{
    /// <summary>The latest known moment of this run: later than <see cref="Now"/> after <see cref="IWorldStepping.RewindAsync"/>.</summary>
    public TimeSpan End { get; init; } = Now;

    /// <summary>The commands that a simulated world was given so far. Several may come between two events.</summary>
    internal int Commands { get; init; }
}
