namespace RaftOrleans.Grains;

/// <summary>A node's part in the steps of its held group. It runs on the node's turns.</summary>
/// <remarks>Its events wait where faults make them wait: messages in its network, a write at its disk, the timer in its process.</remarks>
internal sealed class HeldNode(NodeServer server, EventReporter reporter)
{
    private const long Write = ExactSchedule.Write, Input = ExactSchedule.Input, Timer = ExactSchedule.Timer;

    private readonly List<Task<HeldAnswer>> _calls = [];

    public NodeWitness Witness { get; } = new();

    /// <param name="identity">That of its group.</param>
    public async Task<NodeLook> SteerAsync(NodeOrder order, NodeEnvironment node, long identity)
    {
        InFlight? message = order.Event > 0 ? Find(node, order.Event) : null;
        InFlight? added = null;
        WatchedEvent? happened = null;
        if (order.IsWatched)
        {
            happened = await WatchAsync(order, node, message?.Message ?? order.Message?.Messages[0], ActAsync);
        }
        else
        {
            await ActAsync();
        }

        IEnumerable<PendingEvent> pending = added is null ? Pending(node, all: order.Verb == HoldVerb.List) : [Describe(node, added)];
        return new NodeLook(
            [.. pending.Select(PendingStep.Of)],
            Witness.Take(),
            _calls.Exists(static call => call.IsCompleted),
            order.Verb == HoldVerb.Deliver ? new MessageEnvelope([message!.Message], identity) : null,
            happened);

        async Task ActAsync()
        {
            added = message is null ? null : Move(order, node, message);
            await (order.Verb is HoldVerb.Step or HoldVerb.Fire ? HappenAsync(order, node) : Task.CompletedTask);
            if (node.Clock.IsHeld)
            {
                await node.Work.SettleAsync();
                await reporter.FlushAsync();
            }
        }
    }

    /// <inheritdoc cref="IRaftNodeGrain.Exchange"/>
    public async Task<HeldAnswer[]> ExchangeAsync(HeldCall? call)
    {
        _calls.AddRange(call is null ? [] : [AnswerAsync(call)]);
        await (server.Environment?.Work.SettleAsync() ?? Task.CompletedTask);
        List<Task<HeldAnswer>> answered = _calls.FindAll(static one => one.IsCompleted);
        _calls.RemoveAll(static one => one.IsCompleted);
        return await Task.WhenAll(answered);
    }

    private static InFlight Find(NodeEnvironment node, long number) => node.Network.UnderWay.FirstOrDefault(sent => sent.Number == number)
        ?? throw new LabException(LabFailure.NotFound, $"the message is no longer pending, because {node.Id} was activated again");

    private static PendingEvent Describe(NodeEnvironment node, InFlight sent) => new(
        sent.Number,
        node.Clock.TimeOf(sent.Arrival),
        PendingKind.Message,
        node.Group.Name,
        sent.Message.To,
        sent.Message,
        node.Network.HasLost(sent));

    private static PendingKind KindOf(long number) => number switch
    {
        Write => PendingKind.DiskSync,
        Input => PendingKind.Action,
        _ => PendingKind.Timer,
    };

    /// <summary>Takes a message out of the network, or delays or copies it.</summary>
    /// <returns>The new message, if there is one.</returns>
    private static InFlight? Move(NodeOrder order, NodeEnvironment node, InFlight sent)
    {
        if (order.Verb == HoldVerb.Duplicate)
        {
            node.Network.Disturbed?.Invoke(sent.Message, TraceEvents.Dup, null);
            return node.Network.Add(sent);
        }

        node.Network.Remove(sent);
        if (order.Verb == HoldVerb.Drop)
        {
            node.Network.Disturbed?.Invoke(sent.Message, TraceEvents.Drop, "a user dropped it");
        }

        return order.Verb == HoldVerb.Delay ? node.Network.Add(sent with { Arrival = sent.Arrival + order.Delay }) : null;
    }

