namespace RaftOrleans.Simulation;

/// <content>Stepping by hand: pending events, and the choice of the next. It can only do what a real network, disk or clock could do.</content>
public sealed partial class World
{
    /// <summary>Most events that are handled while a certain one is waited for.</summary>
    private const int StepLimit = 100_000;

    /// <summary>All pending events in order, without timers and writes of processes that have ended.</summary>
    public IReadOnlyList<PendingEvent> Pending =>
    [
        .. _queue.ByPlace
            .Where(static waiting => waiting.Node is null || waiting.Node.Expects(in waiting))
            .Select(static waiting => Describe(in waiting))
            .OrderBy(static one => one.At),
    ];

    /// <summary>Set during a step by hand.</summary>
    internal StepWatcher? Watcher { get; set; }

    /// <summary>Records the steps by hand, or null.</summary>
    internal HandJournal? Journal { get; set; }

    /// <summary>The pending event with a number, or null.</summary>
    public PendingEvent? FindPending(long id) => Pending.FirstOrDefault(pending => pending.Id == id);

    /// <summary>Why <see cref="Deliver"/> cannot be done, or null.</summary>
    public string? WhyNotDeliver(long id) =>
        WhyNot(id, "cannot be delivered; a timer can be fired", PendingKind.Message, PendingKind.DiskSync);

    /// <summary>Why <see cref="Drop"/> cannot be done, or null.</summary>
    public string? WhyNotDrop(long id) => WhyNot(id, "cannot be dropped", PendingKind.Message);

    /// <summary>Lets a message arrive, or a write end, before its time and before all others.</summary>
    /// <exception cref="ArgumentException">Nothing of this number is pending, or it is neither a message nor a write.</exception>
    public void Deliver(long id)
    {
        ThrowIfAny(WhyNotDeliver(id), nameof(id));
        ScheduledEvent taken = _queue.TakeOut(id);
        Log.Note(taken.Node!.Id, taken.Kind == ScheduledEventKind.Delivery ? "delivery by hand" : "sync by hand");
        Happen(in taken);
    }

    /// <summary>Loses a message.</summary>
    /// <exception cref="ArgumentException">Nothing of this number is pending, or it is no message.</exception>
    public void Drop(long id)
    {
        ThrowIfAny(WhyNotDrop(id), nameof(id));
        ScheduledEvent taken = _queue.TakeOut(id);
        Log.Note(taken.Node!.Id, "loss by hand");
        taken.Node.TraceByHand((Message)taken.Payload!, TraceEvents.Drop, "a user dropped it");
        Finish(in taken, EventFate.Dropped);
    }

    /// <summary>Lets a message take longer.</summary>
    /// <param name="id">Its number; it gets another one.</param>
    /// <param name="by">By how much.</param>
    /// <exception cref="ArgumentException">Nothing of this number is pending, or it is no message.</exception>
    public void Hold(long id, TimeSpan by)
    {
        ThrowIfAny(WhyNotDrop(id), nameof(id));
        ScheduledEvent taken = _queue.TakeOut(id);
        Log.Note(taken.Node!.Id, "delay by hand");
        Schedule(taken.At + by, taken.Kind, taken.Node, taken.Payload, taken.Number);
        Finish(in taken, EventFate.Delayed, by);
    }

    /// <summary>Lets a message come twice: a copy of it arrives right after it.</summary>
    /// <exception cref="ArgumentException">Nothing of this number is pending, or it is no message.</exception>
    public void Duplicate(long id)
    {
        ThrowIfAny(WhyNotDrop(id), nameof(id));
        ScheduledEvent message = _queue.Find(id);
        Log.Note(message.Node!.Id, "duplication by hand");
        message.Node.TraceByHand((Message)message.Payload!, TraceEvents.Dup, null);
        Schedule(message.At, message.Kind, message.Node, message.Payload, message.Number);
        Finish(in message, EventFate.Duplicated);
    }

    /// <summary>Makes a node's clock jump forward to its next deadline, and lets the node notice.</summary>
    /// <exception cref="ArgumentException">The node does not run, or waits for no deadline.</exception>
    public void Fire(SimulatedNode node)
    {
        ThrowIfAny(node.WhyNotFire(), nameof(node));
        node.JumpToDeadline();
        foreach (ScheduledEvent waiting in _queue.Waiting)
        {
            if (waiting.Kind == ScheduledEventKind.Timer && waiting.Node == node && node.Expects(in waiting))
            {
                ScheduledEvent timer = _queue.TakeOut(waiting.Sequence);
                Happen(in timer);
                return;
            }
        }
    }

    /// <summary>Handles events until a message has arrived.</summary>
    /// <returns>False where none did.</returns>
    public bool StepMessage()
    {
        long before = Deliveries;
        for (int left = StepLimit; left > 0 && Deliveries == before && Step(); left--)
        {
        }

        return Deliveries > before;
    }

