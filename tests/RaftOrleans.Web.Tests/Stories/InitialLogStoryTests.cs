using RaftOrleans.Lab;
using RaftOrleans.Verification;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>A run that begins with logs is judged and told with them.</summary>
public sealed class InitialLogStoryTests
{
    private const string Head = """
        group:
          preset: paper
          options: { electionTimeoutMin: 30m, electionTimeoutMax: 1h }
          logs: { n1: [1, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3], n2: [1, 2, 2], n3: [1] }
        steps:
          - campaign: n1
          - expect: { logs: equal }

        """;

    [Fact]
    public void A_read_of_an_initial_entry_is_linearizable_and_is_told_with_its_key()
    {
        (_, ScenarioResult result) = Run("expect: [value: { key: entry2, is: term 3 }, history: linearizable]");

        Assert.True(result.Held);
        Assert.Equal(LinearizabilityVerdict.Linearizable, LinearizabilityChecker.Check(result.History).Verdict);
        Assert.Contains(result.Timeline, static entry => entry.Found == "a read of 'entry2' on the leader returns \"term 3\"");
    }

    [Fact]
    public void The_last_picture_shows_the_entry_that_the_last_check_is_about()
    {
        (Scenario scenario, ScenarioResult result) = Run("  - expect: { copies: { entry: \"2\", term: 2, exactly: 0 } }");

        IReadOnlyList<string> rows = Assert.Single(result.Timeline.Select(static entry => entry.Telling?.Logs), static logs => logs is not null)!;
        Assert.Matches("^ *index +1 +2 +3 ", rows[0]);
        Assert.Equal("... to entry 21 on n1, n2 and n3", rows[^1]);
        Assert.Contains(Lesson.Of(scenario, result).Moments, static moment => moment.Entry == 2);
    }

    [Fact]
    public void A_winner_is_told_with_the_votes_that_it_has_counted()
    {
        (Scenario scenario, ScenarioResult result) = Run("");

        string answer = Lesson.Of(scenario, result).Moments.Select(static moment => moment.Answer).First(static text => text is not null)!;

        Assert.Equal("n1 wins term 4 with the votes of n1, n2 and n3. It leads as soon as it has counted 2 of them.", answer);
    }

    private static (Scenario Scenario, ScenarioResult Result) Run(string rest)
    {
        Scenario scenario = ScenarioFile.Parse(Head + rest, "own.yaml");
        return (scenario, ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { RecordsAll = true, Narrate = static _ => { } }));
    }
}
