using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Stops a silo that does not fit its cluster.</summary>
/// <remarks>The start waits only a short time for the cluster, which may need this silo to recover. A later finding stops the application.</remarks>
internal static partial class LateRefusal
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    public static OrleansConfigurationException AtStart(string reason) => new($"the silo cannot start: {reason}");

    /// <param name="check">Gives the reason why the silo must not run, or null.</param>
    /// <exception cref="OrleansConfigurationException">It has given one in time.</exception>
    public static async Task CheckAsync(Task<string?> check, IServiceProvider services, CancellationToken cancellation)
    {
        await ((Task)check).WaitAsync(StartTimeout, services.GetClock(), cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (check.IsCompletedSuccessfully && await check is { } reason)
        {
            throw AtStart(reason);
        }

        StopAsync(check, services).Ignore();
    }

    /// <summary>Stops the application if a check gives a reason.</summary>
    public static async Task StopAsync(Task<string?> check, IServiceProvider services)
    {
        if (await check is { } reason)
        {
            GuardedLogger logger = new(services.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(LateRefusal)));
            LogRefused(logger, reason);
            services.GetService<IHostApplicationLifetime>()?.StopApplication();
        }
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "The application stops, because it does not fit the cluster: {Reason}")]
    private static partial void LogRefused(ILogger logger, string reason);
}
