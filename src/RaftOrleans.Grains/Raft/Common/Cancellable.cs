namespace RaftOrleans.Grains;

internal static class Cancellable
{
    /// <summary>Begins a call unless the token is cancelled. A later cancellation ends only the wait.</summary>
    public static Task<T> RunAsync<T>(Func<Task<T>> call, CancellationToken cancellation)
    {
        if (cancellation.IsCancellationRequested)
        {
            return Task.FromCanceled<T>(cancellation);
        }

        Task<T> running = call();
        running.Ignore();
        return running.WaitAsync(cancellation);
    }
}
