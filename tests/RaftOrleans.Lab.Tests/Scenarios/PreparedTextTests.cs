namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>A run shows an author's sentence only where it is true.</summary>
public sealed class PreparedTextTests
{
    private const string Story = """
        group: { options: { electionTimeoutMin: 30m, electionTimeoutMax: 1h } }
        off: { options: { preVote: false } }
        steps:
          - { campaign: { node: n1, forced: true }, say: first }
          - { expect: { leader: n1 }, stop: who, ask: who?, say: second }
          - { expect: { term: { exactly: TERM } }, within: 0s, say: third }
          - { crash: n3, as: C, say: fourth }
          - { expect: { process: { of: C, is: crashed } }, say: fifth }
          - { expect: { leader: n1 }, stop: still, ask: still?, say: sixth }
        """;

    private static Scenario AsWritten => ScenarioFile.Parse(Story.Replace("TERM", "1", StringComparison.Ordinal), "test.yaml");

    [Fact]
    public void An_unchanged_run_shows_all_text() =>
        Assert.Equal(["first", "who?", "second", "third", "fourth", "fifth", "still?", "sixth"], TextOf(AsWritten));

    [Fact]
    public void After_a_broken_expectation_only_text_with_a_fact_of_its_own_remains() => Assert.Equal(
        ["first", "who?", "second", "fifth"],
        TextOf(ScenarioFile.Parse(Story.Replace("TERM", "7", StringComparison.Ordinal), "test.yaml")));

    [Theory]
    [InlineData("off", "preVote=false")]
    [InlineData("off in the dashboard", "preVote=false")]
    [InlineData("set", "nodes=4")]
    [InlineData("break", "the planted bug 'always-truncate'")]
    public void A_changed_run_names_its_change_and_shows_no_text(string way, string change)
    {
        Scenario file = AsWritten;
        Scenario changed = way switch
        {
            "off" => ScenarioChanges.Apply(file, isOff: true, []),
            "set" => ScenarioChanges.Apply(file, isOff: false, ScenarioChanges.Read(file, ["nodes=4"])),
            "break" => ScenarioFile.WithBrokenRule(file, "10"),
            _ => ScenarioChanges.Apply(file, isOff: true, []),
        };

        Assert.Equal($"This run differs from its file: {change}.", changed.Introduction);
        Assert.Empty(TextOf(changed));
    }

    [Fact]
    public void A_stop_of_a_changed_run_asks_nothing()
    {
        List<string?> asked = [];
        ScenarioRunOptions options = new() { AtStop = (stop, _) => Task.FromResult(Note(stop)) };

        ScenarioRunner.RunSimulated(AsWritten, options);
        ScenarioRunner.RunSimulated(ScenarioChanges.Apply(AsWritten, isOff: true, []), options);

        Assert.Equal(["who?", "still?", null, null], asked);

        bool Note(ScenarioStop stop)
        {
            asked.Add(stop.Question);
            return true;
        }
    }

    [Theory]
    [InlineData("{ term: { exactly: 1 } }", "One term.")]
    [InlineData("{ term: { exactly: 2 } }", "The term of n1 is 1.")]
    [InlineData("[{ leader: n1 }, { leader: n2 }]", "n1 leads in term 1.")]
    public void A_false_fact_under_if_replaces_the_text_and_not_the_verdict(string facts, string shown)
    {
        Scenario scenario = ScenarioTexts.Read(
            $"- campaign: {{ node: n1, forced: true }}\n- {{ when: {{ leader: n1 }}, say: One term., if: {facts} }}");

        ScenarioResult result = ScenarioRunner.RunSimulated(scenario);

        Assert.Equal((true, shown), (result.Held, result.Timeline[1].Say));
    }

    [Fact]
    public void A_fact_under_if_needs_a_text() => Assert.Contains(
        "needs a 'say' beside it", Assert.Single(ScenarioTexts.ErrorsOf(ScenarioTexts.With("- { wait: 1s, if: { leader: any } }"))));

    [Fact]
    public void A_split_vote_is_not_called_one_election()
    {
        ScenarioResult result = ScenarioRunner.RunSimulated(ScenarioLibrary.Shipped.Load("leader-crash"), new() { Seed = 27 });

        Assert.Contains("The highest term went from 1 to 3.", result.Timeline.Select(static entry => entry.Say));
        Assert.DoesNotContain(result.Timeline, static entry => entry.Say?.Contains("One election", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void A_mark_gives_the_leader_its_own_term()
    {
        Scenario scenario = ScenarioTexts.Read("""
            - campaign: { node: n1, forced: true }
            - when: { leader: agreed }
            - isolate: n3
            - { campaign: { node: n3, forced: true }, repeat: 2 }
            - mark: here
            """);

        Assert.Contains("(n1 leads in term 1,", ScenarioRunner.RunSimulated(scenario).Timeline[^2].What, StringComparison.Ordinal);
    }

    private static string[] TextOf(Scenario scenario) =>
        [.. ScenarioRunner.RunSimulated(scenario).Timeline.SelectMany(static entry => new[] { entry.Question, entry.Say })
            .OfType<string>()];
}
