namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// Reports the latest committed command, and commands that a leader cannot commit yet, once per look. The events of nodes have only
/// indexes, and thousands of them.
/// </summary>
internal sealed class StoryCommands(ILabGroup group)
{
    public const string Name = "Written";

    /// <summary>By leader: its first uncommitted entry at the latest look, and the last reported one.</summary>
    private readonly Dictionary<NodeId, (long Waiting, long Told)> _leaders = [];
    private long? _committed;

    public async Task<IReadOnlyList<LabEvent>> LookAsync(GroupStatus status)
    {
        List<LabEvent> news = [];
        NodeStatus[] running = [.. status.Nodes.Where(static node => node.Health == NodeHealth.Running)];
        if (running.MaxBy(static node => node.CommitIndex) is not { } informed)
        {
            return news;
        }

        if (informed.CommitIndex < _committed)
        {
            // The world was rewound.
            _leaders.Clear();
            _committed = null;
        }

        if (informed.CommitIndex > _committed
            && await DescribeAsync(informed, informed.CommitIndex, StoryTexts.Committed(_committed.Value + 1, informed.CommitIndex)) is { } committed)
        {
            news.Add(committed);
        }

        _committed = informed.CommitIndex;
        foreach (NodeStatus leader in running.Where(static node => node.Role == Role.Leader))
        {
            // Every entry is uncommitted for a moment, so only one that still is at the next look counts.
            (long waiting, long told) = _leaders.GetValueOrDefault(leader.Id);
            long first = leader.CommitIndex < leader.LastIndex ? leader.CommitIndex + 1 : 0;
            if (first > 0 && first == waiting && leader.LastIndex > told)
            {
                told = leader.LastIndex;
                if (await DescribeAsync(leader, told, StoryTexts.Taken(leader.Id, told)) is { } taken)
                {
                    news.Add(taken);
                }
            }

            _leaders[leader.Id] = (first, told);
        }

        return news;
    }

    /// <summary>An event with the command of an entry; null for an entry of no client.</summary>
    private async Task<LabEvent?> DescribeAsync(NodeStatus node, long index, string words)
    {
        try
        {
            return await group.ReadLogAsync(node.Id, index, 1) is [{ Kind: not (EntryKind.NoOp or EntryKind.Membership) } line] && line.Index == index
                ? new LabEvent(0, node.LastSeen, group.Name, LabEventKind.Node, Name, node.Id, node.Term, $"{words}: {line.Command}")
                : null;
        }
        catch (LabException)
        {
            // The node has ended, or has compacted the entry.
            return null;
        }
    }
}
