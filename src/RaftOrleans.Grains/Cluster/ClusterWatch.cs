using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>Surveys the cluster from this silo. It needs no other silo to answer, so it also works while the cluster does not.</summary>
internal sealed class ClusterWatch(
    LocalSilo local,
    SiloNodes nodes,
    SiloLinks links,
    SiloPosts posts,
    ISiloStatusOracle silos,
    IGrainFactory grains,
    IServiceProvider services,
    [Clock] TimeProvider time)
{
    /// <summary>A silo that takes longer to answer counts as away.</summary>
    public static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private Task<ClusterView>? _running;
    private Task<ClusterView>? _next;
    private IReadOnlyList<string> _groups = [];
    private KeeperReport _keeper = KeeperReport.None;

    /// <summary>The result of the last survey; null before the first.</summary>
    public ClusterView? Latest { get; private set; }

    /// <summary>Whether this silo takes part in the cluster. Before and after that, it can call no other.</summary>
    public bool IsActive => silos.CurrentStatus == SiloStatus.Active;

    /// <summary>The registered groups that this silo has not found or created yet.</summary>
    public IEnumerable<string> Missing => services.GetServices<GroupSpecification>()
        .Select(static group => group.Name)
        .Where(name => !services.GetRequiredService<StartStages>().WhenCreated(name).IsCompletedSuccessfully);

    /// <summary>The result of a survey that begins after this call. Callers at the same time share it.</summary>
    public Task<ClusterView> SurveyAsync()
    {
        lock (_lock)
        {
            using (ExecutionContext.SuppressFlow())
            {
                return _next ??= Task.Run(SurveyInTurnAsync);
            }
        }
    }

    /// <returns>Null if there is no answer in time.</returns>
    private async Task<T?> AskAsync<T>(Func<Task<T>> question)
        where T : class
    {
        try
        {
            return await question().WaitAsync(AnswerWithin, time);
        }
        catch (Exception)
        {
            // Whatever keeps the answer away, the survey reports its absence.
            return null;
        }
    }

    private async Task<ClusterView> SurveyInTurnAsync()
    {
        await (_running ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            (_running, _next) = (_next, null);
        }

        return Latest = IsActive ? await AskAllAsync() : View(Missing, [], "this silo is not active");
    }

    private async Task<ClusterView> AskAllAsync()
    {
        // The lists come first: what is created or repaired later can only make the reports better than the lists expect.
        // A group that is created meanwhile would be in neither list if the missing ones were read last.
        string[] missing = [.. Missing];
        Task<IReadOnlyList<string>?> listing = AskAsync(grains.GetDirectory().GetLastingGroups);
        Task<KeeperReport?> keeping = AskAsync(grains.GetKeeper().GetReport);
        (IReadOnlyList<string>? groups, KeeperReport? keeper) = (await listing, await keeping);
        string? doubt = groups is null || keeper is null ? "the list of groups or silos cannot be read" : null;
        (_groups, _keeper) = (groups ?? _groups, keeper ?? _keeper);

        SiloAddress[] present = [.. silos.GetActiveSilos().Except(links.Absent.Select(static link => link.Address))];
        SiloReport[] reports = [.. (await Task.WhenAll(present.Select(AskSiloAsync))).OfType<SiloReport>()];
        IEnumerable<string> reported = reports.SelectMany(static report => report.Nodes, static (_, node) => node.Group);
        ClusterView view = ViewOf(groups ?? _groups.Union(reported, StringComparer.Ordinal));
        if (groups is not null && view.Groups.Any(static group => !group.HasMajority) && await AskAsync(grains.GetDirectory().GetLastingGroups) is { } later)
        {
            // A group may have been deleted meanwhile.
            view = ViewOf(groups.Intersect(later, StringComparer.Ordinal));
        }

        return view;

        ClusterView ViewOf(IEnumerable<string> listed) => View([.. listed, .. missing], reports, doubt);
    }

    private Task<SiloReport?> AskSiloAsync(SiloAddress silo) => AskAsync<SiloReport>(silo.Equals(silos.SiloAddress) ? local.ReportAsync : posts.Of(silo).Report);

    private ClusterView View(IEnumerable<string> groups, SiloReport[] reports, string? doubt)
    {
        string[] founders = local.Founders is null ? [] : [ClusterView.Founders];
        return new ClusterView([.. founders.Union(groups, StringComparer.Ordinal)], nodes.ActiveSilos, reports, _keeper)
        {
            Doubt = doubt,
            KeepsSpread = local.KeepsSpread,
        };
    }
}
