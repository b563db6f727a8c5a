namespace RaftOrleans.Simulation;

/// <summary>Future events by time. Events of the same time keep their order.</summary>
internal sealed class EventQueue
{
    private readonly PriorityQueue<ScheduledEvent, (long Ticks, long Sequence)> _events = new();
    private long _sequence;

    /// <summary>How many events wait.</summary>
    public int Count => _events.Count;

    /// <summary>The next event; there must be one.</summary>
    public ScheduledEvent Next => _events.Peek();

    /// <summary>Time of the next event; there must be one.</summary>
    public TimeSpan NextTime => Next.At;

    /// <summary>All events that wait, in no order.</summary>
    public IEnumerable<ScheduledEvent> Waiting => _events.UnorderedItems.Select(static item => item.Element);

    /// <summary>The waiting events in the order that decides between those of one time.</summary>
    public IEnumerable<ScheduledEvent> ByPlace =>
        _events.UnorderedItems.OrderBy(static item => (item.Priority.Sequence, item.Element.Sequence)).Select(static item => item.Element);

    public void Add(TimeSpan at, ScheduledEventKind kind, SimulatedNode? node, object? payload, long number)
    {
        _sequence++;
        _events.Enqueue(new ScheduledEvent(at, _sequence, kind, node, payload, number), (at.Ticks, _sequence));
    }

    /// <summary>Adds an event of an exact run, whose place among those of its time is given.</summary>
    /// <param name="due">Its time, which may be over; it then happens now, before all that were due later.</param>
    public void AddExact(TimeSpan due, TimeSpan now, ScheduledEventKind kind, SimulatedNode node, Message? message, long number)
    {
        _sequence++;
        long place = kind switch
        {
            ScheduledEventKind.Delivery => ExactSchedule.PlaceOf(message!.From, _sequence),
            ScheduledEventKind.DiskSync => ExactSchedule.PlaceOf(node.Id, ExactSchedule.Write),
            ScheduledEventKind.Timer => ExactSchedule.PlaceOf(node.Id, ExactSchedule.Timer),
            _ => ExactSchedule.PlaceOf(node.Id, ExactSchedule.Input),
        };
        _events.Enqueue(new ScheduledEvent(due > now ? due : now, _sequence, kind, node, message, number), (due.Ticks, place));
    }

    /// <summary>Takes the next event; there must be one.</summary>
    public ScheduledEvent Take() => _events.Dequeue();

    /// <summary>The event with a number; it must wait.</summary>
    public ScheduledEvent Find(long sequence) => Waiting.First(waiting => waiting.Sequence == sequence);

    /// <summary>Takes an event out of its turn; it must wait.</summary>
    public ScheduledEvent TakeOut(long sequence)
    {
        _events.Remove(Find(sequence), out ScheduledEvent taken, out _);
        return taken;
    }
}

/// <summary>Something that will happen in the world.</summary>
/// <param name="Sequence">When it was scheduled, among all events.</param>
/// <param name="Node">To which node, if to one.</param>
/// <param name="Payload">The message, or the action.</param>
/// <param name="Number">Depends on the kind: the link's epoch, the disk's generation.</param>
internal readonly record struct ScheduledEvent(
    TimeSpan At, long Sequence, ScheduledEventKind Kind, SimulatedNode? Node, object? Payload, long Number);

internal enum ScheduledEventKind
{
    /// <summary>A message arrives.</summary>
    Delivery,

    /// <summary>A node's deadline is reached.</summary>
    Timer,

    /// <summary>A disk has made durable what it was given.</summary>
    DiskSync,

    /// <summary>An action from outside the nodes: of a client, a fault, a user.</summary>
    Action,
}
