namespace RaftOrleans.Client;

/// <summary>Prints the list of scenarios for <c>scenario list</c> and <c>menu</c>.</summary>
internal static class ScenarioListPrinter
{
    public static void Print(Invocation run, IReadOnlyList<Scenario> scenarios, IReadOnlyList<Scenario> studies)
    {
        if (run.Json)
        {
            // Scripts rely on the order by number, so the questions are a list of their own.
            run.Terminal.Json(new
            {
                questions = LearnerQuestions.Arrange(scenarios).Where(static row => row.Question is not null).Select(static row => new { row.Question, row.Scenario.Name }),
                scenarios = scenarios.Select(static scenario => new { scenario.Number, scenario.Name, scenario.Title, scenario.Worlds }),
                studies = studies.Select(static study => new { study.Name, study.Title }),
            });
            return;
        }

        PrintLists(run.Terminal, scenarios, static subject => [Column.Right("number"), "name", "world", subject], static (_, scenario, subject) =>
            [scenario.Number == 0 ? "" : $"{scenario.Number}", scenario.Name, ScenarioTeller.Where(scenario), subject]);
        run.Terminal.Line();
        run.Terminal.Table(["study", "title"], studies, static study => [study.Name, study.Title]);
    }

    /// <summary>Prints the first lecture and the questions. They must fit 24 lines of 80 columns, with the prompt.</summary>
    public static void PrintFirst(Terminal terminal, IReadOnlyList<Scenario> scenarios, int studies)
    {
        HashSet<string> names = [.. scenarios.Select(static scenario => scenario.Name)];
        int width = LearnerQuestions.Lecture.Concat(LearnerQuestions.All).Max(static row => row.Scenario.Length);
        Section("A first lecture:", LearnerQuestions.Lecture);
        Section("Questions that learners ask:", LearnerQuestions.All);
        terminal.Line("Run one with: raft scenario run <name>");
        terminal.Line(
            $"List all {Plural.Of(scenarios.Count, "scenario")} and {Plural.Of(studies, "study")} with: raft scenario list --all");

        void Section(string title, IEnumerable<(string Question, string Scenario)> rows)
        {
            terminal.Wrapped(title, style: "bold");
            foreach ((string question, string name) in rows.Where(row => names.Contains(row.Scenario)))
            {
                terminal.Wrapped(question, $"  {name.PadRight(width)}  ");
            }
        }
    }

    /// <summary>Prints each scenario with the label by which the menu finds it.</summary>
    public static void PrintChoices(Terminal terminal, IReadOnlyList<Scenario> scenarios) =>
        PrintLists(terminal, scenarios, static subject => [Column.Right("number"), subject, "world"], static (label, scenario, subject) =>
            [label, subject, ScenarioTeller.Where(scenario)]);

    /// <summary>Prints the questions, and then all scenarios by number.</summary>
    private static void PrintLists(Terminal terminal, IReadOnlyList<Scenario> scenarios, Func<string, Column[]> columns, Func<string, Scenario, string, string[]> cells)
    {
        string[][] questions =
            [.. LearnerQuestions.Arrange(scenarios).Where(static row => row.Question is not null).Select(row => cells(row.Label, row.Scenario, row.Question!))];
        if (questions.Length > 0)
        {
            terminal.Table(columns("question"), questions);
            terminal.Line();
        }

        terminal.Table(columns("title"), ScenarioLibrary.Labels(scenarios).Zip(scenarios, (label, scenario) => cells(label, scenario, scenario.Title)));
    }
}
