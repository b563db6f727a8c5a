using static RaftOrleans.Lab.Tests.Studies.Measured;

namespace RaftOrleans.Lab.Tests.Studies;

/// <summary>What clients experience under a fault, against arithmetic.</summary>
[Tier(Tier.Gate)]
public sealed class ClientMeasureTests
{
    private const string Near = "network: { delay: 5ms }";
    private const string Patient = "group: { options: { electionTimeoutMin: 1s, electionTimeoutMax: 2s } }";
    private const string Regions =
        "network: { delay: 1ms, regions: [us, eu, asia], delays: { us: { eu: 40ms, asia: 80ms }, eu: { asia: 110ms } } }";

    private const string Stall = "measure, wait: 4s, { disk: { node: all, stall: true }, for: 2s }, wait: 4s";

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public void A_stall_delays_every_request_that_is_due_during_it(int clients)
    {
        RunMeasures run = Once($"{Near}, workload: {{ rate: 100, reads: 0, clients: {clients}, deadline: 500ms }}", Stall);

        // The slowest 1 % were due in the first 100 ms of the stall, and those of its last 500 ms meet the deadline.
        Assert.Equal(1_900, run.WriteP99Ms!.Value, tolerance: 25);
        Assert.Equal(0.85, run.Availability!.Value, tolerance: 0.003);
        Assert.InRange(run.WriteP50Ms!.Value, 10, 11);
        Assert.Equal(100, run.OpsPerS!.Value, tolerance: 0.2);
        Assert.Equal(0, run.Failed);
    }

    [Theory]
    [InlineData("rate: 100", 0.5)]
    [InlineData("clients: 3", 0.5)]
    [InlineData("clients: 3, sessions: true", 0.5)]
    [InlineData("clients: 3, consistency: lease", 0.5)]
    public void Requests_without_a_majority_fail_and_rank_last(string workload, double failed)
    {
        RunMeasures run = Once($"{Near}, workload: {{ {workload} }}", "measure, wait: 5s, crash: followers, wait: 5s");

        Assert.Equal(failed, run.Failed!.Value, tolerance: 0.02);
        Assert.Equal(1 - failed, run.Availability!.Value, tolerance: 0.02);
        Assert.Equal(50, run.OpsPerS!.Value, tolerance: 10);
        Assert.Contains(("p99 write latency (ms)", "unanswered"), run.Texts());
        Assert.Contains(("p99 read latency (ms)", "unanswered"), run.Texts());
        Assert.Matches(
            "may be longer.*of the writes were unanswered.*of the reads were unanswered",
            string.Join(' ', MeasureSentences.Of(run, run.Elections, isByTime: false)));
    }

    [Fact]
    public void Without_a_rate_a_slow_period_weighs_by_its_time()
    {
        RunMeasures run = Once($"{Near}, workload: {{ clients: 1, reads: 0 }}", "wait: 4s, disk: { node: all, latency: 200ms }, wait: 6s");

        Assert.InRange(run.WriteP50Ms!.Value, 210, 212);
        Assert.Equal(0.4, run.Availability!.Value, tolerance: 0.02);
    }

    [Theory]
    [InlineData("timeout: 4s")]
    [InlineData("think: 2s")]
    [InlineData("rate: 1")]
    [InlineData("rate: 100, reads: 1")]
    public void The_outage_is_the_same_for_all_clients(string workload)
    {
        string head = $"{Near}, workload: {{ {workload} }}";

        RunMeasures paused = Once(head, "wait: 1s, pause: leader, wait: 6s");

        Assert.InRange(paused.OutageMs!.Value - paused.ElectionMs!.Value, 10, 35);
        Assert.InRange(Once(head, Stall).OutageMs!.Value, 1_995, 2_020);
        Assert.InRange(Once(head, "crash: follower, wait: 6s").OutageMs!.Value, 0, 12);
    }

