namespace RaftOrleans.Grains.Tests;

/// <summary>Time that goes on when a test says so.</summary>
internal sealed class ManualTime : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly Lock _advancing = new();
    private readonly List<ManualTimer> _timers = [];
    private long _now;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Volatile.Read(ref _now);

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddTicks(GetTimestamp());

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ManualTimer timer = new(this, () => callback(state));
        timer.Change(dueTime, period);
        lock (_lock)
        {
            _timers.Add(timer);
        }

        return timer;
    }

    /// <summary>Lets time pass, one timer after the other.</summary>
    public void Advance(TimeSpan time)
    {
        lock (_advancing)
        {
            long end = _now + time.Ticks;
            while (NextTimer(end) is { } timer)
            {
                Volatile.Write(ref _now, Math.Max(_now, timer.Due));
                timer.Elapse();
            }

            Volatile.Write(ref _now, Math.Max(_now, end));
        }
    }

    /// <summary>Lets time pass in small steps until a stop, and never faster than real time. So a stall of the machine takes no time.</summary>
    public Task RunAsync(CancellationToken stop) => Task.Run(
        async () =>
        {
            for (TimeSpan step = TimeSpan.FromMilliseconds(5); !stop.IsCancellationRequested; await Task.Delay(step, CancellationToken.None))
            {
                Advance(step);
            }
        },
        CancellationToken.None);

    private ManualTimer? NextTimer(long end)
    {
        lock (_lock)
        {
            _timers.RemoveAll(static timer => timer.IsDisposed);
            return _timers.Where(timer => timer.Due <= end).MinBy(timer => timer.Due);
        }
    }

    private sealed class ManualTimer(ManualTime time, Action elapsed) : ITimer
    {
        private long _due = long.MaxValue;
        private TimeSpan _period;

        public long Due => Volatile.Read(ref _due);

        public bool IsDisposed { get; private set; }

        public void Elapse()
        {
            Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            elapsed();
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _period = period;
            Volatile.Write(ref _due, dueTime == Timeout.InfiniteTimeSpan ? long.MaxValue : time.GetTimestamp() + dueTime.Ticks);
            return true;
        }

        public void Dispose() => IsDisposed = true;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