    private async Task HappenAsync(NodeOrder order, NodeEnvironment node)
    {
        switch (order)
        {
            case { Message.Messages: [var lost], IsLost: true }:
                node.Network.Disturbed?.Invoke(lost, TraceEvents.Drop, "its link was cut meanwhile");
                break;
            case { Message: { } envelope }:
                server.Inbox.Deliver(envelope);
                break;
            case { Event: Write }:
                node.Disk.Finish();
                break;
            case { Event: Input }:
                server.CurrentProcess?.FinishWork();
                break;
            case { Verb: HoldVerb.Fire } when server.CurrentProcess is not { IsRunning: true }:
                throw new LabException(LabFailure.Conflict, $"{node.Id} does not run, so its timers cannot fire");
            case { Verb: HoldVerb.Fire } when server.CurrentProcess.TimerDue == TimeSpan.MaxValue:
                throw new LabException(LabFailure.Conflict, $"{node.Id} waits for no deadline");
            default:
                await server.ProbeAsync();
                server.CurrentProcess?.Fire();
                break;
        }
    }

    private IEnumerable<PendingEvent> Pending(NodeEnvironment node, bool all)
    {
        (long Number, TimeSpan Due)[] own =
            server.CurrentProcess is { } process ? [(Write, node.Disk.Due), (Input, process.WorkDue), (Timer, process.TimerDue)] : [];
        IEnumerable<InFlight> messages = all ? node.Network.UnderWay : new[] { node.Network.Next }.OfType<InFlight>();
        return own.Where(static one => one.Due != TimeSpan.MaxValue)
            .Select(one => new PendingEvent(one.Number, one.Due, KindOf(one.Number), node.Group.Name, node.Id, null, IsLost: false))
            .Concat(messages.Select(sent => Describe(node, sent)))
            .OrderBy(static one => (one.At, one.Id))
            .Take(all ? int.MaxValue : 1);
    }

    /// <summary>Records the trace of an event, and the node before and after it.</summary>
    private async Task<WatchedEvent> WatchAsync(NodeOrder order, NodeEnvironment node, Message? message, Func<Task> act)
    {
        NodeMoment before = await MomentAsync();
        List<TraceStep> steps = [];
        node.Trace.Sinks.Add(Note);
        try
        {
            await act();
        }
        finally
        {
            node.Trace.Sinks.Remove(Note);
        }

        TraceStep? cause = steps.Find(WatchedEvent.IsCause);
        PendingKind kind = message is null ? KindOf(order.Event) : PendingKind.Message;
        return new WatchedEvent(node.Clock.Now, node.Group.Name)
        {
            Cause = cause,
            Unhandled = cause is null ? UnhandledEvent.Of(kind, node.Id, message) : null,
            Fate = order.Verb switch
            {
                HoldVerb.Drop => EventFate.Dropped,
                HoldVerb.Delay => EventFate.Delayed,
                HoldVerb.Duplicate => EventFate.Duplicated,
                _ => EventFate.Happened,
            },
            Effects = steps.FindAll(step => cause is not null && !WatchedEvent.IsCause(step)),
            Node = new WatchedNode(node.Group.Name, before, await MomentAsync()),
            HasStandardRules = node.Group is { PlantedBug: null, Options.Variant: null },
        };

        void Note(TraceStep step)
        {
            if (step.Node.Number == node.Id.Number)
            {
                steps.Add(step);
            }
        }

        async Task<NodeMoment> MomentAsync() =>
            NodeMoment.Of(
                await server.Status.GetStatus() with { StepTime = node.Speed.Step, Received = [] }, server.Core?.Log ?? new RaftLog());
    }

    private async Task<HeldAnswer> AnswerAsync(HeldCall call)
    {
        if (call.Commands is { } batch)
        {
            return new HeldAnswer(call.Number, await server.Inbox.Propose(batch));
        }

        return call.Request is { } request
            ? new HeldAnswer(call.Number, new ProposalReplies([await server.Inbox.Request(request)]))
            : new HeldAnswer(call.Number, null, await server.Inbox.Read(call.Query, call.Consistency, call.MaxAge, call.MinIndex));
    }
}
