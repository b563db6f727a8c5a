namespace RaftOrleans.Simulation;

internal sealed class SimulatedClock(SimulatedLab lab, PacedWorld paced) : IWorldClock
{
    public Task<ClockStatus> GetStatusAsync(CancellationToken cancellation = default) => lab.InTurnAsync(() => lab.ClockStatus(paced));

    public Task PauseAsync(CancellationToken cancellation = default) => SetPausedAsync(true);

    public Task ResumeAsync(CancellationToken cancellation = default) => SetPausedAsync(false);

    public Task StepAsync(int events = 1, CancellationToken cancellation = default)
    {
        if (events is < 1 or > 1_000_000)
        {
            throw new LabException(LabFailure.Invalid, $"events is {events}; it must be 1 to 1000000");
        }

        return lab.InTurnAsync(() =>
        {
            paced.SetPaused(true);
            lab.NoteStep(StepWatcher.Repeat(lab.World, events, lab.World.Step));
        });
    }

    public Task SetSpeedAsync(double speed, CancellationToken cancellation = default)
    {
        if (!(speed is >= 0.001 and <= 1_000_000))
        {
            throw new LabException(LabFailure.Invalid, $"speed is {speed}; it must be 0.001 to 1000000");
        }

        return lab.InTurnAsync(() =>
        {
            paced.SetSpeed(speed);
        });
    }

    private Task SetPausedAsync(bool isPaused) => lab.InTurnAsync(() =>
    {
        paced.SetPaused(isPaused);
    });
}

/// <summary>The stepping of a simulated lab, live or driven by a script.</summary>
/// <param name="paced">The pacer, or null if a script drives the world.</param>
internal sealed class SimulatedStepping(SimulatedLab lab, PacedWorld? paced) : IWorldStepping, IRecordedWorld
{
    private static readonly TimeSpan MaxSeek = TimeSpan.FromDays(30);

    public Task<IReadOnlyList<PendingStep>> GetPendingAsync(CancellationToken cancellation = default) =>
        lab.InTurnAsync<IReadOnlyList<PendingStep>>(() => [.. lab.World.Pending.Select(PendingStep.Of)]);

    public Task<PendingStep> DeliverAsync(long id, CancellationToken cancellation = default) =>
        PickAsync(id, pending => new WorldCommand.Deliver(pending.Group, id));

    public Task<PendingStep> DropAsync(long id, CancellationToken cancellation = default) =>
        PickAsync(id, pending => new WorldCommand.Drop(pending.Group, id));

    public Task<PendingStep> HoldAsync(long id, TimeSpan by, CancellationToken cancellation = default) =>
        by > TimeSpan.Zero && by <= IWorldStepping.LongestHold
            ? PickAsync(id, pending => new WorldCommand.Hold(pending.Group, id, by), isSentOn: true)
            : throw new LabException(LabFailure.Invalid, $"by is {by.TotalSeconds} s; it must be above 0 and at most 1 h");

    public Task<PendingStep> DuplicateAsync(long id, CancellationToken cancellation = default) =>
        PickAsync(id, pending => new WorldCommand.Duplicate(pending.Group, id), isSentOn: true);

    public Task FireAsync(string group, NodeId node, CancellationToken cancellation = default) => lab.InTurnAsync(() =>
    {
        Find(group, node);
        Do(new WorldCommand.Fire(group, node.Number));
    });

    public Task StepMessageAsync(CancellationToken cancellation = default) =>
        StepAsync(static world => world.StepMessage(), "no message arrives: none is in flight, or its receiver is down");

    public Task StepNodeAsync(string group, NodeId node, CancellationToken cancellation = default) =>
        StepAsync(world => world.StepNode(Find(group, node)), $"nothing happens to {node}");

    public Task SeekAsync(TimeSpan time, CancellationToken cancellation = default) => GoAsync(time, lab.SeekAsync);

    public Task RewindAsync(TimeSpan time, CancellationToken cancellation = default) => GoAsync(time, lab.RewindAsync);

    public Task<RunRecording> GetRecordingAsync(CancellationToken cancellation = default) => lab.GetRecordingAsync();

    public Task<RunRecording> GetKnownRunAsync(CancellationToken cancellation = default) => lab.InTurnAsync(() => lab.KnownRun);

    /// <summary>Refuses a choice that cannot be made, before it is recorded.</summary>
    /// <exception cref="LabException">It cannot be made; the message says why.</exception>
    internal static void Check(World world, IReadOnlyDictionary<string, SimulatedGroup> groups, WorldCommand command)
    {
        (string? problem, bool isThere) = command switch
        {
            WorldCommand.Deliver deliver => (world.WhyNotDeliver(deliver.Event), world.FindPending(deliver.Event) is not null),
            WorldCommand.Drop drop => (world.WhyNotDrop(drop.Event), world.FindPending(drop.Event) is not null),
            WorldCommand.Hold hold => (world.WhyNotDrop(hold.Event), world.FindPending(hold.Event) is not null),
            WorldCommand.Duplicate duplicate => (world.WhyNotDrop(duplicate.Event), world.FindPending(duplicate.Event) is not null),
            WorldCommand.Fire fire => (groups[fire.Group].Node(NodeId.Of(fire.Node)).WhyNotFire(), true),
            _ => (null, true),
        };
        if (problem is not null)
        {
            throw new LabException(isThere ? LabFailure.Conflict : LabFailure.NotFound, problem);
        }
    }

    private Task GoAsync(TimeSpan time, Func<TimeSpan, PacedWorld, Breaks, ValueTask> go)
    {
        if (time < TimeSpan.Zero || time > MaxSeek)
        {
            throw new LabException(LabFailure.Invalid, $"the time is {time.TotalSeconds} s; it must be 0 to 30 days");
        }

        return paced is null
            ? Task.FromException(new LabException(LabFailure.Unsupported, "a script drives virtual time: you cannot seek or rewind"))
            : lab.InTurnAsync(paced, async breaks =>
            {
                StepWatcher watcher = new(lab.World);
                await go(time, paced, breaks);
                lab.NoteStep(watcher.End(lab.World));
            });
    }

    /// <summary>Does something with one thing that is pending.</summary>
    /// <param name="isSentOn">Whether a message comes of it, which then has the latest number of all.</param>
    private Task<PendingStep> PickAsync(long id, Func<PendingEvent, WorldCommand> choice, bool isSentOn = false) => lab.InTurnAsync(() =>
    {
        PendingEvent pending = lab.World.FindPending(id)
            ?? throw new LabException(LabFailure.NotFound, $"event {id} is not pending; it may have happened");
        Do(choice(pending));
        return PendingStep.Of(isSentOn ? lab.World.Pending.MaxBy(static one => one.Id)! : pending);
    });

    private Task StepAsync(Func<World, bool> step, string otherwise) => lab.InTurnAsync(() =>
    {
        paced?.SetPaused(true);
        bool isReached = false;
        lab.NoteStep(StepWatcher.Watch(lab.World, () => isReached = step(lab.World)));
        return isReached ? true : throw new LabException(LabFailure.TimedOut, otherwise);
    });

    private void Do(WorldCommand command)
    {
        Check(lab.World, lab.Groups, command);
        paced?.SetPaused(true);
        lab.NoteStep(StepWatcher.Watch(lab.World, () => lab.Do(command), command.Group));
    }

    private SimulatedNode Find(string group, NodeId node) => SimulatedLabGroup.FindNode(lab.Find(group), node);
}