    [Theory]
    [InlineData("us", "linearizable", 162, 162)]
    [InlineData("eu", "lease", 240, 80)]
    [InlineData("asia", "stale", 320, 2)]
    [InlineData("eu", "stale", 240, 80)]
    public void Without_the_near_follower_a_commit_crosses_the_ocean_also_after_a_heal(string region, string level, int write, int read)
    {
        string head = $"{Patient}, {Regions}, workload: {{ rate: 100, region: {region}, consistency: {level} }}";

        RunMeasures run = Once(head, "transfer: n1, measure, crash: n2, heal, wait: 3s");

        Assert.InRange(run.WriteP50Ms!.Value, write, write + 1);
        Assert.InRange(run.WriteP99Ms!.Value, write, write + 1);
        Assert.Equal(read, run.ReadP50Ms);
        Assert.InRange(run.ReadP99Ms!.Value, read, read + 2);
        Assert.Equal((1, 0, null), (run.Availability, run.Elections, run.ElectionMs));
    }

    [Theory]
    [InlineData("rate: 50, region: [us, eu, asia]")]
    [InlineData("region: asia")]
    [InlineData("clients: 3")]
    [InlineData("sessions: true")]
    public void A_healthy_group_is_available_across_an_ocean(string workload) => Assert.All(
        Study(File($"{Patient}, {Regions}, workload: {{ {workload} }}", "wait: 2s"), runs: 10).Rows,
        static row => Assert.Equal((1, 0), (row.Measures!.Availability, row.Measures.Failed)));

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void With_one_message_in_flight_a_round_trip_and_a_sync_commit_one_batch(int batch)
    {
        string options = $"group: {{ options: {{ maxInflightMessages: 1, maxEntriesPerMessage: {batch} }} }}";

        RunMeasures run = Once(
            $"{Near}, {options}, workload: {{ clients: 16, think: 0, reads: 0 }}",
            "disk: { node: all, latency: 9.5ms }, measure, wait: 4s");

        Assert.Equal(50 * batch, run.OpsPerS!.Value, tolerance: batch);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void The_followers_share_the_bandwidth_of_the_leader(int nodes)
    {
        string head = $"group: {{ nodes: {nodes} }}, network: {{ bandwidth: 80Mbit }}";

        RunMeasures run = Once($"{head}, workload: {{ clients: 8, think: 0, reads: 0, size: 20KB }}", "measure, wait: 1s");

        Assert.InRange(run.OpsPerS!.Value * (nodes - 1), 480, 504);
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData(1, 10, 0.75)]
    [InlineData(3, 300, 0.84375)]
    [InlineData(5, 300, 0.89648)]
    public void Random_failures_give_the_availability_of_the_binomial_formula(int nodes, int deadline, double majority)
    {
        // The formula knows no elections, so the deadline is as long as one. A single node needs none.
        string head = $"group: {{ nodes: {nodes} }}, workload: {{ rate: 2, reads: 0, deadline: {deadline}ms, timeout: 300ms }}";

        StudySummary study = Study(File(head, "measure, { failures: { mttf: 9s, mttr: 3s }, for: 4m }"), runs: 12);

        ValueRange mean = study.Of("availability").Interval!.Value;
        Assert.InRange(majority, mean.Low, mean.High);
        Assert.InRange(mean.High - mean.Low, 0, 0.09);
    }

    /// <summary>In some of these runs, both loops read that a node is running before either has crashed it.</summary>
    [Fact]
    public void Random_failures_leave_a_node_that_another_step_has_just_crashed()
    {
        Scenario file = ScenarioFile.Parse(
            "{ exact: true, steps: [{ repeat: 2, failures: { mttf: 20ms, mttr: 1s } }, wait: 100ms] }", "test.yaml");

        Assert.All(Enumerable.Range(1, 30), seed => Assert.True(ScenarioRunner.RunSimulated(file, new() { Seed = seed }).Held));
    }

    [Fact]
    public void Random_failures_end_with_running_nodes_and_lose_no_write_beside_another_fault() => Assert.InRange(
        Once(
            "workload: { rate: 20, keys: 50 }, expect: [process: { of: all, is: running }, writes: kept, history: linearizable]",
            "failures: { mttf: 2s, mttr: 500ms }, { link: { from: all, to: all, drop: 10% }, for: 20s }").Elections,
        4,
        40);

    [Theory]
    [InlineData("via: nearest", "crash: n3", 82)]
    [InlineData("consistency: stale", "pause: n2", 80)]
    public void A_read_goes_to_the_nearest_node_that_answers(string workload, string fault, int read)
    {
        RunMeasures run =
            Once($"{Patient}, {Regions}, workload: {{ rate: 50, region: eu, {workload} }}", $"transfer: n1, measure, {fault}, wait: 8s");

        Assert.Equal((read, 0), (run.ReadP50Ms, run.Failed));
    }

    [Theory]
    [InlineData("leader", 100, 400)]
    [InlineData("all", 2_980, 3_000)]
    public void A_process_that_is_too_slow_to_take_requests_is_an_outage(string nodes, int least, int most) => Assert.InRange(
        Once($"{Near}, workload: {{ rate: 2 }}", $"measure, slow: {{ node: {nodes}, step: 10s }}, wait: 3s").OutageMs!.Value, least, most);

    [Fact]
    public void A_follower_that_catches_up_leaves_the_other_its_share_of_the_bandwidth()
    {
        RunMeasures run = Once(
            "network: { delay: 5ms, bandwidth: 20Mbit }, workload: { rate: 50, reads: 0, size: 10KB }",
            "{ crash: follower, for: 4s }, measure, wait: 4s");

        // 10 KB take 8 ms at half the bandwidth.
        Assert.InRange(run.WriteP99Ms!.Value, 18, 20);
        Assert.Equal(0, run.Elections);
    }

    [Fact]
    public void Neither_a_backlog_of_the_set_up_nor_the_time_after_the_last_step_counts()
    {
        const string head = $"{Near}, workload: {{ rate: 100 }}";

        Assert.Equal(100, Once(head, "{ crash: all, for: 3s }, when: { leader: agreed }, measure, wait: 1s").OpsPerS);
        Assert.False(Once(head, "measure, disk: { node: all, stall: true }, wait: 1s").NoLeader);
    }

    [Fact]
    public void Clients_that_never_connect_have_failed_all_the_time()
    {
        Scenario file = ScenarioFile.Parse("{ workload: { rate: 10 }, network: { loss: 1 }, steps: [wait: 3s] }", "test.yaml");

        RunMeasures run = ScenarioRunner.RunSimulated(file).Measures!;

        Assert.Equal((0, 1, 0, 3_000), (run.Availability, run.Failed, run.OpsPerS, run.OutageMs));
    }

    [Fact]
    public void Nothing_before_the_measurement_counts()
    {
        RunMeasures run = Once("group: { options: { compareInterval: 0 } }", "{ crash: leader, for: 1s }, wait: 1s, measure, wait: 5s");

        Assert.Equal((null, 0, 400), (run.ElectionMs, run.Elections, run.Messages));
    }

    [Theory]
    [InlineData("crash: leader")]
    [InlineData("wait: 1s, crash: leader")]
    [InlineData("set: { key: x, value: 1 }, measure, wait: 1s, isolate: leader")]
    public void A_fault_meets_the_heartbeat_half_way_on_average(string steps)
    {
        const string head = "study: { show: [mean] }, "
            + "group: { nodes: 5, options: { electionTimeoutMin: 1s, electionTimeoutMax: 2s, heartbeatInterval: 500ms } }";

        StudySummary study = Study(File(head, $"{steps}, wait: 4s"), runs: 100);

        // The earliest of four timers, less half a heartbeat, and two round trips.
        Assert.Equal(1_200 - 250 + 5, study.Of("election_ms").Value, tolerance: 60);
    }
}
