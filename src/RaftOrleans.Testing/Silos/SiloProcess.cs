using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Testing;

/// <summary>One run of a silo's host, from its start until it stops or is killed. It never ends the test's process. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A source without a timer holds nothing to release.")]
internal sealed class SiloProcess : IFatalErrorHandler
{
    public const string DeclaredDead = "was declared dead";
    public const string Starting = "is starting";

    /// <summary>The process whose start the calling code descends from. A test's own code has none.</summary>
    private static readonly AsyncLocal<SiloProcess> Caller = new();

    private readonly CancellationTokenSource _killed = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private readonly ProcessEnd _end;
    private volatile TaskCompletionSource? _pause;
    private HeldGrains? _grains;
    private string? _cause;

    public SiloProcess() => _end = new ProcessEnd(Killed);

    public IHost Host { get; private set; } = null!;

    /// <summary>Cancelled by a kill, and after a stop.</summary>
    public CancellationToken Killed => _killed.Token;

    /// <summary>Completes when the host has released its ports and files. It has the exception of a failed stop.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>The exit code that a refusal after the start has set; 0 without one.</summary>
    public int RefusalCode { get; private set; }

    public bool IsRunning => _started.Task.IsCompletedSuccessfully && _cause is null;

    /// <summary>Is complete unless the silo is paused.</summary>
    public Task Resumed => _pause?.Task ?? Task.CompletedTask;

    /// <summary>Whether the calling code belongs to this process, and would no longer exist in production.</summary>
    public bool IsKilledCaller => Killed.IsCancellationRequested && Caller.Value == this;

    /// <summary>Completes a sentence about the silo.</summary>
    public string State => _cause ?? (IsRunning, Resumed.IsCompleted) switch
    {
        (_, false) => "is paused",
        (true, _) => "runs",
        _ => Starting,
    };

    /// <summary>Keeps the stop of a silo that was declared dead, and replaces each exit of the process by a kill.</summary>
    public void AddTo(IServiceCollection services)
    {
        FirstServices.Arrange(services.AddSingleton<IHostLifetime, TestLifetime>());
        services.AddSingleton<IFatalErrorHandler>(provider => new DeadSiloStop(this, provider, TimeProvider.System)
        {
            SetExitCode = _ => Stop(DeclaredDead),
            Exit = _ => Kill(DeclaredDead),
        });

        // It is the last filter, so those of the application see no failure either.
        services.AddSingleton<IOutgoingGrainCallFilter>(new ProcessCalls(this));
        ProcessLogs.AddTo(services, Killed);
        _end.AddTo(services);
    }

    public Task StartAsync(IHost host)
    {
        (Host, _grains) = (host, new HeldGrains(host.Services));
        host.Services.GetService<LateRefusal>()?.SetExitCode = code => RefusalCode = code;

        // The few threads of a test framework's context would delay the silo.
        Ended = Task.Run(RunAsync);
        return _started.Task;
    }

    public void Stop(string cause = "was stopped")
    {
        Interlocked.CompareExchange(ref _cause, cause, null);
        Resume();
        _stop.TrySetResult();
    }

    /// <summary>No byte leaves the silo after this call, and a grain runs only until it is idle.</summary>
    public void Kill(string cause = "was killed")
    {
        Interlocked.CompareExchange(ref _cause, cause, null);
        lock (_lock)
        {
            _grains?.TryHoldAll();
            _killed.CancelAsync().Ignore();
            _pause?.TrySetResult();
        }
    }

    /// <summary>Stalls the network of the silo and its calls. <see cref="TryHoldGrains"/> comes next.</summary>
    public void Pause()
    {
        lock (_lock)
        {
            if (Resumed.IsCompleted && _cause is null)
            {
                _pause = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }
    }

    /// <returns>False while a grain of a paused silo is still in its turn.</returns>
    public bool TryHoldGrains()
    {
        lock (_lock)
        {
            return Resumed.IsCompleted || _grains!.TryHoldAll();
        }
    }

    public void Resume()
    {
        lock (_lock)
        {
            if (!Killed.IsCancellationRequested && _pause?.TrySetResult() == true)
            {
                _grains!.Release();
            }
        }
    }

    bool IFatalErrorHandler.IsUnexpected(Exception exception) => true;

    void IFatalErrorHandler.OnFatalException(object? sender, string? context, Exception? exception) =>
        Kill($"has crashed: {context} {exception?.Message}");

    private async Task RunAsync()
    {
        Caller.Value = this;
        if (!await TryStartAsync())
        {
            return;
        }

        try
        {
            await _stop.Task.WaitAsync(Killed);
            await Task.Run(() => Host.StopAsync(Killed)).WaitAsync(Killed);
        }
        catch (Exception) when (Killed.IsCancellationRequested)
        {
            await _end.CrashAsync(Host, _grains!, hasStarted: true);
        }
        finally
        {
            Kill();
            await _end.ReleaseAsync(Host);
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
            await _end.AbandonAsync(Host, _grains!, starting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _started.SetException(failure);
            return false;
        }
    }
}
