namespace RaftOrleans;

/// <summary>The time until which this silo may use its lease, and the activations that end with it. Thread-safe.</summary>
/// <remarks>
/// When the time is up while the group elects a leader, the activations pause instead of ending. Only a doubt lets another silo replace them,
/// so they continue if the next answer shows that there was none.
/// </remarks>
internal sealed class HeldLease : IDisposable
{
    /// <summary>The rest of a lease covers clocks of different speed, and the calls that grains still finish.</summary>
    private const double UsedShare = 0.8;

    private readonly TimeProvider _time;
    private readonly long _origin;
    private readonly Func<LeaseEnd> _whyLate;
    private readonly Func<bool> _mayPause;
    private readonly Action<LeaseEnd, int>? _ended;
    private readonly ITimer _timer;
    private readonly Lock _lock = new();
    private readonly LinkedList<LeaseClaim> _claims = [];
    private TaskCompletionSource _begun = new();
    private TaskCompletionSource? _emptied;
    private TaskCompletionSource? _pause; // completes when the activations continue or end
    private TimeSpan _doubtedAt = TimeSpan.MinValue; // when the latest doubt was first seen
    private TimeSpan _extendedFrom;
    private TimeSpan _maxLength; // no version that the group has or may still get names a shorter lease
    private long _endTicks;
    private bool _isHeld;
    private bool _hasBegun; // whether _begun is completed, or about to be
    private bool _isClosed;

