using System.Runtime.CompilerServices;

namespace RaftOrleans.Lab;

/// <summary>What a step of a simulated world or a held group has done, in words. Console, REST API and dashboard all show this.</summary>
/// <param name="Events">The last events of the step, in order.</param>
/// <param name="IsComplete">Whether these are all. A jump in time lists none.</param>
/// <param name="Changes">The difference between the moments before and after the whole step.</param>
internal sealed record StepAccount(IReadOnlyList<StepEvent> Events, bool IsComplete, IReadOnlyList<VariableChange> Changes)
{
    /// <summary>One step at a time in each world, so that every caller gets the report of its own.</summary>
    private static readonly ConditionalWeakTable<SimulatedLab, SemaphoreSlim> Turns = [];

    public static StepAccount Of(WatchedStep step) =>
        new([.. step.Events.Select(StepEvent.Of)], step.IsComplete, [.. step.Nodes.SelectMany(PaperVariables.ChangesOf)]);

    /// <param name="step">One call of <see cref="ILab.Stepping"/>, or <see cref="IWorldClock.StepAsync"/>.</param>
    /// <returns>Null for a world that does not report its steps.</returns>
    public static async Task<StepAccount?> TakeAsync(ILab lab, Func<Task> step, CancellationToken cancellationToken = default)
    {
        if (lab is not SimulatedLab simulated)
        {
            await step();
            return null;
        }

        SemaphoreSlim turn = Turns.GetValue(simulated, static _ => new SemaphoreSlim(1));
        await turn.WaitAsync(cancellationToken);
        try
        {
            await step();
            return Of(await simulated.InTurnAsync(() => simulated.LastStep!));
        }
        finally
        {
            turn.Release();
        }
    }

    /// <summary>The step that has led to the present moment, whichever client took it. Null if time has run on or jumped since.</summary>
    public static async Task<StepAccount?> CurrentAsync(ILab lab, string group) =>
        lab is SimulatedLab simulated && await simulated.InTurnAsync(() => simulated.CurrentStep) is { Events.Count: > 0 } step
            ? Of(step with { Nodes = [.. step.Nodes.Where(node => node.Group == group)] })
            : null;
}

/// <param name="Group">Empty for an event outside all groups.</param>
/// <param name="What">The event as a sentence that names its node.</param>
/// <param name="Reactions">What the node has decided and sent.</param>
internal sealed record StepEvent(
    TimeSpan Time, string Group, NodeId Node, string What, IReadOnlyList<string> Reactions, IReadOnlyList<VariableChange> Changes, IReadOnlyList<PaperRule> Rules)
{
    public static StepEvent Of(WatchedEvent happened)
    {
        IReadOnlyList<NodeFact> facts = FactReader.Of(happened);
        return new(
            happened.Time,
            happened.Group,
            happened.Node?.After.Status.Id ?? NodeId.None,
            StepSentences.What(happened),
            [.. StepSentences.Reactions(happened, facts)],
            happened.Node is null ? [] : [.. PaperVariables.ChangesOf(happened.Node)],
            AppliedRules.Of(happened, facts));
    }
}
