namespace RaftOrleans.Core;

/// <summary>
/// One end of the link between two silos, which all groups share. It keeps bulk data from filling the buffers of the network, where it
/// would delay heartbeats. It has no clock, threads or I/O, so the simulator runs it too.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>Messages without data leave at once (<see cref="LinkMessages"/>).</item>
/// <item>Small data of a lane that has little in flight leaves at once.</item>
/// <item>Other data waits in its lane for room in the <see cref="LinkWindow"/>. Lanes take equal turns, and large messages travel in pieces.</item>
/// <item>What waits is bounded (<see cref="LinkSender.MaxWaitingBytes"/>).</item>
/// </list>
/// The link sends nothing twice: Raft and the client repeat what is lost. The host calls one method at a time, sends the frames of
/// <see cref="TakeFrames"/> while <see cref="HasWork"/>, and calls <see cref="Tick"/> every <see cref="TickPeriod"/>.
/// </remarks>
/// <param name="unit">Scales all sizes, so that a search with small commands reaches every limit.</param>
internal sealed class LinkEnd(int unit = LinkEnd.DefaultUnit)
{
    /// <summary>The largest small message and the smallest turn, in bytes. The window is 16 KiB to 16 MiB, and 128 MiB may wait.</summary>
    public const int DefaultUnit = 4 << 10;

    public static readonly TimeSpan TickPeriod = TimeSpan.FromMilliseconds(100);

    private readonly LinkReceiver _receiver = new();
    private long _answerAt = long.MaxValue; // the frame that wants an answer; it may have overtaken others
    private bool _mustAsk;
    private long _acknowledgedAtTick;

    public LinkSender Sender { get; } = new(unit);

    public bool HasWork => Sender.HasWork || _mustAsk || OwesAnswer;

    /// <summary>Whether <see cref="Tick"/> would do nothing.</summary>
    public bool IsIdle => Sender.InFlight == 0 && !_receiver.IsMissingFrames;

    private bool OwesAnswer => _answerAt <= _receiver.Received;

    /// <param name="arrived">Gets whole messages and whole uploads.</param>
    public void Receive(LinkFrame frame, TimeSpan now, List<LinkItem> arrived)
    {
        Sender.Acknowledge(frame.Received, now);
        _answerAt = frame.WantsAnswer ? Math.Min(_answerAt, frame.Number) : _answerAt;
        _receiver.Receive(frame, arrived);
    }

    /// <summary>Recovers from lost frames and acknowledgements, which would keep the window full.</summary>
    /// <param name="arrived">Gets what has waited for lost frames.</param>
    public void Tick(List<LinkItem> arrived)
    {
        _mustAsk = Sender.InFlight > 0 && Sender.Acknowledged == _acknowledgedAtTick;
        _acknowledgedAtTick = Sender.Acknowledged;
        _answerAt = _receiver.Tick(arrived) ? 0 : _answerAt;
    }

    /// <summary>Adds the frames that may leave now, in order.</summary>
    public void TakeFrames(TimeSpan now, List<LinkFrame> frames)
    {
        int before = frames.Count;
        Sender.TakeFrames(_receiver.Received, now, frames);
        if (_mustAsk || (OwesAnswer && frames.Count == before))
        {
            frames.Add(Sender.EmptyFrame(_receiver.Received, _mustAsk));
        }

        _mustAsk = false;
        _answerAt = OwesAnswer ? long.MaxValue : _answerAt;
    }
}
