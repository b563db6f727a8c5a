using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Stops a silo that does not fit its cluster.</summary>
/// <remarks>The start waits only a short time for the cluster, which may need this silo to recover. A later finding stops the application.</remarks>
internal sealed partial class LateRefusal(ILogger<LateRefusal> logger, [Clock] TimeProvider time, IHostApplicationLifetime? host = null)
{
    /// <summary>The host also ends with it after <see cref="AtStart"/>.</summary>
    public const int ExitCode = 2;

    private readonly ILogger _logger = new GuardedLogger(logger);

    /// <summary>A test cluster replaces it, because the process is that of the tests.</summary>
    public Action<int> SetExitCode { get; set; } = static code => Environment.ExitCode = code;

    public static OrleansConfigurationException AtStart(string reason) => new($"the silo cannot start, because {reason}");

    /// <param name="check">Gives the reason why the silo must not run, or null. Its failure is a reason too.</param>
    /// <exception cref="OrleansConfigurationException">It has given one in time.</exception>
    public async Task CheckAsync(Task<string?> check, CancellationToken cancellation)
    {
        Task<string?> verdict = VerdictOfAsync(check);
        await ((Task)verdict).WaitAsync(SiloSteps.Checks.Limit, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (verdict.IsCompletedSuccessfully && await verdict is { } reason)
        {
            throw AtStart(reason);
        }

        StopAsync(verdict).Ignore();
    }

    /// <summary>Stops the application if a check gives a reason.</summary>
    public async Task StopAsync(Task<string?> check)
    {
        if (await check is { } reason)
        {
            LogRefused(_logger, reason);
            SetExitCode(ExitCode);
            host?.StopApplication();
        }
    }

    /// <summary>A check repeats what the cluster may answer later, so its failure is final. Only the end of the silo excuses it.</summary>
    private async Task<string?> VerdictOfAsync(Task<string?> check)
    {
        try
        {
            return await check;
        }
        catch (Exception failure) when (failure is not (OperationCanceledException or ObjectDisposedException)
            && host is not { ApplicationStopping.IsCancellationRequested: true })
        {
            return $"one of its checks has failed with {MachineFailures.Describe(failure)}";
        }
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "The application stops, because it does not fit the cluster: {Reason}")]
    private static partial void LogRefused(ILogger logger, string reason);
}
