using System.Diagnostics;

namespace RaftOrleans.Simulation;

/// <summary>
/// Runs seeds on several cores until a property is violated, or runs or time are used up. Each run is a world on one thread, so the number
/// of cores changes no run.
/// </summary>
internal sealed class SwarmSearch
{
    private readonly SwarmSearchOptions _options;
    private readonly Func<long, SearchResult?> _execute;
    private readonly Lock _lock = new();
    private readonly List<SearchResult> _failures = [];
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    /// <summary>Runs that have ended before a lower seed. They wait for it, so that no sum has a run beyond the first failure.</summary>
    private readonly SortedDictionary<long, SearchResult> _early = [];

    private long _next;
    private long _lastAllowed = long.MaxValue;
    private long _runs;
    private long _unjudged;
    private long _committed;
    private long _deliveries;
    private TimeSpan _simulated;
    private ulong _hash;
    private SearchCoverage _coverage = new();

    private SwarmSearch(SwarmSearchOptions options, Func<long, SearchResult?> execute)
    {
        _execute = execute;
        _options = options;
        _next = options.FirstSeed;
        if (options.Runs is { } runs)
        {
            _lastAllowed = options.FirstSeed + runs - 1;
        }
    }

    private bool HasFound => _failures.Count > 0 && !_options.KeepsGoing;

    /// <summary>Searches.</summary>
    /// <param name="options">The runs to try, and when to end.</param>
    /// <param name="progress">Told after each run, by one thread at a time.</param>
    /// <param name="cancellation">Ends the search after the runs under way; what was found so far is reported.</param>
    /// <exception cref="ArgumentOutOfRangeException">Fewer than one run, core, or tick of time.</exception>
    public static SwarmReport Run(SwarmSearchOptions options, Action<SwarmProgress>? progress = null, CancellationToken cancellation = default) =>
        Run(options, seed => Execute(options.PlanOf(seed), options.Broken), progress, cancellation);

    /// <summary>Searches with runs of another kind.</summary>
    /// <param name="execute">Makes the run of a seed, or gives null where it was cut short; the search then ends before that seed.</param>
    internal static SwarmReport Run(
        SwarmSearchOptions options, Func<long, SearchResult?> execute, Action<SwarmProgress>? progress = null, CancellationToken cancellation = default)
    {
        if (options.Cores < 1 || options.Runs < 1 || options.Time <= TimeSpan.Zero)
        {
            throw new ArgumentOutOfRangeException(
                nameof(options), options, "a search needs at least one run, one core and a positive time limit");
        }

        SwarmSearch search = new(options, execute);
        if (OperatingSystem.IsBrowser())
        {
            // It has one thread. A page gives the search a worker, whose thread it may keep.
            search.Work(progress, cancellation);
        }
        else if (options.IsQuiet)
        {
            QuietThread.Run(options.Cores, () => search.Work(progress, cancellation));
        }
        else
        {
            Parallel.For(
                0, options.Cores, new ParallelOptions { MaxDegreeOfParallelism = options.Cores }, _ => search.Work(progress, cancellation));
        }

        return search.Report();
    }

    private static SearchResult Execute(SearchPlan plan, BrokenRule? broken)
    {
        if (plan.Options.Variant is null)
        {
            return SearchRun.Execute(plan, broken);
        }

        (SearchResult result, SearchResult standard) =
            (Watched(plan), Watched(plan with { Options = plan.Options with { Variant = null } }));
        return (result.Violations.Count == 0 && standard.Violations.Count > 0 ? standard : result) with { Twin = standard };

        SearchResult Watched(SearchPlan one) => SearchRun.Execute(one, broken, new SearchObserver { Watch = new() });
    }

    private void Work(Action<SwarmProgress>? progress, CancellationToken cancellation)
    {
        while (!cancellation.IsCancellationRequested && TakeSeed() is { } seed)
        {
            SearchResult? result = null;
            try
            {
                result = _execute(seed);
            }
            finally
            {
                // After a run that was cut short or has thrown, the other cores must not collect results for ever.
                End(seed, result, progress);
            }
        }
    }

    private void End(long seed, SearchResult? result, Action<SwarmProgress>? progress)
    {
        lock (_lock)
        {
            if (result is null)
            {
                _lastAllowed = Math.Min(_lastAllowed, seed - 1);
                return;
            }

            Note(seed, result);
            progress?.Invoke(Totals() with { Runs = _runs + _early.Count });
        }
    }

