namespace RaftOrleans.Grains;

/// <summary>Steps a held group for its control. It asks the nodes for their next events, and lets the earliest one happen.</summary>
/// <param name="plan">Gives the faults in force, with the time of <paramref name="clock"/>.</param>
/// <param name="judge">Null unless the group has been held from its start.</param>
internal sealed class GroupStepper(GroupClock clock, ControlProcess nodes, Func<FaultPlan> plan, RemoteJudge? judge)
{
    private readonly TimeSpan? _since = clock.HeldAt;
    private readonly SortedSet<NodeId> _answering = [];

    /// <summary>The numbers under which users have seen events. A timer that is set anew is another event.</summary>
    private Dictionary<(NodeId Owner, long Own, TimeSpan At), long> _numbers = [];
    private long _lastNumber;
    private long _events;

    public WatchedStep? LastStep { get; set; }

    public RemoteJudge? Judge { get; private set; } = judge;

    /// <summary>What the latest order has done, for the journal; or null.</summary>
    public GroupAction? LastMove { get; private set; }

    public async Task<HoldState> SteerAsync(HoldOrder order)
    {
        LastMove = null;
        PendingStep? step = null;
        IReadOnlyList<PendingStep> pending = [];
        switch (order.Verb)
        {
            case HoldVerb.Look or HoldVerb.Pause or HoldVerb.Resume:
                await (clock.IsHeld ? AskAllAsync(HoldVerb.Look) : Task.CompletedTask);
                break;
            case HoldVerb.List:
                pending = [.. (await ListAsync()).Select(Numbered)];
                break;
            case HoldVerb.Step:
                step = await StepAsync(order);
                break;
            case HoldVerb.Fire:
                await ActAsync(order.Node, new NodeOrder(plan(), HoldVerb.Fire), order);
                Note(PendingStep.Of(new PendingEvent(0, clock.Now, PendingKind.Timer, "", order.Node, null, IsLost: false)), [], order);
                break;
            default:
                step = await PickAsync(order);
                break;
        }

        return new HoldState(clock.Now, _since, _events)
        {
            Step = step,
            Pending = pending,
            LastStep = order.IsWatched ? LastStep : null,
            Answering = [.. _answering],
            Violations = Judge?.Violations.ToArray(),
        };
    }

    /// <summary>A message waits at its sender.</summary>
    private static NodeId OwnerOf(PendingStep step) => step.Message is null ? step.Node : step.From;

    private static (NodeId, long, TimeSpan) KeyOf(PendingStep step) => (OwnerOf(step), step.Id, step.At);

    private async Task<PendingStep?> StepAsync(HoldOrder order)
    {
        PendingStep? next = (await AskAllAsync(HoldVerb.Look)).FirstOrDefault(step => !(step.At > order.Until));
        LastStep = order.Continues ? LastStep : null;
        if (order.IsOfRun && _answering.Count > 0)
        {
            return null;
        }

        // A client may call any node next, so all must have the new time.
        if ((next?.At ?? order.Until) is { } time && time > clock.Now)
        {
            clock.Follow(time);
            await AskAllAsync(HoldVerb.Look);
        }

        await (next is null ? Task.CompletedTask : HappenAsync(next, order));
        Note(next, [], order);
        return next is null ? null : WithLoss(next);
    }

    private async Task<PendingStep> PickAsync(HoldOrder order)
    {
        List<PendingStep> pending = await ListAsync();
        PendingStep step = pending.Find(one => NumberOf(one) == order.Event)
            ?? throw new LabException(LabFailure.NotFound, $"event {order.Event} is not pending; it may have happened");
        if (step.Message is null && !(order.Verb == HoldVerb.Deliver && step.IsWrite))
        {
            throw new LabException(LabFailure.Conflict, $"event {order.Event} is not a message; `raft step` lets it happen");
        }

        Note(step, pending.TakeWhile(other => !ReferenceEquals(other, step)), order);
        if (order.Verb == HoldVerb.Deliver)
        {
            await HappenAsync(step, order);
            return Numbered(step);
        }

        NodeLook? sender = await ActAsync(step.From, new NodeOrder(plan(), order.Verb, step.Id, Delay: order.Delay), order);
        return Numbered(order.Verb == HoldVerb.Drop || sender is null ? step : sender.Pending[0]);
    }

