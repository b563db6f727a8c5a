using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>
/// The search for violations: <c>fuzz</c> finds a run, <c>shrink</c> makes it small, <c>replay</c> shows it. They need no server.
/// </summary>
internal sealed class SearchCommands : ICommandGroup
{
    private const int MaxShrinkRuns = 100_000;

    private readonly SeedOptions _seeds = new();

    private readonly Option<string?> _break = new("--break")
    {
        Description = "Break a rule, by number or name, and see how the search finds it; 'list' shows them all",
        HelpName = "bug",
    };

    private readonly Option<string?> _faults = new("--faults")
    {
        Description =
            "The kinds of faults of every run, comma-separated; 'all' within Raft's model, 'drawn' from each seed [default: drawn]",
        HelpName = "kinds",
    };

    private readonly Option<bool> _listFaults = new("--list-faults")
    {
        Description = "List all kinds of faults, and whether Raft's model covers them",
    };

    private readonly Option<string> _out = new("--out")
    {
        Description = "Directory for the file of a failing run",
        DefaultValueFactory = _ => ".",
        HelpName = "dir",
    };

    private readonly Option<int> _shrinkRuns = new("--shrink-runs")
    {
        Description = "Maximum number of runs for shrinking a failing one; 0 leaves it as it is",
        DefaultValueFactory = _ => FailingRun.UsualShrinkRuns,
        HelpName = "n",
    };

    private readonly Option<string?> _until = new("--until") { Description = "List the events up to this virtual time, such as 2.5s", HelpName = "time" };
    private readonly Option<int> _last = new("--last")
    {
        Description = "List this many events before the end, instead of describing the run in sentences",
        DefaultValueFactory = _ => 40,
        HelpName = "n",
    };

    private readonly Option<string?> _trace = new("--trace") { Description = "Write every step of every node to this file, as NDJSON", HelpName = "file" };
    private readonly Option<string?> _events =
        new("--events") { Description = "Write all events to this file, as readable text", HelpName = "file" };

    private readonly Option<string?> _report = new("--report")
    {
        Description = "Write a report of a failing run to this directory: a page with plots, JSON, the history, the trace",
        HelpName = "dir",
    };

    private readonly ScenarioOption _scenario = new();

    private readonly Option<string?> _nodes = SizesOption.Create();
    private readonly Option<string?> _variant = VariantOptions.CreateName();
    private readonly Option<string?> _node = NodeProgramOption.Create();

