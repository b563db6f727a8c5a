namespace RaftOrleans.Library;

/// <summary>One call for a lock. It outlives a session: the next one claims the lock again.</summary>
/// <param name="order">Its place among the calls of the process.</param>
internal sealed class LockRequest(string name, bool mayWait, long order)
{
    private TaskCompletionSource? _changed;

    public string Name => name;

    public bool MayWait => mayWait;

    public long Order => order;

    /// <summary>The lock, or null if another holder has it. The caller cancels it when it gives up.</summary>
    public TaskCompletionSource<LockHandle?> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsOver => Result.Task.IsCompleted;

    /// <summary>Completes when the request is over and its claim is removed.</summary>
    public TaskCompletionSource Left { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes at the next <see cref="Wake"/>. Both need the client's lock.</summary>
    public Task NextChange() => (_changed ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public void Wake()
    {
        _changed?.SetResult();
        _changed = null;
    }
}

/// <summary>Timers that also work in the simulator, where <see cref="Task.WaitAsync(TimeSpan, TimeProvider)"/> could leave the thread.</summary>
internal static class LockTimers
{
    /// <summary>Runs an action once, never early: timers count whole milliseconds.</summary>
    public static ITimer After(this TimeProvider time, TimeSpan delay, Action action) => time.CreateTimer(
        static action => ((Action)action!)(), action, TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling(delay.TotalMilliseconds))), Timeout.InfiniteTimeSpan);

    /// <summary>Waits for a signal, and gives it itself when the time is up.</summary>
    public static async Task WaitAtMostAsync(this TaskCompletionSource signal, TimeSpan limit, TimeProvider time)
    {
        using ITimer timer = time.After(limit, () => signal.TrySetResult());
        await signal.Task;
    }
}