    /// <param name="whyLate">Says why the lease was not extended in time.</param>
    /// <param name="mayPause">Says whether the silo still reaches a majority of the nodes.</param>
    public HeldLease(TimeProvider time, LeaseOptions options, Func<LeaseEnd> whyLate, Func<bool> mayPause)
    {
        _mayPause = mayPause;
        (_time, _origin, _whyLate, _ended, _maxLength) = (time, time.GetTimestamp(), whyLate, options.Ended, options.Length);
        _timer = time.CreateTimer(_ => EndIfOver(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The monotonic clock of this silo's leases.</summary>
    public TimeSpan Now => _time.GetElapsedTime(_origin);

    public bool HasTimeLeft => Now.Ticks < Volatile.Read(ref _endTicks);

    /// <summary>Timers count whole milliseconds.</summary>
    public static TimeSpan ForTimer(TimeSpan time) => TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling(time.TotalMilliseconds)));

    public void Dispose() => _timer.Dispose();

    /// <summary>Ties an activation to the current lease, or to the next one if there is none.</summary>
    public LeaseClaim Claim(IActivation activation)
    {
        EndIfOver();
        LeaseClaim claim = new(activation);
        lock (_lock)
        {
            claim.Place = _claims.AddLast(claim);
        }

        return claim;
    }

    /// <summary>Forgets an activation that has ended. Call it once.</summary>
    public void Release(LeaseClaim claim)
    {
        TaskCompletionSource? emptied;
        lock (_lock)
        {
            _claims.Remove(claim.Place!);
            emptied = _claims.Count == 0 ? _emptied : null;
        }

        emptied?.TrySetResult();
    }

    /// <summary>
    /// Whether an activation may answer; it waits during a pause. It reads the clock, because a process that was frozen runs its calls before
    /// its timers.
    /// </summary>
    public async ValueTask<bool> CoversAsync(LeaseClaim claim)
    {
        while (!HasTimeLeft && !claim.IsOver)
        {
            EndIfOver();
            if (Volatile.Read(ref _pause) is not { } pause)
            {
                break;
            }

            await pause.Task;
        }

        return HasTimeLeft && !claim.IsOver;
    }

    /// <summary>An answer has shown a doubt that was not known.</summary>
    public void Doubted()
    {
        lock (_lock)
        {
            _doubtedAt = Now;
        }
    }

    public Task WaitUntilHeldAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            return _begun.Task.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Call this before a renewal is sent. The other silos may wait only for the length that it names.</summary>
    public void Announce(TimeSpan length)
    {
        lock (_lock)
        {
            _maxLength = length < _maxLength ? length : _maxLength;
            Volatile.Write(ref _endTicks, Math.Min(_endTicks, (Now + (length * UsedShare)).Ticks));
        }

        EndIfOver();
    }

    /// <summary>The group has shown a lease of this length without a doubt.</summary>
    /// <param name="sent">When the write or read was sent. Every doubt is committed later.</param>
    /// <param name="isLatest">Whether it is the answer to the latest write.</param>
    public void Extend(TimeSpan sent, TimeSpan length, bool isLatest)
    {
        TaskCompletionSource? begun = null;
        List<LeaseClaim>? over;
        lock (_lock)
        {
            // After a gap with a doubt, other silos may have replaced the activations.
            TimeSpan now = Now;
            over = now.Ticks >= _endTicks && (_pause is null || _doubtedAt > _extendedFrom) ? TakeClaims() : null;
            _maxLength = isLatest ? length : _maxLength;
            TimeSpan end = sent + ((length < _maxLength ? length : _maxLength) * UsedShare);
            if (!_isClosed && end > now && end.Ticks > _endTicks)
            {
                Volatile.Write(ref _endTicks, end.Ticks);
                _timer.Change(ForTimer(end - now), Timeout.InfiniteTimeSpan);
                (_isHeld, _hasBegun, begun, _extendedFrom) = (true, true, _begun, sent);
            }
        }

        Report(over, reason: null);
        begun?.TrySetResult();
    }

    /// <summary>Ends or pauses the lease if its time is up; otherwise sets the timer for that.</summary>
    public void EndIfOver()
    {
        List<LeaseClaim>? over = null;
        bool? mayPause = HasTimeLeft ? null : _mayPause();
        lock (_lock)
        {
            if (_endTicks - Now.Ticks is var rest && (rest > 0 || mayPause is null))
            {
                _timer.Change(ForTimer(TimeSpan.FromTicks(rest)), Timeout.InfiniteTimeSpan);
            }
            else if (_isHeld && mayPause == true && _doubtedAt <= _extendedFrom)
            {
                _pause ??= new TaskCompletionSource();
                HoldRegistrations();
            }
            else
            {
                over = TakeClaims();
            }
        }

        Report(over, reason: null);
    }

    /// <summary>Ends the lease now.</summary>
    public void End(LeaseEnd reason)
    {
        List<LeaseClaim>? over;
        lock (_lock)
        {
            over = TakeClaims();
        }

        Report(over, reason);
    }

    /// <summary>Ends the lease for good.</summary>
    /// <param name="reason">Null for a silo that stops in order.</param>
    /// <returns>A task that completes when all activations have ended.</returns>
    public Task CloseAsync(LeaseEnd? reason)
    {
        List<LeaseClaim>? over;
        Task emptied;
        lock (_lock)
        {
            _isClosed = true;
            over = TakeClaims();
            emptied = _claims.Count == 0 ? Task.CompletedTask : (_emptied ??= new TaskCompletionSource()).Task;
        }

        Report(reason is null ? null : over, reason);
        return emptied;
    }

    /// <returns>The claims that end now; null if there was no lease. Those that wait for the next lease then keep waiting.</returns>
    private List<LeaseClaim>? TakeClaims()
    {
        if (!_isHeld)
        {
            return null;
        }

        List<LeaseClaim> over = [.. _claims.Where(static claim => !claim.IsOver)];
        over.ForEach(static claim => claim.IsOver = true);
        _isHeld = false;
        HoldRegistrations();
        Volatile.Write(ref _endTicks, 0);
        return over;
    }

    private void HoldRegistrations() => (_begun, _hasBegun) = (_hasBegun ? new TaskCompletionSource() : _begun, false);

    /// <summary>Ends the activations of claims that are over, and releases the calls that a pause has held.</summary>
    private void Report(List<LeaseClaim>? over, LeaseEnd? reason)
    {
        if (over is not null)
        {
            _ended?.Invoke(reason ?? _whyLate(), over.Count);
            over.ForEach(static claim => claim.Activation.End());
        }

        TaskCompletionSource? paused = null;
        lock (_lock)
        {
            if (!_isHeld || HasTimeLeft)
            {
                (paused, _pause) = (_pause, null);
            }
        }

        paused?.SetResult();
    }
}

/// <summary>An activation's part in one lease. It does not pass to the next lease.</summary>
internal sealed class LeaseClaim(IActivation activation)
{
    private volatile bool _isOver;

    public IActivation Activation => activation;

    public LinkedListNode<LeaseClaim>? Place { get; set; }

    public bool IsOver
    {
        get => _isOver;
        set => _isOver = value;
    }
}
