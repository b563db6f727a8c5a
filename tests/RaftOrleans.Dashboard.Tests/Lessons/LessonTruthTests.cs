using RaftOrleans.Lab;
using RaftOrleans.Verification;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>
/// Every sentence of a lesson is compared with the events that it speaks of. A sentence of a kind that has no rule here fails, too, so a new
/// kind needs one.
/// </summary>
[Tier(Tier.Gate)]
public sealed class LessonTruthTests
{
    private const long OtherSeed = 9_001;

    public static TheoryData<string> Names =>
        [.. ScenarioLibrary.Shipped.LoadAll().Where(static scenario => scenario.Worlds.Contains("simulated")).Select(static scenario => scenario.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Every_sentence_about_nodes_is_true_and_every_stop_asks_before_it_answers(string name)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);
        foreach (long seed in new[] { scenario.Seed, OtherSeed }.Take(LongTests.Count(1, 1, 2)))
        {
            ScenarioResult result = ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { Seed = seed, RecordsAll = true });
            Lesson lesson = Lesson.Of(scenario, result);
            Assert.All(Told(lesson, result), line => Assert.True(LessonRules.IsTrue(line.Words, line.Facts), $"seed {seed}, step {line.Place}: {line.Words}"));
            if (seed == scenario.Seed)
            {
                CheckStops(scenario, result, lesson);
            }
        }
    }

    /// <summary>Heartbeats, repeated answers and elections that the author orders are no steps of their own.</summary>
    [Theory]
    [InlineData("figure-8", 30)]
    [InlineData("leader-crash", 22)]
    [InlineData("flapping-link", 36)]
    public void A_lecture_can_walk_through_a_lesson(string name, int most)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);
        Lesson lesson = Lesson.Of(scenario, ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { RecordsAll = true }));
        Assert.InRange(lesson.Moments.Count - lesson.Start, 15, most);
    }

    private static void CheckStops(Scenario scenario, ScenarioResult result, Lesson lesson)
    {
        Assert.InRange(lesson.Stops.Count, 3, 6);
        Assert.Equal(lesson.Stops.Count, lesson.Stops.DistinctBy(static stop => stop.Name).Count());
        Assert.All(lesson.Stops, stop =>
        {
            Assert.EndsWith("?", lesson.Moments[stop.Place].Question, StringComparison.Ordinal);
            Assert.Empty(lesson.Moments[stop.Place].Lines);
            Assert.True(stop.Place > lesson.Start || lesson.Start == 0);
            Assert.Equal(stop.Place, lesson.PlaceOf(stop.Name));
        });
        if (scenario.Steps[0].When is ScenarioFact.Leader)
        {
            Assert.Contains(result.Trace.Take(lesson.Moments[lesson.Start].StepCount), static step => step.Event == TraceEvents.Leader);
        }

        // One state for each step, and what the author says comes no later than its event.
        Assert.All(lesson.Moments.Zip(lesson.Moments.Skip(1)), static pair => Assert.False(pair.Second.Point.IsBefore(pair.First.Point)));
        Assert.All(lesson.Moments, static moment => Assert.InRange(moment.Lines.Count, 0, 4));
        Assert.All(lesson.Moments, static moment => Assert.Distinct(moment.Lines));

        LessonMoment[] said = [.. lesson.Moments.Where(static moment => moment.IsSaidNow)];
        TimelineEntry[] entries = [.. result.Timeline.Where(static entry => entry.Say is not null)];
        Assert.Equal(entries.Length, said.Length);
        foreach ((TimelineEntry entry, LessonMoment moment) in entries.Zip(said))
        {
            Assert.Single(moment.Sayings);

            // A step that only waits may begin when the last message of a crashed node has arrived.
            bool isAfterLastMessage = entry is { Question: not null, Verdict: not null }
                && result.Trace.Zip(result.Points).Where(one => one.Second == moment.Point && one.First.Event == TraceEvents.Recv)
                    .Any(one => result.Trace.Any(step => step.Event == TraceEvents.Crash && step.Node == one.First.Message!.From));
            bool isAtBegin = entry.Begun!.Value.Events == moment.Point.Events;
            Assert.True(isAtBegin || isAfterLastMessage || entry.Place.StartsWith("expectation", StringComparison.Ordinal), entry.Say);
        }
    }

    private static IEnumerable<ToldLine> Told(Lesson lesson, ScenarioResult result)
    {
        int from = 0;
        for (int i = 0; i < lesson.Moments.Count; i++)
        {
            LessonMoment moment = lesson.Moments[i];
            foreach (LessonLine line in moment.Lines.Where(static line => line.Holds is null))
            {
                yield return new ToldLine(i + 1, line.Words, new TraceFacts(result.Trace, from, moment.StepCount));
            }

            // A text that needs two steps speaks of the same events in both.
            from = i + 1 < lesson.Moments.Count && lesson.Moments[i + 1].StepCount == moment.StepCount ? from : moment.StepCount;
        }
    }

    private sealed record ToldLine(int Place, string Words, TraceFacts Facts);
}
