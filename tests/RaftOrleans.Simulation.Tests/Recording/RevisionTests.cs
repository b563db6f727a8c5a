using System.Text.Json.Nodes;
using RaftOrleans.Simulation;

namespace RaftOrleans.Lab.Tests;

/// <summary>A saved run repeats with the behaviour of the nodes that it was saved with.</summary>
public class RevisionTests
{
    [Fact]
    public void A_run_repeats_whether_this_version_saved_it_or_one_that_names_no_revision()
    {
        (FailingRun earlier, FailingRun current) = Enumerable.Range(1, 50)
            .Select(static seed => (Earlier: Run(seed, revision: 0), Current: Run(seed, revision: 1)))
            .First(static runs => runs.Earlier.EventHash != runs.Current.EventHash);

        JsonNode file = JsonNode.Parse(earlier.ToJson())!;
        Assert.True(file["Plan"]!["World"]!.AsObject().Remove("Revision"));
        Assert.Equal(earlier.EventHash, FailingRun.HashText(FailingRun.Parse(file.ToJsonString()).Repeat().EventHash));
        Assert.Equal(current.EventHash, FailingRun.HashText(FailingRun.Parse(current.ToJson()).Repeat().EventHash));
        Assert.Equal(1, RunRecording.Parse(RunRecording.Of(current).ToJson()).World.Revision);
    }

    private static FailingRun Run(long seed, int revision)
    {
        SearchPlan plan = SearchPlan.Draw(seed) with { Nodes = 3, Sessions = 1, SessionTimeout = TimeSpan.FromMilliseconds(200) };
        return FailingRun.Of(SearchRun.Execute(plan with { World = plan.World with { Revision = revision } }), null);
    }
}
