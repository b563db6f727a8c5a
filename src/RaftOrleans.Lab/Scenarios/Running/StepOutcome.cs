namespace RaftOrleans.Lab;

/// <summary>What a step of a scenario did or found, where a lesson says it in other words than the timeline.</summary>
internal abstract record StepOutcome
{
    public sealed record Written(long Index) : StepOutcome;

    public sealed record WriteUnanswered : StepOutcome;

    public sealed record ReadTimedOut : StepOutcome;

    /// <summary>A change of the members or of the leader was applied.</summary>
    public sealed record Changed : StepOutcome;

    public sealed record Leads(NodeId Node, long Term) : StepOutcome;

    public sealed record LongestPause(TimeSpan Time) : StepOutcome;

    /// <param name="Reads">The nodes that give the same result, and that result, in words.</param>
    public sealed record Values(string Key, IReadOnlyList<(string Where, string Result)> Reads) : StepOutcome;
}
