namespace RaftOrleans.Lab;

/// <summary>What a search has covered and cost, in the same words for the console and the dashboard.</summary>
/// <param name="HasUnsafeQuorums">Whether the enumeration has found a gap, which runs without a violation do not refute.</param>
internal sealed record SearchAccount(SwarmSearchOptions Options, SwarmReport Report, bool HasUnsafeQuorums = false)
{
    /// <summary>Why runs without a violation say nothing; null if they do.</summary>
    public string? WhyNoVerdict => Report.Coverage.WhyNoVerdict(Options.Variant is not null, Options.Sizes);

    /// <summary>The result of a search without a failing run.</summary>
    public string Conclusion => (Options.Broken is { } broken ? $"'{broken.Name}' was not found" : "no property was violated") + Doubt;

    private string Doubt => (HasUnsafeQuorums, WhyNoVerdict) switch
    {
        (true, _) => " in these runs, but the quorums are unsafe",
        (_, { } why) => $", but that is no verdict, because {why}",
        _ => "",
    };

    /// <summary>The numbers of voters whose quorums a search must decide; null for all, as named faults may change the members.</summary>
    public static IReadOnlyList<int>? SizesToDecide(SwarmSearchOptions options) => options.Faults is null ? options.Sizes : null;

    /// <summary>Reads sizes such as <c>3,5</c>.</summary>
    /// <param name="name">The option or field, for the message.</param>
    /// <exception cref="LabException">A size is invalid.</exception>
    public static int[] ReadSizes(string name, string text) =>
    [
        .. text.Split(',', StringSplitOptions.TrimEntries).Select(part =>
            ValueText.Whole(part) is >= 1 and <= QuorumProof.MaxVoters and long size
                ? (int)size
                : throw new LabException(
                    LabFailure.Invalid, $"{name} is '{text}'; it must be numbers from 1 to {QuorumProof.MaxVoters}, such as 3,5"))
            .Distinct(),
    ];

    public static string Progress(SwarmProgress progress) =>
        $"{Plural.Grouped(progress.Runs, "run")}, {PerSecond(progress.Runs, progress.Elapsed):N0}/s, "
        + $"{progress.Simulated.TotalSeconds:N0} s simulated";

    /// <summary>The sums of all runs, one line for each subject.</summary>
    public static IEnumerable<string> Totals(SwarmReport report, string? variant)
    {
        (SwarmProgress totals, SearchCoverage sums) = (report.Totals, report.Coverage);
        return
        [
            $"{Plural.Grouped(totals.Runs, "run")} from seed {report.FirstSeed} in {totals.Elapsed.TotalSeconds:N1} s: "
                + $"{PerSecond(totals.Runs, totals.Elapsed):N0} runs/s, "
                + $"{totals.Simulated.TotalSeconds:N0} s simulated, {totals.Simulated / totals.Elapsed:N0} times real time, "
                + $"{PerSecond(totals.Deliveries, totals.Elapsed):N0} messages/s, {Plural.Grouped(report.Committed, "entry")} committed",
            .. Sums(variant ?? "the nodes", sums.Costs, variant is null ? null : sums.Service),
            .. Sums("standard Raft", sums.StandardCosts, sums.StandardService),
            $"event log hash {FailingRun.HashText(report.EventHash)}",
            .. report.Unjudged > 0
                ? [$"{Plural.Of(report.Unjudged, "history")} could not be checked within the limits: linearizability is unknown"]
                : (string[])[],
        ];
    }

    /// <summary>Names the subject, the sizes and the answered calls.</summary>
    /// <param name="node">The user's program, or null.</param>
    public string Searched(string? node = null)
    {
        string own = Options.Broken is null ? "standard Raft" : "the broken node";
        string subject = KnownVariants.Find(Options.Variant) is { } known ? VerdictWords.Subject(known) : node ?? own;
        return $"searched {subject} in {VerdictWords.Of(Report.Coverage, Report.Totals.Runs)}";
    }

    private static IEnumerable<string> Sums(string nodes, GroupCosts costs, GroupService? service)
    {
        if (costs.Messages == 0)
        {
            yield break;
        }

        // The messages of a user's node are opaque.
        string details = $" with {Plural.Grouped(costs.Bytes, "byte")} of data, refused {Plural.Grouped(costs.Refusals, "append")}"
            + $" and failed {Plural.Grouped(costs.FailedTransfers, "transfer")}";
        yield return $"{nodes} used {Plural.Grouped(costs.Terms, "term")} and {Plural.Grouped(costs.Messages, "message")}"
            + (costs.Bytes == 0 ? "" : details);
        if (service is { } served)
        {
            yield return $"  for that, it {VerdictWords.Of(served)}";
        }
    }

    private static double PerSecond(long count, TimeSpan elapsed) => count / Math.Max(elapsed.TotalSeconds, 1e-9);
}
