using System.Text;

namespace RaftOrleans.Lab;

/// <summary>Takes messages from nodes, clients and services to each other. Only links between nodes have faults.</summary>
internal sealed class MaelstromNetwork(RealTimeEvents events, MaelstromOptions options)
{
    private const ulong LinkPurpose = 1UL << 32;

    /// <summary>How many of the last messages of a node are kept.</summary>
    private const int MostLast = 8;

    private readonly Dictionary<string, Action<MaelstromMessage>> _receivers = new(StringComparer.Ordinal);
    private readonly Dictionary<(string From, string To), NetworkLink> _links = [];
    private readonly Dictionary<string, Queue<(TimeSpan Time, MaelstromMessage Message)>> _last = new(StringComparer.Ordinal);

    private TextWriter? _record;
    private MaelstromHistory? _history;
    private long _nextId;

    /// <summary>Messages that were sent, whether they arrived or not.</summary>
    public long Messages { get; private set; }

    public void Add(string name, Action<MaelstromMessage> receive) => _receivers.Add(name, receive);

    /// <summary>Adds a node, whose links to the nodes before it can fail.</summary>
    public void AddNode(NodeId node, Action<MaelstromMessage> receive)
    {
        for (int other = 1; other < node.Number; other++)
        {
            AddLink(node, NodeId.Of(other));
            AddLink(NodeId.Of(other), node);
        }

        _last.Add(options.NameOf(node), []);
        Add(options.NameOf(node), receive);
    }

    /// <summary>Numbers a message as Maelstrom's network does. The copies of a duplicated message share the number.</summary>
    public MaelstromMessage AddId(MaelstromMessage message) => options.IsLegacyProtocol ? message : message.WithEnvelopeId(_nextId++);

    /// <summary>Sends a message on its way.</summary>
    /// <param name="writer">
    /// Who has written it, if not its <c>src</c>: a follower may forward a request in the client's name, so that the leader answers the client.
    /// </param>
    /// <returns>False if there is no such receiver.</returns>
    public bool Send(MaelstromMessage message, string? writer = null)
    {
        writer ??= message.From;
        if (!_receivers.TryGetValue(message.To, out Action<MaelstromMessage>? receive))
        {
            return false;
        }

        Messages++;
        message = AddId(message);
        Note(message, "sent", writer);
        if (_links.TryGetValue((writer, message.To), out NetworkLink? link))
        {
            link.Send(message, Receive);
        }
        else
        {
            Receive(message);
        }

        return true;

        void Receive(MaelstromMessage arrived)
        {
            Note(arrived, "received", arrived.To);
            receive(arrived);
        }
    }

    /// <summary>Writes down all messages from now on.</summary>
    /// <param name="record">Gets a line for each time that a message is sent, and each time that it arrives; null for nothing.</param>
    /// <param name="history">Gives the time.</param>
    public void Record(TextWriter? record, MaelstromHistory history) => (_record, _history) = (record, history);

    /// <summary>Begins or ends a fault of links.</summary>
    public void Set(MaelstromFault fault, bool isOn)
    {
        foreach ((NodeId from, NodeId to) in fault.Links)
        {
            _links[(options.NameOf(from), options.NameOf(to))].Set(fault, isOn);
        }
    }

    /// <summary>The last messages that a node has sent or received, with their milliseconds, oldest first.</summary>
    public IReadOnlyList<string> LastOf(string node) =>
        [.. _last[node].Select(one => FormattableString.Invariant($"[{one.Time.TotalMilliseconds:0}] {one.Message}"))];

    private void AddLink(NodeId from, NodeId to)
    {
        ulong own = DeterministicRandom.Derive((ulong)options.Seed, LinkPurpose, (ulong)from.Number, (ulong)to.Number);
        _links.Add((options.NameOf(from), options.NameOf(to)), new NetworkLink(events, new DeterministicRandom(own)));
    }

    private void Note(MaelstromMessage message, string what, string node)
    {
        if (_record is not null)
        {
            string json = Encoding.UTF8.GetString(message.Line.Span[..^1]);
            _record.Write($$"""{"time":{{_history!.Microseconds}},"{{what}}":"{{node}}","message":{{json}}}""" + "\n");
        }

        if (_last.TryGetValue(node, out Queue<(TimeSpan Time, MaelstromMessage Message)>? last))
        {
            if (last.Count == MostLast)
            {
                last.Dequeue();
            }

            last.Enqueue((_history?.Now ?? TimeSpan.Zero, message));
        }
    }
}

/// <summary>One direction of a link between two nodes. Messages keep their order, as on a TCP connection, unless they are reordered.</summary>
internal sealed class NetworkLink(RealTimeEvents events, DeterministicRandom random)
{
    private readonly List<MaelstromFault> _active = [];
    private LinkFaults _faults = LinkFaults.None;
    private bool _isCut;
    private TimeSpan _lastArrival;
    private int _underWay;

    /// <summary>Begins or ends a fault.</summary>
    public void Set(MaelstromFault fault, bool isOn)
    {
        if (isOn)
        {
            _active.Add(fault);
        }
        else
        {
            _active.Remove(fault);
        }

        _isCut = _active.Exists(static one => one.Link.IsNone);
        _faults = new LinkFaults(
            _active.Sum(one => one.Link.Drop),
            _active.Sum(one => one.Link.Duplicate),
            _active.Sum(one => one.Link.Reorder),
            new TimeSpan(_active.Sum(one => one.Link.Delay.Ticks)),
            new TimeSpan(_active.Sum(one => one.Link.Jitter.Ticks)),
            LatencyDistribution.Exponential);
    }

    /// <summary>Delivers a message now, later, twice or never.</summary>
    public void Send(MaelstromMessage message, Action<MaelstromMessage> receive)
    {
        if (_isCut || random.Chance(_faults.Drop))
        {
            return;
        }

        Pass(message, receive);
        if (random.Chance(_faults.Duplicate))
        {
            Pass(message, receive);
        }
    }

    private void Pass(MaelstromMessage message, Action<MaelstromMessage> receive)
    {
        TimeSpan now = events.Now;
        TimeSpan arrival = _faults.Arrival(random, now, ref _lastArrival);
        if (arrival <= now && _underWay == 0)
        {
            receive(message);
            return;
        }

        _underWay++;
        events.At(arrival, () =>
        {
            _underWay--;
            if (!_isCut)
            {
                receive(message);
            }
        });
    }
}
