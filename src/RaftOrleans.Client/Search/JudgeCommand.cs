using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary><c>judge</c> says whether a variant of Raft is safe, live and cheap. It needs no server.</summary>
internal sealed class JudgeCommand : ICommandGroup
{
    private const long DefaultRuns = 1_000;

    /// <summary>With the build and the studies, the verdict then comes within a minute on two cores.</summary>
    private static readonly TimeSpan DefaultTime = TimeSpan.FromSeconds(25);

    private readonly Argument<string> _file = new("file") { Description = "A .cs file, a project or an assembly with a variant" };
    private readonly Option<string?> _variant = VariantOptions.CreateName();
    private readonly Option<string?> _nodes = SizesOption.Create();
    private readonly SeedOptions _seeds = new();
    private readonly ScenarioOption _scenario = new();

    private readonly Option<string> _out = new("--out")
    {
        Description = "Directory for the files of a failure",
        DefaultValueFactory = _ => ".",
        HelpName = "dir",
    };

    private readonly Option<string?> _report = new("--report")
    {
        Description = "Write the verdict as a page to this directory, and a report of a failing run",
        HelpName = "dir",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _seeds.Runs.Description = $"How many seeds to search [default: {DefaultRuns}, for at most {DefaultTime.TotalSeconds} s]";
        yield return scope.Handle(
            new Command("judge", "Say whether a variant of Raft is safe, live and cheap; exit code 1 if it fails. No server is needed")
            {
                _file, _variant, _nodes, _seeds.Runs, _seeds.Seed, _seeds.Time, _seeds.Cores, _out, _scenario.Option, _report,
            },
            JudgeAsync);
    }

    private static void Tell(Terminal terminal, VariantVerdict verdict)
    {
        terminal.Wrapped(Terminal.Clean(VerdictWords.Subject(verdict.Variant)));
        Answer("Safe?", verdict.Safe.Word, verdict.Safe.Lines);
        Answer("Live?", verdict.Live.Word, verdict.Live.Lines);
        if (verdict.Proof.Gap is null)
        {
            terminal.Table([.. VerdictReport.CrashesHeader.Select(static title => new Column(title))], VerdictReport.Crashes(verdict));
        }

        Answer("Cheap?", verdict.Cheap, verdict.CostsCovered is { } covered ? [covered] : []);
        if (verdict.Costs is { } costs)
        {
            terminal.Table([.. VerdictReport.CostsHeader.Select(static title => new Column(title))], VerdictReport.Costs(costs));
        }

        terminal.Line();
        terminal.Wrapped(verdict.Conclusion, style: "bold");

        void Answer(string question, string word, IEnumerable<string> lines)
        {
            terminal.Line();
            terminal.Wrapped($"{question} {word}", style: "bold");
            lines.ToList().ForEach(line => terminal.Wrapped(Terminal.Clean(line), "  "));
        }
    }

    private async Task<int> JudgeAsync(Invocation run, CancellationToken cancellation)
    {
        SwarmSearchOptions search = _seeds.Read(run) with { Sizes = SizesOption.Read(run, _nodes) };
        if (!run.IsGiven(_seeds.Runs) && !run.IsGiven(_seeds.Time))
        {
            search = search with { Runs = DefaultRuns, Time = DefaultTime };
        }

        string directory = run.Get(_out)!;
        FileOutput.Write(directory, () => Directory.CreateDirectory(directory));
        RunOutputFiles reports = new(run.Get(_report), trace: null);
        reports.Prepare();
        _scenario.Prepare(run);
        VariantVerdict verdict = await FindVerdictAsync(run, search, cancellation);

        List<string> files = [];
        SearchResult? failure = verdict.Unsafe ?? verdict.Stuck;
        FailingRun? small = failure is null ? null : SearchCommands.Shrunk(run, FailingRun.Of(failure, null), FailingRun.UsualShrinkRuns);
        files.AddRange(small is null ? [] : [SearchCommands.Save(directory, small, small.FileName)]);
        files.AddRange(run.Get(_report) is { } report ? [WritePage(run, verdict, report)] : []);
        _scenario.Show(run, VerdictReport.Document(verdict, files), () => Tell(run.Terminal, verdict), conclude: () =>
        {
            string variant = verdict.Variant.Name;
            if (run.IsGiven(_report))
            {
                run.Narration.Line(Terminal.Clean($"report: {files[^1]}"));
            }

            if (verdict.Proof.Gap is { } gap)
            {
                QuorumCheck.Write(run, _scenario, variant, gap, directory);
            }
            else if (small is not null && RunFaults.Dated(small) is { } violation)
            {
                SearchTeller.Tell(run.Narration, small.Plan.Seed, RunFaults.Fit(violation, small));
                run.Narration.Line(
                    Terminal.Clean($"  replay the saved run with: raft replay {ShellWord.Quoted(files[0])}{run.VariantsWords}"));
                SearchCommands.WriteFiles(run, reports, small, files[0]);
                _scenario.Write(
                    run, violation.Property, bug: null, variant, program: null, finder => finder.Find(small.Plan, failure!.Plan),
                    cancellation, _scenario.PathOf(run, directory, variant));
            }
        });
        return verdict.Holds switch { true => ExitCode.Done, false => ExitCode.Failed, null => ExitCode.Unknown };
    }

    private async Task<VariantVerdict> FindVerdictAsync(Invocation run, SwarmSearchOptions search, CancellationToken cancellation)
    {
        SearchTeller.WithBar(run.Terminal, "building", bar =>
        {
            bar?.IsIndeterminate = true;
            return VariantOptions.Load(run, run.Get(_file));
        });
        string name = VariantOptions.Read(run, _variant) ?? throw CommandException.Usage(
            "standard Raft is what a variant is judged against", "search it with `raft fuzz`");
        VariantVerdict verdict = SearchTeller.Searching(run.Terminal, search, progress =>
            VariantOptions.Asking(name, () => VariantVerdict.Find(KnownVariants.Find(name)!, search, progress, cancellation)));
        verdict = await SearchTeller.WithBarAsync(
            run.Terminal, "measuring", bar => verdict.WithCostsAsync(search, share => bar?.Value = 100 * share, cancellation));
        VariantOptions.RequireUsable(verdict.Variant);
        return verdict;
    }

    /// <returns>The path of the page.</returns>
    private string WritePage(Invocation run, VariantVerdict verdict, string directory)
    {
        string sizes = run.Get(_nodes) is { } nodes ? $" {_nodes.Name} {ShellWord.Quoted(nodes)}" : "";
        string runs = verdict.Search is { } search ? $" --seed {search.FirstSeed} --runs {verdict.Runs}" : "";
        string command = $"raft judge {ShellWord.Quoted(run.Get(_file))} --variant {verdict.Variant.Name}{sizes}{runs}";
        string name = ReportName.Choose(directory, $"{KnownVariants.BareName(verdict.Variant.Name)}-verdict", verdict.Variant.Name + sizes);
        string page = Path.Combine(directory, $"{name}.html");
        FileOutput.WriteText(page, text => text.Write(VerdictReport.Html(verdict, command)));
        ReportName.Mark(page, verdict.Variant.Name + sizes);
        return page;
    }
}
