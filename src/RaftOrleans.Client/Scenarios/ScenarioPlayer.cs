using Spectre.Console;

namespace RaftOrleans.Client;

/// <summary>Runs a scenario in a world of its own and prints its events.</summary>
internal static class ScenarioPlayer
{
    public const string Simulated = "simulated";

    public const string Orleans = "orleans";

    public static string UsualWorld(Scenario scenario) => scenario.Worlds.Contains(Simulated) ? Simulated : Orleans;

    /// <summary>Runs it.</summary>
    /// <param name="scenario">What to run.</param>
    /// <param name="world">Where.</param>
    /// <param name="seed">Everything random derives from it.</param>
    /// <param name="teller">Told of it.</param>
    /// <param name="recordsAll">Whether every step of every node is kept for a report.</param>
    /// <param name="guests">The nodes of the user, in the simulated world alone; null for those of this project.</param>
    /// <exception cref="CommandException">It cannot run there.</exception>
    public static async Task<ScenarioResult> RunAsync(
        Scenario scenario,
        string world,
        long seed,
        ScenarioTeller teller,
        CancellationToken cancellation,
        bool recordsAll = false,
        GuestNodes? guests = null)
    {
        if (!scenario.Worlds.Contains(world))
        {
            throw CommandException.Usage(
                scenario.Worlds.Count == 0
                    ? $"{scenario.Name} needs a silo, and rules can be broken in the simulated world only"
                    : $"{scenario.Name} runs in the {scenario.Worlds[0]} world only, and this is to be the {world} one",
                scenario.Worlds.Count == 0 ? null : $"say --on {scenario.Worlds[0]}");
        }

        ScenarioRunOptions options = new() { Seed = seed, Narrate = teller.Tell, RecordsAll = recordsAll, Guests = guests };
        ScenarioResult result;
        try
        {
            if (world == Simulated)
            {
                teller.Begin(scenario, world, seed);
                result = ScenarioRunner.RunSimulated(scenario, options, cancellation);
            }
            else
            {
                await using ILab lab = await ScenarioSilo.StartAsync(cancellation);
                teller.Begin(scenario, world, seed);
                result = await ScenarioRunner.RunAsync(lab, scenario, options, cancellation);
            }
        }
        catch (LabException failure)
        {
            throw CommandException.Failed(failure.Message);
        }

        teller.End(result);
        return result;
    }
}

/// <summary>Prints a run of a scenario while it happens, except where a JSON document is wanted.</summary>
internal sealed class ScenarioTeller(Terminal terminal, bool silent)
{
    private const string Indent = "             ";

    public static string Heading(Scenario scenario)
    {
        string number = scenario.Number == 0 ? "" : $"{scenario.Number} ";
        return Terminal.Clean($"{number}{scenario.Name}: {scenario.Title}");
    }

    /// <summary>The worlds that a scenario can run in, in a word.</summary>
    public static string Where(Scenario scenario) =>
        scenario.Worlds.Count == Scenario.AllWorlds.Count ? "any" : string.Join(", ", scenario.Worlds);

    public void Begin(Scenario scenario, string world, long seed)
    {
        if (silent)
        {
            return;
        }

        terminal.MarkupLine($"[bold]{Markup.Escape(Heading(scenario))}[/]");
        string broken = scenario.Group.BrokenRule is { } rule ? $", rule broken: {rule}" : "";
        terminal.Line($"{world} world, {Words.Count(scenario.Group.Nodes, "node")}, seed {seed}{broken}");
        terminal.Line();
    }

    public void Tell(TimelineEntry entry)
    {
        if (silent)
        {
            return;
        }

        string time = $"{entry.Time.TotalSeconds,9:0.000} s  ";
        foreach (string said in new[] { entry.Question, entry.Say }.OfType<string>())
        {
            terminal.MarkupLine($"{Indent}[italic]{Markup.Escape(Terminal.Clean(said))}[/]");
        }

        switch (entry.Verdict)
        {
            case null when entry.What.Length == 0:
                break;
            case null:
                terminal.Line(time + Terminal.Clean(entry.What));
                break;
            case ScenarioVerdict.Held:
                terminal.MarkupLine($"{time}[green]held[/]    {Markup.Escape(Terminal.Clean(entry.What))}: {Escape(entry.Found)}");
                break;
            default:
                terminal.MarkupLine($"{time}[bold red]BROKEN[/]  {Markup.Escape(Terminal.Clean(entry.What))}: {Escape(entry.Found)}");
                break;
        }
    }

    public void End(ScenarioResult result)
    {
        if (silent)
        {
            return;
        }

        int held = result.Expectations.Count(expectation => expectation.Verdict == ScenarioVerdict.Held);
        string verdict = result.Held ? "[bold green]holds[/]" : "[bold red]does not hold[/]";
        terminal.Line();
        terminal.MarkupLine($"{Markup.Escape(Terminal.Clean(result.Scenario))} {verdict}: {held} of {result.Expectations.Count} expectations");
        string time = result.EventHash is null ? "" : "virtual ";
        string hash = result.EventHash is null ? "" : $", event hash {result.EventHash}";
        terminal.Line($"{result.Duration.TotalSeconds:0.000} s of {time}time, {Words.Count(result.Elections, "election")}, "
            + $"{Words.Count(result.Operations.AcknowledgedWrites, "acknowledged write")}, seed {result.Seed}{hash}");
        if (result is { Held: false, Violation: { } violation })
        {
            terminal.Lines($"first violation: {violation.Words}");
        }
    }

    /// <summary>Facts may have several lines: those after the first are set below it.</summary>
    private static string Escape(string? found) =>
        string.Join('\n' + Indent, (found ?? "").ReplaceLineEndings("\n").Split('\n').Select(line => Markup.Escape(Terminal.Clean(line))));
}
