namespace RaftOrleans.Lab.Dashboard;

/// <summary>A study that a user has started. A stop keeps the finished runs.</summary>
/// <param name="command">The same study in the console.</param>
internal sealed class StudyPlay(Scenario file, StudyPlan plan, string command) : Play(Timeout.InfiniteTimeSpan)
{
    private readonly List<StudyRow> _rows = [];

    public int Finished => _rows.Count;

    public int Length => plan.AllRuns;

    /// <summary>Null while the study runs, and if no run has finished.</summary>
    public StudyFiles? Result { get; private set; }

    public async Task RestoreAsync(IEnumerable<SavedRow> rows, KeptFiles files)
    {
        _rows.AddRange(rows.Select(row => row.In(plan)));
        Result = await OwnThread.RunAsync(() => Keep(files));
    }

    public async Task PlayAsync(ILab host, KeptFiles files, Action<StudyRow> finished)
    {
        try
        {
            foreach (string place in plan.Places)
            {
                if (place != StudyPlan.Simulated)
                {
                    await RunOnHostAsync(host, ScenarioFile.Parse(StudyRunner.WarmUp, "warm-up"), seed: 1, Stopped);
                }

                await StudyRunner.RunAsync(plan, place, RunOnceAsync, cores: 1, finished + _rows.Add, Stopped);

                Task<ScenarioResult> RunOnceAsync(StudyVariant variant, long seed, CancellationToken token) => place == StudyPlan.Simulated
                    ? OwnThread.RunWithBreaksAsync(() => SimulateAsync(variant.Scenario, seed, token))
                    : RunOnHostAsync(host, variant.Scenario, seed, token);
            }
        }
        finally
        {
            Result = _rows.Count == 0 ? null : await OwnThread.RunAsync(() => Keep(files));
        }
    }

    private static async Task<ScenarioResult> SimulateAsync(Scenario scenario, long seed, CancellationToken cancellation)
    {
        ScenarioResult? result = null;
        await SimulatedLab.RunAsync(
            ScenarioRunner.WorldOfOneRun(seed),
            async lab => result = await ScenarioRunner.RunAsync(lab, scenario, new() { Seed = seed }, cancellation),
            Breaks.ForThisProgram(cancellation));
        return result!;
    }

    private static async Task<ScenarioResult> RunOnHostAsync(ILab host, Scenario scenario, long seed, CancellationToken cancellation)
    {
        AsyncGate turn = StudyRunner.TurnOn(host);
        await turn.EnterAsync(cancellation);
        try
        {
            // On the page's own context, each request would wait for the rendering.
            LiveScenario run = new(host, scenario, new() { Seed = seed }) { RunsOnce = true };
            return await Task.Run(() => run.RunAsync(cancellation), cancellation);
        }
        finally
        {
            turn.Leave();
        }
    }

    private StudyFiles Keep(KeptFiles files)
    {
        StudySummary summary = new(plan, _rows);
        string html = StudyReport.Html(summary, file, command, file.Name);
        string csv = string.Concat(_rows.Select(row => row.Values(plan)).Prepend(StudyRow.Names(plan)).Select(StudyReport.CsvLine));
        StudyCharts charts = new(summary);
        (string, string, string)[] pictures =
        [
            .. summary.Leading.Union(summary.Measures).OrderBy(measure => measure != summary.Headline)
                .SelectMany(measure => charts.Main(measure).Select((one, place) =>
                    (one.Name, place == 0 ? measure.Noun : $"{measure.Noun}, chart {place + 1}", ChartSvg.Compact(one.Chart)))),
        ];
        return new StudyFiles(
            Prose.Sentences(StudyAnswer.Of(summary), summary.Verdict),
            pictures,
            [.. new StudyNotes(summary).Hints()],
            html,
            files.Keep($"{file.Name}.html", html),
            files.Keep($"{file.Name}.csv", csv));
    }
}

/// <param name="Charts">The most telling one first.</param>
/// <param name="Report"><paramref name="Html"/> as a file.</param>
internal sealed record StudyFiles(
    string Verdict, (string Name, string Label, string Svg)[] Charts, string[] Hints, string Html, KeptFile Report, KeptFile Csv);
