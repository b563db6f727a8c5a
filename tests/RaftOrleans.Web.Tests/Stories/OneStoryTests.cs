using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Lab.Dashboard;
using Xunit.Abstractions;

namespace RaftOrleans.Web.Tests;

/// <summary>Console and lesson tell what the nodes have done, also for files that no author has looked at.</summary>
[Tier(Tier.Gate)]
public sealed class OneStoryTests(ITestOutputHelper output)
{
    private const string Stale = """
        exact: true
        group: { nodes: 3, preset: paper, options: { electionTimeoutMin: 30m, electionTimeoutMax: 1h } }
        steps:
          - campaign: n1
          - when: { commit: { each: all, exactly: 1 } }
          - cut: { from: n1, to: n3, oneWay: true, messages: Entries }
          - set: { key: x, value: 1, via: n1, background: true }
          - when: { log: { of: n2, exactly: 2 } }
          - crash: n1
          - campaign: n3
          - wait: 100ms
          - { expect: { leader: none } }
        """;

    private const string Refusal = "because n3's log ends with entry 1 of term 1, while n2's log ends with entry 2 of term 1";

    /// <summary>No scenario can show these, so the search writes no file for them.</summary>
    private static readonly int[] WithoutFile = [28, 31, 43, 44, 45];

    /// <summary>What the drawn scenarios must reach, so that the comparison cannot pass for lack of cases.</summary>
    private static readonly string[] Reached =
    [
        "console replace", "console append", "console lose", "console commit", "console install", "console members", "console refuse vote",
        "console refuse entries", "console step down", "lesson replace", "lesson install", "lesson refuse vote", "lesson members",
        "lost election", "won election", "red cell", "unsynced cell",
    ];

    public static TheoryData<int> Bugs => [.. BrokenRule.All.Select(static bug => bug.Number).Except(WithoutFile)];

    [Fact]
    public Task Twenty_drawn_scenarios_are_told_as_their_nodes_have_run() => CheckDrawnAsync(20, timesReached: 1);

    [Fact]
    [Tier(Tier.Long)]
    public Task Two_hundred_drawn_scenarios_are_told_as_their_nodes_have_run() => CheckDrawnAsync(200, timesReached: 20);

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Bugs))]
    public async Task The_file_of_a_known_bug_is_told_as_its_nodes_have_run(int bug)
    {
        FailingRun run = KnownRuns.Find(BrokenRule.Find($"{bug}")!)!;
        SketchTarget target = new(run.Violation!.Property, run.Rule) { PlainOptions = PaperPreset.PlainElections };
        FoundScenario found = new ScenarioFinder(target, null, CancellationToken.None).Find(run.Plan)!;
        string text = found.File.Write(found.Result, []);
        Scenario repaired = ScenarioFile.Parse(text, "found.yaml");

        foreach (Scenario scenario in (Scenario[])[ScenarioFile.WithBrokenRule(repaired, $"{bug}"), repaired])
        {
            IReadOnlyList<string> mistakes = await new StoryCheck(scenario, []).RunAsync();
            Assert.True(mistakes.Count == 0, $"{string.Join('\n', mistakes.Distinct().Take(10))}\n{scenario.ChangeText}\n{text}");
        }

        Assert.All(found.Result.Timeline.Take(found.File.Steps.Count).Select(static step => step.Report?.Effect).OfType<string>(),
            effect => Assert.Contains($"# {effect}\n", text));
    }

    [Fact]
    public void The_lesson_of_a_lost_election_names_the_candidate_and_says_why_it_has_lost()
    {
        Scenario scenario = ScenarioFile.Parse(Stale, "stale.yaml");
        Lesson lesson = Lesson.Of(scenario, ScenarioRunner.RunSimulated(scenario, new() { RecordsAll = true }));

        int asked = lesson.PlaceOf("election")!.Value;
        LessonMoment answered = lesson.Moments.Skip(asked).First(static moment => moment.Answer is not null);
        Assert.Equal("n3 is about to start an election. Who will vote for it?", lesson.Moments[asked].Question);
        Assert.Equal("No other node votes for n3, so it does not win: it needs 2 of 3 voters. n1 does not run.", answered.Answer);
        Assert.Equal($"n2 does not vote for n3 in term 2 {Refusal}.", Assert.Single(answered.Lines).Words);
    }

    [Theory]
    [InlineData("leader: none }")]
    [InlineData("leader: n3 }, within: 0s")]
    public void The_console_says_why_an_election_was_lost_whichever_result_the_file_expects(string expected)
    {
        Scenario scenario = ScenarioFile.Parse(Stale.Replace("leader: none }", expected, StringComparison.Ordinal), "stale.yaml");
        ScenarioResult result = ScenarioRunner.RunSimulated(scenario, new() { Narrate = static _ => { } });

        Assert.Single(result.Timeline.SelectMany(entry => new RunTranscript().Of(entry)),
            line => line.Text.Contains($"n2 does not vote for n3, {Refusal}"));
    }

    private async Task CheckDrawnAsync(int count, int timesReached)
    {
        Dictionary<string, int> seen = [];
        for (int seed = 1; seed <= count; seed++)
        {
            string text = DrawnScenario.Of(seed);
            IReadOnlyList<string> mistakes = await new StoryCheck(ScenarioFile.Parse(text, "drawn.yaml"), seen).RunAsync();
            Assert.True(mistakes.Count == 0, $"seed {seed}:\n{string.Join('\n', mistakes.Distinct().Take(10))}\n{text}");
        }

        output.WriteLine(
            string.Join(", ", seen.OrderBy(static kind => kind.Key, StringComparer.Ordinal).Select(kind => $"{kind.Key} {kind.Value}")));
        Assert.All(
            Reached, kind => Assert.True(seen.GetValueOrDefault(kind) >= timesReached, $"only {seen.GetValueOrDefault(kind)} times"));
    }
}
