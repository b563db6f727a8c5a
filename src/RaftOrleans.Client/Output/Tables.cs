using System.Globalization;
using Spectre.Console;

namespace RaftOrleans.Client;

/// <summary>A group's status as a person reads it.</summary>
internal static class StatusTable
{
    public static string Headline(string group, GroupStatusAnswer status)
    {
        int alive = status.Nodes.Count(node => node.IsAlive);
        string leader = status.Leader is { } id
            ? $"leader {id} in term {(status.LeaderNode?.Term ?? 0).ToString(CultureInfo.InvariantCulture)}"
            : "no leader";
        int strangers = status.Nodes.Count(static node => node.Member is "none");
        return $"group {group}: {Words.Count(status.Nodes.Count, "node")}{(strangers == 0 ? "" : $" ({strangers} no {(strangers == 1 ? "member" : "members")})")}, "
            + $"{alive} running, {leader}{(status.Trouble is { } trouble ? $": {Terminal.Clean(trouble)}" : "")}";
    }

    public static void Print(Terminal terminal, GroupStatusAnswer status)
    {
        terminal.Write(Make(terminal, status));
        FaultLines.Print(terminal, status.NetworkFaults);
    }

    public static Table Make(Terminal terminal, GroupStatusAnswer status)
    {
        bool silos = status.Nodes.Select(static node => node.Silo).OfType<string>().Distinct().Count() > 1;
        Table table = terminal.NewTable().AddColumns("node", "role", "term", "status", "last seen", "log", "commit", "applied");
        foreach (int number in (int[])[2, 5, 6, 7])
        {
            table.Columns[number].RightAligned();
        }

        bool faults = status.Nodes.Any(node => FaultsOf(node).Length > 0);
        if (silos)
        {
            table.AddColumn("silo");
        }

        if (faults)
        {
            table.AddColumn("faults");
        }

        foreach (NodeRow node in status.Nodes)
        {
            List<string> row =
            [
                Mark(node, status),
                Markup.Escape(node.Member is "none" ? "no member" : Terminal.Clean(node.Role)),
                $"{node.Term}",
                StatusMarkup(node),
                node.IsAlive ? "now" : LastSeen(node),
                $"{node.LogLength}",
                $"{node.CommitIndex}",
                $"{node.LastApplied}",
            ];
            if (silos)
            {
                row.Add(Markup.Escape(Terminal.Clean(node.Silo)));
            }

            if (faults)
            {
                row.Add($"[yellow]{Markup.Escape(Terminal.Clean(FaultsOf(node)))}[/]");
            }

            table.AddRow([.. row]);
        }

        return table;
    }

    /// <summary>The faults of a node's disk, clock and process; empty where there are none.</summary>
    public static string FaultsOf(NodeRow node) => string.Join(
        "; ",
        new[]
        {
            node.Failure is { } failure ? $"does not run: {failure}" : null,
            node.Warning,
            node.Disk is { } disk ? $"disk {disk}" : null,
            node.Clock is { } clock ? $"clock {clock}" : null,
            node.StepMs > 0 ? $"takes {DurationArgument.Format(TimeSpan.FromMilliseconds(node.StepMs))} for every input" : null,
        }.OfType<string>());

    private static string Mark(NodeRow node, GroupStatusAnswer status)
    {
        string id = Markup.Escape(Terminal.Clean(node.NodeId));
        return node.NodeId == status.Leader ? $"[bold green]* {id}[/]" : $"  {id}";
    }

    private static string StatusMarkup(NodeRow node)
    {
        string colour = node.IsAlive ? "green" : node.Health == "paused" ? "yellow" : "red";
        return $"[{colour}]{Markup.Escape(Terminal.Clean(node.Health))}[/]";
    }

    private static string LastSeen(NodeRow node) =>
        node.LastSeenMs is { } age ? $"{DurationArgument.Format(TimeSpan.FromMilliseconds(age))} ago" : "-";
}

/// <summary>The faults in force, below a view of a group. The host of an earlier release names none.</summary>
internal static class FaultLines
{
    public static IEnumerable<string> Of(IReadOnlyList<string>? faults) => (faults ?? []).Select(static fault => $"fault: {Terminal.Clean(fault)}");

    public static void Print(Terminal terminal, IReadOnlyList<string>? faults)
    {
        foreach (string line in Of(faults))
        {
            terminal.Wrapped(line);
        }
    }
}

internal static class LogTable
{
    public static Table Of(Terminal terminal, IEnumerable<LogFileEntry> log)
    {
        Table table = terminal.NewTable().AddColumns("index", "term", "committed", "command");
        table.Columns[0].RightAligned();
        table.Columns[1].RightAligned();
        foreach (LogFileEntry entry in log)
        {
            table.AddRow(
                new Text($"{entry.Index}"),
                new Text($"{entry.Term}"),
                new Text(entry.Committed switch { true => "yes", false => "no", _ => "" }),
                new Text(Terminal.Clean(CommandOf(entry))));
        }

        return table;
    }

    /// <summary>The command of an entry in words; of one without a command its kind.</summary>
    public static string CommandOf(LogFileEntry entry) => entry.Command.Length > 0 ? entry.Command : entry.Kind ?? "";
}

internal static class PendingTable
{
    public static Table Make(Terminal terminal, IEnumerable<PendingRow> pending)
    {
        Table table = terminal.NewTable().AddColumns("event", "time", "kind", "node", "what");
        table.Columns[0].RightAligned();
        table.Columns[1].RightAligned();
        foreach (PendingRow row in pending)
        {
            string group = row.Group is null or "default" ? "" : $"{Terminal.Clean(row.Group)}/";
            table.AddRow(
                new Text($"{row.Id}"),
                new Text(row.AtMs > TimeSpan.FromDays(365).TotalMilliseconds
                    ? "never"
                    : $"{row.AtMs / 1000:F6} s"),
                new Text(Terminal.Clean(row.Kind.Replace('_', ' '))),
                new Text(row.Node is null ? "" : group + Terminal.Clean(row.Node)),
                new Text(Terminal.Clean(row.What) + (row.IsLost ? " (will be lost)" : "")));
        }

        return table;
    }

    /// <summary>The rows of a run that this program holds.</summary>
    public static IEnumerable<PendingRow> Rows(OpenedRun run) => run.World.Pending.Select(static pending => PendingRow.Of(PendingStep.Of(pending)));
}
