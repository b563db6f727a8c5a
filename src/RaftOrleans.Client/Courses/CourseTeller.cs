namespace RaftOrleans.Client;

internal static class CourseTeller
{
    /// <summary>Runs tests, with a progress bar on a terminal.</summary>
    public static T Running<T>(Terminal terminal, int count, string noun, Func<Action<int>?, T> run) =>
        SearchTeller.WithBar(terminal, "running", bar => run(bar is null ? null : done =>
        {
            bar.Value = 100.0 * done / count;
            bar.Description = $"{done} of {count} {noun}";
        }));

    public static void List(Terminal terminal, bool json)
    {
        if (json)
        {
            terminal.Json(new
            {
                courses = Course.All.Select(course => new
                {
                    course.Name,
                    course.Title,
                    Tests = course.Tests.Select(test => new { test.Name, test.Part, test.Title, Peers = test.Servers, test.IsReliable }),
                }),
            });
            return;
        }

        foreach (Course course in Course.All)
        {
            terminal.Line($"{course.Name}: {course.Title}");
            terminal.Table(
                ["part", "test", "about", Column.Right("peers"), "network"],
                course.Tests,
                test => [test.Part, test.Name, test.Title, $"{test.Servers}", test.IsReliable ? "reliable" : "unreliable"]);
        }
    }

    /// <summary>The first failed run of each test.</summary>
    public static IEnumerable<CourseTestResult> FirstFailures(IEnumerable<CourseTestResult> results) =>
        results.Where(result => !result.HasPassed).DistinctBy(result => result.Test);

    /// <param name="errors">The standard error of the user's nodes for each failed test.</param>
    public static void Tell(
        Terminal terminal,
        bool json,
        Course course,
        CourseRunOptions options,
        IReadOnlyList<CourseTestResult> results,
        TimeSpan elapsed,
        IReadOnlyDictionary<CourseTest, StandardErrorReport> errors)
    {
        int planned = options.Tests.Count * options.Seeds;
        IGrouping<CourseTest, CourseTestResult>[] tests = [.. results.GroupBy(result => result.Test)];
        if (json)
        {
            terminal.Json(new
            {
                Course = course.Name,
                Seed = options.FirstSeed,
                options.Seeds,
                Broken = options.Broken?.Name,
                HasPassed = results.Count(result => result.HasPassed) == planned,
                Rows = tests.Select(runs => Row(runs, errors.GetValueOrDefault(runs.Key))),
            });
            return;
        }

        if (options.Nodes is null)
        {
            CourseRows.Print(terminal, results);
        }

        TellFailures(terminal, results, errors);
        double simulated = results.Sum(result => result.Time.TotalSeconds);
        string unfinished = results.Count < planned ? $"; {planned - results.Count} more did not finish" : "";
        string broken = options.Broken is { } rule ? $"; broken rule: {rule.Broken}" : "";
        terminal.Line(
            $"{results.Count(result => result.HasPassed)} of {Plural.Of(results.Count, "run")} passed, from seed {options.FirstSeed}: "
            + $"{simulated:N0} s simulated in {elapsed.TotalSeconds:N1} s{broken}{unfinished}");
    }

    /// <summary>Prints which tests notice which broken rule, and which notice none.</summary>
    public static void Tell(Terminal terminal, bool json, Course course, CourseRunOptions options, IReadOnlyList<CourseMatrixRow> rows)
    {
        CourseTest[] silent = [.. options.Tests.Where(test => !rows.Any(row => row.Caught.Any(caught => caught.Test == test)))];
        if (json)
        {
            terminal.Json(new
            {
                Course = course.Name,
                Seed = options.FirstSeed,
                options.Seeds,
                Rows = rows.Select(row => new
                {
                    Label = row.Rule.Name,
                    row.Rule.Number,
                    Caught = row.Caught.Select(caught => new { Test = caught.Test.Name, caught.Runs }),
                    row.SeenOnlyByWorld,
                }),
                NeverFailed = silent.Select(test => test.Name),
            });
            return;
        }

        terminal.Table([Column.Right("number"), "broken rule", "noticed by", Column.Right("only seen by the simulator")], rows, row =>
        [
            $"{row.Rule.Number}",
            row.Rule.Name,
            string.Join(", ", row.Caught.Select(caught => $"{caught.Test.Name} {caught.Runs}/{options.Seeds}")),
            $"{row.SeenOnlyByWorld}",
        ]);
        terminal.Line(silent.Length == 0
            ? "every test caught at least one broken rule"
            : $"caught no broken rule: {string.Join(", ", silent.Select(test => test.Name))}");
    }

    private static object Row(IGrouping<CourseTest, CourseTestResult> runs, StandardErrorReport? errors)
    {
        CourseTestResult? failed = runs.FirstOrDefault(run => !run.HasPassed);
        return new
        {
            Label = runs.Key.Name,
            runs.Key.Part,
            runs.Key.Title,
            Peers = runs.Key.Servers,
            SimulatedSeconds = runs.Average(run => run.Time.TotalSeconds),
            Rpcs = runs.Average(run => run.Rpcs),
            Bytes = runs.Average(run => run.Bytes),
            Commits = runs.Average(run => run.Commits),
            Runs = runs.Count(),
            Passed = runs.Count(run => run.HasPassed),
            FailedSeed = failed?.Seed,
            failed?.Failure,
            Violation = failed?.Violation?.ToString(),
            StandardError = errors?.File,
            Warnings = runs.Sum(run => run.Warnings.Count),
            EventHash = FailingRun.HashText(runs.Aggregate(0UL, (hash, run) => hash + run.EventHash)),
        };
    }

    private static void TellFailures(
        Terminal terminal, IReadOnlyList<CourseTestResult> results, IReadOnlyDictionary<CourseTest, StandardErrorReport> errors)
    {
        foreach ((int place, CourseTestResult result) in FirstFailures(results).Index())
        {
            terminal.Line($"{result.Test.Name}, seed {result.Seed}, after {result.Time.TotalSeconds:F1} s: {result.Test.Title}");
            TranscriptPrinter.Print(terminal, result.Transcript);
            if (result is { Violation: { } violation, FailureTellsViolation: false })
            {
                terminal.Line($"  the simulator found a violation of {Terminal.Clean(violation.ToString())}");
            }

            // One bug often fails many tests, so only the first gets its lines printed.
            StandardErrorReport? report = errors.GetValueOrDefault(result.Test);
            if (place == 0)
            {
                report?.Print(terminal, result.Violation?.Time);
            }
            else
            {
                report?.PrintFile(terminal);
            }

            terminal.Line();
        }

        foreach (CourseTestResult result in results.Where(result => result.Warnings.Count > 0))
        {
            terminal.Line($"{result.Test.Name}, seed {result.Seed}: warning: {result.Warnings[0]}");
        }
    }
}
