namespace RaftOrleans.Lab;

/// <summary>Adds to each finished step what a reader is told of it: the author's text as far as it is true, or the run's own.</summary>
/// <param name="isRead">Whether a reader follows the run. Otherwise no log is read for a picture.</param>
internal sealed class StepNarrator(ScenarioRun run, ScenarioFactChecker facts, bool isChanged, bool isRead)
{
    private readonly PreparedText _text = new(isChanged);
    private readonly bool _hasStops = run.Scenario.HasNamedStops;
    private readonly bool _drawsLogs = isRead && run.Scenario.IsAboutLogs;
    private readonly ScenarioStep? _end = run.Scenario.Expectations is [var first, ..]
        ? first
        : run.Scenario.Steps.LastOrDefault(step =>
            step.Action is ScenarioAction.Expect(var fact) && (fact.IsAboutEntries || run.Scenario.Group.Logs is not null));

    private readonly HashSet<string> _toldViolations = new(StringComparer.Ordinal);
    private IReadOnlyList<string>? _logs;
    private bool _hasShownFailure;

    /// <summary>Looks at the group before the action of a step.</summary>
    /// <returns>The stop at which a user who steps through the run waits, or null.</returns>
    public async Task<ScenarioStop?> BeginAsync(ScenarioStep step, bool waits)
    {
        bool isEnd = !_hasStops && ReferenceEquals(_end, step);
        _logs = _drawsLogs && (step.Stop is not null || isEnd) ? await ReadLogsAsync(step) : null;
        return waits && ScenarioStops.At(run.Scenario, step) is { } stop
            ? stop with { Question = Resolve(_text.QuestionOf(step)), Logs = _logs }
            : null;
    }

    /// <param name="condition">What the step has waited for, as it was found; or null.</param>
    public async Task<TimelineEntry> TellAsync(ScenarioStep step, TimelineEntry entry, string? condition)
    {
        string? question = _text.QuestionOf(step);
        string? say = _text.SayOf(step, entry.Verdict, await FindContraryAsync(step), entry.Report?.IsSkipped == true);
        bool isBroken = entry.Verdict == ScenarioVerdict.Broken;
        string? resolved = say == step.Say ? Resolve(say) : say;
        StepTelling telling = new()
        {
            Sentence = SentenceOf(step, entry, condition, say),
            Names = isBroken || resolved is null ? null : NamesOf(step, resolved),
            Expected = entry.Verdict is null ? null : entry.Report?.Statement ?? entry.What,
            Effect = entry.Report?.Effect,
            IsPrepared = say is not null && say == step.Say,
            Logs = _logs,
            Failure = isBroken ? await FailureAsync(step, entry) : null,
            Entry = EntryOf(step),
        };
        _logs = null;
        return entry with { Question = Resolve(question), Say = resolved, Telling = telling };
    }

    private string? Resolve(string? text) => text is null ? null : NamedNodes.Resolve(text, run.Roles.Names);

    private string? SentenceOf(ScenarioStep step, TimelineEntry entry, string? condition, string? say)
    {
        if (entry.Verdict != ScenarioVerdict.Broken)
        {
            return IsToldByAuthor(step, say) ? null : Done(step, entry, condition);
        }

        string expected = entry.Report?.Statement ?? entry.What;
        string key = NamedNodes.KeyOf(expected, run.Roles.Names) is { } names ? $" ({names})" : "";
        bool isTold = entry.Report?.Finding is { IsViolation: true } violation && !_toldViolations.Add(violation.Words);
        string found = isTold ? "the violation above remains" : $"{entry.Found}{Since(step, entry)}";
        return Prose.Sentence($"expected that {expected}{key}, but {found}");
    }

