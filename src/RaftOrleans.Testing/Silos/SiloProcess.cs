using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Testing;

/// <summary>One run of a silo's host, from its start until it stops or is killed. It never ends the test's process. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A source without a timer holds nothing to release.")]
internal sealed class SiloProcess : IFatalErrorHandler
{
    public const string DeclaredDead = "was declared dead";

    /// <summary>How long a kill waits for a step that ignores its cancellation, such as a hosted service of the application.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _killed = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string? _cause;

    public IHost Host { get; private set; } = null!;

    /// <summary>Cancelled by a kill, and after a stop.</summary>
    public CancellationToken Killed => _killed.Token;

    /// <summary>Completes when the host has released its ports and files. It has the exception of a failed stop.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    public bool IsRunning => _started.Task.IsCompletedSuccessfully && _cause is null;

    /// <summary>Completes a sentence about the silo.</summary>
    public string State => _cause ?? (IsRunning ? "runs" : "is starting");

    /// <summary>Keeps the stop of a silo that was declared dead, and replaces each exit of the process by a kill.</summary>
    public void AddTo(IServiceCollection services) => services
        .AddSingleton<IHostLifetime, TestLifetime>()
        .AddSingleton<IFatalErrorHandler>(provider => new DeadSiloStop(this, provider, TimeProvider.System)
        {
            SetExitCode = _ => Stop(DeclaredDead),
            Exit = _ => Kill(DeclaredDead),
        });

    public Task StartAsync(IHost host)
    {
        // The few threads of a test framework's context would delay the silo.
        Host = host;
        Ended = Task.Run(RunAsync);
        return _started.Task;
    }

    public void Stop(string cause = "was stopped")
    {
        Interlocked.CompareExchange(ref _cause, cause, null);
        _stop.TrySetResult();
    }

    /// <summary>No byte leaves the silo after this call.</summary>
    public void Kill(string cause = "was killed")
    {
        Interlocked.CompareExchange(ref _cause, cause, null);
        _killed.CancelAsync().Ignore();
    }

    bool IFatalErrorHandler.IsUnexpected(Exception exception) => true;

    void IFatalErrorHandler.OnFatalException(object? sender, string? context, Exception? exception) =>
        Kill($"has crashed: {context} {exception?.Message}");

    private static async Task AllowAsync(Func<Task> step) =>
        await Task.Run(step).WaitAsync(Grace).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task RunAsync()
    {
        if (!await TryStartAsync())
        {
            return;
        }

        try
        {
            await _stop.Task.WaitAsync(Killed);
            await Host.StopAsync(Killed).WaitAsync(Killed);
        }
        catch (Exception) when (Killed.IsCancellationRequested)
        {
            await CrashAsync();
        }
        finally
        {
            Kill();
            await ((IAsyncDisposable)Host).DisposeAsync();
        }
    }

    private async Task<bool> TryStartAsync()
    {
        Task starting = Task.Run(() => Host.StartAsync(Killed));
        try
        {
            await starting.WaitAsync(Killed);
            _started.SetResult();
            return true;
        }
        catch (Exception failure)
        {
            Kill($"has failed to start: {failure.Message}");
            Host.Services.GetService<StopStages>()?.CutOff();
            await AllowAsync(() => starting);
            await ((IAsyncDisposable)Host).DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _started.SetException(failure);
            return false;
        }
    }

    /// <summary>Frees the threads and ports of a silo that the network has already dropped.</summary>
    private async Task CrashAsync()
    {
        IServiceProvider services = Host.Services;
        services.GetService<StopStages>()?.CutOff();

        // Even a forced stop of Orleans calls OnDeactivateAsync, unless the activation is disposed.
        IEnumerable<IAsyncDisposable> grains = services.GetService<ApplicationGrains>()?.All.OfType<IAsyncDisposable>() ?? [];
        await AllowAsync(() => Task.WhenAll(grains.Select(static grain => grain.DisposeAsync().AsTask())));

        // The silo stops first, so that no hosted service can save through it.
        await services.GetRequiredService<Silo>().StopAsync(Killed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await AllowAsync(() => Host.StopAsync(Killed));
    }
}
