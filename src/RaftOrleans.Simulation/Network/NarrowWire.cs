namespace RaftOrleans.Simulation;

/// <summary>Limits the rate between any two servers. Nodes with the same number share a server, so all groups share its links.</summary>
/// <param name="BytesPerSecond">The rate of each direction; 1 or more.</param>
/// <param name="Unit">See <see cref="LinkEnd.DefaultUnit"/>; 1 to that default. A search with small commands needs a small one.</param>
internal sealed record NarrowLinks(long BytesPerSecond, int Unit = LinkEnd.DefaultUnit);

/// <summary>One direction between two servers: the <see cref="LinkEnd"/> that silos run, and a wire with a rate and an unlimited buffer.</summary>
internal sealed class NarrowWire
{
    /// <summary>About what the headers of a call between silos take, as a part of the unit.</summary>
    private const int FramesInUnit = 32;

    private readonly World _world;
    private readonly NarrowLinks _settings;
    private readonly (NodeId From, NodeId To) _ends;
    private readonly LinkEnd _end;
    private readonly Dictionary<string, SimulatedLink> _lanes = new(StringComparer.Ordinal);
    private readonly Dictionary<SimulatedGroup, string> _names = [];
    private readonly Dictionary<long, Action> _uploads = [];
    private long _lastUpload;
    private TimeSpan _freeAt;
    private bool _isTicking;

    public NarrowWire(World world, NarrowLinks settings, NodeId from, NodeId to) =>
        (_world, _settings, _ends, _end) = (world, settings, (from, to), new LinkEnd(settings.Unit));

    /// <summary>All bytes that were put on the wire.</summary>
    public long CarriedBytes { get; private set; }

    /// <summary>Whether bytes wait for the wire or are not acknowledged yet.</summary>
    public bool IsSending => !_end.IsIdle;

    private NarrowWire Back => _world.WireBetween(_ends.To, _ends.From)!;

    /// <summary>Carries a message, and then hands it to the group's own link with its latency and faults.</summary>
    public void Send(SimulatedGroup group, SimulatedLink link, Message message)
    {
        if (!group.Settings.Host.PacesLinks())
        {
            _world.At(Occupy(MessageCodec.EstimateSize(message)), () => link.Forward(message));
            return;
        }

        // As in a silo, the lane has the group's identity, so what still waits never reaches a group that was created again.
        string lane = _names.GetValueOrDefault(group) ?? (_names[group] = FormattableString.Invariant($"{_names.Count}"));
        _lanes[lane] = link;
        _end.Sender.Send(lane, [message]);
        Flush();
    }

    /// <summary>Carries the bytes of a client's call, as a silo does before it makes a large call.</summary>
    /// <param name="arrived">Called when all bytes have arrived; never if some are lost.</param>
    /// <returns>False if too much waits already.</returns>
    public bool Upload(string lane, ReadOnlyMemory<byte> bytes, Action arrived)
    {
        if (!_end.Sender.Upload(lane, ++_lastUpload, bytes))
        {
            return false;
        }

        _uploads[_lastUpload] = arrived;
        Flush();
        return true;
    }

    private TimeSpan Occupy(long bytes)
    {
        bytes += _settings.Unit / FramesInUnit;
        CarriedBytes += bytes;
        return _freeAt = (_freeAt > _world.Now ? _freeAt : _world.Now) + new TimeSpan(bytes * TimeSpan.TicksPerSecond / _settings.BytesPerSecond);
    }

    private void Flush()
    {
        List<LinkFrame> frames = [];
        _end.TakeFrames(_world.Now, frames);
        foreach (LinkFrame frame in frames)
        {
            long bytes = frame.Items.Sum(static item => item.Bytes.Length + (item.Messages?.Sum(MessageCodec.EstimateSize) ?? 0L));
            _world.At(Occupy(bytes), () => Arrive(frame));
        }

        if (!_isTicking && !_end.IsIdle)
        {
            _isTicking = true;
            _world.After(LinkEnd.TickPeriod, Tick);
        }
    }

    private void Arrive(LinkFrame frame)
    {
        // The servers are cut off from each other if every group is.
        int last = Math.Max(_ends.From.Number, _ends.To.Number);
        if (_world.Groups.Where(group => group.Nodes.Count >= last).Any(group => !group.Link(_ends.From, _ends.To).IsCut))
        {
            List<LinkItem> arrived = [];
            Back._end.Receive(frame, _world.Now, arrived);
            Deliver(arrived);
            Back.Flush();
        }
    }

    private void Tick()
    {
        _isTicking = false;
        List<LinkItem> arrived = [];
        _end.Tick(arrived);
        Back.Deliver(arrived);
        if (_world.Groups.Count > 0)
        {
            Flush();
        }
    }

    private void Deliver(List<LinkItem> arrived)
    {
        foreach (LinkItem item in arrived)
        {
            if (item.Messages is { } messages)
            {
                Array.ForEach(messages, _lanes[item.Lane].Forward);
            }
            else if (_uploads.Remove(item.Upload, out Action? uploaded))
            {
                uploaded();
            }
        }
    }
}
