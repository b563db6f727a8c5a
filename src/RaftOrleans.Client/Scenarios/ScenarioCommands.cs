using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>Experiments as files: <c>scenario list</c>, <c>scenario show</c>, <c>scenario run</c> and <c>demo</c>.</summary>
internal sealed class ScenarioCommands : ICommandGroup
{
    /// <summary>Most problems of a file that are told: the first ones explain the rest.</summary>
    private const int MostProblems = 20;

    private const string Demo = "leader-crash";

    private readonly ScenarioArguments _arguments = new();

    private readonly StudyOptions _study = new();

    private readonly Option<string> _out = NodeProgramOption.CreateOut();

    private readonly Option<bool> _all = new("--all") { Description = "List all scenarios and studies, as a pipe and --json always do" };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        var scenario = new Command("scenario", "Experiments with a lesson and a verdict, simulated or on the host") { _all };
        scenario.Add(scope.Handle(new Command("list", "List the scenarios to begin with, or all") { _all }, Telling(ListAsync)));
        scenario.Add(scope.Handle(
            new Command("show", "Describe a scenario and its steps") { _arguments.Name, VariantOptions.CreateFile() },
            Telling(ShowAsync)));
        scenario.Add(scope.Handle(
            new Command("run", "Run a scenario once, or many times as a study; exit code 1 if an expectation fails")
            {
                _arguments.Name, _arguments.Places.On, _arguments.Seed, _arguments.Set,
                _study.Vary, _study.Runs, _study.Show, _study.Csv, _arguments.Report,
                _arguments.Places.Step, _arguments.Places.Keep, _arguments.Break, _arguments.Off, _arguments.Trace, _study.Cores,
                VariantOptions.CreateFile(), _arguments.Variant,
                _arguments.Node, _arguments.NodeLag, _out,
                _arguments.Places.Verbose,
            },
            Telling(RunAsync)));
        scenario.Add(new ScenarioSaveCommand().Create(scope));
        yield return scope.Handle(scenario, Telling(ListAsync));
        yield return scope.Handle(
            new Command("demo", $"Crash a leader on the host while clients write; short for 'scenario run {Demo} --on host'"),
            Telling(DemoAsync));
    }

    private static async Task<int> DemoAsync(Invocation run, CancellationToken cancellation)
    {
        Scenario scenario = Reading(static () => ScenarioLibrary.Shipped.LoadDraft(Demo)).Valid();
        ScenarioTeller teller = new(run, false);
        ScenarioResult result = await HostScenario.RunAsync(run, scenario, new(scenario.Text, scenario.Seed), teller, cancellation);
        teller.End(scenario, result);
        return Finish(run, scenario, result);
    }

    private Task<int> ListAsync(Invocation run, CancellationToken cancellation)
    {
        bool isShort = !run.Get(_all) && !run.Json && run.Host.OutputIsTerminal;
        IReadOnlyList<Scenario> scenarios = Reading(ScenarioLibrary.Shipped.LoadAll);
        IReadOnlyList<Scenario> studies = Reading(ScenarioLibrary.Shipped.Studies.LoadAll);
        if (isShort)
        {
            ScenarioListPrinter.PrintFirst(run.Terminal, scenarios, studies.Count);
        }
        else
        {
            ScenarioListPrinter.Print(run, scenarios, studies);
        }

        return Task.FromResult(ExitCode.Done);
    }

    private Task<int> ShowAsync(Invocation run, CancellationToken cancellation)
    {
        Scenario scenario = Load(run).Valid();
        string text = scenario.Text;
        if (run.Json)
        {
            run.Terminal.Json(new
            {
                scenario.Number,
                scenario.Name,
                scenario.Title,
                scenario.Lesson,
                Model = scenario.Model.ToDictionary(fault => Word(fault.Key), fault => Word(fault.Value)),
                scenario.Group.Nodes,
                scenario.Worlds,
                BrokenRule = scenario.Group.BrokenRule,
                Off = scenario.Off?.ToString(),
                scenario.Seed,
                File = scenario.Source,
                Text = text,
            });
            return Task.FromResult(ExitCode.Done);
        }

        run.Terminal.Line(ScenarioTeller.Heading(scenario));
        run.Terminal.Line();
        run.Terminal.Lines(scenario.Lesson);
        run.Terminal.Line();
        foreach ((ScenarioFault fault, FaultCoverage coverage) in scenario.Model)
        {
            run.Terminal.Line($"fault: {Word(fault)}, {(coverage == FaultCoverage.Covered ? "covered by Raft's model" : "beyond Raft's model")}");
        }

        run.Terminal.Line($"group: {Plural.Of(scenario.Group.Nodes, "node")}, seed {scenario.Seed}");
        if (scenario.Worlds.Count < Scenario.AllWorlds.Count)
        {
            run.Terminal.Line($"world: {ScenarioTeller.Where(scenario)} only");
        }

        if (scenario.Group.BrokenRule is { } broken)
        {
            run.Terminal.Line($"rule broken: {broken}");
        }

        if (scenario.Off is { } off)
        {
            run.Terminal.Line($"off:   {off} (with --off, it does not hold)");
        }

        run.Terminal.Line($"file:  {Terminal.Clean(scenario.Source)}");
        run.Terminal.Line();

        // The part above the steps is printed already.
        int steps = scenario.Study is null && scenario.Parameters.Count == 0 ? text.IndexOf("\nsteps:", StringComparison.Ordinal) : -1;
        foreach (string line in text[(steps + 1)..].TrimEnd().ReplaceLineEndings("\n").Split('\n'))
        {
            run.Terminal.Verbatim(Terminal.Clean(line));
        }

        return Task.FromResult(ExitCode.Done);
    }

    private async Task<int> RunAsync(Invocation run, CancellationToken cancellation)
    {
        Scenario file = Load(run);
        _arguments.ChooseVariant(run, file, run.Get(_study.Vary) ?? []);
        if (_study.Plan(run, _arguments, file) is { } plan)
        {
            return await new StudyCommand(run, _arguments, _study, file, plan).RunAsync(cancellation);
        }

        Scenario scenario = _arguments.Change(run, file, varied: []);
        long seed = run.Get(_arguments.Seed) ?? scenario.Seed;
        string world = _arguments.Places.Of(scenario, run);
        ScenarioPlayer player = new(run, _arguments.Places);
        var files = new RunOutputFiles(run.Get(_arguments.Report), run.Get(_arguments.Trace));
        files.Prepare();
        using NodePool? nodes = _arguments.OpenNodes(run, scenario, [world], cancellation);
        scenario = nodes is null ? scenario : scenario with { Changes = [.. scenario.Changes, $"the node '{nodes.Name}'"] };
        ScenarioRequest request = _arguments.Request(run, scenario, seed, varied: []) with { Record = files.AreWanted };
        (ScenarioResult result, StandardErrorLog? errors) = nodes is null
            ? (await player.RunAsync(scenario, request, null, cancellation), null)
            : await nodes.Use(async programs => (
                await player.RunAsync(scenario, request, new GuestNodes(nodes.Name, programs.Of), cancellation),
                programs.ReadStandardError()));
        if (errors is not null && !result.Held)
        {
            TimeSpan broken = result.Violation?.Time ?? result.Expectations.First(static one => one.Verdict == ScenarioVerdict.Broken).Time;
            StandardErrorReport.Show(run, errors, Path.Combine(run.Get(_out)!, $"{scenario.Name}-{seed}"), result.Began + broken);
        }

        files.Write(
            run,
            name => RunEvidence.Of(result, scenario, Commands(run, name, world, seed)),
            $"{scenario.Name}-{seed}",
            scenario.Text + _arguments.CommandOf(run, [world], seed, varied: []),
            result.Trace);
        return Finish(run, scenario, result);
    }

    private static int Finish(Invocation run, Scenario scenario, ScenarioResult result)
    {
        if (run.Json)
        {
            run.Terminal.Json(result);
        }

        return result.Held ? ExitCode.Done : throw Broken(scenario, result, isTold: !run.Json);
    }

    private IReadOnlyList<string> Commands(Invocation run, string report, string world, long seed)
    {
        string command = _arguments.CommandOf(run, [world], seed, varied: []);
        return [command, $"raft diagram {report}.trace.ndjson -o {report}.svg"];
    }

    /// <param name="isTold">Whether the run was printed, and with it any violation.</param>
    private static CommandException Broken(Scenario scenario, ScenarioResult result, bool isTold)
    {
        if (result.Undecided is { } excuse)
        {
            return new CommandException(
                ExitCode.Unknown,
                Diagnostic.Because($"{scenario.Name} has no verdict", excuse),
                result.Hint
                ?? "this is not a failure of Raft; run it on an idle machine without --step, or in virtual time with --on simulated");
        }

        List<ExpectationResult> broken = [.. result.Expectations.Where(expectation => expectation.Verdict == ScenarioVerdict.Broken)];
        ExpectationResult first = broken[0];
        string more = broken.Count == 1 ? "" : $"; {Plural.Of(broken.Count - 1, "other expectation")} did not hold either";
        string found = first.Found.Split('\n')[0].TrimEnd('\r', ':');
        string what = $"{scenario.Name} does not hold with seed {result.Seed}";
        bool isViolation = first.IsViolation || first.Found == result.Violation?.Words;
        return CommandException.Failed(
            isTold && isViolation ? what : Diagnostic.Because(what, $"the scenario expects that {first.Told}, but {found}"),
            $"see {first.Place} at {scenario.Source}:{first.Line}{more}{(result.Hint is { } hint ? $"; {hint}" : "")}");
    }

    private Scenario Load(Invocation run) => Reading(() => ScenarioLibrary.Shipped.LoadDraft(run.Get(_arguments.Name)));

    /// <summary>Prints all errors of a scenario file, a line each, so that the user can fix them together.</summary>
    private static Func<Invocation, CancellationToken, Task<int>> Telling(Func<Invocation, CancellationToken, Task<int>> command) =>
        async (run, cancellation) =>
        {
            try
            {
                return await command(run, cancellation);
            }
            catch (ScenarioFormatException failure)
            {
                foreach (ScenarioError error in failure.Errors.Take(MostProblems))
                {
                    run.Terminal.Complain(error.ToString());
                }

                if (failure.Errors.Count > MostProblems)
                {
                    run.Terminal.ErrorLine($"... and {failure.Errors.Count - MostProblems} more");
                }

                return ExitCode.Usage;
            }
        };

    /// <summary>Reads files. A missing file is wrong usage.</summary>
    private static T Reading<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (LabException failure)
        {
            throw CommandException.Usage(failure.Message, "run `raft scenario list --all` to see the built-in scenarios");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw CommandException.Usage(failure.Message);
        }
    }

    private static string Word<T>(T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();
}

