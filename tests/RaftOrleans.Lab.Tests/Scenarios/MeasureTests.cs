namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>The measures of a run, against arithmetic. A simulated disk takes 0.1 to 1 ms.</summary>
[Tier(Tier.Gate)]
public sealed class MeasureTests
{
    private const string Writer = "workload: { clients: 1, reads: 0 }";

    [Theory]
    [InlineData(3, 5, "wait: 0", 10)]
    [InlineData(7, 30, "wait: 0", 60)]
    [InlineData(3, 20, "heal", 40)]
    [InlineData(3, 20, "link: { from: all, to: all, delay: 10ms }", 60)]
    [InlineData(1, 20, "addNode: N, members: { add: N }", 40)]
    [InlineData(1, 20, "wait: 0", 0)]
    public void A_commit_costs_one_round_trip_and_one_sync(int nodes, int delay, string step, double roundTrip)
    {
        RunMeasures run = Measure($"{step}, wait: 3s", $"{Writer}, group: {{ nodes: {nodes} }}, network: {{ delay: {delay}ms }}");

        Assert.InRange(run.WriteP50Ms!.Value, roundTrip + 0.1, roundTrip + 1);
        Assert.Equal((null, 1, 1), (run.ElectionMs, run.Availability, run.Elections));
    }

    [Fact]
    public void Jitter_adds_half_its_range_each_way() => Assert.InRange(
        Measure("wait: 30s", $"{Writer}, group: {{ nodes: 2 }}, network: {{ delay: 10ms, jitter: 4ms }}").WriteP50Ms!.Value, 24.1, 25);

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(3)]
    [InlineData(7)]
    public void An_election_takes_the_earliest_timer_and_one_round_trip(int nodes)
    {
        const string options = "electionTimeoutMin: 1s, electionTimeoutMax: 2s, preVote: off, leaderStickiness: off, leases: off";
        string head = $"group: {{ nodes: {nodes}, options: {{ {options} }} }}, network: {{ delay: 2ms }}";

        // The followers last heard the leader up to one heartbeat of 50 ms before its crash.
        TrialSample times = TrialSample.Of(
            Enumerable.Range(1, 300).Select(seed => Measure("crash: leader, when: { leader: any }", head, seed).ElectionMs!.Value))!;

        double earliest = 1_000 + (1_000 * (1 - Math.Pow(0.5, 1.0 / (nodes - 1))));
        ValueRange median = times.Range(Statistic.P50, null, 0.99);
        Assert.InRange(earliest - 25 + 4 + 1, median.Low, median.High);
        Assert.InRange(times.Sorted[0], 954, 1_004);
    }

    [Theory]
    [InlineData("crash: L")]
    [InlineData("wipe: L")]
    [InlineData("pause: L")]
    [InlineData("isolate: L")]
    [InlineData("transfer: follower", 5)]
    [InlineData("cut: { from: others, to: L, oneWay: true }")]
    [InlineData("clog: { from: L, to: others }")]
    [InlineData("link: { from: L, to: others, drop: 100% }")]
    public void An_election_is_timed_from_the_fault(string fault, double notice = 0)
    {
        ScenarioResult result = Run($"wait: 1s, pick: {{ L: leader }}, {fault}, when: {{ leader: {{ not: L }} }}, wait: 1s", Writer);

        double seen = (result.Timeline[4].Time - result.Timeline[2].Time).TotalMilliseconds;
        Assert.InRange(result.Measures!.ElectionMs!.Value, seen - (2 * notice), seen);
        Assert.Equal((2, false), (result.Measures.Elections, result.Measures.NoLeader));
    }

    [Theory]
    [InlineData("{ isolate: leader, for: 20ms }")]
    [InlineData("{ pause: leader, for: 20ms }")]
    [InlineData("crash: follower")]
    public void A_leader_that_stays_causes_no_election(string fault)
    {
        RunMeasures run = Measure($"{fault}, wait: 1s", Writer);

        Assert.Equal((null, false, 1), (run.ElectionMs, run.NoLeader, run.Elections));
    }

    [Fact]
    public void Of_several_elections_the_longest_counts() => Assert.InRange(
        Measure("stepDown: leader, wait: 1s, { crash: all, for: 2s }, wait: 1s, crash: leader, wait: 1s", Writer).ElectionMs!.Value,
        2_150,
        2_600);

    [Fact]
    [Tier(Tier.Gate)]
    public void Half_the_time_without_a_majority_is_half_the_availability()
    {
        RunMeasures run = Measure("wait: 5s, crash: followers, wait: 5s", "workload: { clients: 3 }");

        Assert.InRange(run.OutageMs!.Value, 4_995, 5_050);
        Assert.Equal(0.5, run.Availability!.Value, tolerance: 0.01);
        Assert.Equal((null, true), (run.ElectionMs, run.NoLeader));
    }

    [Fact]
    public void The_first_election_is_no_outage()
    {
        RunMeasures run =
            Measure("wait: 1s", $"{Writer}, group: {{ options: {{ electionTimeoutMin: 600ms, electionTimeoutMax: 900ms }} }}");

        Assert.InRange(run.OutageMs!.Value, 1, 6);
        Assert.InRange(run.WriteP99Ms!.Value, run.WriteP50Ms!.Value, 6);
    }

    [Theory]
    [InlineData("0", 4_000, 0)]
    [InlineData("25%", 3_500, 60)]
    public void Each_heartbeat_is_a_message_and_an_answer_unless_it_is_lost(string loss, int messages, int scatter)
    {
        string head =
            $"network: {{ loss: {loss} }}, group: {{ options: {{ electionTimeoutMin: 1s, electionTimeoutMax: 2s, compareInterval: 0 }} }}";

        long sent = Measure("heal, wait: 51s", head).Messages - Measure("heal, wait: 1s", head).Messages;

        Assert.InRange(sent, messages - scatter, messages + scatter);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void A_report_does_not_change_the_measures()
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load("leader-crash");

        Assert.Equal(
            ScenarioRunner.RunSimulated(scenario).Measures, ScenarioRunner.RunSimulated(scenario, new() { RecordsAll = true }).Measures);
    }

    private static RunMeasures Measure(string steps, string head, long seed = 1) => Run(steps, head, seed).Measures!;

    private static ScenarioResult Run(string steps, string head, long seed = 1)
    {
        Scenario scenario = ScenarioFile.Parse($"{{ {head}, steps: [when: {{ leader: agreed }}, {steps}] }}", "test.yaml");
        ScenarioResult result = ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { Seed = seed });
        Assert.True(result.Held, result.Stopped);
        return result;
    }
}
