namespace RaftOrleans.Core;

/// <summary>
/// How many bytes may be in flight on a link: as many as it carries in its shortest round trip plus <see cref="QueueTime"/>. More would
/// only wait in buffers, in front of the next heartbeat.
/// </summary>
/// <param name="unit">See <see cref="LinkEnd.DefaultUnit"/>.</param>
internal sealed class LinkWindow(int unit)
{
    /// <summary>How long data may wait in buffers. It is a small part of the shortest default election timeout, 150 ms.</summary>
    public static readonly TimeSpan QueueTime = TimeSpan.FromMilliseconds(20);

    /// <summary>The best round trip of this period and the one before decides, so that a pause of a process does not shrink the window.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(200);

    /// <summary>After this time without load, the link is measured anew. Under load, a queue would be mistaken for distance.</summary>
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromSeconds(10);

    private readonly long _min = 4L * unit;
    private readonly long _max = 4_096L * unit;
    private TimeSpan _shortest = TimeSpan.MaxValue;
    private TimeSpan _validUntil;
    private TimeSpan _periodEnd;
    private long _best;
    private long _bestBefore;

    public long Bytes => Math.Clamp(Math.Max(_best, _bestBefore), _min, _max);

    /// <summary>The part of a round trip that busy processors cause. A smaller window would not shorten it.</summary>
    public TimeSpan Slack { get; set; }

    /// <summary>Notes how long an acknowledgement took.</summary>
    /// <param name="inFlight">The bytes in flight when the frame was sent, including its own.</param>
    public void Measured(long inFlight, TimeSpan roundTrip, TimeSpan now)
    {
        if (now >= _validUntil)
        {
            (_shortest, _best, _bestBefore, _validUntil) = (TimeSpan.MaxValue, 0, 0, now + ForgetAfter);
        }

        _shortest = roundTrip < _shortest ? roundTrip : _shortest;
        long window = Bytes;
        if (inFlight < window / 4)
        {
            // So little says nothing about the rate.
            return;
        }

        _validUntil = now + ForgetAfter;
        if (now >= _periodEnd)
        {
            // Busy processors make good round trips rare, so each counts for longer.
            (_bestBefore, _best, _periodEnd) = (_best, 0, now + (2 * _shortest > Period ? 2 * _shortest : Period) + (20 * Slack));
        }

        // Without a queue, the rate is only a lower bound. The added minimum makes links that share a bottleneck converge on equal shares.
        double factor = (_shortest + QueueTime + Slack) / (roundTrip + TimeSpan.FromTicks(1));
        factor = roundTrip - _shortest < QueueTime / 4 ? Math.Max(factor, 1.5) : factor;

        // A short burst may pass faster than the link's rate, so the window at most doubles what was tried.
        _best = Math.Max(_best, (long)Math.Min((inFlight * factor) + _min, Math.Max(window, 2 * inFlight)));
    }
}
