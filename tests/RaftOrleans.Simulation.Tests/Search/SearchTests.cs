using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

public sealed class SearchTests
{
    [Fact]
    [Tier(Tier.Gate)]
    public void The_real_node_breaks_no_property() => Search(LongTests.Count(150, 1_000));

    [Fact]
    [Tier(Tier.Long)]
    public void Nor_does_it_with_further_seeds() => Search(LongTests.Count(500, 5_000, 50_000));

    private static void Search(int seeds)
    {
        long committed = 0;
        long answered = 0;
        long unjudged = 0;
        Parallel.ForEach(Enumerable.Range(LongTests.Seed, seeds), seed =>
        {
            SearchResult result = SearchRun.Execute(SearchPlan.Draw(seed));
            Assert.True(result.Violations.Count == 0, $"seed {seed}: {string.Join(Environment.NewLine, result.Violations)}");
            Interlocked.Add(ref committed, result.Committed);
            Interlocked.Add(ref answered, result.History.Count(operation => operation.Outcome == OperationOutcome.Ok));
            Interlocked.Add(ref unjudged, result.IsHistoryJudged ? 0 : 1);
        });

        // A search in which nothing happens finds nothing.
        Assert.True(committed > seeds * 20, $"only {committed} entries were committed in {seeds} runs");
        Assert.True(answered > seeds * 50, $"only {answered} operations were answered in {seeds} runs");
        Assert.True(unjudged <= seeds / 100, $"{unjudged} of {seeds} histories were too hard to judge");
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(1_510_816)] // A slow leader adds a node whose disk is gone by then.
    [InlineData(1_804_071)] // Clients write more than the link to a new member carries.
    [InlineData(1_931_922)]
    [InlineData(1_978_145)]
    [InlineData(1_945_763)] // A pre-candidate learns that it is no voter any more, and its timer must not fire for ever.
    public void A_change_of_the_membership_comes_to_its_end(long seed)
    {
        SearchResult result = SearchRun.Execute(new SwarmSearchOptions().PlanWithoutMovesOf(seed));
        Assert.True(result.Violations.Count == 0, string.Join(Environment.NewLine, result.Violations));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void The_faults_really_happen()
    {
        Assert.All(
            FaultCatalog.In(FaultKinds.All).Select(fault => fault.Kind),
            kind => Assert.Contains(Enumerable.Range(1, 40), seed => SearchPlan.Draw(seed).Faults.HasFlag(kind)));
        StringWriter text = new();
        SearchPlan plan = SearchPlan.Draw(5) with
        {
            Faults = FaultKinds.All,
            Nodes = 5,
            FaultInterval = TimeSpan.FromMilliseconds(20),
            FaultTime = TimeSpan.FromSeconds(5),
        };
        SearchRun.Execute(plan, text: text);
        SearchRun.Execute(
            plan with
            {
                FaultInterval = TimeSpan.FromMilliseconds(100),
                Options = plan.Options with { SnapshotEntries = 3, SnapshotTrailing = 0 },
            },
            text: text);

        // Among all faults, a node may crash for another reason before it meets its full disk.
        SearchRun.Execute(plan with { Faults = FaultKinds.FullDisks }, text: text);
        string trace = text.ToString();
        Assert.All(
            [
                " crash\n", " start\n", " pause\n", " resume\n", " wipe\n", " partition ", " campaign |", " heal\n", " InstallSnapshot ",
                " TimeoutNow ",
            ],
            what => Assert.Contains(what, trace, StringComparison.Ordinal));
        Assert.Matches(@"n\d(\.\d+)? clock drifts by -?[1-9]", trace);
        Assert.Matches(@"n\d(\.\d+)? disk stalls for", trace);
        Assert.Matches(@"n\d(\.\d+)? disk takes ([2-9]|\d\d) times", trace);
        Assert.Matches(@"n\d link to n\d cut\n", trace);
        Assert.Matches(@"n\d link to n\d restored\n", trace);
        Assert.Matches(@"n\d(\.\d+)? does not run: its disk failed a write", trace);
        Assert.Matches(@"n\d(\.\d+)? does not run: its disk is full", trace);
        Assert.Matches(@"n\d(\.\d+)? does not run: its disk is damaged", trace);
        Assert.Matches(@"n\d(\.\d+)? takes [\d.]+ ms for every input", trace);
        Assert.Contains("cuts a torn record", trace, StringComparison.Ordinal);
        Assert.Matches(@"partition (Halves|Minority|Ring|Bridge|Isolated|Partial) around", trace);
        Assert.Matches(@"n\d link to n\d clogged\n", trace);
        Assert.Matches(@"n\d link to n\d released\n", trace);
        Assert.Matches(@"n\d link to n\d .* HeavyTail\n", trace);
        foreach (string disturbance in new[] { "drop", "duplicate", "reorder", "jitter" })
        {
            Assert.Matches($@"n\d link to n\d .*{disturbance} (0\.|[1-9])", trace);
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void Every_plan_is_one_that_nodes_accept() =>
        Assert.DoesNotContain(
            Enumerable.Range(1, LongTests.Count(100_000, 1_000_000)), seed => SearchPlan.Draw(seed).Options.Validate().Count > 0);

    /// <summary>
    /// The seeds were found by the search; the test keeps them, so that a change which makes the search blind is noticed.
    /// </summary>
    [Theory]
    [Tier(Tier.Gate)]
    [MemberData(nameof(Kills))]
    public void Every_broken_rule_is_found(int number, long seed)
    {
        BrokenRule rule = BrokenRule.Find($"{number}")!;
        SearchPlan plan = new SwarmSearchOptions { Broken = rule }.PlanOf(seed);
        SearchResult broken = SearchRun.Execute(plan, rule);
        Assert.True(broken.Violations.Count > 0, $"the search does not find '{rule.Broken}' with seed {seed}");
        Assert.Contains(broken.Violations[0].Property, rule.Oracles);
        Assert.Empty(SearchRun.Execute(plan).Violations);
    }

    public static TheoryData<int, long> Kills => new()
    {
        { 1, 10_006_039 },
        { 2, 10_000_073 },
        { 3, 10_000_041 },
        { 4, 10_000_001 },
        { 5, 10_000_003 },
        { 6, 10_000_098 },
        { 7, 10_000_367 },
        { 8, 10_000_003 },
        { 9, 10_000_010 },
        { 10, 10_000_012 },
        { 11, 10_000_002 },
        { 12, 10_000_001 },
        { 13, 10_000_006 },
        { 14, 10_000_020 },
        { 15, 10_000_004 },
        { 16, 10_000_004 },
        { 17, 10_000_004 },
        { 18, 10_000_052 },
        { 19, 10_000_048 },
        { 20, 10_000_084 },
        { 21, 10_001_603 },
        { 22, 10_000_045 },
        { 23, 10_000_022 },
        { 24, 10_000_010 },
        { 25, 10_000_005 },
        { 26, 10_000_353 },
        { 27, 10_000_001 },
        { 28, 10_012_986 },
        { 29, 10_000_004 },
        { 30, 10_000_002 },
        { 31, 10_000_062 },
        { 32, 10_000_022 },
        { 33, 10_000_035 },
        { 34, 10_000_015 },
        { 35, 10_000_214 },
        { 36, 10_000_141 },
        { 37, 10_000_003 },
        { 38, 10_000_006 },
        { 39, 10_000_001 },
        { 40, 10_000_002 },
        { 41, 10_000_046 },
        { 42, 10_000_041 },
        { 43, 10_000_001 },
        { 44, 10_000_006 },
        { 45, 10_000_026 },
        { 46, 10_000_227 },
    };

    [Fact]
    [Tier(Tier.Gate)]
    public void The_search_finds_a_healed_group_that_elects_and_agrees_but_serves_no_client()
    {
        SearchPlan plan = SearchPlan.Draw(1) with { Nodes = 3, Faults = FaultKinds.None, LeaseReads = 0 };
        Assert.Empty(SearchRun.Execute(plan).Violations);
        Violation violation = Assert.Single(SearchRun.Execute(plan, new ReadsNeverConfirmed()).Violations);
        Assert.Equal(SafetyProperty.Liveness, violation.Property);
        Assert.Contains("a read and a write", violation.Conflict, StringComparison.Ordinal);
    }

    [Fact]
    public void A_fault_that_is_left_out_changes_no_other()
    {
        SearchPlan plan = SearchPlan.Draw(7) with { Faults = FaultKinds.All };
        IReadOnlyList<PlannedFault> all = plan.DrawSchedule();
        Assert.Equal(all.OrderBy(fault => fault.At), all);
        SearchPlan without = plan with { Faults = FaultKinds.All & ~FaultKinds.Loss };
        Assert.Equal(all.Where(fault => fault.Kind != FaultKinds.Loss), without.DrawSchedule());
        SearchResult given = SearchRun.Execute(plan with { Schedule = all });
        Assert.Equal(SearchRun.Execute(plan).EventHash, given.EventHash);
        Assert.NotEqual(given.EventHash, SearchRun.Execute(plan with { Schedule = [.. all.Skip(1)] }).EventHash);
    }

    [Fact]
    public void A_node_whose_code_fails_is_a_violation_and_its_process_ends()
    {
        SearchResult result = SearchRun.Execute(SearchPlan.Draw(1), new Fails());
        Violation violation = result.Violations[0];
        Assert.Equal(SafetyProperty.NodeIntegrity, violation.Property);
        Assert.Contains("no such thing", violation.Conflict, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_broken_rule_has_a_kill() =>
        Assert.Equal(BrokenRule.All.Select(rule => rule.Number), Kills.Select(row => (int)((object[])row)[0]));

    private sealed class Fails : SafetyRules
    {
        public override bool MayCommit(long entryTerm, long currentTerm) => throw new InvalidOperationException("no such thing");
    }

    private sealed class ReadsNeverConfirmed : SafetyRules
    {
        public override bool IsReadConfirmed(long readRound, long confirmedRound) => false;

        internal override bool IsTermConfirmed(int witnesses, int voters) => false;
    }
}
