using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Surveys the cluster, lets the <see cref="Keeper"/> plan, and hands the repairs to the controls of their groups.</summary>
/// <remarks>It stores only the roster. A control finishes a repair that it has begun, so a new activation simply plans again.</remarks>
[KeepAlive]
[GrainType("raft.keeper")]
internal sealed partial class KeeperGrain : Grain, IKeeperGrain
{
    private static readonly TimeSpan BusyPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CalmPeriod = TimeSpan.FromSeconds(15);

    /// <summary>With many groups, the pause after a survey is so many times as long as the survey, but at most <see cref="CalmPeriod"/> while there is work.</summary>
    private const int RestPerSurvey = 20;

    private readonly RaftGrainsOptions _options;
    private readonly ClusterWatch _watch;
    private readonly SiloPosts _posts;
    private readonly ISiloStatusOracle _silos;
    private readonly ILogger _logger;
    private readonly StoredDocument<StoredRoster> _stored;
    private readonly Keeper _keeper;
    private readonly RepairQueue _queue;
    private readonly GroupWaker _waker;
    private readonly TimeProvider _time;
    private readonly long _startedAt;
    private TaskCompletionSource _news = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private HashSet<SiloAddress> _knownSilos = [];
    private Roster _roster = new();
    private KeeperPlan? _plan;
    private long _version;
    private bool _hasLeft;

    public KeeperGrain(IServiceProvider services, IOptions<RaftGrainsOptions> options, ILogger<KeeperGrain> logger)
    {
        (_options, _logger) = (options.Value, new GuardedLogger(logger));
        _time = services.GetClock();
        _startedAt = _time.GetTimestamp();
        _watch = services.GetRequiredService<ClusterWatch>();
        _posts = services.GetRequiredService<SiloPosts>();
        _silos = services.GetRequiredService<ISiloStatusOracle>();
        _stored = new StoredDocument<StoredRoster>(
            services.GetRequiredKeyedService<IGrainStorage>(_options.StorageProvider), "raft-roster", GrainKeys.RecordsOfKeeper, DeactivateOnIdle);
        _keeper = new Keeper(_options.Keeper with { ReplaceAfter = _options.ReplaceAfter });
        _queue = new RepairQueue(RepairAsync, done: Notify, _time);
        _waker = new GroupWaker(group => GrainFactory.GetControl(group).Wake().WaitAsync(_options.NodeTimeout, _time));
    }

