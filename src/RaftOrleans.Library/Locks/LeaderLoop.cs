namespace RaftOrleans.Library;

/// <summary>One run of a leader service.</summary>
internal interface ILeaderWork : IAsyncDisposable
{
    /// <summary>The work that continues after the start, if its failure can be seen; otherwise a completed task.</summary>
    Task Running { get; }

    Task StartAsync(CancellationToken cancellationToken);

    Task StopAsync(CancellationToken cancellationToken);
}

/// <summary>Creates the runs of a leader service and hears what becomes of them. Only <see cref="CreateAsync"/> may throw.</summary>
internal interface ILeaderHost
{
    Task<ILeaderWork> CreateAsync(IRaftLockHandle held);

    /// <param name="isLate">Whether the group may have given the lock to another process before.</param>
    void Stopped(string reason, bool isLate);

    void Failed(Exception failure);
}

/// <summary>Runs a service in this process while it holds the lock of that name. All processes try, so another one continues when this one is gone.</summary>
internal sealed class LeaderLoop(string name, IRaftLocks locks, LockSettings settings, TimeProvider time, ILeaderHost host)
{
    private static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    public static string LockOf(string name) => $"leader/{name}";

    /// <summary>Runs until it is cancelled, and never fails.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        for (TimeSpan pause = TimeSpan.Zero; !stop.IsCancellationRequested;)
        {
            try
            {
                await Task.Delay(pause, time, stop);
                pause = TimeSpan.Zero;
                await using IRaftLockHandle held = await locks.AcquireAsync(LockOf(name), stop);
                await using ILeaderWork work = await host.CreateAsync(held);
                await LeadAsync(work, held, stop);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                host.Failed(failure);
                pause = RestartAfter;
            }
        }
    }

    /// <summary>Waits until the service must end, or has failed. One that has done its work keeps the lock, so that no other process repeats it.</summary>
    private static async Task EndAsync(Task running, CancellationToken end)
    {
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenRegistration ending = end.Register(() => ended.TrySetResult());
        _ = ObserveAsync();
        await ended.Task;

        async Task ObserveAsync()
        {
            try
            {
                await running;
            }
            catch (Exception failure)
            {
                _ = end.IsCancellationRequested ? ended.TrySetResult() : ended.TrySetException(failure);
            }
        }
    }

    private async Task LeadAsync(ILeaderWork work, IRaftLockHandle held, CancellationToken stop)
    {
        GuardedCancellation end = new(settings.CallbackFailed);
        GuardedCancellation late = new(settings.CallbackFailed);
        using ITimer deadline = time.CreateTimer(_ => late.Cancel(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        using CancellationTokenRegistration stopping = stop.Register(end.Cancel);
        using CancellationTokenRegistration losing = held.Lost.Register(() =>
        {
            // The group keeps a lost lock for this long.
            deadline.Change(settings.SessionTimeout - settings.Lease, Timeout.InfiniteTimeSpan);
            end.Cancel();
        });
        try
        {
            await work.StartAsync(end.Token);
            await EndAsync(work.Running, end.Token);
        }
        finally
        {
            await work.StopAsync(late.Token);
            host.Stopped(
                held.Lost.IsCancellationRequested ? "its lock is lost" : stop.IsCancellationRequested ? "the silo stops" : "it has failed",
                late.Token.IsCancellationRequested);
        }
    }
}
