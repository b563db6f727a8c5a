namespace RaftOrleans.Client;

/// <summary>Prints the report of a cluster so that it fits one screen.</summary>
internal static class ClusterPrinter
{
    private const int MaxRows = 10;

    public static void Print(Terminal terminal, ClusterAnswer cluster)
    {
        terminal.Wrapped(Terminal.Clean($"{cluster.Health}: {cluster.Summary}"));
        ClusterSiloRow[] needed = [.. cluster.Silos.Where(static silo => silo.StopWarning is not null)];
        string names = string.Join(" or ", needed.Select(static silo => $"'{silo.Name}'"));
        terminal.Wrapped(Terminal.Clean(!cluster.MayStopSilo ? "a rollout must wait"
            : needed.Length == 0 ? "a rollout may stop the next silo"
            : $"a rollout interrupts the cluster when it stops silo {names}"));
        if (cluster.ActiveVersion > 0)
        {
            terminal.Wrapped(Terminal.Clean($"version {cluster.ActiveVersion} is active{(cluster.Upgrade is null ? "" : $"; {cluster.Upgrade}")}"));
        }

        Column[] columns = ["silo", "state", "zone", "nodes", "leaders", "founder", "versions", "engine"];
        Write(terminal, columns, cluster.Silos.Select(static silo => new[]
        {
            silo.Name, silo.State, silo.Zone ?? "-", $"{silo.Nodes}", $"{silo.Leaders}", silo.HasSeat ? "yes" : "no",
            silo.Versions?.ToString() ?? "-", silo.Engine ?? "-",
        }));

        Write(terminal, ["group in trouble", "survives", "reason"], cluster.Troubles.Take(MaxRows).Select(static group =>
            new[] { group.Name, group.HasMajority ? Plural.Of(group.LossesSurvived, "lost silo") : "no majority", group.Reason }));
        WriteRest(terminal, cluster.GroupsInTrouble - Math.Min(cluster.Troubles.Count, MaxRows), "more group", "in trouble");

        Write(terminal, ["repair in group", "node", "from", "to", "reason"], cluster.Repairs.Select(static repair =>
            new[] { repair.Group, repair.Node, repair.From, repair.To, repair.Why }));
        WriteRest(terminal, cluster.RepairsWaiting, "more repair", "waiting");

        string[] notes =
        [
            .. cluster.Silos.Where(static silo => silo.Obstacle is not null).Select(static silo => $"silo '{silo.Name}': {silo.Obstacle}"),
            .. needed.Select(static silo => $"silo '{silo.Name}': {silo.StopWarning}"),
            .. cluster.Warnings,
        ];
        if (notes.Length > 0)
        {
            terminal.Line();
        }

        foreach (string note in notes.Take(MaxRows))
        {
            terminal.Wrapped(Terminal.Clean(note), "warning: ");
        }

        WriteRest(terminal, notes.Length - MaxRows, "more warning", "in --json");
    }

    private static void Write(Terminal terminal, Column[] columns, IEnumerable<string[]> rows)
    {
        if (rows.ToList() is { Count: > 0 } all)
        {
            terminal.Line();
            terminal.Table(columns, all);
        }
    }

    private static void WriteRest(Terminal terminal, int count, string noun, string state)
    {
        if (count > 0)
        {
            terminal.Line($"{Plural.Of(count, noun)} {state}");
        }
    }
}
