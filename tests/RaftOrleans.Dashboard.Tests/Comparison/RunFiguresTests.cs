using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

[Tier(Tier.Gate)]
public sealed class RunFiguresTests
{
    [Fact]
    public void A_crash_of_the_leader_costs_one_more_election_and_a_pause_of_an_election_timeout()
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load("leader-crash");
        RunFigures figures = RunFigures.Of(ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { RecordsAll = true }).Trace);
        Assert.Equal((2, 2), (figures.Elections, figures.Leaders));
        Assert.InRange(figures.LongestPause!.Value, scenario.Group.Options.ElectionTimeoutMin, scenario.Group.Options.ElectionTimeoutMax * 2);
        Assert.InRange(figures.Committed, 10, figures.Messages);
    }
}
