namespace RaftOrleans.Library;

/// <summary>A held lock. It is lost when its lease ends, and released when its holder disposes of it or has had the time to stop.</summary>
/// <param name="validUntil">The end of the lease, by the client's clock. Keep-alives move it.</param>
/// <param name="left">Completes when the group has released the lock.</param>
internal sealed class LockHandle(GroupClient client, LockSettings settings, string name, long token, Func<TimeSpan> validUntil, TaskCompletionSource left)
    : IRaftLockHandle
{
    private readonly GuardedCancellation _lost = new(settings.CallbackFailed);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private ITimer? _timer; // until the lease ends, and then until the holder's time to stop ends
    private bool _isLost;
    private int _isDisposed;

    public string Name => name;

    public long Token => token;

    public CancellationToken Lost => _lost.Token;

    /// <summary>Watches the lease until the lock may pass to another holder.</summary>
    public async Task HoldAsync()
    {
        CheckLease();
        await _released.Task;
        lock (_lock)
        {
            _isLost = true;
            _timer?.Dispose();
        }
    }

    /// <summary>Tells the holder, whose callbacks may block this thread.</summary>
    public void Lose()
    {
        if (BeginLoss())
        {
            _lost.Cancel();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        // The holder learns of the end before the next one gets the lock, but a callback that blocks does not keep the lock.
        client.Run(() =>
        {
            BeginLoss();
            _lost.Cancel();
            _released.TrySetResult();
        });
        await _released.Task;
        await left.WaitAtMostAsync(LockSettings.LeaveWithin, client.Time);
    }

    /// <summary>Loses the lock if its lease has ended, and otherwise looks again when it ends.</summary>
    private void CheckLease()
    {
        TimeSpan rest = validUntil() - client.Now;
        if (rest <= TimeSpan.Zero)
        {
            Lose();
            return;
        }

        lock (_lock)
        {
            if (!_isLost)
            {
                _timer?.Dispose();
                _timer = client.Time.After(rest, CheckLease);
            }
        }
    }

    private bool BeginLoss()
    {
        lock (_lock)
        {
            if (_isLost)
            {
                return false;
            }

            _timer?.Dispose();
            _timer = client.Time.After(settings.SessionTimeout - settings.Lease, () => _released.TrySetResult());
            return _isLost = true;
        }
    }
}
