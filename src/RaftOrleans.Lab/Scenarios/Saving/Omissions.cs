namespace RaftOrleans.Lab;

/// <summary>Finds what has happened to a group and is missing from its saved scenario.</summary>
internal static class Omissions
{
    private const int MaxLogLines = 10_000;

    /// <summary>Why an action has no step; null if it has one.</summary>
    public static string? Of(GroupAction action, string machine) => action switch
    {
        { Kind: ActionKind.RawMessage } => "hand-made messages",
        { Kind: ActionKind.Write } when machine != StateMachineRegistry.KeyValue => $"commands of the state machine '{machine}'",
        { Kind: ActionKind.Write, Outcome: ProposalOutcome.SessionExpired or ProposalOutcome.Refused } => "writes that the group rejected",
        { Kind: ActionKind.Write } when SavedWrite.Of(action.Command) is null => "writes whose value a file cannot hold exactly",
        { Kind: ActionKind.Transfer, Outcome: not ProposalOutcome.Applied } => "leadership transfers that failed",
        { Kind: ActionKind.Members, Outcome: not ProposalOutcome.Applied } => "membership changes that failed or timed out",
        _ => null,
    };

    /// <summary>Compares the journal with the other traces that actions leave: events, a log and the simulator's recording.</summary>
    public static async Task<List<string>> FindAsync(
        ILabGroup group, GroupStatus status, JournalContent journal, IReadOnlyList<WorldCommand> recorded, CancellationToken cancellation)
    {
        List<LabEvent> events = await group.EventsAsync(follow: false, cancellation: cancellation).ToListAsync(cancellation);
        List<string?> found = [LostHistory(events)];
        if (journal.IsFull)
        {
            found.Add($"everything after the first {ActionJournal.MaxWrites} writes, 1 MB of values or {ActionJournal.MaxActions} changes");
        }
        else
        {
            found.Add(await FindOtherWritesAsync(group, status, journal.Actions, cancellation));
        }

        found.Add(recorded.OfType<WorldCommand.PlannedFaults>().Any() ? "the random faults of a search" : null);
        found.Add(recorded is [WorldCommand.CreateGroup { Specification.Logs: not null }, ..] ? "the initial logs of the nodes" : null);
        return [.. found.OfType<string>()];
    }

    /// <summary>The journal is as old as the events.</summary>
    public static string? LostHistory(IEnumerable<LabEvent> events) =>
        events.Any(static happened => happened is { Kind: LabEventKind.Group, Name: "Created" })
            ? null
            : "the group's earlier history, which is no longer kept; a restart of the host discards it";

    private static async Task<string?> FindOtherWritesAsync(
        ILabGroup group, GroupStatus status, GroupAction[] actions, CancellationToken cancellation)
    {
        if (status.StateMachine != StateMachineRegistry.KeyValue)
        {
            return $"the state machine '{status.StateMachine}'; scenarios use the key-value store";
        }

        const string others = "writes of load generators and programs, or writes still in flight";
        NodeStatus[] running = [.. status.Nodes.Where(static node => node.Health == NodeHealth.Running)];
        if (running.MaxBy(static node => node.LastIndex - node.FirstIndex) is not { } fullest)
        {
            return $"any {others}; no node is running, so this was not checked";
        }

        HashSet<LoggedWrite> known =
            [.. from action in actions where action.Kind == ActionKind.Write select LoggedWrite.Of(action.Command)];
        IReadOnlyList<LogLine> log = await group.ReadLogAsync(fullest.Id, Math.Max(1, fullest.FirstIndex), MaxLogLines, cancellation);
        if (log.Any(line => line.Kind is EntryKind.Command or EntryKind.SessionCommand && !known.Contains(line.ReadWrite())))
        {
            return others;
        }

        return log.Count < fullest.LastIndex ? $"any {others}; only a part of the log could be checked" : null;
    }
}
