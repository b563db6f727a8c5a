using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace RaftOrleans.Grains;

/// <summary>Work in the background while the silo is active. Work that fails starts again.</summary>
internal abstract partial class SiloWorker(TimeProvider time) : ISiloPart, IDisposable
{
    private static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private Task _work = Task.CompletedTask;
    private ILogger _failures = NullLogger.Instance;
    private volatile bool _isLeaving;

    /// <summary>Registers a worker as a service and with the silo's lifecycle.</summary>
    public static void Add<TWorker>(IServiceCollection services)
        where TWorker : SiloWorker =>
        services.AddSingleton<TWorker>().AddSingleton<ISiloPart>(static provider =>
        {
            TWorker worker = provider.GetRequiredService<TWorker>();
            worker._failures = new GuardedLogger(provider.GetRequiredService<ILogger<TWorker>>());
            return worker;
        });

    public TimeProvider Time => time;

    /// <summary>Whether the silo has begun to stop its nodes.</summary>
    protected bool IsLeaving => _isLeaving;

    /// <summary>The step of the silo's stop at which the work ends.</summary>
    protected virtual SiloStep LastStep => SiloSteps.EndWork;

    public virtual void Join(SiloLifecycle lifecycle)
    {
        lifecycle.On(SiloSteps.Work, StartAsync);
        lifecycle.On(SiloSteps.Nodes, () => _isLeaving = true);
        lifecycle.On(LastStep, StopAsync);
    }

    public void Dispose() => _stop.Dispose();

    /// <summary>Does the work. Must end soon after <paramref name="stop"/> is cancelled.</summary>
    protected abstract Task RunAsync(CancellationToken stop);

    protected async Task DelayAsync(TimeSpan pause, CancellationToken stop) => await time.PauseAsync(pause, stop);

    private Task StartAsync(CancellationToken cancellation)
    {
        // Not on the scheduler of the silo's lifecycle, which long work would hold up.
        CancellationToken stop = _stop.Token;
        _work = Task.Run(() => KeepRunningAsync(stop), CancellationToken.None);
        return Task.CompletedTask;
    }

    private async Task StopAsync(CancellationToken cancellation)
    {
        await _stop.CancelAsync();
        await _work;
    }

    private async Task KeepRunningAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await RunAsync(stop);
                return;
            }
            catch (Exception failure)
            {
                if (!stop.IsCancellationRequested)
                {
                    LogFailed(_failures, failure);
                }

                await DelayAsync(RestartAfter, stop);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Background work of the silo has failed and starts again")]
    private static partial void LogFailed(ILogger logger, Exception failure);
}
