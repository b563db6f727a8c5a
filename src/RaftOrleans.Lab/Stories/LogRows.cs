namespace RaftOrleans.Lab;

/// <summary>Draws the logs of a group as figures 7 and 8 of the paper do: a row for each node, with the term of each entry.</summary>
internal static class LogRows
{
    public const string Legend = "A row is a log, with the term of each entry. A ] closes what its node knows to be committed.";

    private const int MaxEntries = 12;

    /// <summary>With its indent, a row fits a terminal of 80 columns.</summary>
    private const int MaxWidth = 78;

    /// <summary>How many entries are shown before one that must be shown.</summary>
    private const int LeadingEntries = 3;

    /// <param name="entry">An index that must be shown; null for the end of the logs.</param>
    /// <exception cref="LabException">The group does not answer.</exception>
    public static async Task<IReadOnlyList<string>> ReadAsync(ILabGroup group, long? entry, CancellationToken cancellation)
    {
        GroupStatus status = await group.GetStatusAsync(cancellation);
        int columns = ColumnsFor(status.Nodes, static node => $"{node}");
        long first = FirstColumn(status.Nodes, columns, entry);
        long last = Math.Min(first + columns - 1, status.Nodes.Max(static node => node.LastIndex));
        return Draw(await ReadAsync(group, status, first, columns, cancellation), first, last);
    }

    /// <summary>Reads what a picture shows of each log.</summary>
    public static async Task<IReadOnlyList<DrawnLog>> ReadAsync(
        ILabGroup group, GroupStatus status, long first, int columns, CancellationToken cancellation)
    {
        List<DrawnLog> rows = [];
        foreach (NodeStatus node in status.Nodes)
        {
            IReadOnlyList<LogLine>? entries = await TryReadAsync(group, node.Id, first, columns, cancellation);
            rows.Add(new DrawnLog(
                $"{node.Id}", AsOnDisk(node, first, entries ?? []), entries?.Where(one => one.Index < first + columns).ToArray()));
        }

        return rows;
    }

