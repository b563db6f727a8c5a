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
        string trouble = status.Trouble is { } why ? $", {(status.Leader is null ? "because" : "but")} {Terminal.Clean(why)}" : "";
        int strangers = status.Nodes.Count(static node => node.Member is "none");
        string variant = status.Variant is { } name ? $" of the variant '{Terminal.Clean(name)}'" : "";
        return $"group {group}{variant}: "
            + $"{Plural.Of(status.Nodes.Count, "node")}{(strangers == 0 ? "" : $" ({Plural.Of(strangers, "non-member")})")}, "
            + $"{alive} running, {leader}{trouble}";
    }

    public static void Print(Terminal terminal, GroupStatusAnswer status)
    {
        terminal.Write(Make(terminal, status));
        FaultLines.Print(terminal, status.NetworkFaults);
    }

    public static Table Make(Terminal terminal, GroupStatusAnswer status)
    {
        bool silos = status.Nodes.Select(static node => node.Silo).OfType<string>().Distinct().Count() > 1;
        bool faults = status.Nodes.Any(node => FaultsOf(node).Length > 0);
        Table table = terminal.NewTable(
            "node", "role", Column.Right("term"), "status", "last seen", Column.Right("log"), Column.Right("commit"), Column.Right("applied"),
            new Column("silo").OnlyIf(silos), new Column("faults").OnlyIf(faults));

        foreach (NodeRow node in status.Nodes)
        {
            List<string> row =
            [
                Mark(node, status),
                Markup.Escape(node.Member is "none" ? "not a member" : Terminal.Clean(node.Role)),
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
            node.Failure is { } failure ? Diagnostic.Because("does not run", failure) : null,
            node.Warning,
            node.Disk is { } disk && node.Failure != $"its disk {disk}" ? $"disk {disk}" : null,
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
    public static void Print(Terminal terminal, IEnumerable<LogFileEntry> log) => terminal.Table(
        [Column.Right("index"), Column.Right("term"), "committed", "command"],
        log,
        static entry => [$"{entry.Index}", $"{entry.Term}", entry.Committed switch { true => "yes", false => "no", _ => "" }, CommandOf(entry)]);

    /// <summary>The command of an entry in words; of one without a command its kind.</summary>
    public static string CommandOf(LogFileEntry entry) => entry.Command.Length > 0 ? entry.Command : entry.Kind ?? "";
}

internal static class PendingTable
{
    public static void Print(Terminal terminal, IEnumerable<PendingRow> pending) =>
        terminal.Table([Column.Right("event"), Column.Right("time"), "kind", "node", "what"], pending, static row =>
        [
            $"{row.Id}",
            row.AtMs > TimeSpan.FromDays(365).TotalMilliseconds ? "never" : $"{row.AtMs / 1000:F6} s",
            row.Kind.Replace('_', ' '),
            row.Node is null || row.Group is null or "default" ? row.Node : $"{row.Group}/{row.Node}",
            row.What + (row.IsLost ? " (will be lost)" : ""),
        ]);

    /// <summary>The rows of a run that this program holds.</summary>
    public static IEnumerable<PendingRow> Rows(OpenedRun run) => run.World.Pending.Select(static pending => PendingRow.Of(PendingStep.Of(pending)));
}
