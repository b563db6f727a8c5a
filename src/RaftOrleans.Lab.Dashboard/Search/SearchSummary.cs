namespace RaftOrleans.Lab.Dashboard;

/// <summary>The result of a search in the console's words. It is only text, so that a worker can send it and a tab can keep it.</summary>
/// <param name="Lines">What was searched, and the sums.</param>
/// <param name="NextSeed">The seed from which to continue; null after a failure.</param>
internal sealed record SearchSummary(SearchVerdict Verdict, string Conclusion, string[] Lines, long? NextSeed)
{
    /// <summary>The file of the failing run, or null.</summary>
    public string? Run { get; init; }

    /// <summary>Whether the failing run is still as it was found, and has to be made smaller.</summary>
    public bool IsWhole { get; init; }

    /// <summary>The file of a scenario in which unsafe quorums do harm, or null.</summary>
    public string? Scenario { get; init; }

    /// <summary>Decides the quorums and tries the seeds, as <c>raft fuzz</c> does.</summary>
    /// <exception cref="LabException">The form is invalid, or the variant's code cannot be used.</exception>
    /// <exception cref="InvalidOperationException">The variant has failed outside a run.</exception>
    public static SearchSummary Search(SearchForm form, int cores, Action<SwarmProgress> progress, CancellationToken stop)
    {
        SwarmSearchOptions options = form.ToOptions() with { Cores = cores, IsQuiet = true };
        List<string> decided = [];
        FuzzRun fuzz = FuzzRun.Of(options, decided.Add, () => SwarmSearch.Run(options, progress, stop));
        if (fuzz.Account is { } account)
        {
            return Of(account, fuzz.Verdict, decided, stop.IsCancellationRequested);
        }

        return GapScenario.Find(fuzz.Proof!.Gap!, options.Variant!) is { } found
            ? new SearchSummary(fuzz.Verdict, decided[0], [], null) { Scenario = found.File.Write(found.Result, []) }
            : new SearchSummary(fuzz.Verdict, decided[0], [SearchTexts.NoLesson], null);
    }

    /// <summary>A search on one core that was ended from outside, so that only its progress is known.</summary>
    public static SearchSummary Interrupted(SearchForm form, SwarmProgress? progress) => new(
        SearchVerdict.None,
        SearchTexts.Stopped(form.Broken is not null),
        progress is null ? [] : [SearchAccount.Progress(progress)],
        form.Seed + (progress?.Runs - progress?.Failures ?? 0));

    private static SearchSummary Of(SearchAccount account, SearchVerdict verdict, List<string> quorums, bool isStopped)
    {
        (SwarmSearchOptions options, SwarmReport report) = (account.Options, account.Report);
        string[] totals = [.. quorums, .. SearchAccount.Totals(report, options.Variant)];
        if (report.Failures is [var failure, ..])
        {
            return new SearchSummary(verdict, SearchTexts.FoundIn(failure.Plan.Seed), totals, null)
            {
                Run = FailingRun.Of(failure, options.Broken).ToJson(),
                IsWhole = true,
            };
        }

        return new SearchSummary(
            isStopped || options.Broken is not null ? SearchVerdict.None : verdict,
            isStopped ? SearchTexts.Stopped(options.Broken is not null) : account.Conclusion,
            [.. totals, account.Searched(), .. VerdictWords.Remarks(report.Coverage)],
            report.NextSeed);
    }
}
