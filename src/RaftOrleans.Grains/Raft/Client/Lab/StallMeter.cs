using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>Notices when a timer of this process fires late: the process was suspended, collected garbage, or had no processor or thread.</summary>
internal sealed class StallMeter : IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan MinStall = TimeSpan.FromMilliseconds(30);

    private readonly ConcurrentQueue<Interruption> _stalls = new();
    private readonly NodeClock _clock;
    private readonly ITimer _timer;
    private long _lastTick;

    public StallMeter(TimeProvider time)
    {
        _clock = new NodeClock(time);
        _lastTick = _clock.Peek().Ticks;
        _timer = time.CreateTimer(_ => Tick(), null, Period, Period);
    }

    /// <summary>Returns the stalls since the last call.</summary>
    public IReadOnlyList<Interruption> Take()
    {
        // After a stall, the caller may run before the timer does.
        Tick();
        List<Interruption> taken = [];
        while (_stalls.TryDequeue(out Interruption? stall))
        {
            taken.Add(stall);
        }

        return taken;
    }

    public void Dispose() => _timer.Dispose();

    private void Tick()
    {
        TimeSpan now = _clock.Peek();
        TimeSpan last = new(Interlocked.Exchange(ref _lastTick, now.Ticks));
        if (now - last >= MinStall)
        {
            _stalls.Enqueue(new Interruption(last, now - last));
        }
    }
}
