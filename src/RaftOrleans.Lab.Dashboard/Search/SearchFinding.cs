using System.Collections.Concurrent;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>A run that violates a property, as the page shows it.</summary>
/// <param name="Lesson">It ends with the violation.</param>
/// <param name="Address">Opens the world of the run at the violation.</param>
public sealed record SearchFinding(FailingRun Run, Lesson Lesson, RunAddress Address, KeptFile File, KeptFile Report)
{
    public Violation Violation => Lesson.Violation!;

    /// <summary>Faults of the run beyond Raft's model, which explain the violation.</summary>
    public IReadOnlyList<string> Beyond => FaultCatalog.BeyondIn(Run.Plan.Faults);

    /// <summary>Repeats a run and explains it.</summary>
    /// <returns>Null if the run violates nothing any more, because the program has changed.</returns>
    /// <inheritdoc cref="SavedRuns.Save" path="/param"/>
    public static SearchFinding? Of(FailingRun run, SavedRuns runs, KeptFiles files, Guid browser = default)
    {
        SearchStory story = SearchStory.Of(run);
        if (story.End is null)
        {
            return null;
        }

        Lesson lesson = Lesson.Of(story);
        string json = run.ToJson();
        string report = Path.ChangeExtension(run.FileName, ".html");
        return new SearchFinding(
            run,
            lesson,
            new RunAddress(runs.Save(RunRecording.Of(run), browser), null, run.Plan.Seed, null).At(lesson.Moments[^1].Point),
            files.Keep(run.FileName, json),

            // Repeats the run on request instead of keeping its steps.
            files.Keep(report, json.Length, () => new RunReport(run.Record().Evidence([SearchTexts.Replay(run)])).ToHtml()));
    }
}

/// <summary>The smallest known run of each broken rule, repeated on first request. All pages wait for the same repetition.</summary>
internal sealed class KnownFindings
{
    private readonly ConcurrentDictionary<string, Lazy<Task<SearchFinding?>>> _all = new(StringComparer.Ordinal);
    private readonly Func<BrokenRule, SearchFinding?> _make;

    public KnownFindings(SavedRuns runs, KeptFiles files)
        : this(rule => KnownRuns.Find(rule) is { } run ? SearchFinding.Of(run, runs, files) : null)
    {
    }

    internal KnownFindings(Func<BrokenRule, SearchFinding?> make) => _make = make;

    /// <summary>Null if no run is known.</summary>
    public async Task<SearchFinding?> FindAsync(BrokenRule rule)
    {
        Lazy<Task<SearchFinding?>> made = _all.GetOrAdd(rule.Name, _ => new Lazy<Task<SearchFinding?>>(() => OwnThread.RunAsync(() => _make(rule))));
        try
        {
            return await made.Value;
        }
        catch
        {
            // The next page tries again.
            _all.TryRemove(KeyValuePair.Create(rule.Name, made));
            throw;
        }
    }
}
