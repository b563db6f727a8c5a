namespace RaftOrleans.Lab.Tests.Studies;

public sealed class StudyRunnerTests
{
    private static readonly Scenario Crash = ScenarioFile.Parse("steps: [when: { leader: agreed }, crash: leader, wait: 1s]", "test.yaml");

    private readonly List<StudyRow> _rows = [];

    [Fact]
    public async Task An_interruption_keeps_the_rows_that_finished_after_an_unfinished_one()
    {
        using CancellationTokenSource interruption = new();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => StudyRunner.RunAsync(Plan("simulated"), "simulated", RunAsync, cores: 2, _rows.Add, interruption.Token));

        Assert.Equal([1, 3, 4], _rows.Select(static row => row.Seed));
        Assert.Equal("only 3 of 6 runs finished: 3 passed", new StudySummary(Plan("simulated"), _rows).Verdict);

        async Task<ScenarioResult> RunAsync(StudyVariant variant, long seed, CancellationToken token)
        {
            if (seed == 5)
            {
                await interruption.CancelAsync();
            }

            await Task.Delay(seed is 2 or 5 ? Timeout.Infinite : 0, token);
            return Simulate(seed);
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Runs_in_real_time_take_turns_and_every_trouble_is_counted()
    {
        StudyPlan plan = Plan("host");

        await StudyRunner.RunAsync(plan, "host", RunAsync, cores: 8, _rows.Add, CancellationToken.None);

        StudySummary summary = new(plan, _rows);
        Assert.Equal("6 runs: 2 passed, 2 stalled, 2 error", summary.Verdict);
        Assert.Equal([true, true, null, null, null, true], _rows.Select(static row => row.Holds));
        Assert.EndsWith(" in 4 of 6 runs", summary.Table().First()[1], StringComparison.Ordinal);
        Assert.Contains(
            "the medians leave out 2 runs with the result 'error'; in the first (host, seed 4), the group is gone", summary.Notes());

        async Task<ScenarioResult> RunAsync(StudyVariant variant, long seed, CancellationToken token)
        {
            Assert.Equal(seed - 1, _rows.Count);
            await Task.Yield();
            return seed switch
            {
                2 => Simulate(seed) with { StallMs = 80 },
                3 => Simulate(seed) with { Held = false, Undecided = "the machine stalled" },
                4 => throw new LabException(LabFailure.Unavailable, "the group is gone"),
                5 => Simulate(seed) with { Measures = null },
                _ => Simulate(seed),
            };
        }
    }

    [Fact]
    public void An_election_that_never_ends_is_the_longest_and_not_left_out()
    {
        StudyPlan plan = Plan("simulated");
        ScenarioResult run = Simulate(1);
        _rows.AddRange(new double?[] { 10, 20, 30, 40, null, null }.Select(time => StudyRow.Of(
            "simulated", plan.Variants[0], run with { Measures = run.Measures! with { ElectionMs = time, NoLeader = time is null } })));

        Assert.Equal(["time without a leader (ms)", "35 (10 to no end)"], new StudySummary(plan, _rows).Table().First());
    }

    private static StudyPlan Plan(string place) => new([], static _ => Crash, [place], runs: 6, firstSeed: 1);

    private static ScenarioResult Simulate(long seed) => ScenarioRunner.RunSimulated(Crash, new ScenarioRunOptions { Seed = seed });
}