    /// <summary>The reader has not seen the mark that an expectation compares with.</summary>
    private string Since(ScenarioStep step, TimelineEntry entry) =>
        entry.Report is not null && step.Action is ScenarioAction.Expect(ScenarioFact.Measure { Since: { } mark })
            ? FormattableString.Invariant($" (since {(run.Moment(mark).Time - run.Begin).TotalSeconds:0.000} s)")
            : "";

    /// <summary>A comment of a narrated file stands for its step, and for the silent steps before it.</summary>
    private bool IsToldByAuthor(ScenarioStep step, string? say) =>
        run.Scenario.IsNarrated && (step.Say is null ? _text.IsAsWritten : say == step.Say);

    private string? Done(ScenarioStep step, TimelineEntry entry, string? condition)
    {
        if (step.Action is ScenarioAction.Expect)
        {
            return Prose.Sentences([$"as expected, {entry.Found}{Since(step, entry)}", .. RefusalsBehind(step)]);
        }

        string? ended = entry.Ended is { } fault && step.Action!.Faults.Any() ? $"this clears an earlier fault ({fault})" : null;
        return Prose.Sentences(condition, entry.Report?.Deed, entry.Report?.Effect, entry.Found, ended) is { Length: > 0 } sentences
            ? sentences
            : null;
    }

    /// <summary>An expectation that no node leads is about the votes that the last candidate did not get.</summary>
    private IEnumerable<string> RefusalsBehind(ScenarioStep step) =>
        step.Action is ScenarioAction.Expect(ScenarioFact.Leader { State: LeaderState.None }) && !run.Scenario.IsByHand
        && StoryPart.Of(run.Events.Story(untilViolation: false)) is [.., var last]
            ? last.Refusals.Select(static refusal => Narrator.Story(refusal, Membership.None))
            : [];

    /// <summary>The key to the names that a step gives, as far as they stay in its text.</summary>
    private string? NamesOf(ScenarioStep step, string text)
    {
        string?[] given = step.Action switch
        {
            ScenarioAction.Pick(var picked) => [.. picked.Select(static one => one.Key)],
            ScenarioAction.AddNode(var name) => [name],
            _ => [step.As],
        };
        return NamedNodes.KeyOf(text, run.Roles.Names.Where(name => given.Contains(name.Key)).ToDictionary());
    }

    /// <summary>Every run checks these facts, so that one which reads a key has the same events whether or not its text is shown.</summary>
    private async Task<string?> FindContraryAsync(ScenarioStep step)
    {
        foreach (ScenarioFact fact in step.SaysIf ?? [])
        {
            try
            {
                if (await facts.CheckAsync(fact) is { Holds: false } found)
                {
                    return found.Words;
                }
            }
            catch (LabException unknown)
            {
                // The step has failed before it could name a node or a mark.
                return unknown.Message;
            }
        }

        return null;
    }

    private async Task<IReadOnlyList<string>?> FailureAsync(ScenarioStep step, TimelineEntry entry)
    {
        if (!isRead || _hasShownFailure)
        {
            return null;
        }

        _hasShownFailure = true;
        return await ReadLogsAsync(step) is { } logs
            ? FailureScene.Of(run.Events.Story(untilViolation: entry.Report?.Finding.IsViolation == true), run.Begin, logs)
            : null;
    }

    /// <summary>The index that a step's expectation or condition is about, or null.</summary>
    private long? EntryOf(ScenarioStep step) =>
        ((step.Action as ScenarioAction.Expect)?.Fact ?? step.When) is ScenarioFact.Copies { Entry: var entry }
        && (entry.Mark is null || run.HasMark(entry.Mark))
            ? run.IndexOf(entry)
            : null;

    private async Task<IReadOnlyList<string>?> ReadLogsAsync(ScenarioStep step)
    {
        try
        {
            await run.Events.CatchUpAsync(run.Cancellation);
            return await LogRows.ReadAsync(run.Group, EntryOf(step), run.Cancellation);
        }
        catch (LabException)
        {
            // The verdict does not depend on a picture.
            return null;
        }
    }
}
