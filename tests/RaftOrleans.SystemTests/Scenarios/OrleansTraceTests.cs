using RaftOrleans.Lab;
using RaftOrleans.Verification;

namespace RaftOrleans.SystemTests;

/// <summary>A trace of nodes that are grains goes together as one of simulated nodes does.</summary>
[Collection(nameof(OrleansScenarioTests))]
[Tier(Tier.Gate)]
public sealed class OrleansTraceTests(ScenarioSiloFixture silo)
{
    [Theory]
    [InlineData("leader-crash")]
    [InlineData("split-leader-in-minority")]
    [InlineData("duplicates-and-reordering")]
    public async Task The_trace_of_a_scenario_goes_together(string name)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);
        ScenarioResult result = await ScenarioRunner.RunAsync(silo.Lab, scenario, new ScenarioRunOptions { RecordsAll = true });

        Assert.Empty(TraceChecker.Check(result.Trace));
        foreach (string needed in new[] { TraceEvents.Start, TraceEvents.Timeout, TraceEvents.Leader, TraceEvents.Send, TraceEvents.Recv, TraceEvents.Commit, TraceEvents.Client })
        {
            Assert.Contains(result.Trace, step => step.Event == needed);
        }

        Assert.Equal(scenario.Group.Nodes, result.Logs.Count);
        Assert.NotEmpty(TraceStory.Of(result.Trace, result.Duration).Faults);
        Assert.Contains("<svg", new RunReport(RunEvidence.Of(result, scenario, [])).ToHtml(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Both_worlds_report_the_same_faults()
    {
        Scenario scenario = ScenarioFile.Parse(
            """
            steps:
              - when: { leader: agreed }
              - link: { from: n1, to: n2, drop: 0.05 }
              - clog: { from: n1, to: n3, oneWay: true }
              - disk: { node: n1, stall: 20ms, latency: 1ms }
              - disk: { node: n3, latency: 2ms }
              - clock: { node: n2, offset: 1ms }
              - slow: { node: n2, step: 1ms }
              - partition: [[n1]]
              - wait: 50ms
              - partition: [[n2]]
              - pause: n3
              - crash: n3
              - wipe: n3
              - clock: { node: n2, offset: 1ms }
              - heal: network
              - wait: 50ms
            """,
            "faults.yaml");
        ScenarioRunOptions options = new() { RecordsAll = true };

        ScenarioResult real = await ScenarioRunner.RunAsync(silo.Lab, scenario, options);

        Assert.Equal(Summary(ScenarioRunner.RunSimulated(scenario, options)), Summary(real));
        FaultBand stall = Assert.Single(Faults(real), fault => fault.What == "disk stalls");
        Assert.Equal(TimeSpan.FromMilliseconds(20), stall.To - stall.From);
        Assert.Equal(Faults(real)[0].To, Faults(real)[1].To);

        static IReadOnlyList<FaultBand> Faults(ScenarioResult run) => TraceStory.Of(run.Trace, run.Duration).Faults;

        static string[] Summary(ScenarioResult run) =>
            [.. Faults(run).Select(fault => $"{fault.Node} {fault.What}, ends early: {fault.To < run.Duration}")];
    }
}
