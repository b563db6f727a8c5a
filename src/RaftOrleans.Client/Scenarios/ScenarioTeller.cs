using Spectre.Console;

namespace RaftOrleans.Client;

/// <summary>Prints a run of a scenario while it happens, except where a JSON document is wanted.</summary>
/// <param name="isVerbose">Whether to list every step, and the statistics of any run.</param>
internal sealed class ScenarioTeller(Invocation run, bool isVerbose)
{
    private readonly RunTranscript _transcript = new(isVerbose);
    private bool _hasAsked;

    public static string Heading(Scenario scenario) => Terminal.Clean(scenario.Heading);

    /// <summary>The worlds that a scenario can run in, in a word.</summary>
    public static string Where(Scenario scenario) =>
        scenario.Worlds.Count == Scenario.AllWorlds.Count ? "any" : string.Join(", ", scenario.Worlds);

    /// <param name="hint">One more line, or null.</param>
    /// <param name="host">The address of the host that runs the scenario, or null for this process.</param>
    public void Begin(Scenario scenario, string world, long seed, string? hint, string? host = null)
    {
        run.Narration.MarkupLine($"[bold]{Markup.Escape(Heading(scenario))}[/]");
        string network = scenario.NetworkText is { } text ? $" ({text})" : "";
        string broken = scenario.Group.BrokenRule is { } rule ? $" and the planted bug '{rule}'" : "";
        string variant = scenario.Group.Options.Variant is { } name ? $" of the variant '{name}'" : "";
        string place = (IsOrleans: world == "orleans", host) switch
        {
            (true, null) => "on Orleans",
            (true, _) => $"on the host at {host}",
            (false, null) => "in the simulator",
            (false, _) => $"in the simulator of the host at {host}",
        };
        run.Narration.Line($"running {Plural.Of(scenario.Group.Nodes, "node")}{variant} {place}, with seed {seed}{broken}{network}");
        if (scenario.ChangeText is { } change)
        {
            bool hasText = scenario.Steps.Concat(scenario.Expectations).Any(static step => step.Say is not null);
            string notice = hasText ? $"{change} The file's comments are about the unchanged run, and are left out." : change;
            run.Narration.Wrapped(Terminal.Clean(notice), style: "yellow");
        }

        if (hint is not null)
        {
            run.Narration.Line(Terminal.Clean(hint));
        }

        run.Narration.Line();
    }

    /// <summary>Asks the question of a stop, and waits for Enter. At the end of the input the run continues.</summary>
    public async Task WaitAsync(ScenarioStop stop, CancellationToken cancellation)
    {
        Print(_transcript.OfStop(question: null, stop.Logs));
        string question = Terminal.Clean($"stop {stop.Number} of {stop.Count}: {stop.Question}".TrimEnd()) + " [Enter]";
        Address(question);
        _hasAsked = true;
        if (run.Sessions is null)
        {
            await Task.Run(run.Host.In.ReadLine, cancellation).WaitAsync(cancellation);
            return;
        }

        // In the interactive mode, an interrupted read of standard input would take the next command.
        while (run.Host.Keyboard?.ReadKey() is { Key: not ConsoleKey.Enter } key)
        {
            if (key is { Key: ConsoleKey.C, Modifiers: ConsoleModifiers.Control })
            {
                throw CommandException.Failed("interrupted");
            }
        }
    }

    public void Repeat(string reason) => Address($"no verdict: {Terminal.Clean(reason)}");

    public void Tell(TimelineEntry entry)
    {
        Print(_transcript.Of(entry, _hasAsked));
        _hasAsked = false;
    }

    public void End(Scenario scenario, ScenarioResult result)
    {
        int held = result.Expectations.Count(expectation => expectation.Verdict == ScenarioVerdict.Held);
        string verdict = $"[bold {(result.Held ? "green" : result.Undecided is null ? "red" : "yellow")}]{result.Verdict}[/]";
        run.Narration.Line();
        if (result.Measures is { } measures && (isVerbose || scenario.HasMeasureStep))
        {
            foreach (string sentence in MeasureSentences.Of(measures, result.Elections, isByTime: scenario.Workload is { Rate: null }))
            {
                run.Narration.Wrapped(sentence);
            }

            foreach (string warning in measures.Warnings())
            {
                run.Narration.Wrapped($"warning: {warning}");
            }
        }

        run.Narration.MarkupLine(
            $"{Markup.Escape(Terminal.Clean(result.Scenario))} {verdict}: "
            + $"{held} of {Plural.Of(result.Expectations.Count, "expectation")} met");
        string hash = result.EventHash is null ? "" : $", event hash {result.EventHash}";
        run.Narration.Line(
            $"the run took {result.Duration.TotalSeconds:0.000} s of {result.KindOfTime} time, "
            + $"with {Plural.Of(result.Elections, "election")} "
            + $"and {Plural.Of(result.Operations.AcknowledgedWrites, "acknowledged write")} (seed {result.Seed}{hash})");
        if (result is { Held: false, Violation: { } violation })
        {
            PrintViolation(violation, result.Expectations.FirstOrDefault(one => one.Found == violation.Words));
        }

        if (result is { Undecided: not null } or { StallMs: not null })
        {
            run.Narration.Line(Terminal.Clean(result.Undecided) is { Length: > 0 } excuse ? excuse : $"the machine stalled for up to {result.StallMs:0} ms during the run");
        }

        if (result.KeptGroup is { } group)
        {
            run.Narration.Line(
                Terminal.Clean($"the group was kept; use it with --group {group}, or delete it with `raft groups delete {group}`"));
        }
    }

    /// <summary>Prints a line that the user must see, also beside a JSON document.</summary>
    private void Address(string line)
    {
        Action<string> print = run.Json ? run.Terminal.ErrorLine : run.Terminal.Line;
        print(line);
    }

    /// <param name="told">The expectation whose line has stated it already, or null.</param>
    private void PrintViolation(ScenarioViolation violation, ExpectationResult? told)
    {
        if (told is null)
        {
            run.Narration.Lines($"first violation: {violation.Words}");
        }
        else if (told.Verdict == ScenarioVerdict.Broken && told.Time - violation.Time >= TimeSpan.FromMilliseconds(1))
        {
            run.Narration.Line($"the violation happened at {violation.Time.TotalSeconds:0.000} s, before the check that reports it");
        }
    }

    private void Print(IEnumerable<TranscriptLine> lines) => TranscriptPrinter.Print(run.Narration, lines);
}
