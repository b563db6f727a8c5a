using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The exhaustive search: <c>explore</c> tries every order of events of a small group. It needs no server.</summary>
internal sealed class ExploreCommands : ICommandGroup
{
    private static readonly ExplorationBounds Defaults = new();

    private readonly Option<int> _nodes = Bound("--nodes", "The number of nodes", 1, ExplorationBounds.MaxNodes, Defaults.Nodes);
    private readonly Option<int> _terms = Bound("--terms", "The highest term", 1, ExplorationBounds.MaxTerms, Defaults.Terms);
    private readonly Option<int> _writes = Bound("--writes", "How many client writes", 0, ExplorationBounds.MaxWrites, Defaults.Writes);
    private readonly Option<int> _crashes = Bound("--crashes", "How many crashes", 0, ExplorationBounds.MaxCrashes, Defaults.Crashes);

    private readonly Option<bool> _slowDisks = new("--slow-disks")
    {
        Description = "Let anything happen before a disk has written; this takes many more states",
    };

    private readonly Option<bool> _thorough = new("--thorough")
    {
        Description = "Also try the orders that make no difference to a correct node; this takes many more states",
    };

    private readonly Option<string?> _break = new("--break")
    {
        Description =
            "Break a rule, by number or name, and see the shortest path to a violation; list the rules with `raft fuzz --break list`",
        HelpName = "bug",
    };

    private readonly Option<long> _states = new("--states")
    {
        Description = "Maximum number of states; a million take up to 0.6 GB of memory",
        DefaultValueFactory = _ => Defaults.MaxStates,
        HelpName = "n",
    };

    private readonly Option<string?> _time = new("--time") { Description = "The time limit, such as 10m", HelpName = "time" };

    private readonly Option<int> _cores = CoresOption.Create("How many threads");

    private readonly Option<string?> _trace = new("--trace")
    {
        Description = "Write the path to a violation to this file, as NDJSON for raft diagram",
        HelpName = "file",
    };

    private readonly Option<string?> _variant = VariantOptions.CreateName();
    private readonly ScenarioOption _scenario = new();

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _break.CompletionSources.Add(_ => BrokenRule.All.Select(rule => rule.Name));
        yield return scope.Handle(
            new Command("explore", "Try every order of events of a small group; exit code 1 if a property is violated. No server is needed")
            {
                _nodes, _terms, _writes, _crashes, _slowDisks, _thorough, _break, _states, _time, _cores, _trace, _scenario.Option,
                VariantOptions.CreateFile(), _variant,
            },
            ExploreAsync);
    }

    private static Option<int> Bound(string name, string what, int least, int most, int usual) => new(name)
    {
        Description = $"{what}, {least} to {most}",
        DefaultValueFactory = _ => usual,
        HelpName = "n",
    };

    /// <summary>Why a search that has found nothing says nothing about its variant; null if it does.</summary>
    private static string? WhyNoVerdict(CheckedVariant? variant, ExplorationReport report) => variant switch
    {
        null => null,
        { HasChosenByHistory: true } => "the variant decides by earlier events and times, which this search does not tell apart",
        _ when report.Reached.Committed == 0 => "no entry was committed",
        { HasDeclined: false } when QuorumProof.Of(variant, [report.Bounds.Nodes]).OwnSizes is [] =>
            $"the variant does not differ from standard Raft in these orders of events of {Plural.Of(report.Bounds.Nodes, "node")}",
        _ => null,
    };

    private Task<int> ExploreAsync(Invocation run, CancellationToken cancellation)
    {
        ExplorationBounds bounds = Bounds(run);
        var files = new RunOutputFiles(null, run.Get(_trace));
        files.Prepare();
        bool wantsScenario = _scenario.Prepare(run);
        CheckedVariant? variant = KnownVariants.Find(bounds.Variant);
        if (QuorumCheck.Decide(run, bounds.Variant, run.IsGiven(_nodes) ? [bounds.Nodes] : null) is { Gap: not null } proof)
        {
            return Task.FromResult(QuorumCheck.Fail(run, _scenario, bounds.Variant!, proof, directory: null));
        }

        if (variant is { HandsOver: true })
        {
            throw new CommandException(ExitCode.Unknown, "there is no verdict, because this search has no hand-overs", "use `raft judge`");
        }

        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        end.CancelAfter(SearchCommands.Duration(run, _time) ?? Timeout.InfiniteTimeSpan);
        ExplorationReport report = ExploreTeller.Exploring(run.Terminal, progress =>
            VariantOptions.Asking(bounds.Variant, () => ExhaustiveSearch.Run(bounds, progress, end.Token)));
        string? noVerdict = report.Ending == ExplorationEnding.Violation ? null : WhyNoVerdict(variant, report);
        Action tell = () => ExploreTeller.Tell(run.Terminal, report, cancellation.IsCancellationRequested, noVerdict);
        _scenario.Show(run, ExploreTeller.Document(report, noVerdict), tell, conclude: () =>
        {
            if (report.Way is not { } way)
            {
                return;
            }

            files.Write(run, _ => throw new InvalidOperationException("there is no report"), "", "", way.Trace);
            if (wantsScenario)
            {
                _scenario.Write(
                    run, way.Violation.Property, bounds.Broken, bounds.Variant, null, finder => finder.Find(way.Sketch), cancellation);
            }
            else if (!run.Json)
            {
                run.Terminal.Line(ScenarioOption.Advice("the same command and"));
            }
        });

        // The results so far are printed, but the search is not complete.
        cancellation.ThrowIfCancellationRequested();
        return Task.FromResult(report.Ending switch
        {
            ExplorationEnding.Exhausted when noVerdict is null => ExitCode.Done,
            ExplorationEnding.Violation => ExitCode.Failed,
            _ => ExitCode.Unknown,
        });
    }

    private ExplorationBounds Bounds(Invocation run)
    {
        BrokenRule? broken = run.Get(_break) is { } bug ? SearchCommands.BugOf(bug) : null;
        return new ExplorationBounds
        {
            Nodes = run.InRange(_nodes, 1, ExplorationBounds.MaxNodes),
            Terms = run.InRange(_terms, 1, ExplorationBounds.MaxTerms),
            Writes = run.InRange(_writes, 0, ExplorationBounds.MaxWrites),
            Crashes = run.InRange(_crashes, 0, ExplorationBounds.MaxCrashes),
            SlowDisks = run.Get(_slowDisks),
            IsThorough = run.Get(_thorough),
            Broken = broken,
            Variant = VariantOptions.Read(run, _variant, _break),
            MaxStates = run.InRange(_states, 1, ExplorationBounds.MaxMaxStates),
            Cores = run.InRange(_cores, 1, 1_024),
        };
    }
}
