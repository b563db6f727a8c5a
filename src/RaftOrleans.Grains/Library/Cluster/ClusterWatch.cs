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
    StartStages stages,
    GroupRecords records,
    IServiceProvider services,
    [Clock] TimeProvider time)
{
    /// <summary>A silo that takes longer to answer counts as away.</summary>
    public static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    /// <summary>How many records a survey reads. During a restart of all silos, a thousand groups may have no node yet.</summary>
    private const int MaxRecords = 32;

    private readonly Lock _lock = new();
    private Task<ClusterView>? _running;
    private Task<ClusterView>? _next;
    private IReadOnlyList<string> _groups = [];
    private KeeperReport _keeper = KeeperReport.None;

    /// <summary>The result of the last survey; null before the first.</summary>
    public ClusterView? Latest { get; private set; }

    /// <summary>Whether this silo takes part in the cluster. Before and after that, it can call no other.</summary>
    public bool IsActive => silos.CurrentStatus == SiloStatus.Active;

    /// <summary>The registered groups that this silo has not found, created or postponed yet.</summary>
    public IEnumerable<string> Missing =>
        Registered.Where(name => !stages.IsPostponed(name) && !stages.WhenCreated(name).IsCompletedSuccessfully);

    private IEnumerable<string> Registered => services.GetServices<GroupSpecification>().Select(static group => group.Name);

    /// <summary>Why a group cannot serve until more silos have its state machine, as of the last survey; null for other groups.</summary>
    public string? FindLackOfSilos(string group) =>
        Latest?.Find(group) is { Hosts.IsWithdrawn: true } found ? found.Trouble(mustSurviveLoss: false) : stages.WhyPostponed(group);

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
        where T : class?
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
        ClusterView view = View([.. groups ?? _groups.Union(reported, StringComparer.Ordinal), .. missing], reports, doubt);
        if (groups is null || view.Groups.All(static group => group.HasMajority))
        {
            return view;
        }

        // A group may have been deleted meanwhile, or have left with the silos of a release that was rolled back.
        Task<Dictionary<string, string?>> machines = ReadMachinesAsync(groups.Except(reported).Except(Registered));
        IReadOnlyList<string> later = await AskAsync(grains.GetDirectory().GetLastingGroups) ?? groups;
        return View([.. groups.Intersect(later, StringComparer.Ordinal), .. missing], reports, doubt, await machines);
    }

    private async Task<Dictionary<string, string?>> ReadMachinesAsync(IEnumerable<string> groups)
    {
        return (await Task.WhenAll(groups.Take(MaxRecords).Select(ReadAsync))).ToDictionary(StringComparer.Ordinal);

        async Task<(string, string?)> ReadAsync(string group) =>
            (group, await AskAsync(async () => (await records.DescribeAsync(group)).Group?.StateMachine));
    }

    private Task<SiloReport?> AskSiloAsync(SiloAddress silo) => AskAsync<SiloReport>(silo.Equals(silos.SiloAddress) ? local.ReportAsync : posts.Of(silo).Report);

    private ClusterView View(IEnumerable<string> groups, SiloReport[] reports, string? doubt, Dictionary<string, string?>? machines = null)
    {
        string[] founders = local.Founders is null ? [] : [ClusterView.Founders];
        return new ClusterView([.. founders.Union(groups, StringComparer.Ordinal)], nodes.ActiveSilos, reports, _keeper, machines: machines)
        {
            Doubt = doubt,
            KeepsSpread = reports.Select(static report => report.Silo).Append(local.Traits).Any(static silo => silo.KeepsSpread == true),
        };
    }
}
