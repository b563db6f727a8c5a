using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Deactivates the application's grains again and again while the stop waits for other services, or for the hand-over.</summary>
/// <remarks>
/// Grains that save on deactivation would otherwise lose their changes to a kill, or to the host's timeout. The first period passes
/// without that, so that the requests and services of a quick stop find their grains as they were. Grains that cannot save stay
/// until the last round, because a deactivation would end the enumerations and long polls that the application is draining.
/// </remarks>
internal sealed class EarlySaves(
    ApplicationGrains grains,
    StopStages stages,
    MajorityStop handover,
    ISiloStatusOracle silo,
    IEnumerable<RequiredMachine> machines,
    IOptions<HostOptions> host)
    : ISiloPart, IDisposable
{
    /// <summary>Three rounds fit into the 10 s after which Docker kills a process.</summary>
    private static readonly TimeSpan MaxPeriod = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan MinPeriod = TimeSpan.FromMilliseconds(100);

    private readonly StopSignal _ended = new(), _timeout = new();
    private volatile bool _hasSaved;

    private TimeSpan Period => host.Value.ShutdownTimeout < TimeSpan.Zero
        ? MaxPeriod
        : TimeSpan.FromTicks(Math.Clamp(host.Value.ShutdownTimeout.Ticks / 4, MinPeriod.Ticks, MaxPeriod.Ticks));

    public void Join(SiloLifecycle lifecycle) => lifecycle.On(SiloSteps.Work, () => RunAsync().Ignore());

    /// <summary>If the stop has been slow, its time may be used up. So the last round may go beyond the timeout.</summary>
    public async Task FinishAsync(CancellationToken timeout)
    {
        _ended.Raise();
        if (_hasSaved && silo.CurrentStatus == SiloStatus.Active)
        {
            await grains.DeactivateAsync(grains.Activated, _timeout.Token).WaitAsync(MaxPeriod, HostClock.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        _timeout.Follow(timeout);
    }

    public void Dispose()
    {
        _ended.Dispose();
        _timeout.Dispose();
    }

    private async Task RunAsync()
    {
        // Work of the application's own stop may block the scheduler of the lifecycle.
        await stages.Begun.ConfigureAwait(false);
        while (true)
        {
            await HostClock.Time.PauseAsync(Period, _ended.Token);
            if (_ended.Token.IsCancellationRequested || silo.CurrentStatus != SiloStatus.Active)
            {
                return;
            }

            // The grains of a silo that uses no group keep Orleans' order, unless the library delays them.
            if (machines.Any() || handover.IsRunning)
            {
                _hasSaved = true;
                grains.DeactivateAsync([.. grains.Activated.Where(SavingGrains.MaySave)], _timeout.Token).Ignore();
            }
        }
    }
}