    private long? TakeSeed()
    {
        lock (_lock)
        {
            bool isOver = _next > _lastAllowed || (_options.Time is { } time && _watch.Elapsed >= time);
            return isOver ? null : _next++;
        }
    }

    private void Note(long seed, SearchResult result)
    {
        if (Fails(result) && !_options.KeepsGoing)
        {
            // Lower seeds that are under way may still fail; higher ones are of no interest any more.
            _lastAllowed = Math.Min(_lastAllowed, seed - 1);
        }

        _early[seed] = result;
        while (!HasFound && _early.Remove(_options.FirstSeed + _runs, out SearchResult? next))
        {
            Count(next);
        }
    }

    private bool Fails(SearchResult result) =>
        result.Failure is { } first && (first.Property is not { } property || (_options.Properties?.Contains(property) ?? true));

    private void Count(SearchResult result)
    {
        _runs++;
        _simulated += result.SimulatedTime;
        _deliveries += result.Deliveries;
        _committed += result.Committed;
        _coverage = _coverage.With(result);
        _unjudged += result.IsHistoryJudged ? 0 : 1;
        _hash += result.EventHash;
        if (Fails(result))
        {
            _failures.Add(result);
        }
    }

    private SwarmProgress Totals() => new(_runs, _failures.Count, _simulated, _deliveries, _watch.Elapsed);

    private SwarmReport Report()
    {
        long next = _options.FirstSeed + _runs;

        // These have waited for a run that was cut short.
        foreach (SearchResult result in _early.Values.TakeWhile(_ => !HasFound))
        {
            Count(result);
        }

        return new SwarmReport(_options.FirstSeed, next, _failures, _unjudged, _committed, Totals(), _hash) { Coverage = _coverage };
    }
}

/// <summary>The runs of a search, and when it ends.</summary>
internal sealed record SwarmSearchOptions
{
    /// <summary>Most runs of a search.</summary>
    public const long MaxRuns = 1_000_000_000;

    /// <summary>The highest first seed.</summary>
    public const long MaxFirstSeed = long.MaxValue - MaxRuns;

    /// <summary>Longest time of a search.</summary>
    public static readonly TimeSpan MaxTime = TimeSpan.FromDays(1);

    /// <summary>The first seed; the others follow. Default 1.</summary>
    public long FirstSeed { get; init; } = 1;

    /// <summary>How many seeds at most; 1 or more, null for no limit.</summary>
    public long? Runs { get; init; }

    /// <summary>How long it may take, in real time; null for no limit.</summary>
    public TimeSpan? Time { get; init; }

    /// <summary>The broken rule, or null for the real node.</summary>
    public BrokenRule? Broken { get; init; }

    /// <summary>The name of the nodes' variant, or null.</summary>
    internal string? Variant { get; init; }

    /// <summary>The numbers of nodes, with which the seeds take turns; null to draw them. Only named faults change them.</summary>
    internal IReadOnlyList<int>? Sizes { get; init; }

    /// <summary>The kinds of faults of every run, within Raft's model or beyond it; null to draw them from each seed.</summary>
    public FaultKinds? Faults { get; init; }

    /// <summary>Whether the kinds drawn from each seed are added to <see cref="Faults"/>.</summary>
    public bool DrawsFaultsToo { get; init; }

    /// <summary>A run fails only where what it violates first is one of these; null for any property.</summary>
    public IReadOnlyList<SafetyProperty>? Properties { get; init; }

    /// <summary>How many runs at once; 1 or more, default one for each core.</summary>
    public int Cores { get; init; } = Environment.ProcessorCount;

    /// <summary>Whether it gives way to all else that the machine has to do (<see cref="QuietThread"/>). Default false.</summary>
    public bool IsQuiet { get; init; }

    /// <summary>Whether it continues after a failed run. Default false: it ends with the failing run of the lowest seed.</summary>
    public bool KeepsGoing { get; init; }

    /// <summary>The kinds of faults as the console writes them, such as <c>drawn,lying-fsync</c>; null for drawn ones only.</summary>
    public string? FaultWords
    {
        get
        {
            if (Faults is not { } some)
            {
                return null;
            }

            IEnumerable<string> within = some.HasFlag(FaultKinds.All)
                ? ["all"]
                : FaultCatalog.In(some & FaultKinds.All).Select(fault => fault.Name);
            IEnumerable<string> others = FaultCatalog.In(some & ~FaultKinds.All).Select(fault => fault.Name);
            return string.Join(',', [.. DrawsFaultsToo ? ["drawn"] : (string[])[], .. within, .. others]);
        }
    }

