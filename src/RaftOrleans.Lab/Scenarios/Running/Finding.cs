namespace RaftOrleans.Lab;

/// <summary>Whether a fact holds, and what shows it.</summary>
/// <param name="Words">The facts that show it, for a person.</param>
/// <param name="IsFinal">Whether waiting cannot change it.</param>
internal readonly record struct Finding(bool Holds, string Words, bool IsFinal = false)
{
    /// <summary>Whether it shows something that Raft rules out at any speed.</summary>
    public bool IsViolation { get; private init; }

    /// <summary>Why the verdict is probably not what the author meant, or null.</summary>
    public string? Hint { get; init; }

    public StepOutcome? Outcome { get; init; }

    public static Finding Violation(string words) => new(false, words, IsFinal: true) { IsViolation = true };
}

internal sealed record Moment(GroupStatus Status, int Elections, int Acknowledged, TimeSpan Time, GroupCosts Costs);

internal sealed record StepReport(string What, string? Statement = null, Finding Finding = default)
{
    public StepOutcome? Outcome { get; init; } = Finding.Outcome;

    /// <summary>The action as a clause of a story; null for bookkeeping.</summary>
    public string? Deed { get; init; }

    /// <summary>The nodes that the story names for a new node, or for a change of links or machines.</summary>
    public IReadOnlyList<NodeId> Nodes { get; init; } = [];

    /// <summary>What a step of a run by hand has changed in the nodes, or null.</summary>
    public string? Effect { get; init; }

    /// <summary>Whether the step had nothing to act on.</summary>
    public bool IsSkipped { get; init; }

    /// <inheritdoc cref="TimelineEntry.Ended"/>
    public string? Ended { get; init; }

    /// <inheritdoc cref="TimelineEntry.Hint"/>
    public string? Hint { get; init; }
}
