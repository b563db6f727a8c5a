using System.Text.Json;

namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>Every scenario that is shipped shows what it says, not only with the seed it was written with.</summary>
public sealed class ShippedScenarioTests
{
    public static TheoryData<string> Names => [.. ScenarioLibrary.Shipped.Files.Select(file => Path.GetFileNameWithoutExtension(file))];

    public static TheoryData<string> SimulatedNames =>
        [.. ScenarioLibrary.Shipped.LoadAll().Where(scenario => scenario.Worlds.Contains("simulated")).Select(scenario => scenario.Name)];

    [Theory]
    [Tier(Tier.Gate)]
    [MemberData(nameof(SimulatedNames))]
    public void It_holds_with_its_own_seed_and_with_others_and_the_same_seed_gives_the_same_run(string name)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);

        ScenarioResult first = Hold(scenario, seed: null);
        ScenarioResult second = ScenarioRunner.RunSimulated(scenario);

        Assert.Matches("^[0-9a-f]{16}$", first.EventHash);
        Assert.DoesNotContain(first.Timeline, static entry => entry is { Hint: not null, Place: not "safety" });
        Assert.Equal(first.EventHash, second.EventHash);
        Assert.Equal(first.ToJson(), second.ToJson());
        Assert.Equal(first.History.Operations, second.History.Operations);
        Assert.All(Enumerable.Range(9_001, LongTests.Count(0, 1, 10)), seed => Assert.NotEqual(first.EventHash, Hold(scenario, seed).EventHash));
    }

    [Fact]
    public void Another_seed_gives_another_run()
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load("leader-crash");

        Assert.NotEqual(Hold(scenario, seed: null).EventHash, Hold(scenario, scenario.Seed + 1).EventHash);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void It_is_a_lesson(string name)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);
        string text = File.ReadAllText(scenario.Source!);

        Assert.StartsWith($"# yaml-language-server: $schema={ScenarioFile.SchemaName}\n", text.ReplaceLineEndings("\n"), StringComparison.Ordinal);
        Assert.Equal(name, scenario.Name);
        Assert.True(scenario is { Number: > 0, IsNarrated: true });
        Assert.True(scenario.Lesson.Length > 200, "the lesson is short");

        // A sentence may speak for a few steps before it.
        int silent = 0;
        foreach (ScenarioStep step in scenario.Steps.Where(static step => step.Action is not (ScenarioAction.Mark or ScenarioAction.Wait)))
        {
            silent = step.Say is null ? silent + 1 : 0;
            Assert.True(silent <= 3, $"no step says what the one in line {step.Line} shows");
        }

        Assert.Equal(0, silent);
        Assert.All(text.Split('\n'), line => Assert.True(line.Length <= 140, line));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void The_experiments_are_there() => Assert.Empty(
        Enumerable.Range(1, 52).Except(ScenarioLibrary.Shipped.LoadAll().Select(scenario => scenario.Number)));

    [Fact]
    public void Twelve_questions_begin_the_list_of_the_manual_and_each_has_a_lesson_of_at_most_six_stops()
    {
        string[] rows = [.. File.ReadLines(RepositoryFiles.Path("docs", "laboratory", "scenarios.md"))
            .SkipWhile(static line => line != "## Built-in scenarios").Where(static line => line.Contains("| `", StringComparison.Ordinal))];

        Assert.Equal(12, LearnerQuestions.All.Count);
        Assert.All(LearnerQuestions.All, (asked, place) =>
        {
            Scenario scenario = ScenarioLibrary.Shipped.Load(asked.Scenario);
            Assert.Equal($"| {scenario.Number} | `{scenario.Name}` | {asked.Question} |", rows[place]);
            Assert.Equal(Scenario.AllWorlds, scenario.Worlds);
            Assert.InRange(scenario.Steps.Concat(scenario.Expectations).Count(static step => step.Stop is not null), 3, 6);
        });
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void The_documentation_lists_every_scenario_and_every_key()
    {
        string docs = File.ReadAllText(RepositoryFiles.Path("docs", "laboratory", "scenarios.md"));
        string format = File.ReadAllText(RepositoryFiles.Path("docs", "reference", "scenario-format.md"));

        Assert.All(ScenarioLibrary.Shipped.LoadAll(), scenario => Assert.Contains($"`{scenario.Name}`", docs, StringComparison.Ordinal));
        Assert.All(
            ScenarioGrammar.ActionNames.Concat(ScenarioGrammar.FactNames).Concat(ScenarioGrammar.Root.Fields.Select(field => field.Name)),
            key => Assert.Contains($"`{key}", format, StringComparison.Ordinal));
    }

    [Fact]
    public void The_example_of_the_documentation_runs_and_holds()
    {
        string docs = File.ReadAllText(RepositoryFiles.Path("docs", "guide", "03-write-a-scenario.md")).ReplaceLineEndings("\n");
        int begin = docs.IndexOf("```yaml\n", StringComparison.Ordinal) + "```yaml\n".Length;
        string example = docs[begin..docs.IndexOf("\n```", begin, StringComparison.Ordinal)];

        ScenarioResult result = ScenarioRunner.RunSimulated(ScenarioFile.Parse(example, "crash.yaml"));

        Assert.True(result.Held, string.Join('\n', result.Expectations));
    }

    [Fact]
    public void A_result_reads_as_JSON_in_snake_case()
    {
        ScenarioResult result = ScenarioRunner.RunSimulated(ScenarioLibrary.Shipped.Load("isolated-leader-read"));

        JsonElement json = JsonElement.Parse(result.ToJson());
        Assert.Equal("isolated-leader-read", json.GetProperty("scenario").GetString());
        Assert.Equal("simulated", json.GetProperty("world").GetString());
        Assert.True(json.GetProperty("held").GetBoolean());
        Assert.Equal(result.EventHash, json.GetProperty("event_hash").GetString());
        Assert.Equal(result.Duration.TotalMilliseconds, json.GetProperty("duration_ms").GetDouble());
        Assert.Equal(2, json.GetProperty("operations").GetProperty("acknowledged_writes").GetInt32());
        JsonElement expectation = json.GetProperty("expectations")[0];
        Assert.Equal("held", expectation.GetProperty("verdict").GetString());
        Assert.Equal("step 2", expectation.GetProperty("place").GetString());
        Assert.False(json.TryGetProperty("history", out _));
        Assert.Equal(JsonValueKind.Number, json.GetProperty("timeline")[0].GetProperty("time_ms").ValueKind);
    }

    private static ScenarioResult Hold(Scenario scenario, long? seed)
    {
        ScenarioResult result = ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { Seed = seed });

        Assert.True(result.Held, $"seed {result.Seed}:\n{string.Join('\n', result.Expectations.Where(found => found.Verdict != ScenarioVerdict.Held))}");
        Assert.Equal(scenario.Steps.Count + scenario.Expectations.Count, result.Timeline.Count(static entry => entry.Place != "safety"));
        return result;
    }
}
