using System.Globalization;
using System.Text;
using Spectre.Console;

namespace RaftOrleans.Client;

internal static class SearchTeller
{
    /// <summary>Searches, with a progress bar on a terminal.</summary>
    public static T Searching<T>(Terminal terminal, SwarmSearchOptions options, Func<Action<SwarmProgress>?, T> search) =>
        WithBar(terminal, "searching", bar => search(bar is null ? null : progress =>
        {
            bar.Value = 100 * Math.Max((double)progress.Runs / options.Runs ?? 0, progress.Elapsed / options.Time ?? 0);
            bar.Description = SearchAccount.Progress(progress);
        }));

    /// <summary>Shrinks, with a progress bar on a terminal.</summary>
    public static T Shrinking<T>(Terminal terminal, Func<Action<int, SearchPlan>?, T> shrink) =>
        WithBar(terminal, "shrinking", bar => shrink(bar is null ? null : (runs, plan) =>
        {
            bar.IsIndeterminate = true;
            bar.Description =
                $"shrinking, {Plural.Of(runs, "run")}: {Plural.Of(plan.Nodes, "node")}, {Plural.Of(plan.Schedule!.Count, "fault")}";
        }));

    public static void PrintTotals(Terminal terminal, SwarmReport report, string? variant = null)
    {
        foreach (string line in SearchAccount.Totals(report, variant))
        {
            terminal.Line(line);
        }
    }

    public static void Tell(
        Terminal terminal,
        SwarmReport report,
        SwarmSearchOptions options,
        IReadOnlyList<(SearchResult Result, FailingRun Small, string File)> saved,
        string? node = null,
        string variants = "",
        bool hasUnsafeQuorums = false)
    {
        PrintTotals(terminal, report, options.Variant);
        ViolationPrinter.PrintRule(terminal, options.Broken);
        foreach ((SearchResult result, FailingRun small, string file) in saved)
        {
            // The shrunk run is the one that the user can replay; its nodes and terms differ from those of the run that was found.
            Tell(terminal, result.Plan.Seed, RunFaults.Fit(RunFaults.Dated(small) ?? RunFaults.Dated(result)[0], small));
            TellBeyond(terminal, result);
            terminal.Line($"  replay the saved run with: raft replay {Terminal.Clean(ShellWord.Quoted(file) + variants)}");
        }

        if (saved.Count == 0)
        {
            SearchAccount account = new(options, report, hasUnsafeQuorums);
            terminal.Line(Terminal.Clean(account.Searched(node)));
            foreach (string remark in VerdictWords.Remarks(report.Coverage))
            {
                terminal.Wrapped(remark, "  ");
            }

            string what = account.Conclusion;
            terminal.Line($"{what}; continue with: {(options with { FirstSeed = report.NextSeed, Runs = null, Time = null }).ToCommand()}"
                + variants + (node is null ? "" : $" --node {ShellWord.Quoted(node)}"));
        }
    }

    public static object Document(
        SwarmReport report,
        SwarmSearchOptions options,
        IReadOnlyList<(SearchResult Result, FailingRun Small, string File)> saved,
        QuorumProof? proof = null) => new
        {
            report.FirstSeed,
            report.NextSeed,
            report.Totals.Runs,
            Broken = options.Broken?.Name,
            Faults = options.FaultWords,
            SimulatedSeconds = report.Totals.Simulated.TotalSeconds,
            ElapsedSeconds = report.Totals.Elapsed.TotalSeconds,
            report.Totals.Deliveries,
            report.Committed,
            report.Unjudged,
            report.Coverage.Sizes,
            report.Coverage.Service.Answered,
            NoVerdict = saved.Count == 0 ? new SearchAccount(options, report).WhyNoVerdict : null,
            Sums = report.Coverage.Costs,
            options.Variant,
            KnownVariants.Find(options.Variant)?.Build,
            Quorums = proof is null ? null : VerdictReport.Document(proof),
            StandardSums = options.Variant is null ? (GroupCosts?)null : report.Coverage.StandardCosts,
            Service = options.Variant is null ? null : Document(report.Coverage.Service),
            StandardService = options.Variant is null ? null : Document(report.Coverage.StandardService),
            EventHash = FailingRun.HashText(report.EventHash),
            Failures = saved.Select(one => new
            {
                one.Result.Plan.Seed,
                one.File,
                one.Result.BeyondModel,
                Violation = Document(RunFaults.Dated(one.Result)[0]),
                FileViolation = Document(RunFaults.Dated(one.Small) ?? RunFaults.Dated(one.Result)[0]),
            }),
        };

