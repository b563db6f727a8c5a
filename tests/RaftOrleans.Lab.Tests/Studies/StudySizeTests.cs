using static RaftOrleans.Lab.Tests.Studies.Measured;

namespace RaftOrleans.Lab.Tests.Studies;

/// <summary>The lists, times and sizes that a study takes.</summary>
public sealed class StudySizeTests
{
    [Theory]
    [InlineData("delay=2,5ms", "2ms 5ms")]
    [InlineData("delay=0,1s", "0s 1s")]
    [InlineData("delay=100,500,1s", "100ms 500ms 1s")]
    [InlineData("size=100,4KB,64KB", "100 4000 64000")]
    [InlineData("size=1KB,10", "1000 10")]
    [InlineData("reads=0.5,90%", "0.5 0.9")]
    [InlineData("loss=0,1,5,10%", "0 0.01 0.05 0.1")]
    [InlineData("timeout=100,500ms,1,2s", "100ms 500ms 1s 2s")]
    [InlineData("bandwidth=10,100Mbit", "10Mbit 100Mbit")]
    [InlineData("p=0.5,1s", "0.5s 1s")]
    [InlineData("p=1,2nd,n3", "1 2nd n3")]
    [InlineData("snapshotEntries=2, 500", "2 500")]
    [InlineData("snapshotEntries=100,200,500", "100 200 500")]
    [InlineData("keys=10,100", "10 100")]
    [InlineData("maxEntriesPerMessage=1,100", "1 100")]
    public void A_list_is_read_as_it_is_meant(string list, string values) =>
        Assert.Equal(values.Split(' '), Variation.Parse(list, ["p"])!.Levels.Select(static level => level[0].Text));

    [Theory]
    [InlineData("size=1,4,16KB", "1KB,4KB,16KB")]
    [InlineData("size=100,10,1KB", "100KB,10KB,1KB")]
    [InlineData("delay=0.5,1s", "0.5s,1s")]
    [InlineData("bandwidth=10,100,1Gbit", "1Gbit")]
    [InlineData("delay=2,1s", "2s,1s")]
    [InlineData("loss=0,1,5%", "0,1%,5%")]
    [InlineData("delay/nodes=1/3,2s/5", "1s,2s")]
    [InlineData("snapshotEntries=10,000", "write ten thousand as 10000")]
    [InlineData("rate=1,000,10,000", "write ten thousand as 10000")]
    public void A_list_with_two_readings_is_refused(string list, string advice) =>
        Assert.EndsWith(advice, Assert.Throws<LabException>(() => Variation.Parse(list, [])).Message, StringComparison.Ordinal);

    [Fact]
    [Tier(Tier.Gate)]
    public void Mean_times_of_days_give_the_share_of_time_in_which_a_node_is_up()
    {
        Scenario file = File(
            "group: { nodes: 1 }, workload: { rate: 5, timeout: 100ms }", "measure, { failures: { mttf: 3d, mttr: 24h }, for: 4s }");

        Assert.Equal(0.75, Study(file, runs: 200).Of("availability").Value, tolerance: 0.08);
    }

    [Theory]
    [InlineData("clients: 64, think: 1ms", "10m")]
    [InlineData("clients: 512, think: 0", "1m")]
    [InlineData("clients: 8, size: 100KB", "1m")]
    public void Clients_without_a_rate_have_the_same_limit(string workload, string time) => Assert.Contains(
        "the maximum for a run",
        Assert.Throws<ScenarioFormatException>(() => File($"workload: {{ {workload} }}", $"wait: {time}")).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("workload: { clients: 64, think: 1ms }, network: { delay: 50ms }", "wait: 10m")]
    [InlineData("workload: { clients: 4, think: 0, size: 100KB }, network: { bandwidth: 10Mbit }", "wait: 1m")]
    [InlineData("workload: { clients: 512, think: 0 }", "slow: { node: all, step: 1ms }, wait: 1m")]
    [InlineData("workload: { rate: 100000 }", "wait: 10s")]
    [InlineData("workload: { rate: 1 }", "{ failures: { mttf: 1d, mttr: 1h }, for: 1d }")]
    public void Slow_clients_and_the_largest_runs_fit_a_small_heap(string head, string steps) =>
        new RunSize(File(head, steps)).CheckMemory(recordsAll: false, heapBytes: 768 << 20);

    [Theory]
    [InlineData("rate: 100000", "crash: followers, wait: 6s", false)]
    [InlineData("rate: 200, size: 200KB, keys: 1000", "wait: 6s", false)]
    [InlineData("rate: 1000", "wait: 10m", true)]
    public void A_run_is_refused_only_where_it_does_not_fit(string workload, string steps, bool isTraced)
    {
        RunSize size = new(File($"workload: {{ {workload} }}", steps));

        size.CheckMemory(isTraced, heapBytes: 16L << 30);
        Assert.Throws<LabException>(() => size.CheckMemory(isTraced, heapBytes: 768 << 20));
    }

    [Theory]
    [InlineData("rate: 200", 32, 200)]
    [InlineData("rate: 400, size: 100KB", 1, 1)]
    public void Only_large_runs_take_turns(string workload, int least, int most) => Assert.InRange(
        new StudyPlan([], _ => File($"workload: {{ {workload} }}", "wait: 5s"), [StudyPlan.Simulated], 30, 1).MaxAtOnce, least, most);

    [Fact]
    [Tier(Tier.Gate)]
    public void A_history_has_no_padding_and_is_still_checked()
    {
        ScenarioResult run = ScenarioRunner.RunSimulated(File(
            "workload: { rate: 100, size: 10KB }, expect: [history: linearizable, writes: kept]", "wait: 1s, crash: leader, wait: 1s"));

        Assert.True(run.Held);
        Assert.Equal(5, run.History.Operations.Max(static one => (one.Value ?? one.Output)?.Length));
    }

    [Fact]
    public void Variants_that_fail_in_different_ways_each_give_their_reason()
    {
        Scenario file = File("parameters: { n: n1 }", "transfer: n3, pause: $n,\n resume: n1,\n resume: n2");

        Assert.Equal(2, Study(file, runs: 2, "n=n1,n2").Notes().Count(static note => note.Contains("'broken'", StringComparison.Ordinal)));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void The_table_has_the_measures_that_differ_and_a_few_lines_the_rest()
    {
        StudySummary study = Study(File("workload: { rate: 50 }", "measure, wait: 1s"), runs: 6, "delay=5ms,20ms");

        Assert.Equal("write_p50_ms", study.Headline!.Name);
        Assert.DoesNotContain(study.Table(), static row => row[0] == "availability");
        Assert.Contains("availability 1; number of elections 0", study.Rest().ElementAt(1), StringComparison.Ordinal);
    }
}