    private bool HasHomes => _options.Placement == NodePlacement.Home;

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await _stored.LoadAsync();
        _roster = _stored.Value.Roster;
        _knownSilos = [.. _silos.GetActiveSilos()];
        KeepAsync().Ignore();
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _hasLeft = true;
        _queue.Replace([]);
        _waker.Stop();
        Notify();
        return Task.CompletedTask;
    }

    public Task Wake()
    {
        if (!_knownSilos.SetEquals(_silos.GetActiveSilos()))
        {
            _knownSilos = [.. _silos.GetActiveSilos()];
            Notify();
        }

        return Task.CompletedTask;
    }

    public Task<KeeperReport> GetReport() => Task.FromResult(new KeeperReport(_roster)
    {
        Repairs = _queue.Running,
        Waiting = _queue.Waiting,
        AwayFor = _plan?.AwayFor ?? KeeperReport.None.AwayFor,
        Obstacles = _plan?.Obstacles ?? KeeperReport.None.Obstacles,
    });

    public async Task Mark(string silo, SiloMark mark)
    {
        if (!_roster.Marks.ContainsKey(silo) && (await _watch.SurveyAsync()).Silos is var known && !known.Contains(silo, StringComparer.Ordinal))
        {
            throw new LabException(LabFailure.NotFound, $"the cluster has no silo '{silo}', it has {string.Join(", ", known)}");
        }

        await SaveAsync(_roster.With(silo, mark));
        LogMarked(silo, mark);
    }

    public async Task SetMaintenance(bool isOn)
    {
        await SaveAsync(_roster with { IsInMaintenance = isOn });
        LogMaintenance(isOn ? "on" : "off");
    }

    public Task Store(long version, Roster roster) => version == _version ? SaveAsync(roster) : Task.CompletedTask;

    private async Task SaveAsync(Roster roster)
    {
        _stored.Value.Roster = roster;
        await _stored.SaveAsync();
        (_roster, _plan) = (roster, _plan is null ? null : _plan with { Obstacles = KeeperReport.None.Obstacles });
        _version++;
        _queue.Replace([]);
        await Task.WhenAll(_silos.GetActiveSilos().Select(silo => _posts.Of(silo).ForgetMarks())).WaitAsync(_options.StatusTimeout, _time)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        Notify();
    }

    private void Notify() => _news.TrySetResult();

    private async Task KeepAsync()
    {
        while (!_hasLeft)
        {
            _news = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            long start = _time.GetTimestamp();
            bool isCalm = false;
            try
            {
                // Nodes without a home find another silo by themselves.
                isCalm = (!HasHomes && _roster.Marks.IsEmpty) || await PlanAsync();
            }
            catch (Exception failure)
            {
                LogFailed(failure);
            }

            double rest = _time.GetElapsedTime(start).TotalSeconds * RestPerSurvey;
            TimeSpan pause = TimeSpan.FromSeconds(isCalm ? Math.Max(rest, CalmPeriod.TotalSeconds) : Math.Clamp(rest / 4, BusyPeriod.TotalSeconds, CalmPeriod.TotalSeconds));
            await _news.Task.WaitAsync(pause, _time).ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <returns>Whether nothing is to be done until something happens.</returns>
    private async Task<bool> PlanAsync()
    {
        long version = _version;
        ClusterView view = await _watch.SurveyAsync();
        if (version != _version || _hasLeft)
        {
            return false;
        }

        KeeperPlan plan = _keeper.Plan(view, _time.GetElapsedTime(_startedAt));
        foreach ((string silo, string obstacle) in plan.Obstacles.Where(one => _plan?.Obstacles.ContainsKey(one.Key) != true && HasHomes))
        {
            LogObstacle(silo, obstacle);
        }

        _plan = HasHomes ? plan : plan with { Obstacles = KeeperReport.None.Obstacles };
        _queue.Replace(HasHomes ? plan.Repairs : []);
        string[] sleepers = [.. view.Groups.Where(group => group.Name != ClusterView.Founders && NeedsWaking(group, view)).Select(static group => group.Name)];
        _waker.Round(sleepers, isForAll: true);
        if (view.Doubt is null && view.Keeper.Roster.After(view) is var next && !ReferenceEquals(next, view.Keeper.Roster))
        {
            await GrainFactory.GetKeeper().Store(version, next);
        }

        return plan is { IsCalm: true, Repairs.Count: 0 } && _queue.Running.Count == 0 && sleepers.Length == 0
            && view.Groups.All(static group => group is { IsComplete: true, IsSettled: true });
    }

    /// <summary>Its control activates missing nodes, continues a replacement that was cut short, and moves nodes without a home.</summary>
    private bool NeedsWaking(SurveyedGroup group, ClusterView view) => group.Members.Any(member =>
        member is { State: MemberState.Down, Problem: null } or { Silo: null }
        || (!HasHomes && view.MarkOf(member.Silo) != SiloMark.None));

    private async Task<RepairOutcome> RepairAsync(NodeRepair repair)
    {
        try
        {
            if (repair.Group != ClusterView.Founders)
            {
                return await GrainFactory.GetControl(repair.Group).Repair(repair);
            }

            await (_posts.Find(repair.To) ?? throw new SiloUnavailableException($"silo '{repair.To}' is not there")).RepairSeat(repair);
            LogSeat(repair.Node, repair.From, repair.To, repair.Reason);
            return RepairOutcome.Ended;
        }
        catch (Exception failure)
        {
            LogNotRepaired(repair.Group, repair.Node, failure.Message);
            return RepairOutcome.Refused;
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Silo '{Silo}' has the mark {Mark} now")]
    private partial void LogMarked(string silo, SiloMark mark);

    [LoggerMessage(Level = LogLevel.Information, Message = "Maintenance is {State}")]
    private partial void LogMaintenance(string state);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Nodes cannot leave silo '{Silo}': {Reason}")]
    private partial void LogObstacle(string silo, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "The founding seat of {Node} on '{From}' belongs to a new member on '{To}' ({Reason})")]
    private partial void LogSeat(NodeId node, string from, string to, RepairReason reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "The repair of {Node} of group '{Group}' is tried again later: {Reason}")]
    private partial void LogNotRepaired(string group, NodeId node, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The survey of the cluster has failed; the next one follows")]
    private partial void LogFailed(Exception failure);

    private sealed class StoredRoster
    {
        public Roster Roster { get; set; } = new();
    }
}