/// <summary>The numbered chooser of scenarios: <c>menu</c>.</summary>
internal sealed class MenuCommands : ICommandGroup
{
    private readonly ScenarioPlaces _places = new();

    public IEnumerable<Command> Create(CommandScope scope)
    {
        yield return scope.Handle(
            new Command("menu", "Choose scenarios by number, and run them with or without the rule that they need")
            {
                _places.On, _places.Step, _places.Keep, _places.Verbose,
            },
            RunAsync);
    }

    private async Task<int> RunAsync(Invocation run, CancellationToken cancellation)
    {
        if (run.Json)
        {
            throw CommandException.Usage(
                "menu is interactive and prints no JSON", "use `raft scenario list --json` and `raft scenario run <name> --json`");
        }

        IReadOnlyList<Scenario> scenarios;
        try
        {
            scenarios = ScenarioLibrary.Shipped.LoadAll();
        }
        catch (ScenarioFormatException failure)
        {
            throw CommandException.Usage(failure.Errors[0].ToString(), "run `raft scenario list` to see all errors");
        }

        if (scenarios.Count == 0)
        {
            throw CommandException.Failed($"there are no scenarios in {ScenarioLibrary.Shipped.Directory}");
        }

        // They have their effect on each choice, and the user may make none.
        run.Use.WarnIf(_places.Chosen(run) != ScenarioPlaces.Host, "without --on host", _places.Keep);
        run.Use.NoteUsed(_places.Step, _places.Keep, _places.Verbose);
        if (_places.Chosen(run) == ScenarioPlaces.Host)
        {
            // A missing host must end the menu, and not only each choice.
            await (await run.ConnectAsync(cancellation)).GetAsync<GroupsAnswer>("/api/groups?limit=1", cancellation);
        }

        await new ScenarioMenu(run, scenarios, new ScenarioPlayer(run, _places)).RunAsync(cancellation);
        return ExitCode.Done;
    }
}
