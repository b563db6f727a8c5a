namespace RaftOrleans.Lab.Dashboard;

/// <summary>What a step of a scenario did and what a check found, in plain words.</summary>
internal static class LessonCheckTexts
{
    /// <param name="action">The action of the step, or null.</param>
    public static string Of(ScenarioAction? action, TimelineEntry entry)
    {
        string found = (entry.Found ?? "").Split('\n')[0].TrimEnd('.', ':');
        if (entry.Verdict == ScenarioVerdict.Broken)
        {
            return $"Expected: {(action is ScenarioAction.Answer ? entry.Telling?.Expected : null) ?? entry.What}. But {found}.";
        }

        if (action is not null && entry.Report?.Outcome is { } outcome)
        {
            return Of(action, outcome);
        }

        return entry.Verdict is null ? Prose.Sentence(entry.Report?.Deed ?? entry.What) : Found(action, found);
    }

    /// <summary>The verdict of the Scenarios page, and the steps that a stopped run has not reached.</summary>
    public static string Verdict(Scenario scenario, ScenarioResult result)
    {
        TimelineEntry[] done = [.. result.Timeline.Where(static entry => entry.Place != TimelineEntry.SafetyPlace)];
        int left = scenario.Steps.Count + scenario.Expectations.Count - done.Length;
        return result.Stopped is null || left == 0
            ? $"{ScenarioTexts.Verdict(result)}."
            : $"{ScenarioTexts.Verdict(result)}. It stopped in line {done[^1].Line}, so {Plural.Of(left, "later step")} never ran.";
    }

    private static string Of(ScenarioAction action, StepOutcome outcome) => outcome switch
    {
        StepOutcome.Written(var index) => $"The client is told that its write was applied as entry {index}.",
        StepOutcome.WriteUnanswered => "The client gets no answer. It cannot know whether its write was applied.",
        StepOutcome.ReadTimedOut => "The read times out, so the client gets no value.",
        StepOutcome.Changed => action is ScenarioAction.Transfer ? "Leadership has been transferred." : "The new membership is in force.",
        StepOutcome.Leads(var node, var term) => $"{node} leads in term {term}.",
        StepOutcome.LongestPause(var time) => $"The longest pause in writes lasted {Rough(time)}.",
        StepOutcome.Values(var key, var reads) =>
            Prose.Sentence(string.Join("; ", reads.Select(read => $"a read of '{key}' on {read.Where} {read.Result}"))),
        _ => throw new ArgumentException($"{outcome.GetType().Name} has no words", nameof(outcome)),
    };

    private static string Found(ScenarioAction? action, string found) => action switch
    {
        ScenarioAction.Expect { Fact: ScenarioFact.Leader { State: LeaderState.None } } => "No node leads.",
        ScenarioAction.ChangeOptions { IsRefused: false } => "The options are in force.",
        ScenarioAction.ChangeOptions => $"The options are refused, because {found}.",
        _ => Prose.Sentence(found),
    };

    /// <summary>Fractions of milliseconds say nothing to readers.</summary>
    private static string Rough(TimeSpan time) =>
        time.TotalMilliseconds is >= 1 and < 1_000 ? $"{time.Milliseconds} ms" : ScenarioDuration.Format(time);
}
