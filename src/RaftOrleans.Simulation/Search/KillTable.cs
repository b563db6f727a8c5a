using System.Globalization;
using System.Text;

namespace RaftOrleans.Simulation;

/// <summary>
/// For every broken rule: how many runs the search needs to find it, and the smallest such run. That is mostly luck, so the median of
/// several master seeds counts.
/// </summary>
/// <remarks>A run kills a rule if its first violation is one that the rule is known to cause (<see cref="BrokenRule.Oracles"/>).</remarks>
internal static class KillTable
{
    /// <summary>Makes the row of a rule.</summary>
    /// <param name="progress">Told after each run of the search: the master seed, and the runs so far.</param>
    /// <param name="cancellation">Ends it after the runs under way.</param>
    /// <exception cref="OperationCanceledException">It was ended.</exception>
    public static KillRow Measure(
        BrokenRule rule, KillTableOptions options, Action<int, long>? progress = null, CancellationToken cancellation = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Masters, 1, nameof(options));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.MaxRuns, KillTableOptions.SeedsApart, nameof(options));
        Kill[] kills = [.. Enumerable.Range(1, options.Masters).Select(master => FirstKill(rule, options, master, progress, cancellation))];
        IEnumerable<FailingRun> shrunk = kills
            .AsParallel().AsOrdered().WithDegreeOfParallelism(options.Cores).WithCancellation(cancellation)
            .Select(kill => kill.Run?.Shrink(options.ShrinkRuns)).OfType<FailingRun>();
        return new KillRow(rule, kills, shrunk.ToArray().MinBy(SizeOf));
    }

    private static Kill FirstKill(
        BrokenRule rule, KillTableOptions options, int master, Action<int, long>? progress, CancellationToken cancellation)
    {
        long first = KillTableOptions.FirstSeed(master);
        SwarmSearchOptions search = new()
        {
            FirstSeed = first,
            Runs = options.MaxRuns,
            Broken = rule,
            Properties = rule.Oracles,
            Cores = options.Cores,
        };
        SwarmReport report = SwarmSearch.Run(search, done => progress?.Invoke(master, done.Runs), cancellation);
        cancellation.ThrowIfCancellationRequested();
        return report.Failures is [var failure, ..]
            ? new Kill(master, failure.Plan.Seed - first + 1, FailingRun.Of(failure, rule))
            : new Kill(master, null, null);
    }

    /// <summary>A person has to understand it: first the faults count, then who takes part, then how long it takes.</summary>
    private static (int Faults, int Nodes, int Clients, TimeSpan Time) SizeOf(FailingRun run) =>
        (run.Plan.Schedule!.Count, run.Plan.Nodes, run.Plan.Clients, run.Violation!.Time);
}

/// <summary>How the table of kills is made.</summary>
internal sealed record KillTableOptions
{
    /// <summary>Seeds between the first of one master seed and the first of the next.</summary>
    public const long SeedsApart = 10_000_000;

    /// <summary>How many master seeds; 1 or more, default 5.</summary>
    public int Masters { get; init; } = 5;

    /// <summary>How many runs each may take; 1 to <see cref="SeedsApart"/>, default 100,000.</summary>
    public long MaxRuns { get; init; } = 100_000;

    /// <summary>How many runs the first kill of each master seed may take to become smaller; 1 or more, default 400.</summary>
    public int ShrinkRuns { get; init; } = 400;

    /// <summary>How many runs at once; 1 or more, default one for each core.</summary>
    public int Cores { get; init; } = Environment.ProcessorCount;

    /// <summary>The first seed of a master seed.</summary>
    /// <param name="master">1 for the first master seed.</param>
    public static long FirstSeed(int master) => (master * SeedsApart) + 1;
}

/// <summary>How the search has found a broken rule from one master seed.</summary>
/// <param name="Master">The master seed.</param>
/// <param name="Runs">Runs until the first that violated what the rule can violate, that one included; null where none did.</param>
/// <param name="Run">The run before it was shrunk; null if none failed.</param>
internal sealed record Kill(int Master, long? Runs, FailingRun? Run);

/// <summary>How the search has found a broken rule from several master seeds.</summary>
/// <param name="Kills">One for each master seed.</param>
/// <param name="Smallest">The smallest run that was made of the first kills; null where there is none.</param>
internal sealed record KillRow(BrokenRule Rule, IReadOnlyList<Kill> Kills, FailingRun? Smallest)
{
    /// <summary>Whether every master seed has found it.</summary>
    public bool IsFound => Kills.All(kill => kill.Runs is not null);

