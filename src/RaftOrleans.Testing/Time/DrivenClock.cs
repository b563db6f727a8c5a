namespace RaftOrleans.Testing;

/// <summary>Raft's time where a test drives it: that of the test, plus the real time of the cluster's own work. Thread-safe.</summary>
/// <remarks>The test's clock never moves by itself, and Raft's callbacks never run inside the call that advances it.</remarks>
internal sealed class DrivenClock : TimeProvider, IDisposable
{
    public const string Hint = "Raft's timers follow the test's TimeProvider, so elections and retries wait until the test advances it.\n";

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<DrivenTimer, (long Due, TimeSpan Period)> _timers = [];
    private readonly TimeProvider _test;
    private readonly ITimer _steps;
    private long _addedTicks;
    private int _works;

    public DrivenClock(TimeProvider test)
    {
        _test = test;
        _steps = System.CreateTimer(_ => TakeStep(), null, Step, Step);
    }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => GetUtcNow().UtcTicks;

    public override DateTimeOffset GetUtcNow() => _test.GetUtcNow().AddTicks(Volatile.Read(ref _addedTicks));

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        DrivenTimer timer = new(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    public async Task RunDuringAsync(Func<Task> work)
    {
        Interlocked.Increment(ref _works);
        try
        {
            await work();
        }
        finally
        {
            Interlocked.Decrement(ref _works);
        }
    }

    public void Dispose() => _steps.Dispose();

    private void TakeStep()
    {
        Interlocked.Add(ref _addedTicks, Volatile.Read(ref _works) > 0 ? Step.Ticks : 0);
        long now = GetTimestamp();
        lock (_lock)
        {
            foreach ((DrivenTimer timer, (_, TimeSpan period)) in _timers.Where(one => one.Value.Due <= now).OrderBy(one => one.Value.Due))
            {
                timer.Change(period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan, period);
                ThreadPool.UnsafeQueueUserWorkItem(timer, preferLocal: false);
            }
        }
    }

    private sealed class DrivenTimer(DrivenClock clock, Action elapsed) : ITimer, IThreadPoolWorkItem
    {
        private volatile bool _isDisposed;

        public void Execute()
        {
            if (!_isDisposed)
            {
                elapsed();
            }
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (clock._lock)
            {
                clock._timers.Remove(this);
                if (!_isDisposed && dueTime != Timeout.InfiniteTimeSpan)
                {
                    clock._timers[this] = (clock.GetTimestamp() + dueTime.Ticks, period);
                }

                return !_isDisposed;
            }
        }

        public void Dispose()
        {
            _isDisposed = true;
            Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
