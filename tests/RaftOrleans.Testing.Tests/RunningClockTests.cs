using Microsoft.Extensions.Time.Testing;
using RaftOrleans.Grains;

namespace RaftOrleans.Testing.Tests;

public sealed class RunningClockTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _real = new();
    private readonly RunningClock _clock;
    private int _ticks;

    public RunningClockTests() => _clock = new RunningClock(_real);

    [Fact]
    public void A_halt_counts_as_a_tenth_of_a_second_even_before_the_next_note()
    {
        long start = _clock.GetTimestamp();
        Run(milliseconds: 2_000);
        Assert.Equal(_real.GetUtcNow(), _clock.GetUtcNow());

        _real.Advance(TimeSpan.FromMinutes(5));

        Assert.Equal(2_100, _clock.GetElapsedTime(start).TotalMilliseconds);
        Run(milliseconds: 1_000);
        Assert.Equal(3_100, _clock.GetElapsedTime(start).TotalMilliseconds);
    }

    [Fact]
    public void A_timer_waits_for_the_rest_of_its_time_after_a_halt_and_keeps_its_period()
    {
        using ITimer timer = _clock.CreateTimer(_ => _ticks++, null, Second, Second * 2);

        _real.Advance(TimeSpan.FromMinutes(5));

        Assert.Equal([0, 1, 1, 2], [Run(milliseconds: 890), Run(10), Run(1_990), Run(10)]);
    }

    [Fact]
    public void A_timer_that_is_stopped_or_disposed_does_not_tick()
    {
        using ITimer stopped = _clock.CreateTimer(_ => _ticks++, null, Second, Second);
        ITimer disposed = _clock.CreateTimer(_ => _ticks++, null, Second, Second);
        Assert.Equal(2, Run(milliseconds: 1_000));

        stopped.Change(Timeout.InfiniteTimeSpan, Second);
        disposed.Dispose();

        Assert.Equal(2, Run(milliseconds: 5_000));
    }

    /// <returns>The ticks so far.</returns>
    private int Run(int milliseconds)
    {
        for (int passed = 0; passed < milliseconds; passed += 10)
        {
            _clock.NoteRunning();
            _real.Advance(TimeSpan.FromMilliseconds(10));
        }

        _clock.NoteRunning();
        return _ticks;
    }
}
