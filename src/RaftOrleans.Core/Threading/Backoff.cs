namespace RaftOrleans.Core;

/// <summary>The pauses of a loop that asks again. They grow with the time that it has waited, and so prolong no wait by much.</summary>
internal readonly struct Backoff(TimeProvider time, TimeSpan first)
{
    private const int WaitPerPause = 8;
    private const int MaxGrowth = 16;

    private readonly long _began = time.GetTimestamp();

    public TimeSpan Pause =>
        TimeSpan.FromTicks(Math.Clamp(time.GetElapsedTime(_began).Ticks / WaitPerPause, first.Ticks, MaxGrowth * first.Ticks));
}