    /// <summary>The command of the console that searches the same, on as many cores as there are.</summary>
    public string ToCommand() => FormattableString.Invariant($"raft fuzz --seed {FirstSeed}")
        + (Runs is { } runs ? FormattableString.Invariant($" --runs {runs}") : "")
        + (Time is { } time ? FormattableString.Invariant($" --time {time.TotalSeconds:0.###}s") : "")
        + (Broken is { } rule ? $" --break {rule.Name}" : "")
        + (Variant is null ? "" : $" --variant {Variant}")
        + (Sizes is null ? "" : $" --nodes {string.Join(',', Sizes)}")
        + (FaultWords is { } faults ? $" --faults {faults}" : "");

    /// <summary>The plan of a seed.</summary>
    public SearchPlan PlanOf(long seed)
    {
        SearchPlan plan = this switch
        {
            { Faults: not null } => PlanWithoutSleepOf(seed),
            { Broken: not null } => PlanWithoutSleepOf(seed).WithMovesForKnownBug(),
            _ => PlanWithoutMovesOf(seed).WithDrawnMoves(),
        };
        return WithoutNewMembers(plan).WithVariant(Variant, drawsSize: Sizes is null);
    }

    internal SearchPlan PlanWithoutMovesOf(long seed) => PlanWithoutSleepOf(seed).WithDrawnSleep();

    /// <summary>The plan of a seed for nodes of the user, which cannot sleep.</summary>
    internal SearchPlan GuestPlanOf(long seed) => PlanWithoutSleepOf(seed).ForGuests();

    private SearchPlan WithoutNewMembers(SearchPlan plan) => Sizes is null ? plan : plan with
    {
        Faults = (plan.Faults & ~(FaultKinds.MembershipChanges | FaultKinds.Wipes | FaultKinds.BitRot)) | (Faults ?? FaultKinds.None),
    };

    private SearchPlan PlanWithoutSleepOf(long seed)
    {
        SearchPlan plan = SearchPlan.Draw(seed);
        plan = Sizes is null ? plan : (plan with { Nodes = Sizes[(int)((ulong)seed % (ulong)Sizes.Count)] }).WithFaults(plan.Faults);
        plan = Broken is null ? plan.WithDrawnDisks() : plan;
        plan = Broken is null || !Broken.Host.KeepsStateWorkOutOfTurns() ? plan.WithDrawnStateTime() : plan;

        // One in four of the seeds whose state takes time.
        plan = Broken is null && seed % 32 == 14 ? plan.WithStandby() : plan;
        return Faults is { } faults ? plan.WithFaults(faults | (DrawsFaultsToo ? plan.Faults : FaultKinds.None)) : plan;
    }
}

/// <summary>How far a search has come.</summary>
/// <param name="Runs">Runs made.</param>
/// <param name="Failures">Runs that violated something.</param>
/// <param name="Simulated">Virtual time of all runs together.</param>
/// <param name="Deliveries">Messages that arrived in all runs together.</param>
/// <param name="Elapsed">Real time since the search began.</param>
internal sealed record SwarmProgress(long Runs, long Failures, TimeSpan Simulated, long Deliveries, TimeSpan Elapsed);

/// <summary>The result of a search.</summary>
/// <param name="FirstSeed">The first seed that was tried.</param>
/// <param name="NextSeed">The first seed that was not tried; all before it were.</param>
/// <param name="Failures">The runs that violated something, by seed; without <see cref="SwarmSearchOptions.KeepsGoing"/> at most one.</param>
/// <param name="Unjudged">Runs whose history was too hard to judge: nothing is claimed of its linearizability.</param>
/// <param name="Committed">Entries that were committed in all runs together.</param>
/// <param name="Totals">Runs, virtual and real time.</param>
/// <param name="EventHash">Stands for everything that happened in all runs: the same for the same seeds, whatever ran at once.</param>
internal sealed record SwarmReport(
    long FirstSeed,
    long NextSeed,
    IReadOnlyList<SearchResult> Failures,
    long Unjudged,
    long Committed,
    SwarmProgress Totals,
    ulong EventHash)
{
    internal SearchCoverage Coverage { get; init; } = new();
}
