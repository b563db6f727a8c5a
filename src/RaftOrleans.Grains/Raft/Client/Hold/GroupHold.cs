namespace RaftOrleans.Grains;

/// <summary>The calls that hold and step one group of grains. A long step is many calls, so other users are served in between.</summary>
internal sealed class GroupHold(string name, IControlGrain control, TimeProvider time) : IGroupHold
{
    /// <summary>The maximum number of events in a wait for a certain one.</summary>
    private const int StepLimit = 2_000;

    private const string NeedsSimulator = "nodes run on Orleans silos; start the host with --world simulated for virtual time";

    public TimeSpan Since { get; private set; }

    public WatchedStep? LastStep { get; private set; }

    public async Task<HoldState> SteerAsync(HoldOrder order, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        HoldState state = await GrainCall.Run(control.Steer(order), $"the control of group '{name}'", time, cancellation);
        (Since, LastStep) = (state.Since ?? state.Now, state.LastStep);
        return state;
    }

    public async Task<ClockStatus> GetStatusAsync(CancellationToken cancellation = default)
    {
        HoldState state = await WatchAsync(new HoldOrder(HoldVerb.Look), cancellation);
        return new ClockStatus(state.Now, IsPaused: state.Since is not null, Speed: 1, state.Events, Seed: 0);
    }

    public Task PauseAsync(CancellationToken cancellation = default) => SteerAsync(new HoldOrder(HoldVerb.Pause), cancellation);

    public Task ResumeAsync(CancellationToken cancellation = default) => SteerAsync(new HoldOrder(HoldVerb.Resume), cancellation);

    public Task StepAsync(int events = 1, CancellationToken cancellation = default) => events is < 1 or > 1_000_000
        ? throw new LabException(LabFailure.Invalid, $"events is {events}; it must be 1 to 1000000")
        : StepUntilAsync(static _ => false, events, cancellation);

    public async Task StepMessageAsync(CancellationToken cancellation = default)
    {
        if (!await StepUntilAsync(static step => step is { Message: not null, IsLost: false }, StepLimit, cancellation))
        {
            throw new LabException(LabFailure.TimedOut, "no message arrives: none is in flight, or its receiver is down");
        }
    }

    public async Task StepNodeAsync(string group, NodeId node, CancellationToken cancellation = default)
    {
        node = (await GrainCall.Run(control.GetStatus, $"the control of group '{Own(group)}'", time, cancellation)).Node(node).Id;
        if (!await StepUntilAsync(step => step.Node.Number == node.Number, StepLimit, cancellation))
        {
            throw new LabException(LabFailure.TimedOut, $"nothing happens to {node}");
        }
    }

    public async Task<IReadOnlyList<PendingStep>> GetPendingAsync(CancellationToken cancellation = default) =>
        [.. (await SteerAsync(new HoldOrder(HoldVerb.List), cancellation)).Pending.Select(step => step with { Start = Since })];

    public Task<PendingStep> DeliverAsync(long id, CancellationToken cancellation = default) =>
        PickAsync(new HoldOrder(HoldVerb.Deliver) { Event = id }, cancellation);

    public Task<PendingStep> DropAsync(long id, CancellationToken cancellation = default) =>
        PickAsync(new HoldOrder(HoldVerb.Drop) { Event = id }, cancellation);

    public Task<PendingStep> DuplicateAsync(long id, CancellationToken cancellation = default) =>
        PickAsync(new HoldOrder(HoldVerb.Duplicate) { Event = id }, cancellation);

    public Task<PendingStep> HoldAsync(long id, TimeSpan by, CancellationToken cancellation = default) =>
        by > TimeSpan.Zero && by <= IWorldStepping.LongestHold
            ? PickAsync(new HoldOrder(HoldVerb.Delay) { Event = id, Delay = by }, cancellation)
            : throw new LabException(LabFailure.Invalid, $"by is {by.TotalSeconds} s; it must be above 0 and at most 1 h");

    public Task FireAsync(string group, NodeId node, CancellationToken cancellation = default)
    {
        Own(group);
        return WatchAsync(new HoldOrder(HoldVerb.Fire) { Node = node }, cancellation);
    }

    public Task SetSpeedAsync(double speed, CancellationToken cancellation = default) => RefuseAsync("have another speed");

    public Task SeekAsync(TimeSpan time, CancellationToken cancellation = default) => RefuseAsync("jump");

    public Task RewindAsync(TimeSpan time, CancellationToken cancellation = default) => RefuseAsync("go back");

    private static Task RefuseAsync(string what) =>
        Task.FromException(new LabException(LabFailure.Unsupported, $"time cannot {what} here, because {NeedsSimulator}"));

    private string Own(string group) =>
        group == name ? name : throw new LabException(LabFailure.Invalid, $"group is '{group}', but these are the steps of '{name}'");

    private Task<HoldState> WatchAsync(HoldOrder order, CancellationToken cancellation) =>
        SteerAsync(order with { IsWatched = true }, cancellation);

    private async Task<PendingStep> PickAsync(HoldOrder order, CancellationToken cancellation) =>
        (await WatchAsync(order, cancellation)).Step! with { Start = Since };

    private async Task<bool> StepUntilAsync(Func<PendingStep, bool> isLast, int limit, CancellationToken cancellation)
    {
        for (int done = 0; done < limit; done++)
        {
            PendingStep? step = (await WatchAsync(new HoldOrder(HoldVerb.Step) { Continues = done > 0 }, cancellation)).Step;
            if (step is null || isLast(step))
            {
                return step is not null;
            }
        }

        return false;
    }
}
