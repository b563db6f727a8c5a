namespace RaftOrleans.Simulation;

/// <summary>Breaks things when the plan says so, and mends them all at the end.</summary>
internal sealed class FaultInjector
{
    private readonly World _world;
    private readonly SimulatedGroup _group;
    private readonly SearchPlan _plan;
    private readonly MembershipChurn _churn;
    private long _lastTermMet;

    public FaultInjector(World world, SimulatedGroup group, SearchPlan plan)
    {
        _world = world;
        _group = group;
        _plan = plan;
        _churn = new MembershipChurn(world, group, plan);
    }

    /// <summary>Whether no fault may happen any more.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Nodes whose disks cannot be read any more, whatever else is healed.</summary>
    public ISet<NodeId> Lost { get; } = new SortedSet<NodeId>();

    /// <summary>The node whose disk stays stuck when all else is healed, or none.</summary>
    public NodeId Stuck { get; private set; }

    public void Start()
    {
        if (_plan.Faults.HasFlag(FaultKinds.Clocks))
        {
            foreach (NodeId node in _group.Members)
            {
                Fault(FaultKinds.Clocks, -node.Number).DriftClock(node);
            }
        }

        foreach (PlannedFault fault in _plan.Schedule ?? _plan.DrawSchedule())
        {
            _world.At(fault.At, () =>
            {
                if (!IsOver)
                {
                    Fault(fault.Kind, fault.Number).Happen(fault.Kind);
                }
            });
        }

        if (_plan.Moves.HasFlag(SearchMoves.Aimed))
        {
            new FaultAim(_world, _group, _plan, this, number => Fault(FaultKinds.None, number)).Start();
        }

        if (_plan.Moves.HasFlag(SearchMoves.ShortReigns))
        {
            new ShortReigns(_group, _plan, this, _churn).Start();
        }

        if (_plan.Moves.HasFlag(SearchMoves.HeldWork))
        {
            new WorkOvertaker(_group, _plan, this).Start();
        }

        if (_plan.Moves.HasFlag(SearchMoves.RareCalls) && _group.Audit is { } audit)
        {
            new RareCaller(_group, _plan, audit, () => IsOver).Start();
        }

        if (_plan.Faults.HasFlag(FaultKinds.YoungLeaders))
        {
            _group.LeaderElected += () => _world.At(NextLook(), MeetLeader);
        }
    }

    /// <inheritdoc cref="MembershipChurn.Wipe(NodeId)"/>
    public void Replace(NodeId node) => _churn.Wipe(node);

    /// <summary>Causes no more faults, because the group is gone.</summary>
    public void Abandon() => IsOver = true;

    /// <summary>Removes all faults for good. One disk may stay stuck: a group must survive that. Clock drift stays.</summary>
    public void Heal()
    {
        IsOver = true;
        _churn.End();
        _group.Heal();

        // A process that is frozen or slow may learn only now that its disk has failed a write before.
        _group.ProcessStopped += (node, _) =>
        {
            if (!Lost.Contains(node))
            {
                _world.After(TimeSpan.Zero, () => Revive(_group.Node(node)));
            }
        };
        foreach (SimulatedNode node in _group.Nodes)
        {
            node.HealDisk();
            node.SetStepTime(TimeSpan.Zero);
            node.HoldWork(WorkKinds.None);
            node.SetDiskTrouble(DiskTrouble.None with { IsRotten = Lost.Contains(node.Id) });
            Revive(node);
        }

        bool mayRemove = _plan.Faults.HasFlag(FaultKinds.MembershipChanges);
        if (mayRemove && _world.Options.Revision >= 4 && _group.Settings.Guest is null && RemovedNodeStopper.IsNeededWith(_plan.Options))
        {
            new RemovedNodeStopper(_group).KeepStopping();
        }

        NodeId victim = (_group.Leader ?? _group.Nodes[^1]).Id;
        if (_plan.HasStuckDisk && _plan.Options.CanServeWithout(_group.Founders, voter => voter == victim))
        {
            Stuck = victim;
            _group.StallDisk(Stuck, TimeSpan.MaxValue);
        }
    }

    /// <summary>After healing: whether the group's membership is what it is going to be.</summary>
    public bool HasSettled()
    {
        if (_group.Settings.Guest is not null)
        {
            // Nodes of the user keep their members.
            return true;
        }

        if (!_churn.IsDone())
        {
            _churn.ReplaceMissing();
            return false;
        }

        if (_world.Options.Revision < 4)
        {
            _churn.CrashStrangers();
        }

        return true;
    }

    /// <summary>Restarts a crashed process and resumes a paused one.</summary>
    public static void Revive(SimulatedNode node)
    {
        if (node.Process == ProcessState.Crashed)
        {
            node.Start();
        }
        else
        {
            node.Resume();
        }
    }

    private FaultAction Fault(FaultKinds kind, long number) =>
        new(_world, _group, _plan, this, _churn, _world.RandomFor(RandomPurpose.Faults, (long)kind, number));

    /// <summary>Harms a new leader while its first entries are under way, as in figure 8 of the paper.</summary>
    private void MeetLeader()
    {
        if (!IsOver && _group.Leader is { } leader && leader.Core!.Term > _lastTermMet)
        {
            _lastTermMet = leader.Core.Term;
            Fault(FaultKinds.YoungLeaders, _lastTermMet).MeetYoungLeader(leader);
        }
    }

    private TimeSpan NextLook()
    {
        // A plan of a file may have no shortest latency at all.
        long step = Math.Max(1, _plan.World.LatencyMin.Ticks);
        return new TimeSpan(((_world.Now.Ticks / step) + 1) * step);
    }
}

/// <summary>A fault of a run. Its kind and number alone decide what it does, so leaving one out changes no other.</summary>
/// <param name="Number">Tells it from others of its kind; a key of its random numbers.</param>
public sealed record PlannedFault(TimeSpan At, FaultKinds Kind, int Number);
