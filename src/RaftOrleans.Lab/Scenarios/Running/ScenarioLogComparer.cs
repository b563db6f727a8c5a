namespace RaftOrleans.Lab;

/// <summary>Compares the logs of a group's nodes with what a scenario expects and with what was acknowledged.</summary>
internal sealed class ScenarioLogComparer(ScenarioRun run) : LogComparer(run.Group, run.Roles.Describe, run.Cancellation)
{
    private readonly KeyValueStore _store = new();

    public async Task<Finding> CheckAsync(ScenarioFact.Copies fact, GroupStatus status)
    {
        long index = run.IndexOf(fact.Entry);
        List<(NodeId Node, LogLine Line)> holders = [];
        foreach (NodeStatus node in status.Nodes.Where(node => node.LastIndex >= index && node.Health != NodeHealth.Unreachable))
        {
            // Compacted entries are missing, so the first line may have a later index.
            if (await run.Group.ReadLogAsync(node.Id, index, 1, run.Cancellation) is [var line] && line.Index == index)
            {
                holders.Add((node.Id, line));
            }
        }

        long term = fact.Term ?? (holders.Count == 0 ? 0 : holders.Max(holder => holder.Line.Term));
        List<NodeId> copies = [.. holders.Where(holder => holder.Line.Term == term).Select(holder => holder.Node)];
        bool holds = !(copies.Count < fact.AtLeast) && !(copies.Count > fact.AtMost);
        string entry = term == 0 ? $"entry {index}" : $"entry {index} of term {term}";
        return new Finding(holds, copies.Count == 0 ? $"no node stores {entry}" : $"{entry} is stored on {run.Roles.List(copies)}");
    }

    public async Task<Finding> CheckEqualAsync(NodeSet some, GroupStatus status)
    {
        NodeStatus[] nodes = [.. run.Roles.Resolve(some, status, [], static _ => true).Select(status.Node)];
        return Array.Find(nodes, static node => node.Health != NodeHealth.Running) is { } down
            ? new Finding(false, $"{run.Roles.Describe(down.Id)} does not run")
            : await CheckEqualAsync(status with { Nodes = nodes });
    }

    /// <summary>Whether every acknowledged write is committed, at its index, in the log of every running node.</summary>
    public async Task<Finding> CheckWritesAsync(GroupStatus status)
    {
        List<NodeStatus> running = Running(status);
        if (running.Count == 0)
        {
            return NobodyRuns;
        }

        IReadOnlyList<AcknowledgedWrite> writes = run.Operations.Acknowledged;
        long last = writes.Count == 0 ? 0 : writes.Max(write => write.Index);
        if (running.Find(node => node.CommitIndex < last) is { } behind)
        {
            return new Finding(false,
                $"{run.Roles.Describe(behind.Id)} has commit index {behind.CommitIndex}, and entry {last} was acknowledged");
        }

        foreach (NodeStatus node in running)
        {
            Dictionary<long, LogLine> lines = (await ReadAsync(node.Id, last)).ToDictionary(line => line.Index);
            ILookup<string, long> indexes = lines.Values.ToLookup(static line => line.Command, static line => line.Index);
            long compactedUntil = node.FirstIndex <= 1 ? -1 : writes.FirstOrDefault(one => one.Index >= node.FirstIndex)?.Time.Ticks ?? 0;

            // Entries that a snapshot has replaced can only be found in the state machine.
            foreach (AcknowledgedWrite write in writes.Where(write => write.Index >= node.FirstIndex))
            {
                ReadOnlyMemory<byte> command = run.Operations.CommandOf(write.Call);
                (EntryKind kind, string wanted) = write.Place is var (session, sequence)
                    ? (EntryKind.SessionCommand, LogLines.Describe(new SessionCommand(session, sequence, 1, command), _store))
                    : (EntryKind.Command, _store.Describe(command));

                // A leader answers a repeated command with its latest index, so the entry may be an earlier one.
                if (write.Place is not null && (indexes[wanted].Any(index => index <= write.Index) || write.Call.Call <= compactedUntil))
                {
                    continue;
                }

                if (!lines.TryGetValue(write.Index, out LogLine? line) || line.Kind != kind || line.Command != wanted)
                {
                    string there = line is null ? "nothing" : InWords(line);
                    string who = $"'{wanted}' of client {write.Call.Client} was acknowledged at index {write.Index}";
                    return Finding.Violation($"{who}, and {run.Roles.Describe(node.Id)} has {there} there");
                }
            }
        }

        string kept = writes.Count == 1 ? "1 acknowledged write is" : $"{writes.Count} acknowledged writes are";
        return new Finding(true, $"{kept} in the logs of {run.Roles.List(running.Select(node => node.Id))}");
    }
}