    /// <summary>Handles events until one has happened to a node.</summary>
    /// <returns>False where none did.</returns>
    public bool StepNode(SimulatedNode node)
    {
        bool isIts = false;
        for (int left = StepLimit; left > 0 && !isIts && NextEvent is not null; left--)
        {
            isIts = !IsRepetitionNext && !IsAlarmNext && _queue.Next.Node == node && node.Expects(_queue.Next);
            Step();
        }

        return isIts;
    }

    /// <summary>Lets the next event happen that a node still expects. If none is due by a time, it takes the world to that time.</summary>
    internal void StepUntil(TimeSpan time)
    {
        while (NextEvent <= time)
        {
            bool isVoid = !IsRepetitionNext && !IsAlarmNext && _queue.Next.Node?.Expects(_queue.Next) == false;
            Step();
            if (!isVoid)
            {
                return;
            }
        }

        AdvanceTo(time);
    }

    /// <summary>Takes the messages of a server out of the network, without a trace.</summary>
    internal void ForgetMessages(SimulatedGroup group, NodeId sender)
    {
        ScheduledEvent[] sent =
        [
            .. _queue.Waiting.Where(one => (one.Payload as Message)?.From.Number == sender.Number && group.Nodes.Contains(one.Node)),
        ];
        Array.ForEach(sent, one => _queue.TakeOut(one.Sequence));
    }

    private static void ThrowIfAny(string? problem, string parameter)
    {
        if (problem is not null)
        {
            throw new ArgumentException(problem, parameter);
        }
    }

    private static PendingEvent Describe(in ScheduledEvent waiting)
    {
        PendingKind kind = waiting.Kind switch
        {
            ScheduledEventKind.Delivery => PendingKind.Message,
            ScheduledEventKind.Timer => PendingKind.Timer,
            ScheduledEventKind.DiskSync => PendingKind.DiskSync,
            _ => PendingKind.Action,
        };
        SimulatedNode? node = waiting.Node;
        Message? message = waiting.Payload as Message;
        return new PendingEvent(
            waiting.Sequence,
            kind == PendingKind.Timer ? node!.DeadlineTime : waiting.At,
            kind,
            node?.GroupName ?? "",
            node?.Id ?? NodeId.None,
            message,
            message is not null && node!.IsLost(message, waiting.Number));
    }

    /// <summary>Handles an event that was taken from the queue; time does not go on.</summary>
    private void Happen(in ScheduledEvent taken)
    {
        Events++;
        switch (taken.Kind)
        {
            case ScheduledEventKind.Delivery: taken.Node!.Deliver((Message)taken.Payload!, taken.Number); break;
            case var _ when taken.Node is { IsExact: true }: taken.Node.HappenExactly(in taken); break;
            case ScheduledEventKind.Timer: taken.Node!.OnTimer(taken.At); break;
            case ScheduledEventKind.DiskSync: taken.Node!.OnDiskSync(taken.Number); break;
            default: ((Action)taken.Payload!)(); break;
        }

        Finish(in taken, EventFate.Happened);
    }

    private void Finish(in ScheduledEvent taken, EventFate fate, TimeSpan delay = default) =>
        Watcher?.Finished(Describe(in taken), taken.Node, fate, delay);

    private string? WhyNot(long id, string otherwise, params ReadOnlySpan<PendingKind> kinds) => FindPending(id) is not { } pending
        ? $"event {id} is not pending"
        : kinds.Contains(pending.Kind) ? null
        : $"number {id} is of the kind {pending.Kind}, which {otherwise}";

    private readonly Queue<Repetition> _repetitions = new();

    /// <summary>How much is still to be done again.</summary>
    public int Repetitions => _repetitions.Count;

    private bool IsRepetitionNext => _repetitions.TryPeek(out Repetition next)
        && (_queue.Count == 0 || (Events >= next.AfterEvents && next.At <= _queue.NextTime))
        && (_alarms.Count == 0 || next.At <= _alarms.NextTime);

    /// <summary>Has something done between the same two events as in the run that is repeated. What is given later is done later.</summary>
    /// <param name="afterEvents">How many events the world has then handled.</param>
    /// <param name="at">The virtual time then.</param>
    /// <param name="action">Does it.</param>
    public void Repeat(long afterEvents, TimeSpan at, Action action) => _repetitions.Enqueue(new Repetition(afterEvents, at, action));

    /// <summary>Drops the commands still to be repeated: from now on this is another run.</summary>
    public void EndRepetition() => _repetitions.Clear();

    private void DoRepetition()
    {
        Repetition next = _repetitions.Dequeue();
        Now = next.At > Now ? next.At : Now;
        next.Action();
        Watcher?.Repeated();
    }

    private readonly record struct Repetition(long AfterEvents, TimeSpan At, Action Action);
}
