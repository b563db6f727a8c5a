namespace RaftOrleans.Simulation;

/// <summary>Runs a computation for which a user waits on a thread of its own, so that it blocks neither a page nor the thread pool.</summary>
internal static class OwnThread
{
    /// <inheritdoc cref="QuietThread.RunAsync"/>
    public static Task<T> RunAsync<T>(Func<T> work) => RunWithBreaksAsync(() => Task.FromResult(work()));

    /// <inheritdoc cref="QuietThread.RunWithBreaksAsync"/>
    public static async Task<T> RunWithBreaksAsync<T>(Func<Task<T>> work)
    {
        if (OperatingSystem.IsBrowser())
        {
            await Task.Delay(1);
            return await work();
        }

        return await Task.Factory.StartNew(
            () => work().GetAwaiter().GetResult(),
            CancellationToken.None,
            TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
            TaskScheduler.Default);
    }
}