    /// <param name="listsEvents">True to list the last events; false to tell the run in sentences.</param>
    public static void Tell(Terminal terminal, bool json, FailingRun recorded, SearchResult result, TraceTail events, bool listsEvents)
    {
        string hash = FailingRun.HashText(result.EventHash);
        if (json)
        {
            terminal.Json(new
            {
                recorded.Plan.Seed,
                recorded.Broken,
                EventHash = hash,
                IsSame = hash == recorded.EventHash,
                result.BeyondModel,
                Violations = RunFaults.Dated(result).Select(Document),
                Events = events.Lines,
            });
            return;
        }

        SearchPlan plan = recorded.Plan;
        string variant = plan.Options.Variant is { } name ? $" of the variant '{name}'" : "";
        terminal.Line($"seed {plan.Seed} runs {Plural.Of(plan.Nodes, "node")}{variant} and {Plural.Of(plan.Clients, "client")}, "
            + $"and injects faults for {plan.FaultTime.TotalSeconds:0.###} s");
        ViolationPrinter.PrintRule(terminal, recorded.Rule);

        // The run of a test is about the messages of its class, which only the events show.
        if (listsEvents || recorded.State is not null)
        {
            ListEvents(terminal, plan, events);
        }
        else
        {
            terminal.Line();
            ReplayStory.Print(terminal, SearchStory.Of(recorded));
            terminal.Line("  (--last 40 lists the last messages and timers instead)");
        }

        terminal.Line();
        if (result.Violations.Count == 0)
        {
            terminal.Line(result.IsHistoryJudged
                ? "no property was violated"
                : "no property of Raft was violated; the answers to clients were not checked");
        }
        else
        {
            Tell(terminal, plan.Seed, RunFaults.Fit(RunFaults.Dated(result)[0], recorded), isOfTest: recorded.State is not null);
            TellBeyond(terminal, result);
        }

        terminal.Line(hash == recorded.EventHash
            ? $"the event log hash is {hash}, as recorded"
            : $"the event log hash is {hash}, but {recorded.EventHash} was recorded; the file or the program has changed since");
    }

    private static object Document(GroupService service) =>
        new { service.Committed, service.Answered, LeaderlessSeconds = service.Leaderless.TotalSeconds };

    private static object Document(Violation violation) => new
    {
        Property = violation.Property.ToString(),
        AtSeconds = violation.Time.TotalSeconds,
        violation.Fact,
        violation.Conflict,
    };

    public static void Tell(Terminal terminal, long seed, Violation violation, bool isOfTest = false)
    {
        terminal.Line($"seed {seed} violates {violation.Property} at {violation.Time.TotalSeconds:F6} s:");
        ViolationPrinter.Print(terminal, violation, isOfTest);
    }

    private static void ListEvents(Terminal terminal, SearchPlan plan, TraceTail events)
    {
        foreach (PlannedFault fault in plan.Schedule!)
        {
            terminal.Line($"  {fault.At.TotalSeconds,10:F6} s  {fault.Kind} {fault.Number}");
        }

        terminal.Line();
        terminal.Line("time, node, event | the node's state after it; 5@3 is entry 5 of term 3");
        foreach (string line in events.Lines)
        {
            terminal.Line(Terminal.Clean(line));
        }
    }

    /// <summary>Marks a violation that Raft's model does not exclude.</summary>
    private static void TellBeyond(Terminal terminal, SearchResult result)
    {
        if (result.BeyondModel is { Count: > 0 } beyond)
        {
            terminal.Line($"  this is to be expected: {string.Join(", ", beyond)} {(beyond.Count == 1 ? "goes" : "go")} beyond Raft's model");
        }
    }

