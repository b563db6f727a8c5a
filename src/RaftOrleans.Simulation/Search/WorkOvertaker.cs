namespace RaftOrleans.Simulation;

/// <summary>
/// Holds background work of a node, and lets the group overtake it: a follower falls behind, the leader compacts its log and sends a
/// snapshot, and another leader follows. Without a hold, such work is done after one write of the disk.
/// </summary>
internal sealed class WorkOvertaker(SimulatedGroup group, SearchPlan plan, FaultInjector injector)
{
    /// <summary>The work of a built-in store. Most races are those of a follower's snapshots.</summary>
    private static readonly WorkKinds[] OfStores =
        [WorkKinds.Install, WorkKinds.Install, WorkKinds.Install, WorkKinds.Store, WorkKinds.Store, WorkKinds.Send];

    private static readonly WorkKinds[] OfApplications =
        [WorkKinds.Install, WorkKinds.Install, WorkKinds.Take, WorkKinds.Take, WorkKinds.Send, WorkKinds.Compare, WorkKinds.Apply];

    private readonly DeterministicRandom _random = group.World.RandomFor(RandomPurpose.Moves, 10);

    public void Start() => AfterTimeouts(0.1, 1, Hold);

    private void Hold()
    {
        if (group.Leader is not { } leader || group.Nodes.Count < 2)
        {
            Start();
            return;
        }

        SimulatedNode follower = group.Nodes.Where(node => node != leader).ElementAt(_random.NextInt32(group.Nodes.Count - 1));
        WorkKinds kind = DrawKind();
        SimulatedNode holder = kind == WorkKinds.Send || _random.Chance(0.1) ? leader : follower;
        holder.HoldWork(_random.Chance(0.2) ? kind | DrawKind() : kind);
        if (kind != WorkKinds.Install || _random.Chance(0.3))
        {
            group.TakeSnapshot(holder.Id);
        }

        SimulatedLink link = group.Link(leader.Id, follower.Id);
        link.Cut();
        AfterTimeouts(0.1, 0.8, () =>
        {
            group.TakeSnapshot(leader.Id);
            AfterTimeouts(0, 0.2, link.Restore);
            AfterTimeouts(0.3, 1.5, () => Overtake(holder));
        });
    }

    private void Overtake(SimulatedNode holder)
    {
        if (group.Leader is { } leader && _random.Chance(0.7))
        {
            group.StepDown(leader.Id);
        }

        if (_random.Chance(0.3))
        {
            group.TakeSnapshot(holder.Id);
        }

        if (_random.Chance(0.4))
        {
            AfterTimeouts(1.5, 2.5, () => MakeLeader(holder));
        }

        AfterTimeouts(0.5, 5, () =>
        {
            holder.HoldWork(WorkKinds.None);
            Start();
        });
    }

    private void MakeLeader(SimulatedNode node)
    {
        if (group.Leader is { } leader)
        {
            group.TransferLeadership(leader.Id, node.Id, static _ => { });
        }
    }

    /// <summary>One kind at a time, so that the others can overtake it.</summary>
    private WorkKinds DrawKind()
    {
        WorkKinds[] kinds = plan.StateTime > TimeSpan.Zero || group.StoreChecks is not null ? OfApplications : OfStores;
        return kinds[_random.NextInt32(kinds.Length)];
    }

    private void AfterTimeouts(double least, double most, Action action)
    {
        TimeSpan timeout = plan.Options.ElectionTimeoutMax;
        group.World.After(_random.NextTime(timeout * least, timeout * most), () =>
        {
            if (!injector.IsOver)
            {
                action();
            }
        });
    }
}
