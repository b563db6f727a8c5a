namespace RaftOrleans.Grains;

/// <summary>A node's connection to the others, with the same network faults as in the simulated world.</summary>
/// <remarks>
/// The sender loses, delays, duplicates and reorders. Both ends check cuts, so that messages under way are lost too. What a node sent
/// before it crashed still arrives.
/// </remarks>
internal sealed class NodeNetwork
{
    /// <summary>Clients can make a held node send without end. Further messages are lost, as when a socket's buffer is full.</summary>
    private const int MaxHeld = 10_000;

    private readonly Func<NodeId, Action<MessageEnvelope>> _linkTo;
    private readonly DeterministicRandom _random;
    private readonly PriorityQueue<InFlight, (TimeSpan Arrival, long Number)> _underWay = new();
    private readonly Dictionary<int, TaskCompletionSource<Message>> _outside = [];
    private PeerLink?[] _links = [];
    private FaultPlan _plan = FaultPlan.None;
    private bool _isHealthy = true;
    private long _lastNumber;
    private int _lastOutside;

    /// <param name="linkTo">Returns what sends messages to a server, without waiting for them to arrive.</param>
    /// <param name="seed">For what is random.</param>
    public NodeNetwork(NodeId self, Func<NodeId, Action<MessageEnvelope>> linkTo, ulong seed)
    {
        Self = self;
        _linkTo = linkTo;
        _random = new DeterministicRandom(seed);
    }

    public NodeId Self { get; }

    /// <summary>Receives each message that is lost or doubled here, which of the two, and why; or null.</summary>
    public Action<Message, string, string?>? Disturbed { get; set; }

    /// <summary>Called when <see cref="NextArrival"/> has become earlier; or null.</summary>
    public Action? Delayed { get; set; }

    public NodeUplink? Beneath { get; set; }

    public long PlanVersion { get; private set; }

    /// <summary>Whether any link or node of the group has a fault.</summary>
    public bool HasFaults => !_isHealthy || _plan.Nodes.Length > 0;

    public TimeSpan NextArrival => _underWay.TryPeek(out _, out (TimeSpan Arrival, long) next) ? next.Arrival : TimeSpan.MaxValue;

    public IEnumerable<InFlight> UnderWay => _underWay.UnorderedItems.Select(static item => item.Element);

    public InFlight? Next => _underWay.TryPeek(out InFlight? next, out _) ? next : null;

    /// <summary>Puts a plan into force, unless it is older than the one that is.</summary>
    public void Apply(FaultPlan plan, TimeSpan now = default)
    {
        if (plan.Version < PlanVersion)
        {
            return;
        }

        bool wasHeld = _plan.HeldAt is not null;
        _plan = plan;
        PlanVersion = plan.Version;
        _isHealthy = plan.Links.Length == 0 && plan.HeldAt is null;
        for (int i = 0; i < _links.Length; i++)
        {
            if (_links[i] is { } link)
            {
                Apply(link, NodeId.Of(i + 1), now);
            }
        }

        // Delivers the messages that waited in links that are released now.
        Flush();
        if (wasHeld)
        {
            Delayed?.Invoke();
        }
    }

    private void Apply(PeerLink link, NodeId peer, TimeSpan now)
    {
        link.CutIncoming = Find(peer, Self).Cut;
        foreach (Message released in link.Faults.Change(Find(Self, peer)))
        {
            Dispatch(released, link, now);
        }

        LinkStatus Find(NodeId from, NodeId to) =>
            Array.Find(_plan.Links, status => status.From == from && status.To == to) ?? LinkStatus.Sound(from, to);
    }

    public void Send(List<Message> messages, TimeSpan now)
    {
        if (messages.Count == 0)
        {
            return;
        }

        foreach (Message message in messages)
        {
            if (message.To.IsMember)
            {
                SendTo(message, now);
            }
            else if (_outside.Remove(message.To.Number, out TaskCompletionSource<Message>? asker))
            {
                asker.TrySetResult(message);
            }
        }

        Flush();
    }

