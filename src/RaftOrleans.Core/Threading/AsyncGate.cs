namespace RaftOrleans.Core;

/// <summary>Lets callers in, in their order: one at a time, or as many as it has places.</summary>
/// <remarks>Unlike <see cref="SemaphoreSlim"/> it never continues callers on other threads than their own, so simulated time can wait for it.</remarks>
internal sealed class AsyncGate(int places = 1)
{
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private int _taken;

    /// <summary>Waits for a free place.</summary>
    public async Task EnterAsync(CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        TaskCompletionSource turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_waiting)
        {
            if (_taken < places)
            {
                _taken++;
                return;
            }

            _waiting.Enqueue(turn);
        }

        using CancellationTokenRegistration leaving = cancellation.Register(() => turn.TrySetCanceled(cancellation));
        await turn.Task;
    }

    public async Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancellation)
    {
        await EnterAsync(cancellation);
        try
        {
            return await work();
        }
        finally
        {
            Leave();
        }
    }

    /// <summary>Lets the next caller in.</summary>
    public void Leave()
    {
        lock (_waiting)
        {
            while (_waiting.TryDequeue(out TaskCompletionSource? next))
            {
                // One that was cancelled meanwhile is not there any more.
                if (next.TrySetResult())
                {
                    return;
                }
            }

            _taken--;
        }
    }
}
