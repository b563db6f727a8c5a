namespace RaftOrleans.Simulation;

/// <summary>What an exhaustive search has found.</summary>
/// <param name="Bounds">What the last attempt covered.</param>
/// <param name="Progress">How far it came.</param>
/// <param name="Reached">Which bounds it reached.</param>
/// <param name="Ending">Why it ended.</param>
/// <param name="Way">The way to a violation, or null.</param>
internal sealed record ExplorationReport(
    ExplorationBounds Bounds, ExplorationProgress Progress, ReachedBounds Reached, ExplorationEnding Ending, ExploredWay? Way)
{
    /// <summary>The last shortcut that was found to be wrong for this node, in this attempt or an earlier one; or null.</summary>
    public ExplorationDoubt? Doubt { get; init; }
}

/// <param name="Step">The step of a node that contradicts the shortcut, in words.</param>
internal sealed record ExplorationDoubt(SearchShortcut Shortcut, string Step);

/// <summary>The ways in which a search saves states.</summary>
internal enum SearchShortcut
{
    /// <summary>It skips orders that make no difference to a correct node.</summary>
    Detours,

    /// <summary>It merges states that differ only in the names of the nodes.</summary>
    Renaming,

    /// <summary>It merges states of a node that have the same content. No search can do without that.</summary>
    Content,
}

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

    /// <summary>There is nothing left to try, but a shortcut is wrong for this node, so that proves nothing.</summary>
    Inconclusive,
}
