using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains;

/// <content>The beginning and the end of a hold. The <see cref="GroupStepper"/> does all in between.</content>
internal sealed partial class ControlGrain
{
    private GroupStepper? _stepper;
    private CancellationTokenRegistration _onStop;

    public async Task<HoldState> Steer(HoldOrder order)
    {
        CheckExists();
        await PrepareAsync(order);
        GroupStepper stepper = _stepper ??= new GroupStepper(_clock, _nodes, () => Plan, judge: null);
        int known = stepper.Judge?.Violations.Count ?? 0;
        HoldState state = await stepper.SteerAsync(order);
        if (stepper.LastMove is { } move && !State.Group!.IsTemporary)
        {
            TimeSpan now = new NodeClock(_clock.Provider).Now;
            await Journal.RecordAsync(move with { Start = now, End = now });
        }

        foreach (Violation violation in state.Violations?.Skip(known) ?? [])
        {
            Steps?.Violated(_clock.Now, violation);
            await ReportAsync(ViolationWords.EventOf(violation));
        }

        return state;
    }

    private async Task PrepareAsync(HoldOrder order)
    {
        switch (order)
        {
            case { IsOfRun: true } when _stepper?.Judge is null:
                throw new LabException(LabFailure.Unavailable, $"group '{_name}' has lost its hold, because a silo stopped or stalled");
            case { IsOfRun: true }:
                await RenewLease();
                break;
            case { Verb: HoldVerb.Look or HoldVerb.List }:
                break;
            case { Verb: HoldVerb.Resume } when State.Group is { IsTemporary: true, ExactSeed: not null }:
                throw new LabException(LabFailure.Conflict, $"a scenario holds group '{_name}'; continue or end that scenario");
            case { Verb: HoldVerb.Resume }:
                await EndHoldAsync();
                break;
            case { Event: not 0 } when !_clock.IsHeld:
                throw new LabException(LabFailure.NotFound, $"event {order.Event} is not pending; hold the group with `raft pause-world`");
            case { Verb: HoldVerb.Fire }:
                Check(order.Node);
                await HoldAsync();
                break;
            default:
                await HoldAsync();
                break;
        }
    }

    private async Task HoldAsync()
    {
        if (_clock.IsHeld)
        {
            return;
        }

        ServiceProvider.GetRequiredService<FaultGate>().Require("hold a group");

        // The nodes of an idle group sleep, and have no events to step through. The status gives them time to wake each other.
        await StayAwake();
        NodeId leader = (await GetStatus()).Leader;
        await ChangeAsync(static state => state with { IsHeld = true });
        StopClock(judge: null);
        await PutIntoForceAsync(static state => state, LabEvents.Group(_clock.Now, "Held", "the group is held"));
        await Journal.RecordAsync(new GroupAction(ActionKind.Hold) { Start = _clock.Now, End = _clock.Now, Leader = leader });
    }

    /// <summary>Creates a group whose nodes never run by themselves, so that its seed decides everything.</summary>
    private async Task CreateHeldAsync(GroupSpecification specification)
    {
        ServiceProvider.GetRequiredService<FaultGate>().Require("hold a group");
        if (State.Group is null)
        {
            bool isPlain = specification is { BrokenRule: null, Logs: null };
            StopClock(new RemoteJudge(isPlain ? Membership.Of(Enumerable.Range(1, specification.Nodes).Select(NodeId.Of)) : null));
        }

        await Control.CreateAsync(specification);
        await ChangeAsync(static state => state with { IsHeld = true });
    }

    private void StopClock(RemoteJudge? judge)
    {
        _clock.Follow(_clock.Now);
        _stepper = new GroupStepper(_clock, _nodes, () => Plan, judge);

        // A silo that stops saves its grains and hands its leaders over, which needs running groups.
        IControlGrain self = this.AsReference<IControlGrain>();
        _onStop = ServiceProvider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping
            .UnsafeRegister(_ => self.Steer(new HoldOrder(HoldVerb.Resume)).Ignore(), null);
    }

    private async Task EndHoldAsync()
    {
        if (State.IsHeld)
        {
            TimeSpan end = _clock.Now;
            _clock.Follow(null);
            _onStop.Unregister();
            _stepper = null;
            await PutIntoForceAsync(
                state => state.Released(_clock.Now - end), LabEvents.Group(_clock.Now, "Continued", "the group runs again"));
        }
    }
}