    /// <summary>Draws a group of a simulated world that belongs to no lab.</summary>
    /// <param name="nameOf">Gives the name under which a node is shown.</param>
    /// <param name="entries">The indexes that must be shown. Those that lie far apart get a block of rows each.</param>
    public static IReadOnlyList<string> Of(SimulatedGroup group, Func<NodeId, string> nameOf, IEnumerable<long> entries)
    {
        NodeStatus[] statuses = [.. group.Nodes.Select(node => SimulatedStatus.Of(node, group.World.Now))];
        IStateMachine machine = group.Settings.StateMachine();
        int columns = ColumnsFor(statuses, nameOf);
        List<string> lines = [];
        foreach (long first in FirstColumns(entries, FirstColumn(statuses, columns), columns))
        {
            long last = Math.Min(first + columns - 1, statuses.Max(static node => node.LastIndex));
            IEnumerable<DrawnLog> rows = group.Nodes.Zip(statuses, (node, status) => new DrawnLog(
                nameOf(node.Id), status, [.. SimulatedStatus.LogOf(node, machine, first, columns).Where(entry => entry.Index <= last)]));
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
        int width = WidthOf(last, shown.Select(static entry => entry.Term).DefaultIfEmpty().Max());
        string[] heads = HeadsOf(rows);
        int margin = heads.Max(static head => head.Length);
        string header = "index".PadLeft(margin) + "  " + string.Concat(indexes.Select(index => $"{$"{index}".PadLeft(width)} "));
        return
        [
            header.TrimEnd(),
            .. rows.Zip(heads, (row, head) => $"{head.PadRight(margin)}  {CellsOf(row, indexes, width)}".TrimEnd()),
            .. Notes(rows, first, last),
        ];
    }

    /// <summary>The status of a crashed node may still have a snapshot or a truncation that has never reached its disk.</summary>
    /// <param name="read">The entries of its disk from an index on.</param>
    public static NodeStatus AsOnDisk(NodeStatus node, long from, IReadOnlyList<LogLine> read) => read switch
    {
        _ when node.Health != NodeHealth.Crashed => node,
        [] => node with { FirstIndex = Math.Min(node.FirstIndex, node.LastIndex + 1) },
        _ => node with
        {
            FirstIndex = read[0].Index > from ? read[0].Index : Math.Min(node.FirstIndex, from),
            LastIndex = Math.Max(node.LastIndex, read[^1].Index),
        },
    };

    /// <summary>That of the end of the longest log, unless an entry that must be shown lies before it.</summary>
    public static long FirstColumn(IEnumerable<NodeStatus> nodes, int columns, long? entry = null)
    {
        long ofEnd = Math.Max(1, nodes.Max(static node => node.LastIndex) - columns + 1);
        return entry is { } index && index < ofEnd ? Math.Max(1, index - LeadingEntries) : ofEnd;
    }

    /// <summary>Long names and large numbers leave room for fewer entries.</summary>
    private static int ColumnsFor(IReadOnlyList<NodeStatus> nodes, Func<NodeId, string> nameOf)
    {
        int margin = HeadsOf([.. nodes.Select(node => new DrawnLog(nameOf(node.Id), node, null))]).Max(static head => head.Length) + 2;
        int cell = WidthOf(nodes.Max(static node => node.LastIndex), nodes.Max(static node => node.Term)) + 1;
        return Math.Clamp((MaxWidth - margin) / cell, LeadingEntries + 1, MaxEntries);
    }

    /// <summary>The width of a column, with room for the star before a term.</summary>
    private static int WidthOf(long index, long term) => Math.Max($"{index}".Length, $"{term}".Length + 1);

    private static string[] HeadsOf(IReadOnlyList<DrawnLog> rows)
    {
        int names = rows.Max(static row => row.Name.Length);
        int roles = rows.Max(static row => RoleOf(row.Node).Length);
        return [.. rows.Select(row => $"{row.Name.PadRight(names)}  {RoleOf(row.Node).PadRight(roles)}  term {row.Node.Term}")];
    }

    private static IEnumerable<string> Notes(IReadOnlyList<DrawnLog> rows, long first, long last)
    {
        DrawnLog[] read = [.. rows.Where(static row => row.Entries is not null)];
        if (read.Any(row => row.Node.FirstIndex > first))
        {
            yield return "s: in the node's snapshot";
        }

        if (read.Any(static row => row.Entries!.Any(entry => row.Node.HasOnlyInMemory(entry.Index))))
        {
            yield return "*: not on the node's disk yet";
        }

        foreach (IGrouping<long, DrawnLog> longer in read.Where(row => row.Node.LastIndex > last).GroupBy(static row => row.Node.LastIndex))
        {
            yield return $"... to entry {longer.Key} on {Prose.List(longer.Select(static row => $"{row.Node.Id}"))}";
        }
    }

    /// <param name="ofEnd">The first column of the block that shows the end of the longest log.</param>
    private static List<long> FirstColumns(IEnumerable<long> entries, long ofEnd, int columns)
    {
        List<long> firsts = [];
        foreach (long entry in entries.Order())
        {
            if (firsts is not [.., var previous] || (entry >= previous + columns && previous < ofEnd))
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
        return row.Node.LastIndex > 0 && row.Node.LastIndex < indexes[0]
            ? $" its log ends with entry {row.Node.LastIndex}"
            : string.Concat(indexes.Select(index => $"{TermAt(row, index).PadLeft(width)}{(index == committed ? ']' : ' ')}"));
    }

    private static string TermAt(DrawnLog row, long index) => row.Entries!.FirstOrDefault(entry => entry.Index == index) switch
    {
        _ when index < row.Node.FirstIndex => "s",
        null => "",
        var entry => row.Node.HasOnlyInMemory(index) ? $"*{entry.Term}" : $"{entry.Term}",
    };

    private static string RoleOf(NodeStatus node) => (node.Health, node.Role) switch
    {
        (NodeHealth.Running, Role.PreCandidate) => "pre-candidate",
        (NodeHealth.Running, var role) => $"{role}".ToLowerInvariant(),
        (var health, _) => $"{health}".ToLowerInvariant(),
    };

    private static async Task<IReadOnlyList<LogLine>?> TryReadAsync(
        ILabGroup group, NodeId node, long from, int count, CancellationToken cancellation)
    {
        try
        {
            return await group.ReadLogAsync(node, from, count, cancellation);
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
