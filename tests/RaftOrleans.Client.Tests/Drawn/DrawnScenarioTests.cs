using System.Text.RegularExpressions;

namespace RaftOrleans.Client.Tests;

/// <summary>Features stay right where they meet.</summary>
[Tier(Tier.Gate)]
public sealed class DrawnScenarioTests
{
    [Fact]
    [Tier(Tier.Long)]
    public void Every_pair_of_keys_meets_in_a_run_that_keeps_the_rules()
    {
        string[] keys = [.. GrammarDraw.Keys];
        HashSet<(string, string)> apart = [.. keys.SelectMany(_ => keys, static (one, other) => (one, other))];
        (int timed, int hopeless) = (0, 0);
        for (int seed = 1; seed <= LongTests.Count(240, 1_000, 10_000); seed++)
        {
            DrawnRun run = DrawnRun.Of(seed);
            string[] used = [.. keys.Intersect(Regex.Matches(run.Scenario.Text, @"\w+(?=:)").Select(static key => key.Value))];
            apart.ExceptWith(used.SelectMany(_ => used, static (one, other) => (one, other)));
            (timed, hopeless) = (timed + run.TimedFaults, hopeless + run.HopelessRequests);
        }

        Assert.True(apart.Count == 0, $"{apart.Count} pairs never met: {string.Join(", ", apart.Take(40))}");
        Assert.True(timed > 100 && hopeless > 50, $"only {timed} timed faults and {hopeless} requests without a majority were checked");
    }

    [Theory]
    [InlineData(1_416)]
    [InlineData(20_064)]
    public void A_session_whose_voters_depend_on_an_election_warns(int seed) => Assert.False(new DrawnSession(seed).Repeats());

    [Fact]
    public void A_saved_session_repeats_its_members_and_faults_or_warns()
    {
        int seeds = LongTests.Count(330, 3_000, 30_000);

        Assert.InRange(Enumerable.Range(1, seeds).Count(static seed => new DrawnSession(seed).Repeats()), 0.85 * seeds, seeds);
    }
}
