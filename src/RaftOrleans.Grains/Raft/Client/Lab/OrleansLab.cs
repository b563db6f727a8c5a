using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>The lab over grains, one for each node. It works inside a silo and, through a gateway, from outside.</summary>
/// <remarks>Time is the real one, since the Unix epoch: the silos have no other beginning in common.</remarks>
public sealed class OrleansLab : ILab, IBareCall, IBareSync, ITracingLab, IGroupCensus, IRealTimeLab
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<string, OrleansLabGroup> _groups = new(StringComparer.Ordinal);
    private readonly IGrainFactory _grains;
    private readonly NodeClock _clock;
    private readonly StepTraces? _traces;
    private readonly WriteAheadLog? _log;
    private readonly Lazy<SiloNodes?> _nodes;
    private readonly Func<string, GroupLinks?> _linksOf;
    private readonly SearchBudget? _searches;

    /// <param name="grains">The cluster: a silo's grain factory or a client.</param>
    public OrleansLab(IGrainFactory grains, IServiceProvider services)
    {
        _grains = grains;
        _traces = services.GetService<StepTraces>();
        _nodes = new Lazy<SiloNodes?>(services.GetService<SiloNodes>);
        _linksOf = group => GroupLinks.Of(group, services);
        _log = services.GetService<WriteAheadLog>();
        _searches = services.GetService<SearchBudget>();
        _clock = new NodeClock(services.GetClock());
        Capabilities = new LabCapabilities("orleans", VirtualTime: false, Silos: true, DescribeStorage(services));
        StateMachines = services.GetService<StateMachineRegistry>() is { } registry
            ? new LocalStateMachineCatalog(registry, services)
            : new RemoteStateMachineCatalog(grains, _clock.Provider);
    }

    public LabCapabilities Capabilities { get; }

    public TimeSpan Now => _clock.Now;

    public IWorldClock Clock { get; } = new UnsupportedClock(
        "nodes run on Orleans silos in real time; start the host with --world simulated for virtual time");

    public IWorldStepping Stepping { get; } = new UnsupportedStepping(
        "nodes run on Orleans silos in real time; start the host with --world simulated for virtual time");

    public IStateMachineCatalog StateMachines { get; }

    public Task<IReadOnlyList<string>> GetGroupsAsync(CancellationToken cancellation = default) =>
        GrainCall.Run(_grains.GetDirectory().GetGroups, "the list of groups", _clock.Provider, cancellation);

    public Task<int> CountGroupsAsync(CancellationToken cancellation = default) =>
        GrainCall.Run(_grains.GetDirectory().CountGroups, "the list of groups", _clock.Provider, cancellation);

    public Task<IReadOnlyList<LeaderCount>> CountLeadersAsync(CancellationToken cancellation = default) =>
        GrainCall.Run(_grains.GetDirectory().CountLeaders, "the list of groups", _clock.Provider, cancellation);

    public Task CreateGroupAsync(GroupSpecification specification, CancellationToken cancellation = default)
    {
        if ((specification.ExactSeed is null ? specification.SimulatedOnly : specification.BeyondGrains) is { } what)
        {
            return Task.FromException(new LabException(LabFailure.Unsupported, $"only the simulated world can {what}"));
        }

        return GrainCall.Run(_grains.GetDirectory().Create(specification), "the list of groups", _clock.Provider, cancellation);
    }

    public async Task<IReadOnlyList<LabSilo>> GetSilosAsync(CancellationToken cancellation = default)
    {
        MembershipEntry[] members = await GrainCall.Run(
            _grains.GetGrain<IManagementGrain>(0).GetDetailedHosts(onlyActive: false, cancellation), "the list of silos", _clock.Provider, cancellation);
        List<(string? Silo, string Node)> nodes =
        [
            .. (await GroupPage.ReadAsync(this, cancellation: cancellation)).Groups
                .SelectMany(static group => group.Nodes.Select(node => (node.Silo, $"{group.Group}/{node.Id}"))),
        ];

        // A silo that was started again is there twice or more; the last life counts.
        return
        [
            .. members
                .GroupBy(member => member.SiloName)
                .Select(lives => lives.MaxBy(life => (life.Status != SiloStatus.Dead, life.StartTime))!)
                .OrderBy(member => member.SiloName, StringComparer.Ordinal)
                .Select(member => new LabSilo(
                    member.SiloName,
                    member.SiloAddress.Endpoint.ToString(),
                    StatusOf(member),
                    [.. nodes.Where(node => node.Silo == member.SiloName).Select(node => node.Node)])),
        ];
    }

    public void Trace(string group, Action<TraceStep> sink)
    {
        if (_traces is null)
        {
            throw new LabException(LabFailure.Unsupported, "only a silo can record a trace; an external client cannot");
        }

        _traces.Begin(group, sink);
    }

    public Task<IDisposable> FollowAsync(string group, Action<TraceStep> sink, CancellationToken cancellation = default)
    {
        if (_traces is null)
        {
            return Task.FromException<IDisposable>(
                new LabException(LabFailure.Unsupported, "only a silo sees the steps of nodes; an external client does not"));
        }

        IDisposable following = _traces.Follow(group, sink);
        _grains.GetControl(group).StayAwake().Ignore();
        return Task.FromResult(following);
    }

    Task<IRunWatch> IRealTimeLab.WatchRunAsync(string group, bool traces, CancellationToken cancellation) =>
        RunWatch.StartAsync(_grains, _clock.Provider, group, traces, cancellation);

    IGroupHold IRealTimeLab.HoldOf(string group) => HoldOf(group);

    ExactLab IRealTimeLab.Exactly(string group, long seed)
    {
        GrainTransport grains = new(group, _grains, _clock.Provider, local: null);
        return new ExactLab(this, new HeldGrainWorld(HoldOf(group), _grains.GetControl(group), grains, _clock.Provider), group, seed);
    }

    internal GroupHold HoldOf(string group) => new(group, _grains.GetControl(group), _clock.Provider);

    public async Task DeleteGroupAsync(string group, CancellationToken cancellation = default)
    {
        _traces?.End(group);
        await GrainCall.Run(_grains.GetDirectory().Delete(group), "the list of groups", _clock.Provider, cancellation, LongTimeout.Time);
        if (_groups.TryRemove(group, out OrleansLabGroup? deleted))
        {
            deleted.Forget();
            deleted.Client.Forget();
        }
    }

    public ILabGroup Group(string group) =>
        _groups.TryGetValue(group, out OrleansLabGroup? known)
            ? known
            : new OrleansLabGroup(group, _grains, _clock, Keep, _nodes.Value, _linksOf(group), _searches);

    public async Task<bool> WaitUntilAsync(Func<Task<bool>> condition, TimeSpan within, CancellationToken cancellation = default)
    {
        TimeSpan deadline = _clock.Now + within;
        TimeSpan pause = FirstPause;
        while (!await condition())
        {
            TimeSpan left = deadline - _clock.Now;
            if (left <= TimeSpan.Zero)
            {
                return false;
            }

            // Nothing tells of every change, so this asks again, less and less often.
            await Task.Delay(pause < left ? pause : left, _clock.Provider, cancellation);
            pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
        }

        return true;
    }

    public Task DelayAsync(TimeSpan time, CancellationToken cancellation = default) =>
        PreciseClock.DelayAsync(_clock.Provider, time, cancellation);

    public async ValueTask CallAsync(string group) => await _grains.GetGrain<IEchoGrain>(group).Echo(1);

    public async Task<IReadOnlyList<TimeSpan>?> MeasureSyncsAsync(TimeSpan time) =>
        _log is null ? null : await _log.MeasureSyncsAsync(time);

    public ValueTask DisposeAsync()
    {
        // The caller owns the cluster.
        _groups.Clear();
        return ValueTask.CompletedTask;
    }

    /// <summary>Keeps the controls of an existing group, so that all callers share its way of proposals.</summary>
    private void Keep(OrleansLabGroup group) => _groups.TryAdd(group.Name, group);

    private static string StatusOf(MembershipEntry member) => member.Status switch
    {
        SiloStatus.Active => "active",
        SiloStatus.Created or SiloStatus.Joining => "joining",
        SiloStatus.ShuttingDown or SiloStatus.Stopping => "leaving",
        _ => "down",
    };

    /// <summary>In words. A client outside the silos has no options and does not know.</summary>
    private static string DescribeStorage(IServiceProvider services) =>
        services.GetService<WriteAheadLog>() is { } log
            ? $"files in {log.Path}, {DescribeSync(log.Options)}"
            : services.GetService<IOptions<RaftGrainsOptions>>()?.Value.StorageProvider switch
            {
                null => "Orleans grain storage, as the silos are configured; the in-memory provider does not survive the end of its silo",
                RaftGrainsOptions.MemoryProvider =>
                    "in-memory grain storage, which survives the crash of a node but is lost when its silo stops",
                string name => $"Orleans grain storage provider '{name}'",
            };

    private static string DescribeSync(WriteAheadLogOptions options) => options.Fsync switch
    {
        FsyncPolicy.Batch => "synchronised before every answer: survives the loss of power",
        FsyncPolicy.Interval => FormattableString.Invariant(
            $"synchronised every {options.FsyncInterval.TotalMilliseconds} ms: survives the end of the process, not the loss of power"),
        _ => "synchronised when the operating system decides: survives the end of the process, not the loss of power",
    };
}
