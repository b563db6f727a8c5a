namespace RaftOrleans;

/// <summary>Lets one caller in at a time, in their order.</summary>
/// <remarks>Unlike <see cref="SemaphoreSlim"/> it never continues callers on other threads than their own, so simulated time can wait for it.</remarks>
internal sealed class AsyncGate
{
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private bool _isTaken;

    /// <summary>Waits until no other caller is in.</summary>
    public async Task EnterAsync(CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        TaskCompletionSource turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_waiting)
        {
            if (!_isTaken)
            {
                _isTaken = true;
                return;
            }

            _waiting.Enqueue(turn);
        }

        using CancellationTokenRegistration leaving = cancellation.Register(() => turn.TrySetCanceled(cancellation));
        await turn.Task;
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

            _isTaken = false;
        }
    }
}
