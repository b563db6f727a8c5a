namespace RaftOrleans.Simulation;

/// <summary>One direction of a link. Messages keep their order, as on a TCP connection, unless they are reordered or duplicated.</summary>
public sealed class SimulatedLink
{
    /// <summary>Mending a link gives up a connection on which a message would be under way for longer, as TCP does in the end.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly World _world;
    private readonly SimulatedGroup _group;
    private readonly DeterministicRandom _own;
    private FaultyLink _link;

    internal SimulatedLink(World world, SimulatedGroup group, DeterministicRandom random, NodeId from, NodeId to)
    {
        _world = world;
        _group = group;
        _own = random;
        _link = new FaultyLink(from, to);
        From = from;
        To = to;
    }

    /// <summary>The sender.</summary>
    public NodeId From { get; }

    /// <summary>The receiver.</summary>
    public NodeId To { get; }

    /// <summary>Whether nothing passes.</summary>
    public bool IsCut => Status.IsCut;

    /// <summary>Whether messages wait until it is released.</summary>
    public bool IsClogged => Status.IsClogged;

    /// <summary>Its faults.</summary>
    public LinkFaults Faults
    {
        get => Status.Faults;
        set => Change(Status with { Faults = value });
    }

    /// <summary>
    /// Gives each message's latency, or null to lose it, instead of the world's latency and <see cref="Faults"/>. Such messages keep no
    /// order. It must draw from its own random stream.
    /// </summary>
    public Func<Message, TimeSpan?>? Carrier { get; set; }

    internal LinkStatus Status => _link.Status;

    private NodeUplink? Uplink => _group.Node(From).Uplink;

    private DeterministicRandom Random => _group.IsExact ? _group.Node(From).LinkRandom : _own;

    /// <summary>Lets no message pass any more, and loses those under way.</summary>
    public void Cut() => Change(Status with { Cut = MessageTypes.All });

    /// <summary>Lets messages pass again.</summary>
    public void Restore() => Change(Status with { Cut = MessageTypes.None });

    /// <summary>Holds new messages back; those under way arrive.</summary>
    public void Clog() => Change(Status with { Clogged = MessageTypes.All });

    /// <summary>Sends on their way all messages that wait, in their order, and lets the next ones pass.</summary>
    public void Release() => Change(Status with { Clogged = MessageTypes.None });

    /// <summary>Removes all its faults. If a message would hold up all later ones for long, those in flight are lost.</summary>
    public void Mend()
    {
        Change(LinkStatus.Sound(From, To));
        if (_link.LastArrival > _world.Now + Patience + (Uplink?.TimeToDrain(From, To) ?? TimeSpan.Zero))
        {
            _link.LoseInFlight(MessageTypes.All);
        }
    }

    /// <summary>The hash of a run depends on the order and the words of these notes.</summary>
    internal void Change(LinkStatus next)
    {
        if (next.Cut != Status.Cut)
        {
            _link.Change(Status with { Cut = next.Cut });
            Note(next.Cut == MessageTypes.None ? "restored" : $"cut{next.Cut.Suffix()}");
        }

        if (next.Clogged != Status.Clogged)
        {
            IReadOnlyList<Message> released = _link.Change(Status with { Clogged = next.Clogged });
            Note(next.Clogged == MessageTypes.None ? "released" : $"clogged{next.Clogged.Suffix()}");
            foreach (Message message in released)
            {
                Pass(message, _group.Node(To));
            }
        }

        if (next != Status)
        {
            _link.Change(next);
            _group.NoteNetwork(
                From,
                $"link to {To} {SimulatedGroup.Describe(Faults)}",
                () => $"link to {To}: {(Faults.IsNone ? RecordedNotes.LinkWithoutFaults : Faults.Describe())}");
        }
    }

    /// <summary>Changes all its faults in one step, as an exact run does.</summary>
    internal void ChangeAtOnce(LinkStatus next)
    {
        foreach (Message message in _link.Change(next))
        {
            Arrange(message, _group.Node(To));
        }
    }

    /// <summary>Forgets its messages, and keeps its faults.</summary>
    internal void Renew()
    {
        LinkStatus status = Status;
        _link = new FaultyLink(From, To);
        _link.Change(status);
    }

    internal bool HasLost(Message message, long epoch) => _link.HasLost(message, epoch);

    /// <summary>Sends a message on its way, or loses it.</summary>
    /// <returns>How many copies are on their way: none, one, or two.</returns>
    internal int Send(Message message, SimulatedNode receiver)
    {
        if (IsCut || _world.WireBetween(From, To) is not { } wire)
        {
            return Disturb(message, receiver);
        }

        wire.Send(_group, this, message);
        return 1;
    }

    /// <summary>Takes a message that has passed a <see cref="NarrowWire"/>.</summary>
    internal void Forward(Message message) => Disturb(message, _group.Node(To));

    private int Disturb(Message message, SimulatedNode receiver)
    {
        if (Carrier is not null)
        {
            return Carry(message, receiver);
        }

        if (_link.Loses(message, Random) || Uplink?.Loses(Random) == true)
        {
            return 0;
        }

        if (!Status.Clogged.Has(message))
        {
            return Pass(message, receiver);
        }

        if (_link.Waiting >= _world.Options.PausedInboxLimit)
        {
            return 0;
        }

        _link.Keep(message);
        return 1;
    }

    private int Pass(Message message, SimulatedNode receiver)
    {
        Arrange(message, receiver);
        if (!_link.Duplicates(message, Random))
        {
            return 1;
        }

        Arrange(message, receiver);
        return 2;
    }

    private int Carry(Message message, SimulatedNode receiver)
    {
        TimeSpan? latency = Carrier!(message);
        if (IsCut || latency is null)
        {
            return 0;
        }

        _world.Schedule(_world.Now + latency.Value, ScheduledEventKind.Delivery, receiver, message, _link.Epoch);
        return 1;
    }

    private void Note(string what) => _group.NoteNetwork(From, $"link to {To} {what}");

    private void Arrange(Message message, SimulatedNode receiver)
    {
        TimeSpan latency = _group.IsExact ? ExactSchedule.Latency(StatedLatency(message)) : DrawLatency(message);
        TimeSpan arrival = _link.Arrival(message, Random, _world.Now + latency);
        _world.Schedule(arrival, ScheduledEventKind.Delivery, receiver, message, _link.Epoch);
    }

    private TimeSpan DrawLatency(Message message)
    {
        WorldOptions usual = _world.Options;
        TimeSpan drawn = usual.Latency.Draw(_own, usual.LatencyMin, usual.LatencyMax);
        TimeSpan latency = _group.Settings.Latency?.Invoke(message) ?? drawn;

        // The user states the whole latency, so the assumed one of a local network is a part of it and not an addition.
        return StatedLatency(message) is var stated && stated > latency ? stated : latency;
    }

    private TimeSpan StatedLatency(Message message) => Uplink?.Send(message, _world.Now, Random) ?? TimeSpan.Zero;
}