    private readonly Argument<string> _file = new("file") { Description = "A run that fuzz, shrink or a test has written" };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _faults.CompletionSources.Add(_ => FaultCatalog.All.Select(fault => fault.Name));
        _break.CompletionSources.Add(_ => BrokenRule.All.Select(rule => rule.Name));
        yield return scope.Handle(
            new Command("fuzz", "Search seeds for a run that violates a property; exit code 1 if one is found. No server is needed")
            {
                _seeds.Runs, _seeds.Seed, _seeds.Time, _break, _faults, _listFaults, _seeds.Cores, _seeds.KeepGoing, _out, _shrinkRuns, _report, _node,
                NodeProgramOption.CreateLag(), _scenario.Option, VariantOptions.CreateFile(), _variant, _nodes,
            },
            FuzzAsync);
        yield return scope.Handle(
            new Command("replay", "Replay a run of the search and show how it ends; exit code 1 if it violates a property")
            {
                _file, _until, _last, _trace, _events, _report, _node, NodeProgramOption.CreateLag(), VariantOptions.CreateFile(),
            },
            ReplayAsync);
        yield return scope.Handle(
            new Command("shrink", "Make a failing run smaller, and write it beside the file")
            {
                _file, _out, _shrinkRuns, _node, NodeProgramOption.CreateLag(), _scenario.Option, VariantOptions.CreateFile(),
            },
            ShrinkAsync);
    }

    private Task<int> FuzzAsync(Invocation run, CancellationToken cancellation)
    {
        if (run.Get(_break).IsWord("list"))
        {
            return Task.FromResult(ListBugs(run));
        }

        if (run.Get(_listFaults))
        {
            return Task.FromResult(FaultWords.List(run));
        }

        SwarmSearchOptions options = Options(run);
        ShrinkRuns(run);

        // A search may take hours, so what cannot be written is found out before it.
        string directory = run.Get(_out)!;
        FileOutput.Write(directory, () => Directory.CreateDirectory(directory));
        new RunOutputFiles(run.Get(_report), null).Prepare();
        _scenario.Prepare(run);
        using NodePool? nodes = NodeProgramOption.Open(run, _node, cancellation);
        if (nodes is not null && options.Broken is not null)
        {
            throw CommandException.Usage("--break applies only to the built-in node, so it cannot be combined with --node");
        }

        GuestSearch? guests = nodes is null ? null : new GuestSearch(nodes);
        FuzzRun fuzz = VariantOptions.Asking(options.Variant, () => FuzzRun.Of(
            options, decided => QuorumCheck.Tell(run, decided), () => Sample(run, options, guests, cancellation)));
        return Task.FromResult(fuzz.Account is null
            ? QuorumCheck.Fail(run, _scenario, options.Variant!, fuzz.Proof!, directory)
            : Report(run, fuzz, nodes, guests, cancellation));
    }

    private static SwarmReport Sample(Invocation run, SwarmSearchOptions seeds, GuestSearch? guests, CancellationToken cancellation) =>
        SearchTeller.Searching(run.Terminal, seeds, progress => guests is null
            ? SwarmSearch.Run(seeds, progress, cancellation)
            : guests.Run(seeds, progress, cancellation));

    private int Report(Invocation run, FuzzRun fuzz, NodePool? nodes, GuestSearch? guests, CancellationToken cancellation)
    {
        (int shrinkRuns, RunOutputFiles files) = (ShrinkRuns(run), new RunOutputFiles(run.Get(_report), null));
        (SwarmSearchOptions options, SwarmReport report, QuorumProof? proof) = (fuzz.Account!.Options, fuzz.Account.Report, fuzz.Proof);
        GuestTeller.Announce(run.Narration, guests is null ? [] : report.Failures);
        List<(SearchResult Result, FailingRun Small, string File)> saved = [];
        List<(GuestExplanation? Guest, string File)> explained = [];
        foreach (SearchResult failure in report.Failures)
        {
            GuestExplanation? guest = guests is null ? null : Explained(run, guests, failure.Plan, shrinkRuns);
            FailingRun small = guest?.Run ?? Shrunk(run, FailingRun.Of(failure, options.Broken), shrinkRuns);
            string file = Save(run.Get(_out)!, small, small.FileName);
            saved.Add((failure, small, file));
            explained.Add((guest, file));
            WriteFiles(run, files, small, file);
        }

        _scenario.Show(
            run,
            SearchTeller.Document(report, options, saved, proof),
            () => SearchTeller.Tell(run.Terminal, report, options, saved, run.Get(_node), run.VariantsWords, proof?.Gap is not null),
            () =>
            {
                explained.ForEach(one => GuestTeller.ShowStandardError(run, one.Guest, one.File));
                if (saved is [var (whole, smallest, runFile), ..])
                {
                    IEnumerable<SearchResult> later = LaterFailures.After(whole.Plan.Seed, options, Run);
                    Conclude(run, run.IsGiven(_scenario.Option), smallest, whole.Plan, runFile, nodes, cancellation, later);
                }
            });

        // The results so far are printed, but the search is not complete.
        cancellation.ThrowIfCancellationRequested();
        return fuzz.Verdict switch
        {
            SearchVerdict.Violated => ExitCode.Failed,
            SearchVerdict.Holds => ExitCode.Done,
            _ => ExitCode.Unknown,
        };

        SwarmReport Run(SwarmSearchOptions seeds) => VariantOptions.Asking(seeds.Variant, () => Sample(run, seeds, guests, cancellation));
    }

    private Task<int> ReplayAsync(Invocation run, CancellationToken cancellation)
    {
        FailingRun recorded = Load(run);
        using NodePool? nodes = NodeProgramOption.Open(run, _node, cancellation);

        // Without the program, the answers that the file holds are repeated.
        GuestExplanation? guest = nodes is null ? null : Explained(run, new GuestSearch(nodes), recorded.Plan, 0);
        recorded = guest is null ? recorded : guest.Run with { EventHash = recorded.EventHash };

        TimeSpan? until = Duration(run, _until);
        int last = run.InRange(_last, 0, int.MaxValue);

        var events = new TraceTail(last, until);
        SearchResult result = recorded.Repeat(events);
        if (run.Get(_events) is { } path)
        {
            FileOutput.WriteText(path, text => recorded.Repeat(text));
        }

        var files = new RunOutputFiles(run.Get(_report), run.Get(_trace));
        files.Prepare();
        cancellation.ThrowIfCancellationRequested();
        SearchTeller.Tell(run.Terminal, run.Json, recorded, result, events, run.IsGiven(_last) || until is not null);
        GuestTeller.ShowStandardError(run, guest, run.Get(_file), until);
        WriteFiles(run, files, recorded, run.Get(_file));
        return Task.FromResult(result.Violations.Count == 0 ? ExitCode.Done : ExitCode.Failed);
    }

    private Task<int> ShrinkAsync(Invocation run, CancellationToken cancellation)
    {
        FailingRun recorded = Load(run);
        int runs = Math.Max(1, ShrinkRuns(run));
        bool wantsScenario = _scenario.Prepare(run);
        using NodePool? nodes = NodeProgramOption.Open(run, _node, cancellation);
        if (wantsScenario && nodes is null && FailingRun.HashText(recorded.Repeat().EventHash) != recorded.EventHash)
        {
            throw CommandException.Usage(
                $"{run.Get(_file)} does not repeat: it was saved by another version, or edited",
                "search again with `raft fuzz --scenario`");
        }

        GuestExplanation? guest = nodes is null ? null : Explained(run, new GuestSearch(nodes), recorded.Plan, runs);
        FailingRun small = guest?.Run ?? Shrunk(run, recorded, runs);
        string name = $"{Path.GetFileNameWithoutExtension(run.Get(_file))}.small.json";
        string file = Save(run.Get(_out)!, small, name);
        GuestTeller.ShowStandardError(run, guest, file);
        _scenario.Show(
            run,
            new { file, faults = small.Plan.Schedule!.Count, nodes = small.Plan.Nodes, violation = small.Violation },
            () => run.Terminal.Line($"{Plural.Of(recorded.Plan.Schedule!.Count, "fault")} became {small.Plan.Schedule.Count}, "
                + $"{Plural.Of(recorded.Plan.Nodes, "node")} {small.Plan.Nodes}: {Terminal.Clean(file)}"),
            () => Conclude(run, wantsScenario, small, recorded.Plan, file, nodes, cancellation));
        cancellation.ThrowIfCancellationRequested();
        return Task.FromResult(ExitCode.Done);
    }

    /// <summary>Writes the scenario of a failing run, or says how to get it.</summary>
    /// <remarks>Its whole plan is that before the shrinking. Only a search has later failures.</remarks>
    private void Conclude(
        Invocation run, bool wantsScenario, FailingRun small, SearchPlan whole, string file, NodePool? nodes,
        CancellationToken cancellation, IEnumerable<SearchResult>? later = null)
    {
        if (wantsScenario)
        {
            SafetyProperty property = small.Violation?.Property
                ?? throw CommandException.Failed($"the run of seed {whole.Seed} violates nothing, so there is no scenario to write");
            _scenario.Write(
                run, property, small.Rule, small.Plan.Options.Variant, nodes, finder => finder.Find(small.Plan, whole), cancellation,
                later: later);
        }
        else if (!run.Json && small.Violation is not null)
        {
            string node = nodes is null ? "" : $" --node {ShellWord.Quoted(nodes.Name)}";
            run.Terminal.Line(Terminal.Clean(ScenarioOption.Advice($"raft shrink {ShellWord.Quoted(file)}{node}{run.VariantsWords}")));
        }
    }

    private static int ListBugs(Invocation run) => run.Show(
        new { bugs = BrokenRule.All.Select(rule => new { rule.Number, rule.Name, rule.Broken, rule.Section, oracles = Oracles(rule) }) },
        () => run.Terminal.Table(
            [Column.Right("number"), "name", "what is broken", "section"],
            BrokenRule.All,
            rule => [$"{rule.Number}", rule.Name, rule.Broken, rule.Section]));

    private static IEnumerable<string> Oracles(BrokenRule rule) => rule.Oracles.Select(oracle => oracle.ToString());

    private SwarmSearchOptions Options(Invocation run)
    {
        SwarmSearchOptions seeds = _seeds.Read(run);
        BrokenRule? broken = run.Get(_break) is { } bug ? BugOf(bug) : null;
        (FaultKinds? faults, bool isDrawnToo) = run.Get(_faults) is { } words ? FaultWords.Parse(words) : (null, false);
        string? variant = VariantOptions.Read(run, _variant, _break, _node);
        int[]? sizes = SizesOption.Read(run, _nodes);
        return seeds with { Broken = broken, Variant = variant, Sizes = sizes, Faults = faults, DrawsFaultsToo = isDrawnToo };
    }

    private int ShrinkRuns(Invocation run) => run.InRange(_shrinkRuns, 0, MaxShrinkRuns);

    public static FailingRun Shrunk(Invocation run, FailingRun failing, int runs)
    {
        try
        {
            return runs == 0 ? failing : SearchTeller.Shrinking(run.Terminal, progress => failing.Shrink(runs, progress));
        }
        catch (ArgumentException)
        {
            throw CommandException.Failed($"the run of seed {failing.Plan.Seed} violates nothing, so there is nothing to shrink");
        }
    }

    /// <summary>A smaller run of the user's node, or the same where that does not repeat.</summary>
    private GuestExplanation Explained(Invocation run, GuestSearch guests, SearchPlan plan, int runs)
    {
        GuestExplanation explained = SearchTeller.Shrinking(run.Terminal, progress => guests.Examine(plan, runs, progress));
        GuestTeller.Tell(run.Terminal, run.Json, run.Get(_node)!, explained.Difference);
        return explained;
    }

    private FailingRun Load(Invocation run) => Load(run.Get(_file));

    /// <summary>The run that a file holds.</summary>
    /// <exception cref="CommandException">It holds none.</exception>
    public static FailingRun Load(string path)
    {
        string text = FileInput.ReadText(path);
        try
        {
            return FailingRun.Parse(text);
        }
        catch (LabException failure)
        {
            throw RunRecording.TryParse(text) is not null
                ? CommandException.Usage(
                    $"{path}: this is a recording, not a run of the search", $"open it with `raft open {ShellWord.Quoted(path)}`")
                : CommandException.Usage($"{path}: {failure.Message}");
        }
    }

    public static string Save(string directory, FailingRun failing, string name)
    {
        string path = Path.Combine(directory, name);
        FileOutput.Write(path, () =>
        {
            Directory.CreateDirectory(directory);
            File.WriteAllText(path, failing.ToJson());
        });
        return path;
    }

    public static void WriteFiles(Invocation run, RunOutputFiles files, FailingRun failing, string file)
    {
        if (files.AreWanted)
        {
            RecordedSearchRun recorded = failing.Record();
            string name = Path.GetFileNameWithoutExtension(file);
            files.Write(
                run, report => recorded.Evidence(Commands(file, report, run.VariantsWords)), name, failing.ToJson(), recorded.Trace);
        }
    }

    private static IReadOnlyList<string> Commands(string file, string report, string variants) =>
    [
        $"raft replay {ShellWord.Quoted(Path.GetFileName(file))}{variants}",
        $"raft diagram {ShellWord.Quoted(report)}.trace.ndjson -o trace.svg",
    ];

    /// <summary>The known bug that an option names.</summary>
    public static BrokenRule BugOf(string bug) => BrokenRule.Find(bug)
        ?? throw CommandException.Usage(
            $"--break is '{bug}', which is not the number or name of a known bug", "list them with `raft fuzz --break list`");

    /// <summary>The time that an option gives.</summary>
    public static TimeSpan? Duration(Invocation run, Option<string?> option) =>
        run.Duration(option, "s", "above 0 and at most 24h, for example 30s or 10m", DurationArgument.UpTo(SwarmSearchOptions.MaxTime));
}
