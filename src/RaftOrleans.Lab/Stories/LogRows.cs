namespace RaftOrleans.Lab;

/// <summary>Draws the logs of a group as figures 7 and 8 of the paper do: a row for each node, with the term of each entry.</summary>
internal static class LogRows
{
    public const string Legend = "A row is a log, with the term of each entry. A ] closes what its node knows to be committed.";

    /// <summary>Rows with more entries would wrap on a terminal.</summary>
    private const int MaxEntries = 12;

    /// <summary>How many entries are shown before one that must be shown.</summary>
    private const int LeadingEntries = 3;

    /// <param name="nameOf">Gives the name under which a node is shown.</param>
    /// <exception cref="LabException">The group does not answer.</exception>
    public static async Task<IReadOnlyList<string>> ReadAsync(ILabGroup group, Func<NodeId, string> nameOf, CancellationToken cancellation)
    {
        GroupStatus status = await group.GetStatusAsync(cancellation);
        long first = FirstColumn(status.Nodes);
        List<DrawnLog> rows = [];
        foreach (NodeStatus node in status.Nodes)
        {
            IReadOnlyList<LogLine>? entries = await TryReadAsync(group, node.Id, Math.Max(first, node.FirstIndex), cancellation);
            rows.Add(new DrawnLog(nameOf(node.Id), node, entries));
        }

        return Draw(rows, first);
    }

    /// <summary>Draws a group of a simulated world that belongs to no lab.</summary>
    /// <param name="nameOf">Gives the name under which a node is shown.</param>
    /// <param name="entries">The indexes that must be shown. Those that lie far apart get a block of rows each.</param>
    public static IReadOnlyList<string> Of(SimulatedGroup group, Func<NodeId, string> nameOf, IEnumerable<long> entries)
    {
        NodeStatus[] statuses = [.. group.Nodes.Select(node => SimulatedStatus.Of(node, group.World.Now))];
        IStateMachine machine = group.Settings.StateMachine();
        List<string> lines = [];
        foreach (long first in FirstColumns(entries, FirstColumn(statuses)))
        {
            long last = Math.Min(first + MaxEntries - 1, statuses.Max(static node => node.LastIndex));
            IEnumerable<DrawnLog> rows = group.Nodes.Zip(statuses, (node, status) => new DrawnLog(
                nameOf(node.Id), status, [.. SimulatedStatus.LogOf(node, machine, first, MaxEntries).Where(entry => entry.Index <= last)]));
            lines.AddRange(Draw([.. rows], first, last));
        }

        return lines;
    }

    /// <param name="first">The index of the first column.</param>
    /// <param name="through">An index that gets its column even if all nodes have it only in their snapshots.</param>
    public static IReadOnlyList<string> Draw(IReadOnlyList<DrawnLog> rows, long first, long through = 0)
    {
        LogLine[] shown = [.. rows.SelectMany(static row => row.Entries ?? [])];
        long last = shown.Select(static entry => entry.Index).Append(Math.Max(first, through)).Max();
        long[] indexes = [.. Enumerable.Range(0, (int)(last - first + 1)).Select(column => first + column)];
        int width = $"{shown.Select(static entry => entry.Term).Append(last).Max()}".Length;
        int names = rows.Max(static row => row.Name.Length);
        int roles = rows.Max(static row => RoleOf(row.Node).Length);
        string[] heads = [.. rows.Select(row => $"{row.Name.PadRight(names)}  {RoleOf(row.Node).PadRight(roles)}  term {row.Node.Term}")];
        int margin = heads.Max(static head => head.Length);
        string header = "index".PadLeft(margin) + "  " + string.Concat(indexes.Select(index => $" {$"{index}".PadLeft(width)} "));
        return [header.TrimEnd(), .. rows.Zip(heads, (row, head) => $"{head.PadRight(margin)}  {CellsOf(row, indexes, width)}".TrimEnd())];
    }

    private static long FirstColumn(IEnumerable<NodeStatus> nodes) =>
        Math.Max(1, nodes.Max(static node => node.LastIndex) - MaxEntries + 1);

    /// <param name="ofEnd">The first column of the block that shows the end of the longest log.</param>
    private static List<long> FirstColumns(IEnumerable<long> entries, long ofEnd)
    {
        List<long> firsts = [];
        foreach (long entry in entries.Order())
        {
            if (firsts is not [.., var previous] || (entry >= previous + MaxEntries && previous < ofEnd))
            {
                firsts.Add(Math.Clamp(entry - LeadingEntries, 1, ofEnd));
            }
        }

        return firsts is [] ? [ofEnd] : firsts;
    }

    private static string CellsOf(DrawnLog row, long[] indexes, int width)
    {
        if (row.Entries is null)
        {
            return " its log cannot be read";
        }

        long committed = row.Node.Health == NodeHealth.Crashed ? 0 : row.Node.CommitIndex;
        string cells = string.Concat(indexes.Select(index => $" {TermAt(row, index).PadLeft(width)}{(index == committed ? ']' : ' ')}"));
        string behind = row.Node.LastIndex > 0 && row.Node.LastIndex < indexes[0] ? $" its log ends with entry {row.Node.LastIndex}" : "";
        string ahead = row.Node.LastIndex >= indexes[0] + MaxEntries ? $"  ... to entry {row.Node.LastIndex}" : "";
        string snapshot = row.Node.FirstIndex > indexes[0] ? "  (s: in its snapshot)" : "";
        return cells.TrimEnd() + behind + ahead + snapshot;
    }

    private static string TermAt(DrawnLog row, long index) =>
        index < row.Node.FirstIndex ? "s" : $"{row.Entries!.FirstOrDefault(entry => entry.Index == index)?.Term}";

    private static string RoleOf(NodeStatus node) => (node.Health, node.Role) switch
    {
        (NodeHealth.Running, Role.PreCandidate) => "pre-candidate",
        (NodeHealth.Running, var role) => $"{role}".ToLowerInvariant(),
        (var health, _) => $"{health}".ToLowerInvariant(),
    };

    private static async Task<IReadOnlyList<LogLine>?> TryReadAsync(ILabGroup group, NodeId node, long from, CancellationToken cancellation)
    {
        try
        {
            return await group.ReadLogAsync(node, from, MaxEntries, cancellation);
        }
        catch (LabException)
        {
            // A corrupt disk or a lost silo must not hide the other logs.
            return null;
        }
    }
}

/// <param name="Entries">The entries in the picture; null if the log cannot be read.</param>
internal sealed record DrawnLog(string Name, NodeStatus Node, IReadOnlyList<LogLine>? Entries);
