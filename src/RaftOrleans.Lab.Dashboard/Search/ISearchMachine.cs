namespace RaftOrleans.Lab.Dashboard;

/// <summary>Computes searches outside of the pages, which must not wait for them.</summary>
internal interface ISearchMachine
{
    /// <summary>Calls <see cref="SearchSummary.Search"/>.</summary>
    /// <param name="progress">Called now and then, on any thread.</param>
    Task<SearchSummary> SearchAsync(SearchForm form, Action<SwarmProgress> progress, CancellationToken stop);

    /// <summary>Makes a run smaller until it is stopped: the smallest run so far is the result.</summary>
    /// <param name="progress">Called with the number of runs so far and the smallest plan so far, on any thread.</param>
    Task<FailingRun> ShrinkAsync(FailingRun found, Action<int, SearchPlan> progress, CancellationToken stop);
}

/// <summary>Searches on threads of low priority.</summary>
internal sealed class ThreadedSearch : ISearchMachine
{
    /// <summary>Half of the cores for each: even two searches leave room, because their threads have a low priority.</summary>
    private static int Cores => Math.Max(1, Environment.ProcessorCount / SearchPlays.MostAtOnce);

    public Task<SearchSummary> SearchAsync(SearchForm form, Action<SwarmProgress> progress, CancellationToken stop) =>
        OwnThread.RunAsync(() => SearchSummary.Search(form, Cores, progress, stop));

    public Task<FailingRun> ShrinkAsync(FailingRun found, Action<int, SearchPlan> progress, CancellationToken stop) =>
        QuietThread.RunAsync(() => Shrink(found, progress, stop));

    internal static FailingRun Shrink(FailingRun found, Action<int, SearchPlan> progress, CancellationToken stop)
    {
        SearchPlan smallest = found.Plan;
        try
        {
            return found.Shrink(FailingRun.UsualShrinkRuns, (runs, plan) =>
            {
                smallest = plan;
                progress(runs, plan);
                stop.ThrowIfCancellationRequested();
            });
        }
        catch (OperationCanceledException)
        {
            return FailingRun.Of(SearchRun.Execute(smallest, found.Rule), found.Rule);
        }
    }
}
