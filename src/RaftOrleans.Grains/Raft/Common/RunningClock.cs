namespace RaftOrleans.Grains;

/// <summary>Real time without the halts of this process, such as those at a breakpoint. Thread-safe.</summary>
/// <remarks>A thread notes again and again that the process runs. The clock never gets far ahead of its last note.</remarks>
internal sealed class RunningClock(TimeProvider real) : TimeProvider
{
    /// <summary>What a halt of any length adds to the clock at most. It is too short for an election.</summary>
    public static readonly TimeSpan MaxGap = TimeSpan.FromMilliseconds(100);

    private static readonly Lazy<RunningClock> Shared = new(Start);

    private readonly DateTimeOffset _began = real.GetUtcNow();
    private volatile Note _last = new(real.GetTimestamp(), TimeSpan.Zero);

    public static RunningClock OfProcess => Shared.Value;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    private TimeSpan Elapsed => ElapsedSince(_last, real.GetTimestamp());

    public override long GetTimestamp() => GetUtcNow().UtcTicks;

    public override DateTimeOffset GetUtcNow() => _began + Elapsed;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        RunningTimer timer = new(this, real, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Only one thread may call it.</summary>
    public void NoteRunning()
    {
        long now = real.GetTimestamp();
        _last = new Note(now, ElapsedSince(_last, now));
    }

    /// <summary>A thread of the pool could be late on a busy machine, which would slow the clock.</summary>
    private static RunningClock Start()
    {
        RunningClock clock = new(System);
        new Thread(clock.KeepNoting) { IsBackground = true, Name = "Raft running clock" }.UnsafeStart();
        return clock;
    }

    private void KeepNoting()
    {
        while (true)
        {
            Thread.Sleep(MaxGap / 4);
            NoteRunning();
        }
    }

    private TimeSpan ElapsedSince(Note note, long now)
    {
        TimeSpan gap = real.GetElapsedTime(note.RealTimestamp, now);
        return note.Elapsed + (gap < MaxGap ? gap : MaxGap);
    }

    private sealed record Note(long RealTimestamp, TimeSpan Elapsed);

    /// <summary>A real timer that waits again for the time that halts have taken from it.</summary>
    private sealed class RunningTimer : ITimer
    {
        private readonly Lock _lock = new();
        private readonly RunningClock _clock;
        private readonly ITimer _real;
        private TimeSpan? _due;
        private TimeSpan _period;

        public RunningTimer(RunningClock clock, TimeProvider real, Action elapsed)
        {
            _clock = clock;
            _real = real.CreateTimer(_ => Tick(elapsed), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_lock)
            {
                _due = dueTime == Timeout.InfiniteTimeSpan ? null : _clock.Elapsed + dueTime;
                _period = period;
                return _real.Change(dueTime, Timeout.InfiniteTimeSpan);
            }
        }

        public void Dispose() => _real.Dispose();

        public ValueTask DisposeAsync() => _real.DisposeAsync();

        private void Tick(Action elapsed)
        {
            lock (_lock)
            {
                if (_due - _clock.Elapsed is not { } left)
                {
                    return;
                }

                if (left > TimeSpan.Zero)
                {
                    _real.Change(TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
                    return;
                }

                Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            }

            elapsed();
        }
    }
}
