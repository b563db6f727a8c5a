namespace RaftOrleans.Library;

/// <summary>The median time of three calls that did not overlap. One outage delays only one of them, so it does not count. Thread-safe.</summary>
internal sealed class LatencyGauge
{
    private readonly Lock _lock = new();
    private readonly TimeSpan[] _times = new TimeSpan[3];
    private int _next;
    private TimeSpan _lastAnswered;

    public TimeSpan Usual
    {
        get
        {
            lock (_lock)
            {
                return _times.Order().ElementAt(1);
            }
        }
    }

    public void Add(TimeSpan sent, TimeSpan answered)
    {
        lock (_lock)
        {
            if (sent >= _lastAnswered)
            {
                _times[_next] = answered - sent;
                (_next, _lastAnswered) = ((_next + 1) % _times.Length, answered);
            }
        }
    }
}