    private void Note(PendingStep? step, IEnumerable<PendingStep> ahead, HoldOrder order)
    {
        MessageVerb verb = order.Verb switch
        {
            HoldVerb.Drop => MessageVerb.Drop,
            HoldVerb.Delay => MessageVerb.Delay,
            HoldVerb.Duplicate => MessageVerb.Duplicate,
            _ => MessageVerb.Deliver,
        };
        LastMove = order.IsWatched && step is { CanBePicked: true } ? HandMove.Of(step, ahead, clock.Now, verb, order.Delay) : null;
    }

    private async Task HappenAsync(PendingStep step, HoldOrder order)
    {
        if (step.Message is null)
        {
            await ActAsync(step.Node, new NodeOrder(plan(), HoldVerb.Step, step.Id), order);
        }
        else if (await AskAsync(step.From, new NodeOrder(plan(), HoldVerb.Deliver, step.Id)) is { } sender)
        {
            await ActAsync(step.Node, new NodeOrder(plan(), HoldVerb.Step, Message: sender.Message, IsLost: step.IsLost), order);
        }
    }

    private async Task<NodeLook?> ActAsync(NodeId node, NodeOrder act, HoldOrder order)
    {
        NodeLook? look = await AskAsync(node, act with { IsWatched = order.IsWatched });
        _events += act.Verb is HoldVerb.Step or HoldVerb.Fire ? 1 : 0;
        LastStep = order.Continues ? LastStep : null;
        LastStep = look?.Happened is { } happened ? (LastStep ?? WatchedStep.None).Then(happened) : LastStep;
        return look;
    }

    private async Task<List<PendingStep>> ListAsync()
    {
        List<PendingStep> pending = await AskAllAsync(HoldVerb.List);
        _numbers = pending.ToDictionary(KeyOf, NumberOf);
        return pending;
    }

    /// <summary>A clock that is set forward makes timers overdue.</summary>
    private PendingStep Numbered(PendingStep step) =>
        WithLoss(step) with { Id = NumberOf(step), At = step.At < clock.Now ? clock.Now : step.At };

    private long NumberOf(PendingStep step) =>
        _numbers.TryGetValue(KeyOf(step), out long known) ? known : _numbers[KeyOf(step)] = ++_lastNumber;

    /// <summary>The sender does not know that its receiver has crashed.</summary>
    private PendingStep WithLoss(PendingStep step) =>
        ((ControlState)nodes.Control.Record).Conditions.GetValueOrDefault(step.Node.Number) == NodeCondition.Crashed
            ? step with { IsLost = true }
            : step;

    /// <returns>The pending events in the order of the <see cref="ExactSchedule"/>.</returns>
    private async Task<List<PendingStep>> AskAllAsync(HoldVerb verb)
    {
        NodeOrder order = new(plan(), verb);
        NodeLook?[] looks = await Task.WhenAll(nodes.Control.Members.Select(node => AskAsync(node, order)));
        IEnumerable<PendingStep> pending = looks.SelectMany(static look => look?.Pending ?? []);
        return [.. pending.OrderBy(static step => (step.At, ExactSchedule.PlaceOf(OwnerOf(step), step.Id)))];
    }

    /// <returns>Null for a node that has left, or whose silo is down.</returns>
    private async Task<NodeLook?> AskAsync(NodeId node, NodeOrder order)
    {
        node = node.WithoutIncarnation();
        NodeLook? look;
        try
        {
            look = await nodes.SteerAsync(node, order);
        }
        catch (LabException failure) when (failure.Reason is LabFailure.Unavailable or LabFailure.TimedOut)
        {
            // Notes may be lost with the answer.
            Judge = null;
            throw;
        }

        Array.ForEach(look?.Notes ?? [], note => Judge?.Check(note, clock.Now));
        _answering.Remove(node);
        _answering.UnionWith(look is { HasAnswers: true } ? [node] : []);
        return look;
    }
}
