using System.Diagnostics;

namespace RaftOrleans.Grains;

/// <summary>Measures how long work waits for the thread pool, without waking a pool that has none. For one thread.</summary>
internal sealed class PoolLag : IThreadPoolWorkItem
{
    private long _queuedAt;
    private TimeSpan _waited;
    private volatile bool _isQueued;

    /// <summary>Begins a measurement, and returns the result of the one before.</summary>
    public TimeSpan Measure()
    {
        if (_isQueued)
        {
            return Stopwatch.GetElapsedTime(_queuedAt);
        }

        (TimeSpan waited, _waited) = (_waited, TimeSpan.Zero);
        if (ThreadPool.PendingWorkItemCount > 0)
        {
            (_queuedAt, _isQueued) = (Stopwatch.GetTimestamp(), true);
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        return waited;
    }

    void IThreadPoolWorkItem.Execute()
    {
        _waited = Stopwatch.GetElapsedTime(_queuedAt);
        _isQueued = false;
    }
}
