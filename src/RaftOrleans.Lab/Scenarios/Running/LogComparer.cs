namespace RaftOrleans.Lab;

/// <summary>Compares the logs of a group's nodes with each other, for scenarios and tests.</summary>
/// <param name="describe">Names a node.</param>
internal class LogComparer(ILabGroup group, Func<NodeId, string> describe, CancellationToken cancellation)
{
    private const int Page = 1_000;

    /// <summary>Whether the logs of all running nodes are equal and committed to their end.</summary>
    public async Task<Finding> CheckEqualAsync(GroupStatus status)
    {
        List<NodeStatus> running = Running(status);
        if (running.Count == 0)
        {
            return NobodyRuns;
        }

        long last = running.Max(node => node.LastIndex);
        if (running.Find(node => node.LastIndex != last || node.CommitIndex != last) is { } behind)
        {
            return new Finding(false,
                $"{describe(behind.Id)} has last index {behind.LastIndex} and commit index {behind.CommitIndex}, "
                + $"and the longest log ends at {last}");
        }

        return await FindConflictAsync(status) is { } conflict
            ? Finding.Violation(conflict)
            : new Finding(
                true, $"the logs of {Prose.List(running.Select(node => describe(node.Id)))} match up to entry {last}");
    }

    /// <summary>Two nodes that know different entries to be committed at the same index, in words; null where there are none.</summary>
    public async Task<string?> FindConflictAsync(GroupStatus status)
    {
        Dictionary<long, (NodeId Node, LogLine Line)> known = [];
        foreach (NodeStatus node in status.Nodes.Where(node => node.Health != NodeHealth.Unreachable))
        {
            foreach (LogLine line in await ReadAsync(node.Id, node.CommitIndex))
            {
                if (!known.TryAdd(line.Index, (node.Id, line)) && !AreSame(known[line.Index].Line, line))
                {
                    (NodeId other, LogLine theirs) = known[line.Index];
                    return $"entry {line.Index} is committed as {InWords(theirs)} on {describe(other)} "
                        + $"and as {InWords(line)} on {describe(node.Id)}";
                }
            }
        }

        return null;
    }

    /// <summary>An expectation about all running nodes does not hold if none runs.</summary>
    protected static Finding NobodyRuns => new(false, "no node runs");

    protected static string InWords(LogLine line) => $"'{line.Command}' of term {line.Term}";

    private static bool AreSame(LogLine line, LogLine other) => line.Term == other.Term && line.Kind == other.Kind && line.Command == other.Command;

    protected static List<NodeStatus> Running(GroupStatus status) => [.. status.Nodes.Where(node => node.Health == NodeHealth.Running)];

    protected async Task<List<LogLine>> ReadAsync(NodeId node, long last)
    {
        List<LogLine> lines = [];
        long next = 1;
        while (next <= last && await group.ReadLogAsync(node, next, (int)Math.Min(Page, last - next + 1), cancellation) is [.., var end] page)
        {
            lines.AddRange(page.Where(line => line.Index <= last));
            next = end.Index + 1;
        }

        return lines;
    }
}
