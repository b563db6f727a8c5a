using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Runs the one <see cref="KeeperLoop"/> of the cluster, and gives it grain storage and grain calls.</summary>
[KeepAlive]
[GrainType("raft.keeper")]
internal sealed partial class KeeperGrain : Grain, IKeeperGrain, IKeeperProcess
{
    private readonly RaftGrainsOptions _options;
    private readonly ClusterWatch _watch;
    private readonly SiloPosts _posts;
    private readonly ISiloStatusOracle _silos;
    private readonly ILogger _logger;
    private readonly StoredDocument<StoredRoster> _stored;
    private HashSet<SiloAddress> _knownSilos = [];
    private KeeperLoop _keeper = null!;

    public KeeperGrain(IServiceProvider services, IOptions<RaftGrainsOptions> options, ILogger<KeeperGrain> logger)
    {
        (_options, _logger, Time) = (options.Value, new GuardedLogger(logger), services.GetClock());
        _watch = services.GetRequiredService<ClusterWatch>();
        _posts = services.GetRequiredService<SiloPosts>();
        _silos = services.GetRequiredService<ISiloStatusOracle>();
        _stored = new StoredDocument<StoredRoster>(
            services.GetRequiredKeyedService<IGrainStorage>(_options.StorageProvider), "raft-roster", GrainKeys.RecordsOfKeeper, DeactivateOnIdle);
    }

    public TimeProvider Time { get; }

    public bool HasHomes => _options.Placement == NodePlacement.Home;

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await _stored.LoadAsync();
        _knownSilos = [.. _silos.GetActiveSilos()];
        _keeper = new KeeperLoop(_stored.Value.Roster, _options.Keeper with { ReplaceAfter = _options.ReplaceAfter }, this);
        _keeper.RunAsync().Ignore();
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _keeper?.End();
        return Task.CompletedTask;
    }

    public Task Wake()
    {
        if (!_knownSilos.SetEquals(_silos.GetActiveSilos()))
        {
            _knownSilos = [.. _silos.GetActiveSilos()];
            _keeper.SurveyNow();
        }

        return Task.CompletedTask;
    }

    public Task<KeeperReport> GetReport() => Task.FromResult(_keeper.Report);

    public Task Mark(string silo, SiloMark mark) => _keeper.MarkAsync(silo, mark);

    public Task SetMaintenance(bool isOn) => _keeper.SetMaintenanceAsync(isOn);

    Task<ClusterView> IKeeperProcess.SurveyAsync() => _watch.SurveyAsync();

    Task IKeeperProcess.StoreAsync(Roster roster) => _stored.SaveAsync(new StoredRoster { Roster = roster });

    Task IKeeperProcess.VerifyRecordAsync() => _stored.VerifyAsync();

    async Task IKeeperProcess.AnnounceMarksAsync() =>
        await Task.WhenAll(_silos.GetActiveSilos().Select(silo => _posts.Of(silo).ForgetMarks()))
            .EndsWithinAsync(_options.StatusTimeout, Time);

    Task<bool> IKeeperProcess.WakeAsync(string group) => GrainFactory.GetControl(group).Wake()
        .WaitAsync(ServiceProvider.GetRequiredService<SiloLoad>().Stretch(_options.NodeTimeout), Time);

    async Task<RepairResult> IKeeperProcess.RepairAsync(NodeRepair repair) => (RepairResult)await GrainFactory.GetControl(repair.Group).Repair(repair);

    Task IKeeperProcess.RepairSeatAsync(NodeRepair repair) =>
        (_posts.Find(repair.To) ?? throw new SiloUnavailableException($"silo '{repair.To}' is not active")).RepairSeat(repair);

    void IKeeperProcess.SurveyFailed(Exception failure) => LogFailed(failure);

    void IKeeperProcess.Log(Urgency urgency, string message)
    {
        LogLevel level = urgency.ToLevel();
        LogLine(level, message);
    }

    [LoggerMessage(Message = "{What}")]
    private partial void LogLine(LogLevel level, string what);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The survey of the cluster has failed; the next one follows")]
    private partial void LogFailed(Exception failure);

    private sealed class StoredRoster
    {
        public Roster Roster { get; init; } = new();
    }
}
