namespace RaftOrleans.Simulation;

/// <summary>The events that report a command, the same in a live run and in its repetition.</summary>
internal static class CommandEvents
{
    /// <summary>The event of a command; null where its effects speak for themselves.</summary>
    public static LabEvent? Of(WorldCommand command, SimulatedGroup group, TimeSpan now) => command.ToFault(group) switch
    {
        // A node that does not start says so itself.
        ProcessFault.Restart(var node) when group.Node(node).Failure is not null => null,
        { } fault => fault.EventAt(now),
        _ => command is WorldCommand.AddNode ? LabEvents.Process(now, group.Nodes[^1].Id, "Added") : null,
    };
}
