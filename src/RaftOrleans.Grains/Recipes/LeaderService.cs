using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Runs a service on this silo while it holds the lock of that name. All silos try, so another one continues when this one is gone.</summary>
internal sealed partial class LeaderService<TService>(
    string name, IRaftLocks locks, IServiceScopeFactory scopes, IOptions<RaftLockOptions> options, ILogger<LeaderService<TService>> logger)
    : BackgroundService
    where TService : class, IHostedService
{
    private static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = new GuardedLogger(logger);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await using IRaftLockHandle held = await locks.AcquireAsync($"leader/{name}", stoppingToken);
                await LeadAsync(held, stoppingToken);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                LogFailed(name, failure);
                await Task.Delay(RestartAfter, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task LeadAsync(IRaftLockHandle held, CancellationToken stop)
    {
        await using AsyncServiceScope scope = scopes.CreateAsyncScope();
        scope.ServiceProvider.GetRequiredService<LeaderScope>().Held = held;
        TService service = ActivatorUtilities.CreateInstance<TService>(scope.ServiceProvider);
        LogStarted(name, held.Token);
        try
        {
            await RunAsync(service, held, stop);
        }
        finally
        {
            await DisposeAsync(service);
        }
    }

    private async Task RunAsync(TService service, IRaftLockHandle held, CancellationToken stop)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(stop, held.Lost);
        using GuardedCancellation end = new(_logger, ending.Token);
        try
        {
            await service.StartAsync(end.Token);
            await EndAsync(service, end.Token);
        }
        finally
        {
            // The group keeps a lost lock for this long.
            using CancellationTokenSource deadline = new();
            using GuardedCancellation late = new(_logger, deadline.Token);
            using CancellationTokenRegistration lost = held.Lost.Register(() => deadline.CancelAfter(options.Value.SessionTimeout / 2));
            await service.StopAsync(late.Token);
            if (deadline.IsCancellationRequested)
            {
                LogDidNotStop(name);
            }

            LogStopped(name, held.Lost.IsCancellationRequested ? "its lock is lost" : stop.IsCancellationRequested ? "the silo stops" : "it has failed");
        }
    }

    /// <summary>Waits until the service must end, or has failed. One that has done its work keeps the lock, so that no other silo repeats it.</summary>
    private static async Task EndAsync(TService service, CancellationToken end)
    {
        Task ended = Task.Delay(Timeout.InfiniteTimeSpan, end);
        if (service is BackgroundService { ExecuteTask: { } work } && await Task.WhenAny(work, ended) == work && !end.IsCancellationRequested)
        {
            await work;
        }

        await ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static async ValueTask DisposeAsync(TService service)
    {
        if (service is IAsyncDisposable disposable)
        {
            await disposable.DisposeAsync();
        }
        else
        {
            (service as IDisposable)?.Dispose();
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "This silo runs the leader service '{Name}' with token {Token}")]
    private partial void LogStarted(string name, long token);

    [LoggerMessage(Level = LogLevel.Information, Message = "The leader service '{Name}' has stopped here: {Reason}")]
    private partial void LogStopped(string name, string reason);

    [LoggerMessage(Level = LogLevel.Critical, Message = "The leader service '{Name}' did not stop in time, and another silo may start it now")]
    private partial void LogDidNotStop(string name);

    [LoggerMessage(Level = LogLevel.Error, Message = "The leader service '{Name}' has failed; a silo starts it again")]
    private partial void LogFailed(string name, Exception failure);
}

/// <summary>The lock of a leader service, which the service can ask for in its constructor.</summary>
internal sealed class LeaderScope
{
    /// <summary>The lock.</summary>
    public IRaftLockHandle? Held { get; set; }
}
