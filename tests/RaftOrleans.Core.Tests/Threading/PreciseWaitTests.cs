using System.Diagnostics;

namespace RaftOrleans.Core.Tests;

public sealed class PreciseWaitTests
{
    /// <summary>Load delays some waits. On Windows, the tick of 15.6 ms would delay all that follow the first.</summary>
    [Fact]
    [Tier(Tier.Gate)]
    public void A_short_wait_does_not_last_until_the_next_tick_of_the_system()
    {
        using PreciseWait pause = new();
        double[] milliseconds =
        [
            .. Enumerable.Range(0, 100).Select(_ =>
            {
                long start = Stopwatch.GetTimestamp();
                pause.Wait(TimeSpan.FromMilliseconds(2));
                return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
            }),
        ];

        Assert.Contains(milliseconds[1..], static time => time is > 1.5 and < 5);
    }

    [Fact]
    public async Task Another_thread_ends_a_wait_also_before_it_has_begun()
    {
        using PreciseWait pause = new();
        pause.Wake();
        await Task.Run(() => pause.Wait(TimeSpan.MaxValue)).WaitAsync(TimeSpan.FromMinutes(1));

        Task waiting = Task.Run(() => pause.Wait(TimeSpan.MaxValue));
        await Assert.ThrowsAsync<TimeoutException>(() => waiting.WaitAsync(TimeSpan.FromMilliseconds(50)));
        pause.Wake();
        await waiting.WaitAsync(TimeSpan.FromMinutes(1));
    }
}
