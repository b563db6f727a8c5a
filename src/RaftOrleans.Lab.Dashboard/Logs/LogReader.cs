namespace RaftOrleans.Lab.Dashboard;

/// <summary>Reads only the visible part of a group's logs: a log may have a million entries.</summary>
internal sealed class LogReader(ILabGroup group)
{
    /// <summary>Samples until the next read of a log whose node looks the same: a leader may have replaced an entry.</summary>
    private const int Patience = 8;

    private LogWindow? _last;
    private int _age;

    /// <summary>Reads a part of all logs, except logs that have not changed since the last time.</summary>
    public async Task<LogWindow> ReadAsync(GroupStatus status, long first, int columns, CancellationToken cancellation = default)
    {
        bool isSamePlace = _last is { } last && last.First == first && last.Columns == columns;
        _age = isSamePlace && _age < Patience ? _age + 1 : 0;
        LogRow[] rows = await Task.WhenAll(status.Nodes.Select(
            node => isSamePlace && _age > 0 && _last!.Rows.FirstOrDefault(row => IsSame(row.Node, node)) is { Problem: null } known
                ? Task.FromResult(known with { Node = LogRows.AsOnDisk(node, first, known.Lines) })
                : ReadAsync(node, first, columns, cancellation)));
        return _last = new LogWindow(first, columns, rows);
    }

    /// <summary>
    /// Finds the first difference of two logs by binary search: logs with an equal entry are equal up to it (Log Matching; paper, section
    /// 5.3).
    /// </summary>
    /// <returns>The index, or 0 for logs without a difference.</returns>
    public async Task<long> FindDifferenceAsync(NodeStatus node, NodeStatus other, CancellationToken cancellation = default)
    {
        long equal = Math.Max(node.FirstIndex, other.FirstIndex) - 1;
        long different = Math.Min(node.LastIndex, other.LastIndex);
        if (different <= equal || await IsEqualAsync(different))
        {
            return 0;
        }

        while (equal + 1 < different)
        {
            long middle = equal + ((different - equal) / 2);
            if (await IsEqualAsync(middle))
            {
                equal = middle;
            }
            else
            {
                different = middle;
            }
        }

        return different;

        async Task<bool> IsEqualAsync(long index) =>
            await TermAsync(node.Id, index, cancellation) == await TermAsync(other.Id, index, cancellation);
    }

    /// <summary>Reads the part in which the longest log ends.</summary>
    internal Task<LogWindow> ReadNewestAsync(GroupStatus status, int columns, CancellationToken cancellation) =>
        ReadAsync(status, Math.Max(1, status.Nodes.Max(static node => node.LastIndex) - columns + 1), columns, cancellation);

    /// <summary>A follower that replaces uncommitted entries by as many others shows that only by restarting its timer.</summary>
    private static bool IsSame(NodeStatus before, NodeStatus now) => before.Id == now.Id
        && (now.CommitIndex >= now.LastIndex || before.ElectionAt == now.ElectionAt)
        && (before.Health, before.Term, before.FirstIndex, before.LastIndex, before.CommitIndex)
        == (now.Health, now.Term, now.FirstIndex, now.LastIndex, now.CommitIndex);

    private async Task<long> TermAsync(NodeId node, long index, CancellationToken cancellation) =>
        await group.ReadLogAsync(node, index, 1, cancellation) is [{ } line] && line.Index == index ? line.Term : 0;

    private async Task<LogRow> ReadAsync(NodeStatus node, long first, int columns, CancellationToken cancellation)
    {
        if (node.Health != NodeHealth.Crashed && (first > node.LastIndex || first + columns <= node.FirstIndex))
        {
            return new LogRow(node, []);
        }

        try
        {
            IReadOnlyList<LogLine> lines = await group.ReadLogAsync(node.Id, first, columns, cancellation);
            return new LogRow(LogRows.AsOnDisk(node, first, lines), [.. lines.Where(line => line.Index < first + columns)]);
        }
        catch (LabException failure)
        {
            return new LogRow(node, [], failure.Message);
        }
    }
}
