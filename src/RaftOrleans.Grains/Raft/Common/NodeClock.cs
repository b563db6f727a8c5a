namespace RaftOrleans.Grains;

/// <summary>A node's time since the Unix epoch. The wall clock is read once; the monotonic clock then never goes back.</summary>
internal sealed class NodeClock
{
    private readonly TimeProvider _time;
    private readonly TimeSpan _started;
    private readonly long _startedAt;

    public NodeClock(TimeProvider time)
    {
        _time = time;
        _started = time.GetUtcNow() - DateTimeOffset.UnixEpoch;
        _startedAt = time.GetTimestamp();
    }

    public TimeSpan Now => Latest = Peek();

    /// <summary>The time that was read last. Reading the clock is a noticeable part of a write.</summary>
    public TimeSpan Latest { get; private set; }

    public TimeProvider Provider => _time;

    /// <summary>The same as <see cref="Now"/> for other threads than the node's.</summary>
    public TimeSpan Peek() => _started + _time.GetElapsedTime(_startedAt);
}