    public void DeliverDue(TimeSpan now)
    {
        bool any = false;
        while (Next is { } next && next.Arrival <= now)
        {
            _underWay.Dequeue();
            if (!HasLost(next))
            {
                LinkTo(next.Message.To)!.Add(next.Message);
                any = true;
            }
            else
            {
                Disturbed?.Invoke(next.Message, TraceEvents.Drop, "its link was cut meanwhile");
            }
        }

        if (any)
        {
            Flush();
        }
    }

    public bool HasLost(InFlight sent) => LinkTo(sent.Message.To)!.Faults.HasLost(sent.Message, sent.Epoch);

    /// <returns>The message with its new number.</returns>
    public InFlight Add(InFlight sent)
    {
        sent = sent with { Number = ++_lastNumber };
        _underWay.Enqueue(sent, (sent.Arrival, sent.Number));
        return sent;
    }

    public void Remove(InFlight sent) => _underWay.Remove(sent, out _, out _);

    public bool Admits(Message message) => LinkTo(message.From)?.CutIncoming.Has(message) == false;

    /// <summary>An address outside the group, and the first message that is sent to it.</summary>
    public (NodeId Address, Task<Message> Reply) OpenOutside()
    {
        NodeId address = NodeId.Outside(++_lastOutside);
        TaskCompletionSource<Message> asker = new();
        _outside.Add(address.Number, asker);
        return (address, asker.Task);
    }

    public void CloseOutside(NodeId address) => _outside.Remove(address.Number);

    private void SendTo(Message message, TimeSpan now)
    {
        if (LinkTo(message.To) is not { } link)
        {
            return;
        }

        if (_isHealthy && Beneath is null)
        {
            link.Add(message);
            return;
        }

        bool isFull = _plan.HeldAt is not null && _underWay.Count >= MaxHeld;
        if (isFull || link.Faults.Loses(message, _random) || Beneath?.Loses(_random) == true)
        {
            Disturbed?.Invoke(message, TraceEvents.Drop, "the link lost it");
            return;
        }

        if (link.Faults.Status.Clogged.Has(message))
        {
            link.Hold(message);
            return;
        }

        Dispatch(message, link, now);
        if (link.Faults.Duplicates(message, _random))
        {
            Disturbed?.Invoke(message, TraceEvents.Dup, null);
            Dispatch(message, link, now);
        }
    }

    private void Dispatch(Message message, PeerLink link, TimeSpan now)
    {
        TimeSpan usual = Beneath?.Send(message, now, _random) ?? TimeSpan.Zero;
        usual = _plan.HeldAt is null ? usual : ExactSchedule.Latency(usual);
        TimeSpan arrival = link.Faults.Arrival(message, _random, now + usual);
        if (arrival <= now)
        {
            link.Add(message);
            return;
        }

        bool isNext = arrival < NextArrival;
        Add(new InFlight(message, link.Faults.Epoch, arrival));
        if (isNext)
        {
            Delayed?.Invoke();
        }
    }

    /// <summary>The link to a server; it comes to be when it is needed first, for servers may be added.</summary>
    private PeerLink? LinkTo(NodeId node)
    {
        if (node.Number < 1 || node.Number > GroupSpecification.MaxNodes || node.Number == Self.Number)
        {
            return null;
        }

        if (node.Number > _links.Length)
        {
            Array.Resize(ref _links, node.Number);
        }

        ref PeerLink? link = ref _links[node.Number - 1];
        if (link is null)
        {
            NodeId server = node.WithoutIncarnation();
            link = new PeerLink(Self, server, _linkTo(server));
            Apply(link, server, now: default);
        }

        return link;
    }

    private void Flush()
    {
        foreach (PeerLink? link in _links)
        {
            link?.Flush();
        }
    }
}

/// <summary>A message that a fault or a hold keeps at its sender.</summary>
/// <param name="Arrival">In <see cref="GroupClock.Steady">steady time</see>.</param>
internal sealed record InFlight(Message Message, long Epoch, TimeSpan Arrival, long Number = 0);
