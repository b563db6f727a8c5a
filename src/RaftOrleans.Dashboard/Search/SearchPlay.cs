namespace RaftOrleans.Web.Dashboard;

/// <summary>A search: it tries seeds, then makes the failing run smaller.</summary>
public sealed class SearchPlay(SwarmSearchOptions options) : Play(Timeout.InfiniteTimeSpan)
{
    private volatile SearchPlan? _smallest;

    public SwarmSearchOptions Options { get; } = options;

    /// <summary>Null before the first run is over.</summary>
    public SwarmProgress? Progress { get; private set; }

    /// <summary>Null while the search tries seeds.</summary>
    public SwarmReport? Report { get; private set; }

    /// <summary>The smallest run so far that fails like the one found; null before the search makes one smaller.</summary>
    public SearchPlan? Smallest => _smallest;

    /// <summary>Runs that were tried to make the failing one smaller.</summary>
    public int ShrinkRuns { get; private set; }

    /// <summary>The failing run; null before it is small, and if none was found.</summary>
    public SearchFinding? Finding { get; private set; }

    internal async Task SearchAsync(ISearchMachine machine, Func<FailingRun, SearchFinding?> tell)
    {
        Report = await machine.SearchAsync(Options, progress => Progress = progress, Stopped);
        Progress = Report.Totals;
        if (Report.Failures is [var failure, ..])
        {
            _smallest = failure.Plan;
            FailingRun small = await machine.ShrinkAsync(
                FailingRun.Of(failure, Options.Broken), (runs, plan) => (ShrinkRuns, _smallest) = (runs, plan), Stopped);
            Finding = await OwnThread.RunAsync(() => tell(small));
        }
    }
}

public sealed class SearchPlays(ISearchMachine machine, SavedRuns runs, KeptFiles files)
{
    /// <summary>Most searches at once, of all browsers together.</summary>
    public const int MostAtOnce = 2;

    private readonly Places _places = new(MostAtOnce);

    /// <summary>Searches on threads of this program.</summary>
    public SearchPlays(SavedRuns runs, KeptFiles files)
        : this(new ThreadedSearch(), runs, files)
    {
    }

    /// <summary>Half of the cores for each: even two searches leave room, because their threads have a low priority.</summary>
    public static int Cores => Math.Max(1, Environment.ProcessorCount / MostAtOnce);

    public int Running => _places.Taken;

    /// <exception cref="LabException">Too many searches run already.</exception>
    public SearchPlay Start(SwarmSearchOptions options)
    {
        IDisposable place = _places.Take(SearchTexts.TooMany(MostAtOnce));
        SearchPlay play = new(options with { Cores = Cores, IsQuiet = true });
        _ = play.RunAsync(place, () => play.SearchAsync(machine, run => SearchFinding.Of(run, runs, files)));
        return play;
    }
}

/// <summary>The latest search of one browser. All its pages show it, and it ends when the browser leaves.</summary>
public sealed class SearchDesk(SearchPlays plays) : IDisposable
{
    /// <summary>Null before the first.</summary>
    public SearchPlay? Play { get; private set; }

    /// <summary>The failing run of the last file that was opened, or null.</summary>
    public SearchFinding? Opened { get; set; }

    /// <summary>Stops the search that runs and starts another.</summary>
    /// <exception cref="LabException">Too many searches run already.</exception>
    public void Start(SwarmSearchOptions options)
    {
        Play?.Stop();
        Play = plays.Start(options);
    }

    public void Dispose() => Play?.Stop();
}
