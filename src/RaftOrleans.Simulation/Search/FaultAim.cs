namespace RaftOrleans.Simulation;

/// <summary>
/// Watches leaders for a change of members, a transfer, a snapshot or a lease, and has a fault hit it. These last a few round trips, so
/// scheduled faults rarely do.
/// </summary>
/// <param name="faultOf">Makes the fault with a number.</param>
internal sealed class FaultAim(World world, SimulatedGroup group, SearchPlan plan, FaultInjector injector, Func<long, FaultAction> faultOf)
{
    private readonly DeterministicRandom _random = world.RandomFor(RandomPurpose.Moves);
    private TimeSpan _restsUntil;
    private long _faults;

    public void Start() => group.Stepped += Watch;

    private void Watch(RaftNode core, NodeOutput output)
    {
        if (injector.IsOver || world.Now < _restsUntil || core.Role != Role.Leader)
        {
            return;
        }

        SimulatedNode leader = group.Node(core.Id);
        Membership members = core.Membership;
        if (output.Write is { Entries: [.., { Span: [.., { Kind: EntryKind.Membership }] }] })
        {
            Hit(0.5, fault => fault.HitChange(leader, members));
        }
        else if (!core.TransferTarget.IsNone)
        {
            NodeId target = core.TransferTarget;
            Hit(0.3, fault => fault.HitExchange(leader, group.Node(target)));
        }
        else if (output.Messages.Find(static message => message is InstallSnapshot) is { } piece)
        {
            Hit(0.1, fault => fault.HitExchange(leader, group.Node(piece.To)));
        }
        else if (plan.LeaseReads > 0 && output.Reads.Count > 0)
        {
            Hit(0.03, fault => fault.HitLease(leader));
        }
    }

    private void Hit(double chance, Action<FaultAction> hit)
    {
        if (!_random.Chance(chance))
        {
            return;
        }

        // The group needs time to get to the next such moment.
        _restsUntil = world.Now + (plan.Options.ElectionTimeoutMax * 3);
        FaultAction fault = faultOf(++_faults);
        world.After(plan.World.LatencyMax * (2 * _random.NextDouble() * _random.NextInt32(2)), () =>
        {
            if (!injector.IsOver)
            {
                hit(fault);
            }
        });
    }
}
