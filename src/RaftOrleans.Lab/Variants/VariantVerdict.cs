namespace RaftOrleans.Lab;

/// <summary>The answer to one question, and what it rests on.</summary>
/// <param name="Holds">Null without a verdict.</param>
internal sealed record VerdictAnswer(bool? Holds, IReadOnlyList<string> Lines)
{
    public string Word => Holds switch { true => "yes", false => "no", null => "no verdict" };
}

/// <summary>Whether a variant is safe, live and cheap. The parts that a failure has made needless are null.</summary>
internal sealed record VariantVerdict(CheckedVariant Variant, QuorumProof Proof)
{
    private static readonly int[] UsualSizes = [3, 5];

    /// <summary>The search up to its first failure.</summary>
    public SwarmReport? Search { get; init; }

    /// <summary>The rest of the search, for safety alone, after a group was stuck.</summary>
    public SwarmReport? SafetySearch { get; init; }

    public VariantCosts? Costs { get; init; }

    /// <summary>How many runs the search would have made without its limit of time.</summary>
    public long? WantedRuns { get; init; }

    public long Runs => Searches.Sum(static search => search.Totals.Runs);

    public SearchResult? Unsafe => Failures.FirstOrDefault(static run => !IsStuck(run));

    public SearchResult? Stuck => Failures.FirstOrDefault(IsStuck);

    public VerdictAnswer Safe => this switch
    {
        { Search: null } => new(false, [VerdictWords.Of(Proof)]),
        { Unsafe: { } run } => new(false, [VerdictWords.Of(Proof), Violates(run)]),
        { Costs.Violation: { } words } => new(false, [VerdictWords.Of(Proof), $"in a run that measures its costs, {words}"]),
        _ => new(WhyNoVerdict is null ? true : null, [VerdictWords.Of(Proof), $"no violation in {Covered}", .. Remarks]),
    };

    public VerdictAnswer Live => this switch
    {
        { Stuck: { } run } => new(false, [Violates(run)]),
        { Safe.Holds: false } => new(null, ["an unsafe variant is not searched further"]),
        _ => new(Safe.Holds, [$"no group got stuck in {Plural.Grouped(Search!.Totals.Runs, "run")}"]),
    };

    /// <summary>For some sizes, those of the variant and of standard Raft.</summary>
    public IEnumerable<(CrashesSurvived Own, CrashesSurvived Standard)> Crashes =>
        from size in (Proof.Sizes ?? UsualSizes).Union(Costs is null ? [] : [Costs.Nodes]).Order()
        where Proof.Gap is null
        select (QuorumProof.CountCrashes(Variant, size), QuorumProof.CountCrashes(null, size));

    /// <summary>Sums up the costs. They decide no verdict, because a variant may trade one for another.</summary>
    public string Cheap => Costs?.Rows.CountBy(static row => row.Difference).Where(static one => one.Key.Length > 0).ToArray() switch
    {
        null => "not measured",
        [] => "no clear difference from standard Raft",
        var some => $"{Prose.List([.. some.Select(static one => $"{one.Key} in {one.Value}")])} of {Costs.Rows.Count} measures",
    };

    public string? CostsCovered => Costs is null ? null
        : $"{Plural.Of(Costs.Nodes, "node")}, in one place and in the regions {Costs.Places}; {VariantCosts.Setting}; "
            + $"medians of {VariantCosts.Runs} runs with 95 % intervals";

    /// <summary>Null without a verdict.</summary>
    public bool? Holds => Safe.Holds & Live.Holds;

    /// <summary>Why a search without a violation says nothing; null if it does.</summary>
    public string? WhyNoVerdict => Search switch
    {
        { Failures: [{ Plan.Options.Variant: null } run, ..] } =>
            $"standard Raft itself fails with seed {run.Plan.Seed}; please report this",
        null => null,
        _ => Search.Coverage.Beside(SafetySearch?.Coverage ?? new()).WhyNoVerdict(hasVariant: true, Proof.Sizes),
    };

    public string Conclusion => $"{KnownVariants.BareName(Variant.Name)} " + this switch
    {
        { Safe.Holds: false } => "is unsafe",
        { Live.Holds: false } => "can get stuck",
        { WhyNoVerdict: { } why } => $"has no verdict, because {why}",
        _ => "holds",
    };

    public IEnumerable<SwarmReport> Searches => new[] { Search, SafetySearch }.OfType<SwarmReport>();

    private IEnumerable<SearchResult> Failures =>
        Searches.SelectMany(static search => search.Failures).Where(static run => run.Plan.Options.Variant is not null);

    private string Covered => string.Join(
        ", and in ",
        Searches.Select(static search => $"{VerdictWords.Of(search.Coverage, search.Totals.Runs)} from seed {search.FirstSeed}"));

    private IEnumerable<string> Remarks =>
    [
        .. Searches.SelectMany(static search => VerdictWords.Remarks(search.Coverage)).Union(Costs?.Hints ?? [], StringComparer.Ordinal),
        .. Searches.Sum(static search => search.Unjudged) is > 0 and var hard
            ? [$"{Plural.Of(hard, "history")} could not be checked within the limits"]
            : (string[])[],
        .. Runs < WantedRuns && !Failures.Any()
            ? [$"the time has ended the search early; --runs {WantedRuns} without --time makes all runs"]
            : (string[])[],
    ];

    /// <summary>Decides the quorums, and searches if they are safe.</summary>
    /// <exception cref="InvalidOperationException">The variant's answers are not those of quorums.</exception>
    public static VariantVerdict Find(
        CheckedVariant variant, SwarmSearchOptions search, Action<SwarmProgress>? progress, CancellationToken cancellation)
    {
        search = search with { Variant = variant.Name };
        VariantVerdict verdict = new(variant, QuorumProof.Of(variant, search.Sizes));
        if (verdict.Proof.Gap is not null)
        {
            return verdict;
        }

        SwarmReport first = Run(search);
        verdict = verdict with { Search = first, WantedRuns = search.Time is null ? null : search.Runs };
        if (verdict.Stuck is { Plan.Seed: var stuck })
        {
            SwarmSearchOptions rest = search with
            {
                FirstSeed = stuck + 1,
                Runs = search.Runs - (stuck + 1 - search.FirstSeed),
                Time = search.Time - first.Totals.Elapsed,
                Properties = [.. Enum.GetValues<SafetyProperty>().Where(static one => one != SafetyProperty.Liveness)],
            };
            verdict = verdict with { SafetySearch = rest is { Runs: <= 0 } or { Time.Ticks: <= 0 } ? null : Run(rest) };
        }

        cancellation.ThrowIfCancellationRequested();
        return verdict;

        SwarmReport Run(SwarmSearchOptions options) => SwarmSearch.Run(options, progress, cancellation);
    }

    /// <summary>Measures a variant that is safe, with the seeds and cores of its search.</summary>
    public async Task<VariantVerdict> WithCostsAsync(SwarmSearchOptions search, Action<double> progress, CancellationToken cancellation) =>
        Safe.Holds != true ? this : this with
        {
            Costs = await VariantCosts.MeasureAsync(
                Variant, VariantCosts.ChooseSize(Variant, Proof), search.FirstSeed, search.Cores, progress, cancellation),
        };

    private static bool IsStuck(SearchResult run) => run.Violations[0].Property == SafetyProperty.Liveness;

    private static string Violates(SearchResult run) =>
        $"seed {run.Plan.Seed} with {Plural.Of(run.Plan.Nodes, "node")} violates {run.Violations[0].Property}";
}
