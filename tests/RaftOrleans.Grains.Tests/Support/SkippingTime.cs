using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains.Tests;

/// <summary>Real time that a test can set forward, for silos with real sockets and files. They see a skip as a pause of all machines.</summary>
/// <remarks>A skip also ends the timeouts of calls in flight, so a test skips only while it waits for time alone.</remarks>
internal sealed class SkippingTime : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly HashSet<SkippingTimer> _timers = [];
    private long _skipped;

    /// <summary>Moves the wall clock alone.</summary>
    public TimeSpan WallOffset { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => System.GetElapsedTime(0).Ticks + Volatile.Read(ref _skipped);

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddTicks(Volatile.Read(ref _skipped)) + WallOffset;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        SkippingTimer timer = new(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    public void AddTo(IServiceCollection services) => services.AddKeyedSingleton<TimeProvider>(Clock.Key, this);

    public void Skip(TimeSpan time)
    {
        lock (_lock)
        {
            Volatile.Write(ref _skipped, _skipped + time.Ticks);
            _timers.ToList().ForEach(static timer => timer.Arm());
        }
    }

    /// <summary>Skips a step again and again until a condition holds. Each step gets more real time, in case it has cut short the work of the last.</summary>
    public async Task SkipUntilAsync(TimeSpan step, Func<Task<bool>> condition, string what)
    {
        for (TimeSpan pace = TimeSpan.FromMilliseconds(500); ; pace *= 1.5)
        {
            Assert.True(pace < TestGroup.Patience, $"time has passed, and the test still waits until {what}");
            Skip(step);
            for (long start = System.GetTimestamp(); System.GetElapsedTime(start) < pace; await Task.Delay(50))
            {
                if (await condition())
                {
                    return;
                }
            }
        }
    }

    private sealed class SkippingTimer : ITimer
    {
        private readonly SkippingTime _time;
        private readonly ITimer _real;
        private long _due;
        private TimeSpan _period;
        private bool _isDisposed;

        public SkippingTimer(SkippingTime time, Action elapsed)
        {
            _time = time;
            _real = System.CreateTimer(_ => (TryElapse() ? elapsed : null)?.Invoke(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        private TimeSpan Left => TimeSpan.FromTicks(Math.Max(0, _due - _time.GetTimestamp()));

        public void Arm() => _real.Change(TimeSpan.FromMilliseconds(Math.Ceiling(Left.TotalMilliseconds)), Timeout.InfiniteTimeSpan);

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_time._lock)
            {
                if (_isDisposed || dueTime == Timeout.InfiniteTimeSpan)
                {
                    _time._timers.Remove(this);
                    return !_isDisposed;
                }

                (_due, _period) = (_time.GetTimestamp() + dueTime.Ticks, period);
                _time._timers.Add(this);
                Arm();
                return true;
            }
        }

        public void Dispose()
        {
            lock (_time._lock)
            {
                _isDisposed = true;
                _time._timers.Remove(this);
                _real.Dispose();
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        /// <summary>A tick of the real timer may be early, or left over from before a change.</summary>
        private bool TryElapse()
        {
            lock (_time._lock)
            {
                if (!_time._timers.Contains(this))
                {
                    return false;
                }

                if (Left > TimeSpan.Zero)
                {
                    Arm();
                    return false;
                }

                return Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            }
        }
    }
}
