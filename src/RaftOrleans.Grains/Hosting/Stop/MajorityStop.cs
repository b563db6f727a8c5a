using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Runs the <see cref="MajorityHandover"/> as the first work of an orderly stop, while the silo still does everything.</summary>
internal sealed partial class MajorityStop(
    ClusterWatch watch,
    SiloNodes nodes,
    SiloLoad load,
    StopStages stages,
    ILocalSiloDetails silo,
    IGrainFactory grains,
    IOptions<RaftGrainsOptions> options,
    IOptions<HostOptions> host,
    ILogger<MajorityStop> logger)
    : ISiloPart
{
    /// <summary>A survey takes milliseconds, unless it waits for a silent silo. That must not delay the stop.</summary>
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(2);

    private readonly ILogger _logger = new GuardedLogger(logger);

    private bool MayBeNeeded => watch.IsActive && options.Value.Placement == NodePlacement.Home && nodes.ActiveSilos.Count > 1
        && nodes.All.Any(static node => node.SeesMajority);

    public void Join(SiloLifecycle lifecycle) => lifecycle.On(SiloSteps.Majorities, HandOverAsync);

    private async Task HandOverAsync(CancellationToken timeout)
    {
        if (!MayBeNeeded || timeout.IsCancellationRequested)
        {
            return;
        }

        stages.Reach(StopStage.Begun);
        MajorityHandover handover = new(silo.Name, SurveyAsync, RepairAsync, HostClock.Time);
        StopPlan? plan = await handover.RunAsync(SiloSteps.Majorities.LimitWithin(host.Value.ShutdownTimeout), timeout);
        if (plan is { Awaited: > 0 })
        {
            LogLate(Plural.Of(plan.Awaited, "group"));
        }
        else if (plan?.Warning is { } warning)
        {
            LogHalts(warning);
        }
    }

    private async Task<ClusterView?> SurveyAsync()
    {
        Task<ClusterView> survey = watch.SurveyAsync().WaitAsync(load.Stretch(SurveyTimeout), HostClock.Time);
        await ((Task)survey).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return survey.IsCompletedSuccessfully ? await survey : null;
    }

    private async Task<RepairResult> RepairAsync(NodeRepair move) => (RepairResult)await grains.GetControl(move.Group).Repair(move);

    [LoggerMessage(Level = LogLevel.Warning, Message = "This silo stops before the majority of {Groups} has moved. Start it again,"
        + " and drain it before its next stop, or raise the host's ShutdownTimeout")]
    private partial void LogLate(string groups);

    [LoggerMessage(Level = LogLevel.Information, Message = "Other silos need this one: {Warning}")]
    private partial void LogHalts(string warning);
}
