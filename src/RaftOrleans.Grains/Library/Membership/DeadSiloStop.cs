using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Stops the application in order when the cluster has declared its silo dead. Orleans would abort the process.</summary>
/// <param name="orleans">Handles all other fatal errors.</param>
internal sealed partial class DeadSiloStop(IFatalErrorHandler orleans, IServiceProvider services, TimeProvider time) : IFatalErrorHandler, IDisposable
{
    /// <summary>EX_TEMPFAIL of sysexits.h: a restart helps.</summary>
    public const int ExitCode = 75;

    private const string Sentence = "The cluster has declared this silo dead, so the application stops with exit code 75; restart it to join again";

    /// <summary>How long the host may exceed its own timeout for a stop.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    /// <summary>The other silos ignore a dead one, so a step of its stop that needs them never completes.</summary>
    private static readonly TimeSpan SiloTimeout = TimeSpan.FromSeconds(2);

    private ITimer? _deadline;

    internal Action<int> SetExitCode { get; init; } = static code => Environment.ExitCode = code;

    internal Action<int> Exit { get; init; } = Environment.Exit;

    /// <summary>Replaces only Orleans' own handler, so that of an application counts whether it is registered before or after.</summary>
    public static void AddTo(IServiceCollection services)
    {
        if (services.LastOrDefault(static service => service.ServiceType == typeof(IFatalErrorHandler) && !service.IsKeyedService) is { ImplementationType: { } type } found
            && type.Assembly == typeof(IFatalErrorHandler).Assembly)
        {
            services[services.IndexOf(found)] = ServiceDescriptor.Singleton<IFatalErrorHandler>(
                all => new DeadSiloStop((IFatalErrorHandler)ActivatorUtilities.CreateInstance(all, type), all, all.GetClock()));
        }
    }

    public void Dispose() => _deadline?.Dispose();

    public bool IsUnexpected(Exception exception) => orleans.IsUnexpected(exception);

    public void OnFatalException(object? sender = null, string? context = null, Exception? exception = null)
    {
        // The oracle depends on this handler, so the constructor cannot take it.
        if (services.GetRequiredService<ISiloStatusOracle>().CurrentStatus != SiloStatus.Dead || services.GetService<IHostApplicationLifetime>() is not { } lifetime)
        {
            orleans.OnFatalException(sender, context, exception);
            return;
        }

        if (!lifetime.ApplicationStarted.IsCancellationRequested)
        {
            // A cancelled start throws in Main, which aborts the process. A logger would have no time to write.
            Console.Error.WriteLine(Sentence);
            Exit(ExitCode);
            return;
        }

        // A dead silo must not run on, even if the program never stops its host, or the stop hangs.
        TimeSpan timeout = services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout;
        timeout = timeout >= TimeSpan.Zero && timeout < TimeSpan.FromDays(1) ? timeout : new HostOptions().ShutdownTimeout;
        ITimer deadline = time.CreateTimer(_ => Exit(ExitCode), null, timeout + Grace, Timeout.InfiniteTimeSpan);
        if (Interlocked.CompareExchange(ref _deadline, deadline, null) is not null)
        {
            deadline.Dispose();
            return;
        }

        GuardedLogger logger = new(services.GetRequiredService<ILogger<DeadSiloStop>>());
        LogDead(logger);
        SetExitCode(ExitCode);
        lifetime.ApplicationStopped.Register(Dispose);

        // The application's callbacks must not run inside Orleans' membership.
        Task.Run(() => StopAsync(lifetime)).Ignore();
    }

    /// <summary>Other silos have taken over its grains, so the silo does not wait for the rest of the application to stop first.</summary>
    private async Task StopAsync(IHostApplicationLifetime lifetime)
    {
        using CancellationTokenSource limit = new(SiloTimeout, time);
        Task stopping = services.GetService<Silo>()?.StopAsync(limit.Token) ?? Task.CompletedTask;
        lifetime.StopApplication();
        await stopping;
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = Sentence)]
    private static partial void LogDead(ILogger logger);
}
