using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Connects a <see cref="LeaderLoop"/> to the host: each run is a new hosted service in a scope of its own.</summary>
internal sealed partial class LeaderService<TService>(
    string name, IRaftLocks locks, IServiceScopeFactory scopes, IOptions<RaftLockOptions> options, ILogger<LeaderService<TService>> logger, TimeProvider time)
    : BackgroundService, ILeaderHost
    where TService : class, IHostedService
{
    private readonly ILogger _logger = new GuardedLogger(logger);

    public async Task<ILeaderWork> CreateAsync(IRaftLockHandle held)
    {
        AsyncServiceScope scope = scopes.CreateAsyncScope();
        try
        {
            scope.ServiceProvider.GetRequiredService<LeaderScope>().Held = held;
            Work work = new(ActivatorUtilities.CreateInstance<TService>(scope.ServiceProvider), scope);
            LogStarted(name, held.Token);
            return work;
        }
        catch (Exception)
        {
            await scope.DisposeAsync();
            throw;
        }
    }

    public void Stopped(string reason, bool isLate)
    {
        if (isLate)
        {
            LogDidNotStop(name);
        }

        LogStopped(name, reason);
    }

    public void Failed(Exception failure) => LogFailed(name, failure);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new LeaderLoop(name, locks, RaftLocks.SettingsOf(options.Value, _logger), time, this).RunAsync(stoppingToken);

    [LoggerMessage(Level = LogLevel.Information, Message = "This silo runs the leader service '{Name}' with token {Token}")]
    private partial void LogStarted(string name, long token);

    [LoggerMessage(Level = LogLevel.Information, Message = "The leader service '{Name}' has stopped here: {Reason}")]
    private partial void LogStopped(string name, string reason);

    [LoggerMessage(Level = LogLevel.Critical, Message = "The leader service '{Name}' did not stop in time, and another silo may start it now")]
    private partial void LogDidNotStop(string name);

    [LoggerMessage(Level = LogLevel.Error, Message = "The leader service '{Name}' has failed; a silo starts it again")]
    private partial void LogFailed(string name, Exception failure);

    private sealed class Work(TService service, AsyncServiceScope scope) : ILeaderWork
    {
        public Task Running => (service as BackgroundService)?.ExecuteTask ?? Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => service.StartAsync(cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => service.StopAsync(cancellationToken);

        public async ValueTask DisposeAsync()
        {
            await using (scope)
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
        }
    }
}

/// <summary>The lock of a leader service, which the service can ask for in its constructor.</summary>
internal sealed class LeaderScope
{
    /// <summary>The lock.</summary>
    public IRaftLockHandle? Held { get; set; }
}
