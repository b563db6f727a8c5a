namespace RaftOrleans.Grains;

/// <summary>Sends beats and frames to another silo: on a <see cref="DirectConnection"/> while one is open, and otherwise as calls. Thread-safe.</summary>
internal sealed class SiloRoute(ISiloPost post, SiloAddress self)
{
    private volatile DirectConnection? _direct;

    public ISiloPost Post => post;

    public bool IsDirect => _direct is { IsOpen: true };

    /// <summary>Takes another connection, or none, and closes the earlier one.</summary>
    public void Use(DirectConnection? direct) => Interlocked.Exchange(ref _direct, direct)?.Close();

    /// <param name="isAlsoCall">Whether to try both ways, because either may be stuck.</param>
    public void Beat(bool hearsReceiver, int slowdown, bool isAlsoCall)
    {
        if (_direct?.TrySendBeat(hearsReceiver, slowdown) != true || isAlsoCall)
        {
            post.Beat(self, hearsReceiver, slowdown).Ignore();
        }
    }

    public void Send(List<LinkFrame> frames)
    {
        if (_direct?.TrySend(frames) != true)
        {
            frames.ForEach(frame => CarryAsync(frame).Ignore());
        }
    }

    // A silo that stops may throw at once, which would end the process on a thread of the pool.
    private async Task CarryAsync(LinkFrame frame) => await post.Carry(self, frame);
}
