namespace RaftOrleans.Library.Search;

/// <summary>Searches the code that applications call for violations of the library's guarantees.</summary>
internal static class ApplicationSearch
{
    public static IEnumerable<LibraryBug> Bugs => ApplicationCatalog.All.SelectMany(static workload => workload.Bugs);

    /// <summary>Runs seeds as <see cref="SwarmSearch"/> does. The fact of a violation is the name of its check.</summary>
    /// <param name="workload">The workload of all runs; null for that of the bug, or to draw one for each seed.</param>
    public static SwarmReport Run(
        SwarmSearchOptions options,
        ApplicationWorkload? workload = null,
        LibraryBug? bug = null,
        Action<SwarmProgress>? progress = null,
        CancellationToken cancellationToken = default) =>
        SwarmSearch.Run(options, seed => ApplicationWorld.Execute(PlanOf(seed, workload, bug), bug), progress, cancellationToken);

    public static ApplicationPlan PlanOf(long seed, ApplicationWorkload? workload, LibraryBug? bug) =>
        ApplicationCatalog.Draw(seed, workload ?? ApplicationCatalog.All.FirstOrDefault(one => one.Bugs.Contains(bug)));
}
