using Spectre.Console;

namespace RaftOrleans.Client;

/// <summary>Prints the list of scenarios for <c>scenario list</c> and <c>menu</c>.</summary>
internal static class ScenarioListPrinter
{
    public static void Print(Invocation run, IReadOnlyList<Scenario> scenarios)
    {
        if (run.Json)
        {
            run.Terminal.Json(new { scenarios = scenarios.Select(scenario => new { scenario.Number, scenario.Name, scenario.Title, scenario.Worlds }) });
            return;
        }

        PrintTable(run.Terminal, ["number", "name", "world", "title"], scenarios.Select(static scenario => new[]
        {
            scenario.Number == 0 ? "" : $"{scenario.Number}", scenario.Name, ScenarioTeller.Where(scenario), scenario.Title,
        }));
    }

    /// <summary>Prints each scenario with the label by which the menu finds it.</summary>
    public static void PrintChoices(Terminal terminal, IReadOnlyList<Scenario> scenarios)
    {
        IReadOnlyList<string> labels = ScenarioLibrary.Labels(scenarios);
        PrintTable(terminal, ["number", "title", "world"], scenarios.Zip(labels, static (scenario, label) => new[]
        {
            label, scenario.Title, ScenarioTeller.Where(scenario),
        }));
    }

    private static void PrintTable(Terminal terminal, string[] columns, IEnumerable<string[]> rows)
    {
        Table table = terminal.NewTable().AddColumns(columns);
        table.Columns[0].RightAligned();
        foreach (string[] row in rows)
        {
            table.AddRow(row.Select(static cell => new Text(Terminal.Clean(cell))));
        }

        terminal.Write(table);
    }
}
