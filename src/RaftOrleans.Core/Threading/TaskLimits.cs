namespace RaftOrleans.Core;

internal static class TaskLimits
{
    /// <summary>Waits for a task at most for a time, or until a cancellation. Never throws, and leaves no timer behind.</summary>
    public static async Task<bool> EndsWithinAsync(
        this Task task, TimeSpan limit, TimeProvider time, CancellationToken cancellationToken = default)
    {
        await task.WaitAsync(limit, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
