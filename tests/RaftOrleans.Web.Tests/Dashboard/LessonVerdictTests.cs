using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>A lesson tells the steps that have run, and their verdict.</summary>
[Tier(Tier.Gate)]
public sealed class LessonVerdictTests
{
    private const string Write = "{ set: { key: x, value: 1 }, say: The write is committed. }";

    [Theory]
    [InlineData("crash: n1, crash: n1")]
    [InlineData("{ when: { leader: none }, within: 100ms }")]
    public void A_run_that_stops_ends_there_and_says_what_never_ran(string steps)
    {
        (Lesson lesson, ScenarioResult result) = Make($"steps: [when: {{ leader: agreed }}, {steps}, {Write}, wait: 1s]");

        Assert.Equal(result.Timeline.First(static entry => entry.Verdict == ScenarioVerdict.Broken).Done, lesson.Moments[^1].Point);
        Assert.False(lesson.Moments[^1].Verdict!.Holds);
        Assert.EndsWith("so 2 later steps never ran.", lesson.Moments[^1].Verdict!.Words, StringComparison.Ordinal);
        Assert.DoesNotContain("The write is committed.", WordsOf(lesson));
    }

    [Theory]
    [InlineData("steps: [when: { leader: agreed }, { crash: n2, for: 1s }, " + Write + "]", "n2 restarts")]
    [InlineData("{ byHand: true, steps: [deliver: { from: n1, to: n2 }, fire: n1, deliver: { from: n1, to: n2 }] }", "was skipped")]
    public void The_end_of_a_fault_and_a_skipped_step_are_told(string text, string words) =>
        Assert.Contains(WordsOf(Make(text).Lesson), told => told.Contains(words, StringComparison.Ordinal));

    [Fact]
    public void A_lesson_opens_before_the_crash_that_follows_the_first_election_at_once()
    {
        (Lesson lesson, ScenarioResult result) = Make("steps: [when: { leader: agreed }, crash: leader, when: { leader: agreed }]");

        Assert.True(lesson.Moments[lesson.Start].Point.IsBefore(result.Timeline[1].Done!.Value));
        Assert.True(lesson.Moments[^1].Verdict!.Holds);
    }

    [Fact]
    public async Task The_lesson_of_a_scenario_without_its_safeguard_is_the_failing_run()
    {
        Dictionary<string, string?> link = LessonAddress.Of("figure-8", isOff: true).ToDictionary();

        await using OpenedWorld world = await new RunOpener(new(), new()).OpenAsync(RunAddress.From(link.GetValueOrDefault));

        Assert.False(world.Lesson!.Moments[^1].Verdict!.Holds);
    }

    private static string[] WordsOf(Lesson lesson) =>
        [.. lesson.Moments.SelectMany(static moment => moment.Lines.Select(static line => line.Words).Concat(moment.Sayings))];

    private static (Lesson Lesson, ScenarioResult Result) Make(string text)
    {
        Scenario scenario = ScenarioFile.Parse(text, "mine.yaml");
        ScenarioResult result = ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { RecordsAll = true });
        return (Lesson.Of(scenario, result), result);
    }
}
