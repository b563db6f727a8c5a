using System.Diagnostics.CodeAnalysis;

namespace RaftOrleans.Grains;

/// <summary>The system's clock, with one-shot timers that do not wait for a tick. It times injected delays.</summary>
/// <remarks>
/// The runtime's timers follow the kernel's tick of 4 to 16 ms, which would add a third or more to a delay of 5 ms. These have a thread,
/// which runs only in a process that uses them.
/// </remarks>
[SuppressMessage("ApiDesign", "RS0030", Justification = "It stands in for the system's clock only.")]
[SuppressMessage("Design", "CA1001", Justification = "Its one instance lasts as long as the process.")]
internal sealed class PreciseClock : TimeProvider
{
    private static readonly Lazy<PreciseClock> Instance = new(static () => new PreciseClock());

    /// <summary>Also their lock.</summary>
    private readonly SortedDictionary<(TimeSpan Due, long Number), Alarm> _alarms = [];
    private readonly PreciseWait _wait = new();
    private long _lastNumber;

    private PreciseClock() => new Thread(Run) { IsBackground = true, Name = "Raft delays" }.UnsafeStart();

    private TimeSpan Now => GetElapsedTime(0);

    /// <summary>A clock that a test has supplied is exact already.</summary>
    public static TimeProvider For(TimeProvider time) => time == System ? Instance.Value : time;

    /// <summary>Unlike <see cref="Task.Delay(TimeSpan, TimeProvider)"/>, it keeps the fractions of a millisecond.</summary>
    public static async Task DelayAsync(TimeProvider clock, TimeSpan time, CancellationToken cancellationToken)
    {
        TaskCompletionSource done = new();
        using ITimer timer = For(clock).CreateTimer(_ => done.TrySetResult(), null, time, Timeout.InfiniteTimeSpan);
        await done.Task.WaitAsync(cancellationToken);
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Alarm alarm = new(this, callback, state);
        alarm.Change(dueTime, period);
        return alarm;
    }

    private void Run()
    {
        while (true)
        {
            _wait.Wait(RingDueAlarms());
        }
    }

    /// <returns>The time until the next one.</returns>
    private TimeSpan RingDueAlarms()
    {
        lock (_alarms)
        {
            while (true)
            {
                ((TimeSpan Due, long) key, Alarm? next) = _alarms.FirstOrDefault();
                TimeSpan left = next is null ? TimeSpan.MaxValue : key.Due - Now;
                if (left > TimeSpan.Zero)
                {
                    return left;
                }

                _alarms.Remove(key);
                ThreadPool.UnsafeQueueUserWorkItem(next!, preferLocal: false);
            }
        }
    }

    private sealed class Alarm(PreciseClock clock, TimerCallback callback, object? state) : ITimer, IThreadPoolWorkItem
    {
        private (TimeSpan Due, long Number) _key;

        public void Execute() => callback(state);

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfNotEqual(period, Timeout.InfiniteTimeSpan);
            lock (clock._alarms)
            {
                clock._alarms.Remove(_key);
                if (dueTime != Timeout.InfiniteTimeSpan)
                {
                    _key = (clock.Now + dueTime, ++clock._lastNumber);
                    clock._alarms.Add(_key, this);
                    if (clock._alarms.First().Value == this)
                    {
                        clock._wait.Wake();
                    }
                }
            }

            return true;
        }

        public void Dispose() => Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
