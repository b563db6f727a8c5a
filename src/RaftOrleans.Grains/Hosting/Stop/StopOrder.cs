using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Deactivates the application's grains before the nodes that store their last state. Orleans would end all at once.</summary>
/// <remarks>It takes the silo through each <see cref="StopPhase"/>, and <see cref="StopRules"/> decides how long that lasts.</remarks>
internal sealed partial class StopOrder(
    ApplicationGrains grains,
    StopStages stages,
    StoppingSilos others,
    UnsavedGrains unsaved,
    LastSnapshots snapshots,
    ISiloStatusOracle silo,
    IEnumerable<RequiredMachine> machines,
    IOptions<HostOptions> host,
    ILogger<StopOrder> logger,
    IMembershipTable? table = null)
    : ISiloPart
{
    private readonly ILogger _logger = new GuardedLogger(logger);
    private Task _firstRound = Task.CompletedTask;
    private long _began;

    /// <summary>Whether the host's time was over before the first round.</summary>
    private bool _wasLate;

    private TimeSpan RoundTimeout => SiloSteps.FirstRound.LimitWithin(host.Value.ShutdownTimeout);

    /// <summary>Typed groups need no active silo, so without a provider the second round is enough.</summary>
    private bool HasProviders => machines.Any(static one => one.Machine == StateMachineRegistry.Documents);

    public static void AddTo(IServiceCollection services) => services
        .AddSingleton<StopStages>()
        .AddSingleton<StoppingSilos>()
        .AddSingleton<StoppingClients>()
        .AddSingleton<UnsavedGrains>()
        .AddSingleton<LastSnapshots>()
        .AddSingleton<ApplicationGrains>()
        .AddSingleton<IConfigureGrainContextProvider>(static provider => provider.GetRequiredService<ApplicationGrains>())
        .AddSingleton<IActivationWorkingSetObserver>(static provider => provider.GetRequiredService<ApplicationGrains>())
        .AddSingleton<ISiloPart>(static provider => provider.GetRequiredService<StopStages>())
        .AddSingleton<ISiloPart>(static provider => provider.GetRequiredService<StoppingClients>())
        .AddSingleton<ISiloPart, MajorityStop>()
        .AddSingleton<ISiloPart, StopOrder>();

    public void Join(SiloLifecycle lifecycle)
    {
        lifecycle.On(SiloSteps.Majorities, BeginFirstRoundAsync);
        lifecycle.On(SiloSteps.FirstRound, RunFirstRoundAsync);
        lifecycle.On(SiloSteps.SecondRound, RunSecondRoundAsync);
        lifecycle.On(SiloSteps.TurnToLeave, timeout => PassAsync(StopPhase.TurnToLeave, timeout));
    }

    private bool IsOrderly(CancellationToken timeout) => silo.CurrentStatus != SiloStatus.Dead && !timeout.IsCancellationRequested;

    /// <summary>The application has drained by now. Its grains do not wait for the hand-over, which may last until a kill.</summary>
    private Task BeginFirstRoundAsync(CancellationToken timeout)
    {
        if (IsOrderly(timeout))
        {
            _firstRound = grains.DeactivateAsync(HasProviders ? grains.Activated : [], timeout);
            _firstRound.Ignore();
        }

        return Task.CompletedTask;
    }

    private async Task RunFirstRoundAsync(CancellationToken timeout)
    {
        _began = HostClock.Time.GetTimestamp();
        _wasLate = timeout.IsCancellationRequested && silo.CurrentStatus != SiloStatus.Dead;
        if (IsOrderly(timeout))
        {
            await PassAsync(StopPhase.FirstRound, timeout, _firstRound);
            await PassAsync(StopPhase.OthersFirstRound, timeout);
            await PassAsync(StopPhase.TurnToShutDown, timeout);
        }
    }

    private async Task RunSecondRoundAsync(CancellationToken timeout)
    {
        if (stages.Current == StopStage.Leaving)
        {
            await PassAsync(StopPhase.OwnStatus, timeout);
            await PassAsync(StopPhase.SecondRound, timeout, DeactivateRestAsync(timeout));
            unsaved.Log(timeout.IsCancellationRequested ? grains.Unfinished : []);
            await PassAsync(StopPhase.OthersSecondRound, timeout);
        }
        else if (_wasLate)
        {
            unsaved.Log(grains.Unfinished);
        }

        if (IsOrderly(timeout))
        {
            await snapshots.TakeAsync(RoundTimeout, timeout);
        }

        stages.Reach(StopStage.NodesStop);
    }

    private async Task DeactivateRestAsync(CancellationToken timeout)
    {
        do
        {
            // A stateless grain can still add workers.
            await grains.DeactivateAsync(grains.All, timeout);
        }
        while (IsOrderly(timeout) && silo.CurrentStatus.IsTerminating() && grains.All.Any(static one => !one.Deactivated.IsCompleted));
    }

    /// <param name="round">Completes when the grains of the phase are deactivated.</param>
    private async Task PassAsync(StopPhase phase, CancellationToken timeout, Task? round = null)
    {
        (long began, HashSet<string> logged) = (HostClock.Time.GetTimestamp(), []);
        round?.Ignore();
        stages.Reach(StopRules.StageIn(phase));
        others.BeginPhase();
        await HostClock.UntilAsync(IsOver, timeout);

        bool IsOver()
        {
            StopFacts facts = new(
                silo.CurrentStatus,
                HasGrains: round is { IsCompleted: false },
                others.Look(StopRules.Correct.AwaitedIn(phase)),
                HostClock.Time.GetElapsedTime(_began),
                HostClock.Time.GetElapsedTime(began),
                RoundTimeout)
            {
                IsLate = timeout.IsCancellationRequested,
                IsCutOff = stages.IsCutOff,
                TriesOnce = table?.GetType().Assembly == typeof(Silo).Assembly,
            };
            IEnumerable<StopPeer> awaited = StopRules.Correct.FindAwaited(phase, facts);
            foreach (StopPeer behind in awaited.Where(peer => peer.HasAnswered && logged.Add(peer.Name)))
            {
                LogWaits(behind.Name);
            }

            return !StopRules.Correct.Waits(phase, facts);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "This silo keeps its nodes until silo '{Silo}' has deactivated its grains")]
    private partial void LogWaits(string silo);
}
