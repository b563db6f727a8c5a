using RaftOrleans.Simulation;

namespace RaftOrleans.Lab.Tests;

public sealed class LaterFailuresTests
{
    [Fact]
    [Tier(Tier.Gate)]
    public void A_search_of_one_run_continues_with_the_next_failures()
    {
        SwarmSearchOptions options = new() { Broken = BrokenRule.Find("quorum-too-small"), Runs = 1 };
        IEnumerable<long> all = SwarmSearch.Run(options with { FirstSeed = 4, Runs = 20, KeepsGoing = true }).Failures
            .Select(static run => run.Plan.Seed);
        IEnumerable<SearchResult> later = LaterFailures.After(3, options, static seeds => SwarmSearch.Run(seeds));

        Assert.Equal(all.Take(3), later.Take(3).Select(static run => run.Plan.Seed));
    }
}
