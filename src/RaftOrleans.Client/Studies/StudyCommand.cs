namespace RaftOrleans.Client;

/// <summary>Runs a study in its places, one after the other, and writes its results.</summary>
internal sealed class StudyCommand(Invocation run, ScenarioArguments arguments, StudyOptions options, Scenario file, StudyPlan plan)
{
    private readonly List<StudyRow> _rows = [];
    private readonly string? _csv = run.Get(options.Csv);
    private readonly string? _report = run.Get(arguments.Report);
    private readonly int _cores = run.InRange(options.Cores, 1, 1_024);

    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        using NodePool? nodes = arguments.OpenNodes(run, plan.Variants[0].Scenario, plan.Places, cancellation);
        if (plan.Places.Contains(ScenarioPlaces.Host))
        {
            await CheckHostAsync(cancellation);
        }

        new RunOutputFiles(_report, trace: null).Prepare();
        await using TextWriter csv = OpenCsv();
        run.Narration.Line(ScenarioTeller.Heading(file));
        StudyVariant first = plan.Variants[0];
        if (first.Scenario.Changes.Except(first.Settings.Select(static varied => $"{varied}")).ToArray() is [_, ..] changes)
        {
            run.Narration.Line(Terminal.Clean($"These runs differ from their file: {Prose.List(changes)}."));
        }

        run.Narration.Line($"{Plural.Of(plan.Variants.Count, "variant")}, {Plural.Of(plan.Runs, "run")} each from seed {plan.FirstSeed}");
        try
        {
            foreach (string place in plan.Places)
            {
                await RunInAsync(place, nodes, csv, cancellation);
            }
        }
        finally
        {
            // After Ctrl+C or the loss of the host, the finished runs are still results.
            Show(new StudySummary(plan, _rows));
        }

        if (_rows.Exists(static row => row.Holds == false))
        {
            return ExitCode.Failed;
        }

