using System.CommandLine;
using System.Diagnostics;

namespace RaftOrleans.Client;

/// <summary>The tests of courses on distributed systems: <c>course list</c>, <c>course mit-6.5840</c>. They need no server.</summary>
internal sealed class CourseCommands : ICommandGroup
{
    private const string EveryRule = "all";
    private const int MaxSeeds = 100_000;

    private readonly Option<string?> _only = new("--only")
    {
        Description = "Only this part of the course, such as 3B, or this test",
        HelpName = "part or test",
    };

    private readonly Option<long> _seed = new("--seed")
    {
        Description = "The seed for all random choices",
        DefaultValueFactory = _ => 1,
        HelpName = "n",
    };

    private readonly Option<int> _seeds = new("--seeds")
    {
        Description = "The number of seeds for each test, starting at --seed",
        DefaultValueFactory = _ => 1,
        HelpName = "n",
    };

    private readonly Option<string?> _break = new("--break")
    {
        Description = "Break a rule, by number or name (see: raft fuzz --break list), and see which tests notice; 'all' breaks each in turn",
        HelpName = "bug",
    };

    private readonly Option<string?> _node = NodeProgramOption.Create();

    private readonly Option<string> _out = NodeProgramOption.CreateOut();

    private readonly Option<int> _cores = CoresOption.Create("How many runs at once");

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _break.CompletionSources.Add(_ => BrokenRule.All.Select(rule => rule.Name).Append(EveryRule));
        _only.CompletionSources.Add(
            _ => Course.All.SelectMany(course => course.Tests).SelectMany(test => new[] { test.Part, test.Name }).Distinct());
        var command = new Command("course", "Run the tests of a distributed systems course against this node; no server is needed");
        command.Add(scope.Handle(new Command("list", "List the courses and their tests"), ListAsync));
        foreach (Course course in Course.All)
        {
            command.Add(scope.Handle(
                new Command(course.Name, $"{course.Title}; exit code 1 if one fails")
                {
                    _only, _seed, _seeds, _break, _cores, _node, NodeProgramOption.CreateLag(), _out,
                },
                (run, cancellation) => RunAsync(run, course, cancellation)));
        }

        yield return scope.Handle(command, ListAsync);
    }

    private Task<int> ListAsync(Invocation run, CancellationToken cancellation)
    {
        CourseTeller.List(run.Terminal, run.Json);
        return Task.FromResult(ExitCode.Done);
    }

    private Task<int> RunAsync(Invocation run, Course course, CancellationToken cancellation)
    {
        using NodePool? nodes = NodeProgramOption.Open(run, _node, cancellation);
        CourseRunOptions options = Options(run, course) with { Nodes = nodes };
        if (nodes is not null)
        {
            options = ForGuests(run, options);
        }

        if (run.Get(_break).IsWord(EveryRule))
        {
            IReadOnlyList<CourseMatrixRow> rows = CourseTeller.Running(
                run.Terminal, BrokenRule.All.Count, "rules", progress => CourseMatrixRow.RunAll(options, progress, cancellation));
            CourseTeller.Tell(run.Terminal, run.Json, course, options, rows);
            return Task.FromResult(ExitCode.Done);
        }

        long begin = Stopwatch.GetTimestamp();
        IReadOnlyList<CourseTestResult> results = RunTests(run, options, cancellation);
        TimeSpan elapsed = Stopwatch.GetElapsedTime(begin);
        Dictionary<CourseTest, StandardErrorReport> errors = nodes is null ? [] : CourseTeller.FirstFailures(results).ToDictionary(
            failed => failed.Test,
            failed => StandardErrorReport.Save(run.Terminal, failed.StandardError, Path.Combine(run.Get(_out)!, $"{failed.Test.Name}-{failed.Seed}")));
        CourseTeller.Tell(run.Terminal, run.Json, course, options, results, elapsed, errors);

        // The results so far are printed, but the course is not complete.
        cancellation.ThrowIfCancellationRequested();
        return Task.FromResult(results.All(result => result.HasPassed) ? ExitCode.Done : ExitCode.Failed);
    }

    /// <returns>The runs that have ended before any interruption.</returns>
    private static IReadOnlyList<CourseTestResult> RunTests(Invocation run, CourseRunOptions options, CancellationToken cancellation)
    {
        CourseResults results = new(options);
        if (options.Nodes is null)
        {
            return CourseTeller.Running(
                run.Terminal, options.Tests.Count * options.Seeds, "runs", progress => Run(_ => progress?.Invoke(results.Count)));
        }

        CourseRows rows = new(run.Narration, options);
        rows.Begin();
        IReadOnlyList<CourseTestResult> finished = Run(rows.Add);
        rows.End();
        return finished;

        IReadOnlyList<CourseTestResult> Run(Action<CourseTestResult> ended)
        {
            try
            {
                CourseRunner.Run(options, results, ended, cancellation);
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                // The caller prints what is finished.
            }

            return results.Finished;
        }
    }

    /// <summary>Leaves out the tests of snapshots, which nodes of users take by themselves.</summary>
    private CourseRunOptions ForGuests(Invocation run, CourseRunOptions options)
    {
        CourseTest[] tests = [.. options.Tests.Where(static test => !test.HasSnapshots)];
        return run.Get(_break) is not null
            ? throw CommandException.Usage("--break applies only to the built-in node, so it cannot be combined with --node")
            : tests.Length == 0
                ? throw CommandException.Usage($"--only is '{run.Get(_only)}', but snapshot tests run only on the built-in node")
            : options with { Tests = tests };
    }

    private CourseRunOptions Options(Invocation run, Course course)
    {
        IReadOnlyList<CourseTest> tests = course.Tests;
        if (run.Get(_only) is { } only && (tests = course.Select(only)).Count == 0)
        {
            string parts = Prose.List(course.Tests.Select(test => test.Part).Distinct());
            throw CommandException.Usage(
                $"--only is '{only}'; it must be one of the parts {parts}, or the name of a test", "list them with `raft course list`");
        }

        int seeds = run.InRange(_seeds, 1, MaxSeeds);
        int cores = run.InRange(_cores, 1, 1_024);

        BrokenRule? broken = null;
        if (run.Get(_break) is { } bug && !bug.IsWord(EveryRule))
        {
            broken = BrokenRule.Find(bug) ?? throw CommandException.Usage(
                $"--break is '{bug}', which is not the number or name of a known bug, nor 'all'",
                "list them with `raft fuzz --break list`");
        }

        return new CourseRunOptions { Tests = tests, FirstSeed = run.Get(_seed), Seeds = seeds, Broken = broken, Cores = cores };
    }
}
