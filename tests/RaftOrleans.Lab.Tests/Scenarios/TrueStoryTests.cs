namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>No built-in scenario shows a result that its run has not checked, whatever the seed.</summary>
[Tier(Tier.Long)]
public sealed class TrueStoryTests
{
    private const int Seeds = 20;

    public static TheoryData<string> Names => ShippedScenarioTests.SimulatedNames;

    /// <summary>A copy of the file judges the text: it expects each fact under <c>if</c> in a step of its own.</summary>
    [Theory]
    [MemberData(nameof(Names))]
    public void A_sentence_is_shown_exactly_when_its_facts_are_true(string name)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);
        Scenario judge = scenario with { Steps = WithChecks(scenario.Steps), Expectations = WithChecks(scenario.Expectations) };
        ScenarioStep[] steps = [.. scenario.Steps, .. scenario.Expectations];
        foreach (long seed in Enumerable.Range(0, Seeds - 1).Select(static later => (long)LongTests.Seed + later).Prepend(scenario.Seed))
        {
            ScenarioResult run = ScenarioRunner.RunSimulated(scenario, new() { Seed = seed });
            ScenarioResult judged = ScenarioRunner.RunSimulated(judge, new() { Seed = seed });

            Assert.Equal(run.EventHash, judged.EventHash);
            HashSet<int> refuted = [.. judged.Expectations.Where(IsBroken).Select(static one => Math.Abs(one.Line))];
            int departure = run.Expectations.FirstOrDefault(IsBroken)?.Line ?? int.MaxValue;
            foreach ((TimelineEntry entry, ScenarioStep step) in run.Timeline.Zip(steps).Where(static pair => pair.Second.Say is not null))
            {
                bool isShown = entry.Say is not null && entry.Telling!.IsPrepared;
                bool isTrue = !refuted.Contains(step.Line) && (step.Line < departure || entry.Verdict == ScenarioVerdict.Held);
                Assert.True(isShown ? isTrue : !isTrue || step.Line > departure, $"seed {seed}, line {step.Line}: {entry.Say}");
                Assert.True(isShown || seed != scenario.Seed, $"the file's own seed loses line {step.Line}: {entry.Say}");
            }
        }
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Without_its_safeguard_it_shows_no_prepared_text_and_tells_its_failure(string name)
    {
        Scenario file = ScenarioLibrary.Shipped.Load(name);
        Scenario scenario = file.Off is null ? file.WithOption("snapshotChunkBytes", "4096") : ScenarioChanges.Apply(file, isOff: true, []);
        foreach (long seed in Enumerable.Range(0, file.Off is null ? 1 : Seeds).Select(later => file.Seed + later))
        {
            ScenarioResult run = ScenarioRunner.RunSimulated(scenario, new() { Seed = seed, Narrate = static _ => { } });

            Assert.All(run.Timeline, static entry => Assert.Equal((null, null), (entry.Question, entry.Say)));
            Assert.Equal(run.Held ? 0 : 1, run.Timeline.Count(static entry => entry.Telling?.Failure is not null));
        }
    }

    private static bool IsBroken(ExpectationResult result) => result.Verdict == ScenarioVerdict.Broken;

    private static List<ScenarioStep> WithChecks(IReadOnlyList<ScenarioStep> steps) =>
    [
        .. steps.SelectMany(static step => (step.SaysIf ?? [])
            .Select(fact => new ScenarioStep { Line = -step.Line, Within = TimeSpan.Zero, Action = new ScenarioAction.Expect(fact) })
            .Prepend(step with { SaysIf = null })),
    ];
}
