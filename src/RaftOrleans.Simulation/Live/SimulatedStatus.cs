namespace RaftOrleans.Simulation;

internal static class SimulatedStatus
{
    public static NodeStatus Of(SimulatedNode node, TimeSpan now, LatestMessages? messages = null)
    {
        NodeHealth health = node.Process switch
        {
            ProcessState.Running => NodeHealth.Running,
            ProcessState.Paused => NodeHealth.Paused,
            _ => NodeHealth.Crashed,
        };
        if (node.Core is not { } core)
        {
            NodeStatus last = node.LastStatus ?? OfDisk(node);
            return MachineFault.InForce(node.Injected).Aggregate(last, static (status, fault) => fault.ApplyTo(status)) with
            {
                Id = node.Id,
                Health = health,
                LastSeen = node.LastSeen,
                Disk = DiskOf(node),
                Clock = ClockOf(node),
                Failure = node.Failure,
                Stop = node.Failure is null ? NodeStop.None : node.Stop,
            };
        }

        return (node.Injected with
        {
            Id = node.Id,
            Health = health,
            LastSeen = health == NodeHealth.Running ? now : node.LastSeen,
            Disk = DiskOf(node),
            Clock = ClockOf(node),
            Received = messages?.To(node.Id, now) ?? [],
        }).With(core, node.ElectionTime);
    }

    private static NodeStatus OfDisk(SimulatedNode node)
    {
        PersistentState durable = node.Durable;
        return node.Injected with
        {
            Term = durable.HardState.Term,
            VotedFor = durable.HardState.VotedFor,
            FirstIndex = durable.LogBase.Index + 1,
            SnapshotIndex = durable.Snapshot?.Last.Index ?? 0,
            LastIndex = durable.LastIndex,
            DurableIndex = durable.LastIndex,
        };
    }

    public static IReadOnlyList<LogLine> LogOf(SimulatedNode node, IStateMachine machine, long from, int count)
    {
        if (node.Core is not { } core)
        {
            IEnumerable<LogEntry> page = node.Durable.Entries.Where(entry => entry.Index >= from).Take(count);
            return [.. page.Select(entry => LogLines.Of(entry, machine, isCommitted: false))];
        }

        List<LogLine> lines = [];
        for (long index = Math.Max(from, core.Log.FirstIndex); index <= core.Log.LastIndex && lines.Count < count; index++)
        {
            lines.Add(LogLines.Of(core.Log[index], machine, index <= core.CommitIndex));
        }

        return lines;
    }

    public static NetworkStatus NetworkOf(SimulatedGroup group) =>
        new([.. group.Links.Select(static link => link.Status).Where(static link => !link.IsSound)]);

    public static DiskFaults DiskOf(SimulatedNode node)
    {
        DiskTrouble trouble = node.DiskTrouble;
        return new(node.DiskStall, node.DiskLatency, trouble.Fails, trouble.IsFull, trouble.Lies, trouble.IsRotten, trouble.Unsynced);
    }

    public static ClockFaults ClockOf(SimulatedNode node) => new(node.ClockAhead, node.ClockDrift / 1_000_000.0);
}

internal static class NodeLogs
{
    private const int MaxLines = 400;

    /// <summary>The current logs; of a crashed node, the log on its disk.</summary>
    public static IReadOnlyList<NodeLog> Of(SimulatedGroup group) => [.. group.Nodes.Select(node => Of(node, group.Settings.StateMachine()))];

    private static NodeLog Of(SimulatedNode node, IStateMachine machine)
    {
        long last = node.Core?.Log.LastIndex ?? node.Durable.LastIndex;
        IReadOnlyList<LogLine> lines = SimulatedStatus.LogOf(node, machine, last - MaxLines + 1, MaxLines);
        long? unsynced = node.Core?.DurableIndex < last ? node.Core.DurableIndex + 1 : null;
        return new NodeLog(node.Id, node.Core is not null, node.Core?.CommitIndex ?? 0, last, lines) { FirstUnsynced = unsynced };
    }
}
