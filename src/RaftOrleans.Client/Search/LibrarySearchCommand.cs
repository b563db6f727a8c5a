using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary><c>fuzz-library</c>: the search over the code that applications call. A seed is all that repeats a run.</summary>
internal sealed class LibrarySearchCommand : ICommandGroup
{
    private const string Name = "fuzz-library";

    private readonly SeedOptions _seeds = new();

    private readonly Option<string?> _workload = new("--workload")
    {
        Description = $"The application of every run: {string.Join(", ", ApplicationCatalog.All.Select(static one => one.Name))} [default: drawn]",
        HelpName = "name",
    };

    private readonly Option<string?> _break = new("--break") { Description = "Plant a bug and see how the search finds it; 'list' shows them all", HelpName = "bug" };

    private readonly Option<string?> _events = new("--events") { Description = "Write all events of the first failing run to this file", HelpName = "file" };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _workload.CompletionSources.Add(_ => ApplicationCatalog.All.Select(static one => one.Name));
        _break.CompletionSources.Add(_ => ApplicationSearch.Bugs.Select(static bug => bug.Name));
        yield return scope.Handle(
            new Command(Name, "Search seeds for a run in which the library breaks a guarantee; exit code 1 if one is found. No server is needed")
            {
                _seeds.Runs, _seeds.Seed, _seeds.Time, _workload, _break, _seeds.Cores, _seeds.KeepGoing, _events,
            },
            (run, cancellation) => Task.FromResult(run.Get(_break).IsWord("list") ? ListBugs(run) : Search(run, cancellation)));
    }

    private static int ListBugs(Invocation run)
    {
        var bugs = ApplicationCatalog.All.SelectMany(static workload => workload.Bugs.Select(bug => new { bug.Name, Workload = workload.Name, bug.Check, bug.Description }));
        return run.Show(
            new { bugs },
            () => run.Terminal.Table(["name", "check", "what is broken"], bugs, static bug => [bug.Name, bug.Check, bug.Description]));
    }

    private int Search(Invocation run, CancellationToken cancellation)
    {
        SwarmSearchOptions options = _seeds.Read(run);
        ApplicationWorkload? workload = run.Get(_workload) is not { } name ? null : ApplicationCatalog.All.FirstOrDefault(one => name.IsWord(one.Name))
            ?? throw CommandException.Usage($"--workload is '{name}'; it must be one of {string.Join(", ", ApplicationCatalog.All.Select(static one => one.Name))}");
        LibraryBug? bug = run.Get(_break) is not { } broken ? null : ApplicationSearch.Bugs.FirstOrDefault(one => broken.IsWord(one.Name))
            ?? throw CommandException.Usage(
                $"--break is '{broken}', which is not a known bug", $"list them with `raft {Name} --break list`");
        SwarmReport report = SearchTeller.Searching(run.Terminal, options, progress => ApplicationSearch.Run(options, workload, bug, progress, cancellation));
        (ApplicationPlan Plan, Violation Violation)[] failures =
            [.. report.Failures.Select(failure => (ApplicationSearch.PlanOf(failure.Plan.Seed, workload, bug), failure.Violations[0]))];
        if (run.Get(_events) is { } path && failures is [var first, ..])
        {
            FileOutput.WriteText(path, text => ApplicationWorld.Execute(first.Plan, bug, text));
        }

        string command = $"raft {Name}{(workload is null ? "" : $" --workload {workload.Name}")}{(bug is null ? "" : $" --break {bug.Name}")}";
        if (run.Json)
        {
            run.Terminal.Json(new
            {
                report.FirstSeed,
                report.NextSeed,
                report.Totals.Runs,
                EventHash = FailingRun.HashText(report.EventHash),
                Failures = failures.Select(static one => new { one.Plan.Seed, Workload = one.Plan.Workload.Name, Check = one.Violation.Fact, What = one.Violation.Conflict }),
            });
        }
        else
        {
            SearchTeller.PrintTotals(run.Terminal, report);
            foreach ((ApplicationPlan plan, Violation violation) in failures)
            {
                run.Terminal.Line($"seed {plan.Seed}, {plan.Workload.Name}: '{violation.Fact}' fails at {violation.Time.TotalSeconds:0.###} s: {violation.Conflict}");
                run.Terminal.Line($"  repeat it with: {command} --seed {plan.Seed} --runs 1 --events run.txt");
            }

            if (failures.Length == 0)
            {
                string what = report.Totals.Runs == 0 ? "there is no verdict, because no run was made"
                    : bug is null ? "no guarantee was broken"
                    : $"'{bug.Name}' was not found";
                run.Terminal.Line($"{what}; continue with: {command} --seed {report.NextSeed}");
            }
        }

        // The results so far are printed, but the search is not complete.
        cancellation.ThrowIfCancellationRequested();
        return failures.Length > 0 ? ExitCode.Failed : report.Totals.Runs == 0 ? ExitCode.Unknown : ExitCode.Done;
    }
}
