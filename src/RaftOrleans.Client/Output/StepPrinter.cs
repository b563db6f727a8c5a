namespace RaftOrleans.Client;

/// <summary>Prints what a step has done, on a host or in an opened run.</summary>
internal static class StepPrinter
{
    /// <param name="report">Null if the host is older and sends none.</param>
    /// <param name="group">The group that needs no mention. All groups share the world's events.</param>
    public static void Print(Terminal terminal, StepReportAnswer? report, string group)
    {
        foreach (string line in report is null ? [] : Lines(report, group))
        {
            terminal.Line(Terminal.Clean(line));
        }
    }

    private static List<string> Lines(StepReportAnswer report, string group)
    {
        List<string> lines =
            report is { IsComplete: false, Events.Count: > 0 } ? [$"the last {Plural.Of(report.Events.Count, "event")}:"] : [];
        foreach (StepEventRow happened in report.Events)
        {
            lines.Add($"{happened.AtMs / 1000:0.000000} s  {Where(happened.Group)}{happened.What}");
            lines.Add($"  {Describe(happened.Changes)}");
            lines.AddRange(happened.Reactions.Select(static reaction => $"  {reaction}"));
            lines.AddRange(happened.Rules.Select(static rule => $"  {rule.Source}: {rule.Text}"));
        }

        if (!report.IsComplete)
        {
            lines.Add(report.Changes.Count == 0 ? "overall, no variable has changed" : "overall changes:");
            lines.AddRange(report.Changes.GroupBy(static change => (change.Group, change.Node))
                .Select(node => $"  {Where(node.Key.Group)}{node.Key.Node}: {Describe([.. node])}"));
        }

        return lines;

        string Where(string? other) => other is null || other == group ? "" : $"[{other}] ";
    }

    private static string Describe(IReadOnlyList<VariableChangeRow> changes) =>
        VariableChange.Describe(changes.Select(static change => (change.Variable, change.Before, change.After)));
}
