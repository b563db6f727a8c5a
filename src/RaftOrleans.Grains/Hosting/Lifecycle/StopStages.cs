using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains;

/// <summary>How far the stop of this silo has come. Thread-safe.</summary>
internal sealed class StopStages(IHostApplicationLifetime? host = null) : ISiloPart, IDisposable
{
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RegisteredWaitHandle? _watch;
    private volatile StopStage _reached;
    private volatile bool _isCutOff;

    /// <remarks>A host first stops its web server and other services. Other silos must already stay for it then.</remarks>
    public StopStage Current => _reached == StopStage.Running && IsHostStopping ? StopStage.Begun : _reached;

    /// <summary>Completes when the application or the silo begins to stop, whichever is first.</summary>
    public Task Begun => _begun.Task;

    /// <summary>Whether the silo has given up on the list of silos. Its status then never changes.</summary>
    public bool IsCutOff => _isCutOff;

    private bool IsHostStopping =>
        host is { ApplicationStarted.IsCancellationRequested: true, ApplicationStopping.IsCancellationRequested: true };

    public void Join(SiloLifecycle lifecycle)
    {
        lifecycle.On(SiloSteps.Started, Watch);
        lifecycle.On(SiloSteps.BeginStop, () => Reach(StopStage.Begun));
    }

    public void Reach(StopStage stage)
    {
        _reached = stage;
        _begun.TrySetResult();
    }

    public void CutOff() => _isCutOff = true;

    public void Dispose() => _watch?.Unregister(null);

    /// <summary>The token's callbacks run in turn, and one of the application may block, as it waits for a load balancer.</summary>
    private void Watch()
    {
        if (host is not null)
        {
            _watch = ThreadPool.RegisterWaitForSingleObject(
                host.ApplicationStopping.WaitHandle, (_, _) => Notice(), null, Timeout.Infinite, executeOnlyOnce: true);
        }

        void Notice()
        {
            if (IsHostStopping)
            {
                _begun.TrySetResult();
            }
        }
    }
}
