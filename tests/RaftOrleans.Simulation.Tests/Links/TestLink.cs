using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

/// <summary>Two link ends in virtual time, with a wire that has a rate and a latency.</summary>
internal sealed class TestLink
{
    private readonly World _world = new(seed: 1);
    private readonly LinkEnd _far = new();
    private TimeSpan _freeAt;

    public TestLink() => Tick();

    public LinkEnd Near { get; } = new();

    public long BytesPerSecond { get; set; } = 3_000_000;

    public TimeSpan Latency { get; init; } = TimeSpan.FromMicroseconds(200);

    /// <summary>Gives the extra delay of a frame in either direction, or null to lose it.</summary>
    public Func<LinkFrame, TimeSpan?> Disturb { get; set; } = static _ => TimeSpan.Zero;

    /// <summary>The longest time that a frame has waited for the wire.</summary>
    public TimeSpan LongestQueue { get; set; }

    public List<(TimeSpan At, LinkItem Item)> Arrived { get; } = [];

    public int FramesBack { get; private set; }

    public TimeSpan Now => _world.Now;

    public IEnumerable<AppendEntries> Appends => Arrived.SelectMany(static one => one.Item.Messages ?? []).OfType<AppendEntries>();

    /// <summary>A message with one entry, or a heartbeat.</summary>
    public static AppendEntries Append(long previous, ReadOnlyMemory<byte> command = default, long term = 1) => new(
        NodeId.Of(1),
        NodeId.Of(2),
        term,
        NodeId.Of(1),
        new LogPosition(previous, 1),
        command.IsEmpty ? [] : new LogEntry[] { new(previous + 1, term, TimeSpan.Zero, EntryKind.Command, command) },
        leaderCommit: 0,
        round: 0);

    public void Send(string lane, params Message[] messages)
    {
        Near.Sender.Send(lane, messages);
        Flush(Near);
    }

    /// <summary>Sends so many messages with an entry of this size.</summary>
    public void SendEntries(string lane, int count, int bytes)
    {
        byte[] command = new byte[bytes];
        Send(lane, [.. Enumerable.Range(0, count).Select(previous => Append(previous, command))]);
    }

    public void Run(TimeSpan time)
    {
        Flush(Near);
        _world.RunUntil(Now + time);
    }

    public void Drain()
    {
        Flush(Near);
        Assert.True(_world.RunUntil(() => Near.IsIdle && _far.IsIdle, TimeSpan.FromMinutes(5)));
    }

    private void Tick()
    {
        foreach (LinkEnd end in (LinkEnd[])[Near, _far])
        {
            List<LinkItem> arrived = [];
            end.Tick(arrived);
            Deliver(end, arrived);
        }

        _world.After(LinkEnd.TickPeriod, Tick);
    }

    private void Deliver(LinkEnd end, List<LinkItem> arrived)
    {
        Arrived.AddRange(arrived.Select(item => (Now, item)));
        Flush(end);
    }

    private void Flush(LinkEnd from)
    {
        List<LinkFrame> frames = [];
        from.TakeFrames(Now, frames);
        foreach (LinkFrame frame in frames)
        {
            TimeSpan leaves = Now;
            FramesBack += from == _far ? 1 : 0;
            if (from == Near)
            {
                long bytes = 100 + frame.Items.Sum(static item => item.Messages is { } messages ? MessageBatch.EstimateSize(messages) : item.Bytes.Length);
                LongestQueue = _freeAt - Now > LongestQueue ? _freeAt - Now : LongestQueue;
                leaves = _freeAt = (_freeAt > Now ? _freeAt : Now) + TimeSpan.FromSeconds((double)bytes / BytesPerSecond);
            }

            if (Disturb(frame) is { } delay)
            {
                _world.At(leaves + Latency + delay, () => Arrive(from == Near ? _far : Near, frame));
            }
        }
    }

    private void Arrive(LinkEnd end, LinkFrame frame)
    {
        List<LinkItem> arrived = [];
        end.Receive(frame, Now, arrived);
        Deliver(end, arrived);
    }
}
