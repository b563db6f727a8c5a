namespace RaftOrleans.Web.Dashboard;

/// <summary>The result of a search in the console's words. It is only text, so that a worker can send it and a tab can keep it.</summary>
/// <param name="Lines">What was searched, and the sums.</param>
/// <param name="NextSeed">The seed from which to continue; null after a failure.</param>
internal sealed record SearchSummary(SearchVerdict Verdict, string Conclusion, string[] Lines, long? NextSeed)
{
    /// <summary>The file of the failing run, or null.</summary>
    public string? Run { get; init; }

    /// <summary>The file of a scenario in which unsafe quorums do harm, or null.</summary>
    public string? Scenario { get; init; }

    /// <summary>Decides the quorums and tries the seeds, as <c>raft fuzz</c> does.</summary>
    /// <exception cref="LabException">The form is invalid, or the variant's code cannot be used.</exception>
    /// <exception cref="InvalidOperationException">The variant has failed outside a run.</exception>
    public static SearchSummary Search(SearchForm form, int cores, Action<SwarmProgress> progress, CancellationToken stop)
    {
        SwarmSearchOptions options = form.ToOptions() with { Cores = cores, IsQuiet = true };
        if (KnownVariants.Find(options.Variant) is not { } variant)
        {
            return Of(new SearchAccount(options, SwarmSearch.Run(options, progress, stop)), [], stop.IsCancellationRequested);
        }

        QuorumProof proof = QuorumProof.Of(variant, SearchAccount.SizesToDecide(options));
        string quorums = VerdictWords.Of(variant, proof);
        if (proof.Gap is { } gap)
        {
            FoundScenario? found = GapScenario.Find(gap, options.Variant!);
            return new SearchSummary(SearchVerdict.Violated, quorums, [], null) { Scenario = found?.File.Write(found.Result, []) };
        }

        SwarmReport report = SwarmSearch.Run(options, progress, stop);
        return (variant.LoadFailure ?? variant.Wavering?.Message) is { } unusable
            ? throw new LabException(LabFailure.Invalid, unusable)
            : Of(new SearchAccount(options, report), [quorums], stop.IsCancellationRequested);
    }

    /// <summary>A search on one core that was ended from outside, so that only its progress is known.</summary>
    public static SearchSummary Interrupted(SearchForm form, SwarmProgress? progress) => new(
        SearchVerdict.None,
        SearchTexts.Stopped(form.Broken is not null),
        progress is null ? [] : [SearchAccount.Progress(progress)],
        form.Seed + (progress?.Runs - progress?.Failures ?? 0));

    private static SearchSummary Of(SearchAccount account, string[] quorums, bool isStopped)
    {
        (SwarmSearchOptions options, SwarmReport report) = (account.Options, account.Report);
        string[] totals = [.. quorums, .. SearchAccount.Totals(report, options.Variant)];
        if (report.Failures is [var failure, ..])
        {
            return new SearchSummary(SearchVerdict.Violated, SearchTexts.FoundIn(failure.Plan.Seed), totals, null)
            {
                Run = FailingRun.Of(failure, options.Broken).ToJson(),
            };
        }

        bool holds = !isStopped && options.Broken is null && account.WhyNoVerdict is null;
        return new SearchSummary(
            holds ? SearchVerdict.Holds : SearchVerdict.None,
            isStopped ? SearchTexts.Stopped(options.Broken is not null) : account.Conclusion,
            [.. totals, account.Searched(), .. VerdictWords.Remarks(report.Coverage)],
            report.NextSeed);
    }
}

internal enum SearchVerdict
{
    /// <summary>The search was stopped, has covered too little, or has missed its bug.</summary>
    None,

    Holds,

    Violated,
}
