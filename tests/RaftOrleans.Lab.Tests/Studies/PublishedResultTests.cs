using static RaftOrleans.Lab.Tests.Studies.Measured;

namespace RaftOrleans.Lab.Tests.Studies;

/// <summary>The shipped studies that the manual compares with results of others.</summary>
public sealed class PublishedResultTests
{
    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("partial-quorum-loss", 300, 800)]
    [InlineData("partial-constrained", 10_000, 10_000)]
    [InlineData("partial-chained", 10, 12)]
    public void PreVote_and_CheckQuorum_survive_two_of_the_three_partial_partitions(string name, double least, double most) =>
        Assert.InRange(Study(ScenarioLibrary.Shipped.Load(name), runs: 3).Of("outage_ms", variant: 1).Value, least, most);

    [Fact]
    [Tier(Tier.Gate)]
    public void Votes_split_if_a_request_travels_for_longer_than_the_timers_differ()
    {
        StudySummary study = Study(
            ScenarioLibrary.Shipped.Load("election-timeout"),
            runs: 20,
            "delay/jitter=0/0,5ms/5ms",
            "electionTimeoutMax/heartbeatInterval=155ms/75ms");

        Assert.True(study.Of("election_ms", variant: 1).Value > 3 * study.Of("election_ms").Value);
    }

    [Fact]
    public void Every_shipped_study_is_within_the_limits() => Assert.All(
        ScenarioLibrary.Shipped.Studies.LoadAll(),
        static file => Assert.NotEmpty(new StudyPlan(
            file.Study!.Variations, values => ScenarioChanges.Apply(file, false, values), ["simulated"], file.Study.Runs!.Value, 1)
            .Variants));
}
