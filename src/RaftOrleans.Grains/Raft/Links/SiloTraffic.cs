namespace RaftOrleans.Grains;

/// <summary>Runs the <see cref="LinkEnd"/> towards another silo: gives it a lock and a clock, and sends its frames. Thread-safe.</summary>
internal sealed class SiloTraffic(SiloRoute route, TimeProvider time) : IThreadPoolWorkItem
{
    private readonly Lock _lock = new();
    private readonly LinkEnd _end = new();
    private readonly List<LinkFrame> _frames = [];
    private readonly long _createdAt = time.GetTimestamp();
    private bool _isFlushQueued;

    private TimeSpan Now => time.GetElapsedTime(_createdAt);

    /// <summary>Sends messages together with those of the nodes that have their turns meanwhile.</summary>
    /// <param name="lane">See <see cref="NodeLane"/>.</param>
    public void Send(string lane, Message[] messages)
    {
        lock (_lock)
        {
            _end.Sender.Send(lane, messages);
            FlushSoon();
        }
    }

    /// <inheritdoc cref="LinkSender.Upload"/>
    public bool Upload(string lane, long upload, ReadOnlyMemory<byte> bytes)
    {
        lock (_lock)
        {
            bool isAccepted = _end.Sender.Upload(lane, upload, bytes);
            FlushSoon();
            return isAccepted;
        }
    }

    public void Withdraw(string lane, long upload)
    {
        lock (_lock)
        {
            _end.Sender.Withdraw(lane, upload);
        }
    }

    /// <inheritdoc cref="LinkSender.IsWaiting"/>
    public bool IsWaiting(string lane, long upload)
    {
        lock (_lock)
        {
            return _end.Sender.IsWaiting(lane, upload);
        }
    }

    /// <inheritdoc cref="LinkEnd.Receive"/>
    public void Receive(LinkFrame frame, List<LinkItem> arrived)
    {
        lock (_lock)
        {
            _end.Receive(frame, Now, arrived);
            FlushSoon();
        }
    }

    /// <inheritdoc cref="LinkEnd.Tick"/>
    /// <param name="slack">See <see cref="LinkWindow.Slack"/>.</param>
    public void Tick(TimeSpan slack, List<LinkItem> arrived)
    {
        lock (_lock)
        {
            _end.Sender.Window.Slack = slack;
            _end.Tick(arrived);
            FlushSoon();
        }
    }

    /// <summary>Sends outside the lock, because a transport in memory runs the other silo's code on this thread.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        lock (_lock)
        {
            _end.TakeFrames(Now, _frames);
        }

        route.Send(_frames);
        _frames.Clear();
        lock (_lock)
        {
            _isFlushQueued = false;
            FlushSoon();
        }
    }

    private void FlushSoon()
    {
        if (!_isFlushQueued && _end.HasWork)
        {
            _isFlushQueued = true;
            FollowUps.Queue(this, preferLocal: false);
        }
    }
}