    /// <summary>Works with a progress bar on a terminal, and without one elsewhere.</summary>
    public static T WithBar<T>(Terminal terminal, string what, Func<ProgressTask?, T> work) =>
        BarOf(terminal) is { } bar ? bar.Start(context => work(context.AddTask(what))) : work(null);

    /// <inheritdoc cref="WithBar"/>
    public static Task<T> WithBarAsync<T>(Terminal terminal, string what, Func<ProgressTask?, Task<T>> work) =>
        BarOf(terminal) is { } bar ? bar.StartAsync(context => work(context.AddTask(what))) : work(null);

    private static Spectre.Console.Progress? BarOf(Terminal terminal) => terminal.Screen?.Progress().AutoClear(true)
        .Columns(new TaskDescriptionColumn(), new ProgressBarColumn { Width = 15 }, new ElapsedTimeColumn());
}

/// <summary>Says in words, and as a document, how known bugs were found.</summary>
internal static class KillTeller
{
    /// <summary>Makes the rows, with a progress bar on a terminal.</summary>
    public static List<KillRow> Measuring(
        Terminal terminal, IReadOnlyList<BrokenRule> rules, KillTableOptions options, CancellationToken cancellation) =>
        SearchTeller.WithBar(terminal, "searching", bar =>
        {
            List<KillRow> rows = [];
            foreach (BrokenRule rule in rules)
            {
                rows.Add(KillTable.Measure(rule, options, bar is null ? null : Show, cancellation));
                bar?.Value = 100.0 * rows.Count / rules.Count;

                void Show(int master, long runs) =>
                    bar!.Description =
                        $"{rows.Count + 1} of {rules.Count}, {rule.Name}: master seed {master}, {Plural.Grouped(runs, "run")}";
            }

            return rows;
        });

    public static void Tell(Terminal terminal, IReadOnlyList<KillRow> rows)
    {
        Column[] columns = [Column.Right("number"), "name", "runs to the first kill", Column.Right("median"), "violates", "smallest run"];
        terminal.Table(columns, rows, row =>
        [
            $"{row.Rule.Number}",
            row.Rule.Name,
            string.Join(' ', row.Kills.Select(kill => kill.Runs is { } runs ? $"{runs}" : "-")),
            row.Median is { } median ? $"{median}" : "-",
            $"{row.Smallest?.Violation?.Property}",
            row.Smallest is { } smallest ? KillTableDocument.Describe(smallest) : "",
        ]);
        int found = rows.Count(row => row.IsFound);
        terminal.Line($"{found} of {rows.Count} known bugs were found from every master seed");
    }

    public static object Document(IReadOnlyList<KillRow> rows) => new
    {
        Found = rows.Count(row => row.IsFound),
        Bugs = rows.Select(row => new
        {
            row.Rule.Number,
            row.Rule.Name,
            row.Median,
            Runs = row.Kills.Select(kill => kill.Runs),
            Property = row.Smallest?.Violation?.Property.ToString(),
            row.Smallest?.Plan.Nodes,
            row.Smallest?.Plan.Clients,
            Faults = row.Smallest?.Plan.Schedule!.Count,
        }),
    };
}

/// <summary>Keeps the last lines of a run's events, up to a moment.</summary>
/// <param name="length">How many lines at most.</param>
/// <param name="until">Lines after this virtual time are dropped; null for none.</param>
internal sealed class TraceTail(int length, TimeSpan? until) : TextWriter(CultureInfo.InvariantCulture)
{
    private readonly Queue<string> _lines = new();
    private readonly StringBuilder _line = new();

    public IReadOnlyCollection<string> Lines => _lines;

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value)
    {
        if (value != '\n')
        {
            _line.Append(value);
            return;
        }

        string line = _line.ToString();
        _line.Clear();
        if (length == 0 || IsLate(line))
        {
            return;
        }

        _lines.Enqueue(line);
        if (_lines.Count > length)
        {
            _lines.Dequeue();
        }
    }

    /// <summary>Every line begins with its virtual time in seconds.</summary>
    private bool IsLate(string line) => until is { } end
        && double.TryParse(line.AsSpan(0, Math.Max(0, line.IndexOf(' ', StringComparison.Ordinal))), CultureInfo.InvariantCulture, out double seconds)
        && seconds > end.TotalSeconds;
}
