using RaftOrleans.Lab;
using RaftOrleans.Verification;

namespace RaftOrleans.SystemTests;

/// <summary>A trace of nodes that are grains goes together as one of simulated nodes does.</summary>
[Collection(nameof(OrleansScenarioTests))]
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
}
