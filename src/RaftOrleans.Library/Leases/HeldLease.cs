namespace RaftOrleans.Library;

/// <summary>The time until which this silo may use its lease, and the activations that depend on it. Thread-safe.</summary>
/// <remarks>
/// Calls wait when the time is up. Only a doubt lets another silo replace the activations, so after an election without one the same lease
/// continues. Otherwise the lease is lost, and an activation answers again once it has rewritten its entry under the next one.
/// </remarks>
internal sealed class HeldLease : IDisposable
{
    /// <summary>The rest of a lease covers clocks of different speed, and the calls that grains still finish.</summary>
    private const double UsedShare = 0.8;

    private readonly TimeProvider _time;
    private readonly long _origin;
    private readonly Func<LeaseEnd> _whyLate;
    private readonly Func<bool> _mayPause;
    private readonly Func<bool> _isCutOff;
    private readonly Action<LeaseEnd, int>? _ended;
    private readonly ITimer _timer;
    private readonly Lock _lock = new();
    private readonly LinkedList<LeaseClaim> _claims = [];
    private TaskCompletionSource _begun = new();
    private TaskCompletionSource? _emptied;
    private TaskCompletionSource? _waiting; // completes when calls continue or fail
    private TimeSpan _doubtedAt = TimeSpan.MinValue; // when the latest doubt was first seen
    private TimeSpan _extendedFrom;
    private TimeSpan _maxLength; // no version that the group has or may still get names a shorter lease
    private long _endTicks;
    private volatile int _number; // of the current lease, or of the next one if there is none
    private int _endedBefore; // the activations of all earlier leases were told to end
    private bool _isHeld;
    private bool _isPaused;
    private bool _hasBegun; // whether _begun is completed, or about to be
    private bool _isClosed;

