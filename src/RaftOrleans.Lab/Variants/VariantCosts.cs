namespace RaftOrleans.Lab;

/// <summary>One measure of a variant beside standard Raft, and the study that has measured it.</summary>
internal sealed record CostRow(string Place, string Name, RunMeasure Measure, StudySummary Study)
{
    public StudyVariant Standard => Study.Plan.Variants[0];

    public StudyVariant Changed => Study.Plan.Variants[1];

    /// <summary><c>better</c> or <c>worse</c> where the intervals are apart; otherwise empty.</summary>
    public string Difference => (Unfinished(Standard), Unfinished(Changed)) switch
    {
        (var standard, var changed) when changed != standard => changed > standard ? "worse" : "better",
        _ when !Study.Differs(Measure, StudyPlan.Simulated, StudyStatistic.Median) => "",
        _ => EstimateOf(Changed)?.Value < EstimateOf(Standard)?.Value ? "better" : "worse",
    };

    public Estimate? EstimateOf(StudyVariant one) => Study.EstimateOf(Measure, one, StudyPlan.Simulated, StudyStatistic.Median);

    /// <summary>The runs in which the group has not served in time.</summary>
    public int Unfinished(StudyVariant one) => Study.RowsOf(one, StudyPlan.Simulated).Count(static row => row.Holds != true);

    public string Cell(StudyVariant one) => Unfinished(one) is > 0 and var runs
        ? $"no service in {Plural.Of(runs, "run")}"
        : Study.Cell(Measure, one, StudyPlan.Simulated, StudyStatistic.Median);
}

/// <summary>The studies that compare a variant with standard Raft on the same seeds.</summary>
/// <param name="Regions">Where the nodes are when they are not in one place.</param>
internal sealed record VariantCosts(int Nodes, RegionMap Regions, IReadOnlyList<CostRow> Rows)
{
    public const int Runs = 20;
    public const string Setting = "1 ms within a place, 40 ms between regions, timeouts of 1 to 2 s";

    private const int Seconds = 2;

    private static readonly RegionMap UsualRegions = new("us", "us", "eu", "eu", "asia");

    /// <summary>A quorum that is a majority at one size is none at the next.</summary>
    private static readonly int[] UsualSizes = [5, 4, 3];

    private static readonly RunMeasure PerCommit = new(
        "messages_per_commit", "messages for each commit", "", "Messages between nodes for each write",
        static run => run.OpsPerS > 0 ? run.Messages / (run.OpsPerS * Seconds) : null);

    private static readonly (string Steps, (string Name, RunMeasure Measure)[] Measures)[] Loads =
    [
        (Steady(reads: 0), [("write (ms)", RunMeasure.WriteP50), ("messages for each commit", PerCommit)]),
        (Steady(reads: 1), [("read (ms)", RunMeasure.ReadP50)]),
        ($$"""
         steps: [{{Elected}}, wait: 2s, measure, crash: leader, {{Elected}}, set: { key: x, value: 1, timeout: 1m }]
         """, [("failover (ms)", RunMeasure.Election)]),
        ($$"""
         workload: { rate: 1 }
         steps: [{{Elected}}, wait: 2s, measure, wait: 15s]
         """, [("elections in 15 calm seconds", RunMeasure.Elections)]),
    ];

    private static string Elected => "{ when: { leader: agreed }, within: 1m }";

    /// <summary>The region of each node.</summary>
    public string Places => string.Join('+', QuorumProof.First(Nodes).Select(Regions.Of));

    /// <summary>What the runs have said about the variant's hooks.</summary>
    public IEnumerable<string> Hints =>
        OwnRuns.SelectMany(static run => run.Hints).Where(static hint => hint.Line == VariantHints.Line).Select(static hint => hint.Text);

    /// <summary>The first violation in the variant's runs, or null.</summary>
    public string? Violation => OwnRuns.Select(static run => run.Violation).FirstOrDefault(static words => words is not null);

    private IEnumerable<StudyRow> OwnRuns => Rows.SelectMany(static row => row.Study.RowsOf(row.Changed, StudyPlan.Simulated));

    /// <summary>A size at which the variant differs from Raft, if its quorums ever do.</summary>
    public static int ChooseSize(CheckedVariant variant, QuorumProof proof)
    {
        int[] sizes = [.. proof.Sizes ?? [.. MapsOf(variant).Select(static map => map.Names.Count), .. UsualSizes, .. proof.OwnSizes]];
        return sizes.FirstOrDefault(proof.OwnSizes.Contains, proof.Sizes?[0] ?? UsualSizes[0]);
    }

    /// <param name="progress">Gets the share of the runs that is done.</param>
    public static async Task<VariantCosts> MeasureAsync(
        CheckedVariant variant, int nodes, long seed, int cores, Action<double> progress, CancellationToken cancellation)
    {
        RegionMap regions = MapsOf(variant).FirstOrDefault(UsualRegions);
        (string Name, string Network)[] places = [("one place", "{ delay: 1ms }"), ("regions", NetworkOf(regions))];
        List<CostRow> rows = [];
        int done = 0;
        foreach (((string place, string network), (string steps, var measures)) in places.SelectMany(_ => Loads, ValueTuple.Create))
        {
            Scenario file = ScenarioFile.Parse($$"""
                group: { nodes: {{nodes}}, options: { electionTimeoutMin: 1s, electionTimeoutMax: 2s, heartbeatInterval: 100ms } }
                network: {{network}}
                {{steps}}
                """, "costs");
            Variation both = Variation.Read("group.variant", [KnownVariants.Standard, variant.Name], parameters: []);
            StudyPlan plan = new([both], values => ScenarioChanges.Apply(file, isOff: false, values), [StudyPlan.Simulated], Runs, seed);
            List<StudyRow> runs = [];
            await StudyRunner.RunAsync(plan, StudyPlan.Simulated, SimulateAsync, cores, Finished, cancellation);
            StudySummary study = new(plan, runs);
            rows.AddRange(measures.Select(one => new CostRow(place, one.Name, one.Measure, study)));

            void Finished(StudyRow run)
            {
                runs.Add(run);
                progress((double)++done / (plan.AllRuns * places.Length * Loads.Length));
            }
        }

        return new VariantCosts(nodes, regions, rows);

        static Task<ScenarioResult> SimulateAsync(StudyVariant one, long seed, CancellationToken token) =>
            Task.FromResult(ScenarioRunner.RunSimulated(one.Scenario, new() { Seed = seed }, token));
    }

    private static IEnumerable<RegionMap> MapsOf(CheckedVariant variant) =>
        variant.Parameters.Select(static one => one.Value).OfType<RegionMap>();

    /// <summary>The wait lets a leader hand over.</summary>
    private static string Steady(int reads) => $$"""
        workload: { rate: 20, reads: {{reads}} }
        steps: [{{Elected}}, wait: 1s, measure, wait: {{Seconds}}s]
        """;

    private static string NetworkOf(RegionMap regions)
    {
        string[] names = [.. regions.Names.Distinct(StringComparer.Ordinal)];
        IEnumerable<string> delays = names.SkipLast(1).Select((from, place) =>
            $"{from}: {{ {string.Join(", ", names.Skip(place + 1).Select(static to => $"{to}: 40ms"))} }}");
        string between = names.Length == 1 ? "" : $", delays: {{ {string.Join(", ", delays)} }}";
        return $"{{ delay: 1ms, regions: [{string.Join(", ", regions.Names)}]{between} }}";
    }
}
