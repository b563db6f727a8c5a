namespace RaftOrleans.Simulation;

/// <summary>
/// Ends each leadership before or just after its first commit, with its entries on any set of nodes. Logs then differ in their last terms,
/// as in figure 8 of the paper. A leader comes back when its successor fails.
/// </summary>
internal sealed class ShortReigns(SimulatedGroup group, SearchPlan plan, FaultInjector injector, MembershipChurn churn)
{
    private readonly DeterministicRandom _random = group.World.RandomFor(RandomPurpose.Moves, 3);
    private SimulatedNode? _down;

    /// <summary>The latest leadership, and its commit index at its beginning; null once it is being ended.</summary>
    private (RaftNode Leader, long Commit)? _reign;
    private long _term;

    private World World => group.World;

    public void Start() => group.Stepped += Watch;

    private void Watch(RaftNode core, NodeOutput output)
    {
        if (core.Role == Role.Leader && core.Term > _term)
        {
            (_term, _reign) = (core.Term, (core, core.CommitIndex));
            Later(TimeSpan.Zero, () => Begin(core));
        }
        else if (_reign is var (leader, commit) && leader == core && core.CommitIndex > commit)
        {
            End(core);
        }
    }

    private void Begin(RaftNode leader)
    {
        if (plan.Faults.HasFlag(FaultKinds.MembershipChanges))
        {
            churn.ChangeOneVoter(_random);
        }

        double reach = _random.NextInt32(3) / 2.0;
        foreach (SimulatedLink link in LinksFrom(leader).Where(_ => !_random.Chance(reach)))
        {
            link.Cut();
        }

        Later(plan.Options.ElectionTimeoutMin * _random.NextDouble(), () => End(leader));
    }

    /// <summary>What the leader has sent and not delivered is lost, and it keeps what it was writing.</summary>
    private void End(RaftNode leader)
    {
        if (_reign?.Leader != leader)
        {
            return;
        }

        _reign = null;
        SimulatedNode node = group.Node(leader.Id);
        SimulatedLink[] links = LinksFrom(leader);
        Later(TimeSpan.Zero, () => Array.ForEach(links, static link => link.Cut()));
        Later(plan.World.SyncMax * 2, () =>
        {
            node.Crash();
            Array.ForEach(links, static link => link.Restore());
            Revive(_down);
            _down = node;
        });

        // Without it, the others may be too few to elect a successor.
        Later(plan.Options.ElectionTimeoutMax * 3, () => Revive(node));
    }

    private SimulatedLink[] LinksFrom(RaftNode leader) => [.. group.Links.Where(link => link.From.Number == leader.Id.Number)];

    private void Revive(SimulatedNode? node)
    {
        if (node is not null && node == _down)
        {
            _down = null;
            FaultInjector.Revive(node);
        }
    }

    private void Later(TimeSpan time, Action action) => World.After(time, () =>
    {
        if (!injector.IsOver)
        {
            action();
        }
    });
}
