using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Runs the <see cref="MajorityHandover"/> from the moment at which the application begins to stop.</summary>
/// <remarks>The host may stop its web server and other services before the silo, and they may use all of its time.</remarks>
internal sealed partial class MajorityStop(
    ClusterWatch watch,
    SiloNodes nodes,
    StopStages stages,
    ILocalSiloDetails silo,
    IGrainFactory grains,
    IOptions<RaftGrainsOptions> options,
    IOptions<HostOptions> host,
    ILogger<MajorityStop> logger)
    : ISiloPart, IHandoverProcess, IDisposable
{
    /// <summary>A halted group is worse than a stop that the timeout cuts short, so a short timeout is not divided.</summary>
    private static readonly TimeSpan MinLimit = TimeSpan.FromSeconds(5);

    /// <summary>While the silo waits for other services, another silo may fail.</summary>
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(2);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly TaskFactory _inTurn = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
    private readonly StopSignal _siloStops = new(), _timeout = new();
    private Task _work = Task.CompletedTask;

    public TimeProvider Time => HostClock.Time;

    public IReadOnlyList<string> OwnGroups => [.. nodes.All.Select(static node => node.Group).Distinct().Order(StringComparer.Ordinal)];

    private bool MayBeNeeded => watch.IsActive && options.Value.Placement == NodePlacement.Home && nodes.ActiveSilos.Count > 1
        && nodes.All.Any(static node => node.Peers.SeesMajority);

    /// <summary>Two thirds of the host's timeout, which itself ends the hand-over in any case.</summary>
    private TimeSpan Limit => TimeSpan.FromTicks(Math.Clamp(
        2 * SiloSteps.Majorities.LimitWithin(host.Value.ShutdownTimeout).Ticks, MinLimit.Ticks, SiloSteps.Majorities.Limit.Ticks));

    public void Join(SiloLifecycle lifecycle)
    {
        lifecycle.On(SiloSteps.Work, Start);
        lifecycle.On(SiloSteps.Majorities, FinishAsync);
    }

    public void Dispose()
    {
        _siloStops.Dispose();
        _timeout.Dispose();
    }

    public Task<ClusterView> SurveyAsync() => watch.SurveyAsync();

    public async Task<RepairResult> RepairAsync(NodeRepair move) => (RepairResult)await grains.GetControl(move.Group).Repair(move);

    public void Log(Urgency urgency, string message)
    {
        LogLevel level = urgency.ToLevel();
        LogLine(level, message);
    }

    private void Start() => _work = RunAsync();

    private async Task RunAsync()
    {
        await stages.Begun.ConfigureAwait(false);
        MajorityHandover handover = new(silo.Name, this);
        do
        {
            bool wasInTime = !MayBeNeeded || await _inTurn.StartNew(() => handover.RunAsync(Limit, _timeout.Token)).Unwrap();
            if (!wasInTime)
            {
                return;
            }

            await Time.PauseAsync(LookAgainAfter, _siloStops.Token);
        }
        while (!_siloStops.Token.IsCancellationRequested);
    }

    private Task FinishAsync(CancellationToken timeout)
    {
        _timeout.Follow(timeout);
        _siloStops.Raise();
        return _work;
    }

    [LoggerMessage(Message = "{What}")]
    private partial void LogLine(LogLevel level, string what);
}
