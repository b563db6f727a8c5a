using System.Text.Json;
using Microsoft.JSInterop;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>A search: it tries seeds, then makes the failing run smaller.</summary>
internal sealed class SearchPlay(SearchForm form, SearchSummary? summary) : Play(Timeout.InfiniteTimeSpan)
{
    private volatile SearchPlan? _smallest;

    public SearchForm Form => form;

    /// <summary>Null before the first run is over.</summary>
    public SwarmProgress? Progress { get; private set; }

    /// <summary>Null while the search tries seeds.</summary>
    public SearchSummary? Summary { get; private set; } = summary;

    /// <summary>The smallest run so far that fails like the one found; null before the search makes one smaller.</summary>
    public SearchPlan? Smallest => _smallest;

    /// <summary>Runs that were tried to make the failing one smaller.</summary>
    public int ShrinkRuns { get; private set; }

    /// <summary>The failing run; null before it is small, and if none was found.</summary>
    public SearchFinding? Finding { get; private set; }

    /// <summary>Does what its summary still lacks.</summary>
    /// <param name="advanced">Called after each stage.</param>
    public async Task SearchAsync(ISearchMachine machine, Func<Task> advanced)
    {
        Summary ??= await machine.SearchAsync(form, progress => Progress = progress, Stopped);
        await advanced();
        if (Summary is { IsWhole: true, Run: { } file })
        {
            FailingRun found = FailingRun.Parse(file);
            _smallest = found.Plan;
            FailingRun small = await machine.ShrinkAsync(found, (runs, plan) => (ShrinkRuns, _smallest) = (runs, plan), Stopped);
            Summary = Summary with { Run = small.ToJson(), IsWhole = false };
            await advanced();
        }
    }

    public async Task ShowAsync(Func<FailingRun, SearchFinding?> tell)
    {
        if (Summary?.Run is { } file)
        {
            Finding = await OwnThread.RunAsync(() => tell(FailingRun.Parse(file)))
                ?? throw new LabException(LabFailure.Invalid, SearchTexts.FileNotFailing);
        }
    }
}

internal sealed class SearchPlays(ISearchMachine machine, SavedRuns runs, KeptFiles files)
{
    /// <summary>Most searches at once, of all browsers together.</summary>
    public const int MostAtOnce = 2;

    private readonly Places _places = new(MostAtOnce);

    public int Running => _places.Taken;

    /// <summary>Starts a search, or continues it from the stage that a tab has saved.</summary>
    /// <param name="advanced">Gets the search after each stage, and at its end.</param>
    /// <inheritdoc cref="SavedRuns.Save" path="/param"/>
    /// <exception cref="LabException">Too many searches run already.</exception>
    public SearchPlay Start(SavedSearch search, Func<SearchPlay, Task> advanced, Guid browser = default)
    {
        bool computes = search is { Problem: null, Summary: null or { IsWhole: true } };
        IDisposable? place = computes ? _places.Take(SearchTexts.TooMany(MostAtOnce)) : null;
        SearchPlay play = new(search.Form, search.Summary);
        _ = RunAsync();
        return play;

        async Task RunAsync()
        {
            await play.RunAsync(place, async () =>
            {
                if (search.Problem is { } problem)
                {
                    throw new LabException(LabFailure.Invalid, problem);
                }

                await play.SearchAsync(machine, () => advanced(play));
                await play.ShowAsync(run => SearchFinding.Of(run, runs, files, browser));
            });
            await advanced(play);
        }
    }
}

/// <summary>The latest search of one browser tab. After a reload, it repeats only the stage that was in progress.</summary>
internal sealed class SearchDesk(SearchPlays plays, IJSRuntime browser) : IDisposable
{
    private const string Key = "search";

    private readonly TabStorage _tab = new(browser);
    private readonly Lock _lock = new();
    private readonly Guid _browser = Guid.NewGuid();
    private Task? _restoring;
    private bool _isOver;

    /// <summary>Null before the first.</summary>
    public SearchPlay? Play { get; private set; }

    /// <summary>The failing run of the last file that was opened, or null.</summary>
    public SearchFinding? Opened { get; set; }

    /// <summary>Stops the search that runs and starts another.</summary>
    /// <exception cref="LabException">The form is invalid, or too many searches run already.</exception>
    public void Start(SearchForm form)
    {
        // A mistake in the form must not cost the search that runs.
        _ = form.ToOptions();
        Play?.Stop();
        Begin(new SavedSearch(form with { }));
    }

    /// <summary>Continues with what the tab had before a reload.</summary>
    /// <inheritdoc cref="Start" path="/exception"/>
    public Task RestoreAsync() => _restoring is null ? _restoring = ReadAsync() : Task.WhenAny(_restoring);

    public void Dispose()
    {
        _isOver = true;
        Play?.Stop();
    }

    private async Task ReadAsync()
    {
        if (await _tab.ReadAsync(Key) is not { Length: > 0 } json || Play is not null || _isOver)
        {
            return;
        }

        SavedSearch saved;
        try
        {
            saved = JsonSerializer.Deserialize(json, SearchJson.Default.SavedSearch)!;
        }
        catch (JsonException failure)
        {
            await _tab.WriteAsync(Key, "");
            throw new LabException(LabFailure.Invalid, SearchTexts.OfOtherVersion, failure);
        }

        Begin(saved);
    }

    private void Begin(SavedSearch search)
    {
        Play = plays.Start(search, SaveAsync, _browser);
        _ = SaveAsync(Play);
    }

    /// <summary>A reload or a later search stops a search too, and that is not its result.</summary>
    private Task SaveAsync(SearchPlay play)
    {
        // The search has a thread of its own, and an earlier stage must not overtake a later one.
        lock (_lock)
        {
            SavedSearch saved = new(play.Form, play.Summary, play.Problem);
            return _isOver || play != Play
                ? Task.CompletedTask
                : _tab.WriteAsync(Key, JsonSerializer.Serialize(saved, SearchJson.Default.SavedSearch));
        }
    }
}
