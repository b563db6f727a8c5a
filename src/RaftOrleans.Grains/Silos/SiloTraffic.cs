namespace RaftOrleans.Grains;

/// <summary>Runs the <see cref="LinkEnd"/> towards another silo: gives it a lock and a clock, and turns its frames into calls. Thread-safe.</summary>
internal sealed class SiloTraffic(ISiloPost post, SiloAddress self) : IThreadPoolWorkItem
{
    private readonly Lock _lock = new();
    private readonly LinkEnd _end = new();
    private readonly List<LinkFrame> _frames = [];
    private readonly long _createdAt = TimeProvider.System.GetTimestamp();
    private bool _isFlushQueued;

    /// <summary>Whether the other silo is known to take frames. An earlier version does not.</summary>
    public bool TakesFrames { get; set; }

    private TimeSpan Now => TimeProvider.System.GetElapsedTime(_createdAt);

    /// <summary>Sends messages together with those of the nodes that have their turns meanwhile.</summary>
    public void Send(Parcel parcel)
    {
        if (!TakesFrames)
        {
            DeliverAsync(parcel).Ignore();
            return;
        }

        lock (_lock)
        {
            _end.Sender.Send(parcel.Node, parcel.Envelope.Messages);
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
            TakesFrames = true;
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

    void IThreadPoolWorkItem.Execute()
    {
        lock (_lock)
        {
            _isFlushQueued = false;
            _end.TakeFrames(Now, _frames);
            foreach (LinkFrame frame in _frames)
            {
                CarryAsync(frame).Ignore();
            }

            _frames.Clear();
        }
    }

    private void FlushSoon()
    {
        if (!_isFlushQueued && _end.HasWork)
        {
            _isFlushQueued = true;
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    // A silo that stops may throw at once, which would end the process on a thread of the pool.
    private async Task CarryAsync(LinkFrame frame) =>
        await post.Carry(self, frame.Number, frame.Received, frame.WantsAnswer, Array.ConvertAll(frame.Items, FrameItem.Of));

    private async Task DeliverAsync(Parcel parcel) => await post.Deliver([parcel]).ConfigureAwait(false);
}