    /// <summary>The median of the runs to the first kill, the lower of two; null if most master seeds found nothing.</summary>
    public long? Median => Kills.Select(kill => kill.Runs ?? long.MaxValue).Order().ElementAt((Kills.Count - 1) / 2) is var median
        && median < long.MaxValue ? median : null;
}

/// <summary>The table of kills as a page of the documentation.</summary>
internal static class KillTableDocument
{
    /// <summary>The page's name.</summary>
    public const string Name = "broken-rules.md";

    /// <summary>The numbers of the bugs that <c>raft explore</c> finds.</summary>
    internal static IReadOnlyList<int> Explored { get; } = [2, 3, 4, 5, 6, 7, 8, 10, 11, 12, 23, 27, 29, 32, 33, 37];

    /// <summary>The directory beside the page that holds the smallest run of each rule.</summary>
    public const string RunsDirectory = "broken-rules";

    /// <summary>The name of the file of a rule's smallest run.</summary>
    public static string FileName(BrokenRule rule) => Invariant($"{rule.Number:00}-{rule.Name}.json");

    /// <summary>How large a run is, in words.</summary>
    public static string Describe(FailingRun run)
    {
        // These are no single faults of the schedule.
        int scheduled = run.Plan.Schedule!.Count;
        string others = (run.Plan.Faults.HasFlag(FaultKinds.Clocks) ? ", drifting clocks" : "")
            + (run.Plan.HasStuckDisk ? ", a stuck disk" : "")
            + WordsOfAims(run.Plan, scheduled > 0 ? "more faults" : "faults");
        string faults = scheduled == 0 && others.Length > 0 ? "" : $", {Plural.Of(scheduled, "fault")}";
        return $"{Plural.Of(run.Plan.Nodes, "node")}, {Plural.Of(run.Plan.Clients, "client")}{faults}{others}";
    }

    /// <summary>The page.</summary>
    public static string Of(IReadOnlyList<KillRow> rows, KillTableOptions options)
    {
        StringBuilder page = new();
        page.Append(Invariant($"""
            # Known bugs

            Each bug in this table breaks one rule of the Raft node or one duty of its host. The laboratory plants them to show that
            [the search](search.md) finds them. The search finds no violation in the correct node. With a planted bug it checks no
            [rule of the protocol](rules.md), so that the bug has to show its consequence.

            `raft kills --masters {options.Masters} --out docs/laboratory` generates this page, with the same numbers on every machine. It starts one search
            from each master seed and counts the runs until one shows a violation that the bug is known to cause. The master seeds are
            {KillTableOptions.SeedsApart:N0} apart. A single count is largely a matter of luck, so use the median. Bugs marked "exploration" are also found by
            [trying every order of events](search.md#every-order-of-events).

            The last column links to the smallest failing run after shrinking. The file begins with the violation and the two facts that
            conflict. To see the whole run, use `raft replay docs/laboratory/{RunsDirectory}/<file>`.

            The search found {rows.Count(row => row.IsFound)} of {rows.Count} bugs from every master seed.

            | # | name | bug | median runs | runs per master seed | violated property | found by | smallest run |
            |---:|---|---|---:|---|---|---|---|

            """));
        foreach (KillRow row in rows)
        {
            string runs = string.Join(", ", row.Kills.Select(kill => kill.Runs is { } number ? Invariant($"{number:N0}") : "none"));
            string median = row.Median is { } found ? Invariant($"{found:N0}") : Invariant($"over {options.MaxRuns:N0}");
            page.Append(Invariant($"| {row.Rule.Number} | `{row.Rule.Name}` | {row.Rule.Broken} | {median} | {runs} "));
            page.Append(row.Smallest is { } smallest
                ? $"| {smallest.Violation!.Property} | {(Explored.Contains(row.Rule.Number) ? "search, exploration" : "search")} | [{Describe(smallest)}]({RunsDirectory}/{FileName(row.Rule)}) |\n"
                : "| | | |\n");
        }

        return page.ToString();
    }

    private static string WordsOfAims(SearchPlan plan, string faults) => plan switch
    {
        _ when plan.Faults.HasFlag(FaultKinds.YoungLeaders) || plan.Moves.HasFlag(SearchMoves.ShortReigns) =>
            $", {faults} aimed at new leaders",
        _ when (plan.Moves & (SearchMoves.Aimed | SearchMoves.Majority)) != SearchMoves.None => $", {faults} aimed at work in progress",
        _ => "",
    };

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
