namespace RaftOrleans.Simulation;

/// <content>Faults that hit something in progress; <see cref="FaultAim"/> chooses the moment.</content>
internal sealed partial class FaultAction
{
    /// <summary>Separates the leader and those who gain from a change from the voters who know only the old members.</summary>
    public void HitChange(SimulatedNode leader, Membership next)
    {
        switch (random.NextInt32(4))
        {
            case 0: Separate([leader.Id, .. next.Voters.Where(voter => !next.Outgoing.Contains(voter))]); break;
            case 1: Separate([leader.Id, .. next.Learners, .. next.Joining]); break;
            case 2: Separate([leader.Id, .. group.Members.Where(_ => random.Chance(0.4))]); break;
            default: CrashFor(leader, DownTime()); break;
        }

        // The leader is gone just after its entry has reached its side.
        if (random.Chance(0.4))
        {
            Soon(() => CrashFor(leader, DownTime()));
        }
    }

    /// <summary>Harms an end of a transfer or of a snapshot, or the link between them.</summary>
    public void HitExchange(SimulatedNode sender, SimulatedNode receiver)
    {
        switch (random.NextInt32(6))
        {
            case 0: CrashFor(sender, DownTime()); break;
            case 1: CrashFor(receiver, DownTime()); break;
            case 2: CutFor(ShortTime(), link => link.From.Number == receiver.Id.Number); break;
            case 3: Separate([receiver.Id]); break;
            case 4: receiver.StallDisk(ShortTime()); break;
            default:
                LinkTarget link = TargetOf(group.Link(sender.Id, receiver.Id));
                group.Inject(new LinkFault.Clog(link));
                world.After(ShortTime(), () => group.Inject(new LinkFault.Release(link)));
                break;
        }
    }

    /// <summary>Cuts off a leader that holds a lease, and gives the others every reason to forget their promise.</summary>
    public void HitLease(SimulatedNode leader)
    {
        Separate([leader.Id]);
        foreach (SimulatedNode node in group.Nodes.Where(node => node != leader && random.Chance(0.7)))
        {
            CrashFor(node, plan.World.LatencyMax * random.NextDouble());
        }

        Soon(() => group.Inject(new ProcessFault.Campaign(AnyNode().Id, IsForced: false)));
    }

    /// <summary>Does something after a few messages have had time to arrive.</summary>
    private void Soon(Action action) => world.After(plan.World.LatencyMax * (1 + (4 * random.NextDouble())), () =>
    {
        if (!injector.IsOver)
        {
            action();
        }
    });

    private void Separate(NodeId[] side)
    {
        CutFor(ShortTime(), link => IsInside(link.From) != IsInside(link.To));

        bool IsInside(NodeId node) => Array.Exists(side, member => member.Number == node.Number);
    }
}
