namespace RaftOrleans.Core;

/// <summary>The timer of a clock whose time passes in steps.</summary>
/// <param name="after">Runs an action after a time of that clock.</param>
internal sealed class VirtualTimer(Action<TimeSpan, Action> after, Action callback) : ITimer
{
    /// <summary>Counts the changes: what was planned before one does not happen any more.</summary>
    private long _changes;

    private bool _isDisposed;

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        if (_isDisposed)
        {
            return false;
        }

        Plan(dueTime, period, ++_changes);
        return true;
    }

    public void Dispose()
    {
        _isDisposed = true;
        _changes++;
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    private void Plan(TimeSpan dueTime, TimeSpan period, long change)
    {
        if (dueTime == Timeout.InfiniteTimeSpan)
        {
            return;
        }

        after(dueTime, () =>
        {
            if (change != _changes)
            {
                return;
            }

            if (period > TimeSpan.Zero)
            {
                Plan(period, period, change);
            }

            callback();
        });
    }
}
