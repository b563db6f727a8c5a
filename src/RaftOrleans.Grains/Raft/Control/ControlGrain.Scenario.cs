namespace RaftOrleans.Grains;

/// <content>The temporary group of a scenario: its clocks stop while the user looks, and it is deleted if its runner dies.</content>
internal sealed partial class ControlGrain
{
    /// <summary>The lease counts ticks and not time, so that a stall of this silo does not end it.</summary>
    private const int LeaseTicks = 5;

    /// <summary>A held clock runs this many times slower, which is the slowest rate of a node's clock.</summary>
    private const int Slowdown = 1_000_000;

    private static readonly TimeSpan LeaseTick = TimeSpan.FromSeconds(1);

    private IGrainTimer? _lease;
    private int _ticksWithoutRenewal;
    private bool _areClocksHeld;

    public Task RenewLease()
    {
        LeaveUnlessNeeded();
        _ticksWithoutRenewal = 0;
        return Task.CompletedTask;
    }

    public async Task Keep()
    {
        CheckExists();
        if (State.Group!.PlantedBug is not null)
        {
            throw new LabException(LabFailure.Invalid, "a group with a planted bug cannot be kept");
        }

        _lease?.Dispose();
        await ChangeAsync(static state => state with { Group = state.Group! with { IsTemporary = false, ExactSeed = null, Logs = null } });
        await EndHoldAsync();
    }

    public async Task HoldClocks(bool areHeld)
    {
        CheckExists();
        _areClocksHeld = areHeld && State.Group!.IsTemporary;
        await PutIntoForceAsync(static state => state);

        // The user may have stepped the group by hand at this stop.
        await (areHeld ? Task.CompletedTask : EndHoldAsync());
    }

    private NodeFaults WithHeldClock(NodeId node) => State.FaultsOf(node) with { Drift = 1 - Slowdown };

    /// <summary>Shows the time that an election timer has left when the clock continues.</summary>
    private NodeStatus WithTimeLeft(NodeStatus node) => node with { ElectionAt = _clock.Now + ((node.ElectionAt - _clock.Now) / Slowdown) };

    private void WatchLease()
    {
        if (State.Group is { IsTemporary: true })
        {
            _lease ??= ClockTimers.RegisterGrainTimer(this, CheckLeaseAsync, new GrainTimerCreationOptions(LeaseTick, LeaseTick));
        }
    }

    private Task CheckLeaseAsync()
    {
        if (State.Group is { IsTemporary: true } && ++_ticksWithoutRenewal % LeaseTicks == 0)
        {
            // The directory calls this grain, so this turn must not wait for it.
            GrainFactory.GetDirectory().Delete(_name).Ignore();
        }

        return Task.CompletedTask;
    }
}
