namespace RaftOrleans.Simulation;

/// <summary>What an exhaustive search has found.</summary>
/// <param name="Bounds">What the last attempt covered.</param>
/// <param name="Progress">How far it came.</param>
/// <param name="Reached">Which bounds it reached.</param>
/// <param name="Ending">Why it ended.</param>
/// <param name="Way">The way to a violation, or null.</param>
internal sealed record ExplorationReport(
    ExplorationBounds Bounds, ExplorationProgress Progress, ReachedBounds Reached, ExplorationEnding Ending, ExploredWay? Way);

/// <summary>The highest term, and the most writes, crashes and committed entries, of all states that were visited.</summary>
internal readonly record struct ReachedBounds(long Terms, int Writes, int Crashes, long Committed)
{
    public ReachedBounds And(in ReachedBounds other) =>
        new(
            Math.Max(Terms, other.Terms),
            Math.Max(Writes, other.Writes),
            Math.Max(Crashes, other.Crashes),
            Math.Max(Committed, other.Committed));
}

/// <summary>How far a search has come.</summary>
/// <param name="Steps">The length of the ways that were tried.</param>
/// <param name="States">How many states were visited.</param>
/// <param name="Waiting">How many of them were not continued yet.</param>
/// <param name="Elapsed">The time since the beginning, that of earlier attempts included.</param>
internal readonly record struct ExplorationProgress(int Steps, long States, int Waiting, TimeSpan Elapsed);

/// <summary>Why a search ended.</summary>
internal enum ExplorationEnding
{
    /// <summary>There is nothing left to try within the bounds.</summary>
    Exhausted,

    /// <summary>A property was violated.</summary>
    Violation,

    /// <summary>There were more states than allowed.</summary>
    TooManyStates,

    /// <summary>The user has interrupted it, or its time was up.</summary>
    Interrupted,
}