        return _rows.Exists(static row => row.Holds is null) ? ExitCode.Unknown : ExitCode.Done;
    }

    /// <summary>
    /// Finds a host that is missing or refuses scenarios before the first run, and has the host compile the code of a run.
    /// </summary>
    private async Task CheckHostAsync(CancellationToken cancellation)
    {
        ScenarioResult result =
            await HostScenario.RunAsync(run, file, new ScenarioRequest(StudyRunner.WarmUp, Study: true), teller: null, cancellation);
        if (result.World == ScenarioPlaces.Simulated)
        {
            run.Terminal.Warn("the host runs with --world simulated, so its rows are not measured on grains");
        }
    }

    private TextWriter OpenCsv()
    {
        if (_csv is null)
        {
            return TextWriter.Null;
        }

        StreamWriter csv = FileOutput.Write(_csv, () => new StreamWriter(_csv) { AutoFlush = true });
        csv.Write(StudyReport.CsvLine(StudyRow.Names(plan)));
        return csv;
    }

    private async Task RunInAsync(string place, NodePool? nodes, TextWriter csv, CancellationToken cancellation)
    {
        await using ScenarioSilo? silo = place == ScenarioPlaces.Orleans ? await ScenarioSilo.StartAsync(cancellation) : null;
        using ProgressPrinter progress = new(run.Terminal, run.Time);
        (long began, int done) = (run.Time.GetTimestamp(), 0);
        progress.Report($"{place}: 0 of {Plural.Of(plan.RunsPerPlace, "run")}");
        await StudyRunner.RunAsync(plan, place, RunOnceAsync, _cores, Finished, cancellation);

        Task<ScenarioResult> RunOnceAsync(StudyVariant variant, long seed, CancellationToken token) => place switch
        {
            ScenarioPlaces.Simulated => Task.FromResult(Simulate(variant.Scenario, seed, nodes, token)),
            ScenarioPlaces.Orleans =>
                new LiveScenario(silo!.Lab, variant.Scenario, new() { Seed = seed }) { RunsOnce = true }.RunAsync(token),
            _ => RunOnHostAsync(variant, seed, token),
        };

        void Finished(StudyRow row)
        {
            _rows.Add(row);
            csv.Write(StudyReport.CsvLine(row.Values(plan)));
            done++;
            TimeSpan left = run.Time.GetElapsedTime(began) * (plan.RunsPerPlace - done) / done;
            progress.Report($"{place}: {done} of {Plural.Of(plan.RunsPerPlace, "run")}, about {Math.Ceiling(left.TotalSeconds)} s left");
        }
    }

    private static ScenarioResult Simulate(Scenario scenario, long seed, NodePool? nodes, CancellationToken cancellation)
    {
        return nodes is null ? With(null) : nodes.Use(programs => With(new GuestNodes(nodes.Name, programs.Of)));

        ScenarioResult With(GuestNodes? guests) =>
            ScenarioRunner.RunSimulated(scenario, new() { Seed = seed, Guests = guests }, cancellation);
    }

    private async Task<ScenarioResult> RunOnHostAsync(StudyVariant variant, long seed, CancellationToken cancellation)
    {
        try
        {
            ScenarioRequest request = arguments.Request(run, file, seed, variant.Settings) with { Study = true };
            return await HostScenario.RunAsync(run, variant.Scenario, request, teller: null, cancellation);
        }
        catch (CommandException failure) when (failure is not RequestException)
        {
            // The host still answers, so only this run is lost.
            throw new LabException(LabFailure.Unavailable, failure.Message, failure);
        }
    }

    private void Show(StudySummary summary)
    {
        List<string> files = _csv is null ? [] : [_csv];
        if (_report is not null && _rows.Count > 0)
        {
            files.Add(WriteReport(summary, _report));
        }

        string[] lines = [.. summary.Rest(), summary.Verdict, .. summary.Notes(), .. Replay()];
        run.Show(StudyReport.Document(summary, file, files), () =>
        {
            run.Terminal.Line();
            if (StudyAnswer.Of(summary) is { } answer)
            {
                run.Terminal.Wrapped(Terminal.Clean(answer), style: "bold");
                run.Terminal.Line();
            }

            run.Terminal.Table([.. summary.Header.Select(static title => new Column(title))], summary.Table());
            run.Terminal.Line();
            foreach (string line in lines.Concat(files.Select(static one => $"written: {one}")))
            {
                run.Terminal.Line(Terminal.Clean(line));
            }
        });
    }

    /// <summary>The command for the simulated row that most needs a look.</summary>
    private IEnumerable<string> Replay() => _rows
        .Where(static row => row.Place == ScenarioPlaces.Simulated)
        .OrderBy(static row => (row.Holds == true, row.Result == StudyRow.Held))
        .Take(1)
        .Select(row => $"replay a run: {arguments.CommandOf(run, [row.Place], row.Seed, row.Variant.Settings)}");

    /// <returns>The path of the page.</returns>
    private string WriteReport(StudySummary summary, string directory)
    {
        string varied = string.Concat((run.Get(options.Vary) ?? []).Select(static text => $" --vary {ShellWord.Quoted(text)}"));
        string shown = run.Get(options.Show) is { } statistics ? $" --show {ShellWord.Quoted(statistics)}" : "";
        string command = $"{arguments.CommandOf(run, plan.Places, plan.FirstSeed, varied: [])}{varied} --runs {plan.Runs}{shown}";

        // An interrupted study must not replace the report of a whole one.
        string variant = $"{command}\n{_rows.Count}\n{file.Text}";
        string name = ReportName.Choose(directory, file.Name, variant);
        foreach ((string measure, Chart chart) in new StudyCharts(summary).All())
        {
            FileOutput.WriteText(Path.Combine(directory, $"{name}-{measure}.svg"), text => text.Write(ChartSvg.Document(chart)));
        }

        string page = Path.Combine(directory, $"{name}.html");
        FileOutput.WriteText(page, text => text.Write(StudyReport.Html(summary, file, command, name)));
        ReportName.Mark(page, variant);
        return page;
    }
}