    /// <param name="whyLate">Says why the lease was not extended in time.</param>
    /// <param name="mayPause">Says whether the silo still reaches a majority of the nodes.</param>
    /// <param name="isCutOff">Says whether the silo runs and does not reach the group.</param>
    public HeldLease(TimeProvider time, LeaseOptions options, Func<LeaseEnd> whyLate, Func<bool> mayPause, Func<bool> isCutOff)
    {
        (_mayPause, _isCutOff) = (mayPause, isCutOff);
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
            (claim.Place, claim.Lease) = (_claims.AddLast(claim), _number);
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
    /// Whether an activation may answer; it waits for a lease. It reads the clock, because a process that was frozen runs its calls before
    /// its timers.
    /// </summary>
    public async ValueTask<bool> CoversAsync(LeaseClaim claim)
    {
        while (!Covers(claim))
        {
            EndIfOver();
            Task? waiting = null;
            Lazy<Task<bool>>? confirming = null;
            lock (_lock)
            {
                if (claim.IsOver || _isClosed)
                {
                    return false;
                }

                if (!HasTimeLeft)
                {
                    waiting = (_waiting ??= new TaskCompletionSource()).Task;
                }
                else if (claim.Lease != _number)
                {
                    confirming = claim.Confirming ??= Confirmation(claim, _number);
                }
            }

            await (waiting ?? Task.CompletedTask);
            if (confirming is not null && !await confirming.Value)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether an activation may answer without waiting. The time is read first, because the number rises before a new lease has any.</summary>
    public bool Covers(LeaseClaim claim) => HasTimeLeft && claim.Lease == _number && !claim.IsOver;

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
        bool isLost;
        lock (_lock)
        {
            // After a gap with a doubt, other silos may have replaced the activations.
            TimeSpan now = Now;
            isLost = now.Ticks >= _endTicks && (!_isPaused || _doubtedAt > _extendedFrom) && Lose();
            _maxLength = isLatest ? length : _maxLength;
            TimeSpan end = sent + ((length < _maxLength ? length : _maxLength) * UsedShare);
            if (!_isClosed && end > now && end.Ticks > _endTicks)
            {
                Volatile.Write(ref _endTicks, end.Ticks);
                _timer.Change(ForTimer(end - now), Timeout.InfiniteTimeSpan);
                (_isHeld, _isPaused, _hasBegun, begun, _extendedFrom) = (true, false, true, _begun, sent);
            }
        }

        Report(isLost, [], reason: null);
        begun?.TrySetResult();
    }

    /// <summary>Ends or pauses the lease if its time is up; otherwise sets the timer for that.</summary>
    public void EndIfOver()
    {
        (bool isLost, LeaseClaim[] ending) = (false, []);
        bool? mayPause = HasTimeLeft ? null : _mayPause();
        bool isCutOff = mayPause == false && _isCutOff();
        lock (_lock)
        {
            if (_endTicks - Now.Ticks is var rest && (rest > 0 || mayPause is null))
            {
                _timer.Change(ForTimer(TimeSpan.FromTicks(rest)), Timeout.InfiniteTimeSpan);
            }
            else if (_isHeld && mayPause == true && _doubtedAt <= _extendedFrom)
            {
                _isPaused = true;
                HoldRegistrations();
            }
            else
            {
                // A silo that is cut off would not learn that others activate its grains.
                isLost = Lose();
                ending = isCutOff && _endedBefore < _number ? TakeClaims(isFinal: false) : [];
            }
        }

        Report(isLost, ending, reason: null);
    }

    /// <summary>Ends the lease and its activations now.</summary>
    public void End(LeaseEnd reason)
    {
        bool isLost;
        LeaseClaim[] ending;
        lock (_lock)
        {
            (isLost, ending) = (Lose(), TakeClaims(isFinal: true));
        }

        Report(isLost, ending, reason);
    }

    /// <summary>Ends the lease for good.</summary>
    /// <param name="reason">Null for a silo that stops in order.</param>
    /// <returns>A task that completes when all activations have ended.</returns>
    public Task CloseAsync(LeaseEnd? reason)
    {
        bool isLost;
        LeaseClaim[] ending;
        Task emptied;
        lock (_lock)
        {
            (_isClosed, isLost, ending) = (true, Lose(), TakeClaims(isFinal: true));
            emptied = _claims.Count == 0 ? Task.CompletedTask : (_emptied ??= new TaskCompletionSource()).Task;
        }

        Report(isLost && reason is not null, reason is null ? [] : ending, reason);
        return emptied;
    }

    /// <summary>The calls of one activation share the write, which starts outside the lock.</summary>
    private Lazy<Task<bool>> Confirmation(LeaseClaim claim, int lease) => new(async () =>
    {
        bool isOwn = false;
        bool isReplaced = await OtherLeases.TryAsync(async () => isOwn = await claim.Activation.ConfirmAsync()) && !isOwn;
        lock (_lock)
        {
            (claim.Confirming, claim.Lease, claim.IsOver) = (null, isOwn ? lease : claim.Lease, claim.IsOver || isReplaced);
        }

        if (isReplaced)
        {
            claim.Activation.End();
        }

        return isOwn;
    });

    /// <returns>Whether there was a lease.</returns>
    private bool Lose()
    {
        if (!_isHeld)
        {
            return false;
        }

        Volatile.Write(ref _endTicks, 0);
        (_isHeld, _isPaused, _number) = (false, false, _number + 1);
        HoldRegistrations();
        return true;
    }

    /// <param name="isFinal">Whether their calls in flight fail, instead of waiting for the next lease.</param>
    /// <returns>The claims of lost leases whose activations end now. Those that wait for their first lease keep waiting.</returns>
    private LeaseClaim[] TakeClaims(bool isFinal)
    {
        LeaseClaim[] ending = [.. _claims.Where(claim => claim.Lease < _number && !claim.IsOver)];
        Array.ForEach(ending, claim => claim.IsOver = isFinal);
        _endedBefore = _number;
        return ending;
    }

    private void HoldRegistrations() => (_begun, _hasBegun) = (_hasBegun ? new TaskCompletionSource() : _begun, false);

    /// <summary>Ends activations, and releases the calls that need not wait any more.</summary>
    private void Report(bool isLost, LeaseClaim[] ending, LeaseEnd? reason)
    {
        if (isLost || ending.Length > 0)
        {
            _ended?.Invoke(reason ?? _whyLate(), ending.Length);
            Array.ForEach(ending, static claim => claim.Activation.End());
        }

        TaskCompletionSource? waiting = null;
        lock (_lock)
        {
            if (HasTimeLeft || _isClosed || reason is not null)
            {
                (waiting, _waiting) = (_waiting, null);
            }
        }

        waiting?.SetResult();
    }
}

/// <summary>An activation's part in the leases of its silo.</summary>
internal sealed class LeaseClaim(IActivation activation)
{
    private volatile bool _isOver;

    public IActivation Activation => activation;

    public LinkedListNode<LeaseClaim>? Place { get; set; }

    /// <summary>The number of the lease under which its entry was written.</summary>
    public int Lease { get; set; }

    public Lazy<Task<bool>>? Confirming { get; set; }

    /// <summary>Whether it must never answer again.</summary>
    public bool IsOver
    {
        get => _isOver;
        set => _isOver = value;
    }
}
