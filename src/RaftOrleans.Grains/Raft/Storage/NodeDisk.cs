namespace RaftOrleans.Grains;

/// <summary>Stands between a node and its storage, and adds the faults of the disk. It outlives the process.</summary>
/// <param name="clock">The right time: a disk does not know what the node takes it for.</param>
internal sealed class NodeDisk(GroupClock clock)
{
    /// <summary>Longest wait at once; timers cannot wait for ever.</summary>
    private static readonly TimeSpan LongWait = TimeSpan.FromHours(1);

    /// <summary>The steady time at which the waiting write began, or null.</summary>
    private TimeSpan? _began;
    private TimeSpan _stalledUntil;
    private TimeSpan _latency;
    private bool _fails;
    private bool _isFull;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool Lies { get; private set; }

    public bool IsCorrupt { get; private set; }

    /// <summary>When the waiting write ends; the end of time without one.</summary>
    public TimeSpan Due
    {
        get
        {
            TimeSpan usual = clock.IsHeld ? ExactSchedule.WriteTime : TimeSpan.Zero;
            TimeSpan end = clock.TimeOf(_began + _latency + usual ?? TimeSpan.MaxValue);
            return end > _stalledUntil ? end : _stalledUntil;
        }
    }

    /// <summary>Lets the waiting write of a held node continue.</summary>
    public void Finish()
    {
        _began = null;
        Awaken();
    }

    public void Apply(NodeFaults? faults)
    {
        _stalledUntil = faults?.StalledUntil ?? TimeSpan.Zero;
        _latency = faults?.Latency ?? TimeSpan.Zero;
        _fails = faults is { Fail: true };
        _isFull = faults is { Full: true };
        Lies = faults is { Lie: true };
        IsCorrupt = faults is { Corrupt: true };
        Awaken();
    }

    /// <summary>Lets writes that wait look again at what they wait for.</summary>
    public void Awaken()
    {
        TaskCompletionSource changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.SetResult();
    }

    /// <summary>Completes, always well, when a write that begins now may go on to the storage, or when the process has ended.</summary>
    /// <param name="hasEnded">Whether the process has ended. The code that ends it calls <see cref="Awaken"/>.</param>
    public Task WaitAsync(Func<bool> hasEnded) =>
        _latency == TimeSpan.Zero && _stalledUntil == TimeSpan.Zero && !clock.IsHeld ? Task.CompletedTask : DelayAsync(hasEnded);

    private async Task DelayAsync(Func<bool> hasEnded)
    {
        TimeSpan began = clock.Steady;
        _began = began;
        while (!hasEnded() && !(clock.IsHeld && _began is null))
        {
            // A second activation may write at the same time.
            _began = began;
            if (clock.IsHeld)
            {
                await _changed.Task;
                continue;
            }

            TimeSpan wait = Due - clock.Now;
            if (wait <= TimeSpan.Zero)
            {
                break;
            }

            // A timer counts whole milliseconds and would elapse a little too early.
            wait = wait < LongWait ? TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds)) : LongWait;
            await _changed.Task.WaitAsync(wait, PreciseClock.For(clock.Provider)).ConfigureAwait(
                ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }

        _began = null;
    }

    /// <param name="batch">The write; null for the record that opening a disk writes, which adds nothing.</param>
    /// <exception cref="DiskFaultException">It fails every write, or is full and there is something to be added.</exception>
    public void Check(StorageBatch? batch)
    {
        if (_fails)
        {
            throw new DiskFaultException("its disk failed a write");
        }

        if (_isFull && batch is not null && (batch.Snapshot is not null || batch.Entries.Count > 0))
        {
            throw new DiskFaultException("its disk is full");
        }
    }
}
