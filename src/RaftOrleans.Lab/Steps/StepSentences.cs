namespace RaftOrleans.Lab;

/// <summary>The events of a step as sentences.</summary>
internal static class StepSentences
{
    public static string What(WatchedEvent happened) => happened.Cause is { } cause ? Of(cause, happened.Node?.Before.Status) : OfUnhandled(happened);

    /// <summary>The decisions that no variable shows, then the messages.</summary>
    public static IEnumerable<string> Reactions(WatchedEvent happened, IReadOnlyList<NodeFact> facts)
    {
        IEnumerable<string> messages = happened.Effects
            .Where(static effect => effect.Message is not null)
            .GroupBy(static effect => (effect.Event, Words: MessageWords.Of(effect.Message!)), static effect => effect.Message!.To)
            .Select(static same => same.Key.Event switch
            {
                TraceEvents.Send => $"sends {same.Key.Words} to {string.Join(", ", same)}",
                TraceEvents.Dup => $"the network duplicates the message to {string.Join(", ", same)}",
                _ => $"the network loses the message to {string.Join(", ", same)}",
            });
        return facts.Select(Decision).OfType<string>().Concat(messages);
    }

    private static string Of(TraceStep cause, NodeStatus? before) => cause.Event switch
    {
        TraceEvents.Recv => $"{cause.Node} receives {MessageWords.Of(cause.Message!)} from {cause.Message!.From}",
        TraceEvents.Drop when cause.State is null => $"{MessageWords.Travelling(cause.Message!)} is lost, because {cause.Node} has crashed",
        TraceEvents.Drop => $"{MessageWords.Travelling(cause.Message!)} is lost, because {cause.Why}",
        TraceEvents.Timeout => $"The election timer of {cause.Node} expires",
        TraceEvents.Tick => before?.Role == Role.Leader ? $"The timer of leader {cause.Node} fires" : $"The timer of {cause.Node} fires",
        TraceEvents.Synced => $"The disk of {cause.Node} finishes a write",
        TraceEvents.Client => $"{cause.Node} receives a client's request ({cause.Why})",
        TraceEvents.Start => $"{cause.Node} starts with an empty disk",
        TraceEvents.Restart => $"{cause.Node} restarts from its disk",
        TraceEvents.Crash => $"{cause.Node} crashes",
        TraceEvents.Pause => $"{cause.Node} is paused",
        TraceEvents.Resume => $"{cause.Node} continues",
        TraceEvents.Wipe => $"{cause.Node} loses its disk",
        TraceEvents.Network => Prose.Sentence(Narrator.Network(cause)).TrimEnd('.'),
        TraceEvents.Disk or TraceEvents.Clock => Narrator.Machine(cause),
        TraceEvents.Speed => $"{cause.Node} {cause.Why}",
        TraceEvents.Violation => $"Violation of {cause.Why}",
        _ => $"{cause.Node} receives an order from its host ({cause.Why})",
    };

    private static string OfUnhandled(WatchedEvent happened)
    {
        UnhandledEvent pending = happened.Unhandled!;
        string? stopped = happened.Node?.After.Status switch
        {
            { Health: NodeHealth.Crashed } => "has crashed",
            { Health: NodeHealth.Paused } => "is paused",
            { StepTime.Ticks: > 0 } => "is busy",
            _ => null,
        };
        return pending.Kind switch
        {
            PendingKind.Message => MessageWords.Travelling(pending.Message!) + happened.Fate switch
            {
                EventFate.Dropped => " is dropped",
                EventFate.Delayed => " is delayed",
                EventFate.Duplicated => " is duplicated",
                _ => $" arrives and waits, because {pending.Node} {stopped ?? "is busy"}",
            },
            PendingKind.Timer when stopped is null => $"An old deadline of {pending.Node} passes; its timer has been reset since",
            PendingKind.Timer => $"A deadline of {pending.Node} passes, but the node {stopped}",
            PendingKind.DiskSync when stopped is null => $"A write of {pending.Node} is due, but its disk is stalled or the node has restarted since",
            PendingKind.DiskSync => $"A write of {pending.Node} is due, but the node {stopped}",
            _ => "A timer of a client or of the simulation fires; it reaches no node",
        };
    }

    private static string? Decision(NodeFact fact) => fact switch
    {
        NodeFact.RefusesVote(var step) =>
            $"denies {step.Peer} its {(step.IsPreVote ? "pre-vote" : "vote")}, because {Narrator.OwnCause(step)}",
        NodeFact.CountsVote(var step) => $"counts the {(step.IsPreVote ? "PreVote" : "vote")} of {step.Peer}",
        NodeFact.RefusesEntries => $"rejects the request of {fact.Step.Peer}, because {Narrator.OwnCause(fact.Step)}",
        NodeFact.ChangesLog { Removed.IsEmpty: false } change => FactClauses.OfLog(change),
        NodeFact.InstallsSnapshot => $"installs a snapshot up to index {fact.Step.Index}",
        NodeFact.Leads => $"wins the election, because {Narrator.OwnCause(fact.Step)}",
        NodeFact.BecomesFollower => $"becomes a follower, because {Narrator.OwnCause(fact.Step)}",
        NodeFact.Happens(var remark) => Decision(remark),
        _ => null,
    };

    private static string? Decision(TraceStep remark) => remark.Event switch
    {
        nameof(TraceKind.MessageIgnored) => $"ignores the message ({remark.Why})",
        nameof(TraceKind.ProposalRefused) or nameof(TraceKind.ReadRefused) =>
            $"rejects the client's request, because {Narrator.OwnCause(remark)}",
        nameof(TraceKind.SnapshotTaken) => $"takes a snapshot up to index {remark.Index}",
        nameof(TraceKind.MembershipChanged) => $"uses a new membership: {remark.Why}",
        _ => null,
    };
}
