namespace RaftOrleans.Simulation;

/// <summary>One fault: what it does is drawn from its own random numbers.</summary>
/// <remarks>
/// It injects a <see cref="Fault"/> wherever one has the same effect. The rest ends a cut, or changes one part of a disk or clock, and
/// keeps all else. A fault would set the other parts too, which changes the event log, and so the result of a seed.
/// </remarks>
internal sealed partial class FaultAction(
    World world, SimulatedGroup group, SearchPlan plan, FaultInjector injector, MembershipChurn churn, DeterministicRandom random)
{
    /// <summary>How much more than others the slowest disk takes.</summary>
    private const int MaxSlowness = 30;

    public void Happen(FaultKinds kind)
    {
        switch (kind)
        {
            case FaultKinds.Crashes: Crash(); break;
            case FaultKinds.Partitions: Partition(); break;
            case FaultKinds.Cuts: CutOneWay(); break;
            case FaultKinds.Pauses: Pause(); break;
            case FaultKinds.Campaigns: Campaign(); break;
            case FaultKinds.MembershipChanges: ChangeMembership(); break;
            case FaultKinds.Transfers: Transfer(); break;
            case FaultKinds.Wipes: churn.Wipe(random); break;
            case FaultKinds.Clocks: DisturbClock(); break;
            case FaultKinds.Disks: DisturbDisk(); break;
            case FaultKinds.Sleep: Mislead(); break;
            case FaultKinds.Loss or FaultKinds.Duplication or FaultKinds.Reordering or FaultKinds.Delays or FaultKinds.HeavyTails:
                Disturb(kind);
                break;
            case FaultKinds.SlowProcesses: SlowDown(); break;
            case FaultKinds.DiskErrors: FailDisk(static trouble => trouble with { Fails = true }); break;
            case FaultKinds.FullDisks: FailDisk(static trouble => trouble with { IsFull = true }); break;
            case FaultKinds.UnsyncedLoss: ChooseLoss(); break;
            case FaultKinds.BitRot: Rot(); break;
            case FaultKinds.Shapes: PartitionInShape(); break;
            case FaultKinds.Clogs: Clog(); break;
            case FaultKinds.LyingFsync: LetDisksLie(); break;
            case FaultKinds.QuorumBitRot: RotQuorum(); break;
            case FaultKinds.OldNames: WipeUnderOldName(); break;
            case FaultKinds.WildClocks: DriftWildly(); break;
            default: throw new ArgumentException($"{kind} is not supported", nameof(kind));
        }
    }

    /// <summary>A node's clock runs at another speed from now on, as far as the group's leases allow for.</summary>
    public void DriftClock(NodeId node)
    {
        // The quotient of the fastest and the slowest clock is at most the bound; a little less, because of rounding.
        double most = Math.Sqrt(plan.Options.LeaseDriftBound) - 0.0001;
        double speed = random.Chance(0.5) ? (random.Chance(0.5) ? most : 1 / most) : (1 / most) + (random.NextDouble() * (most - (1 / most)));
        group.SetClockDrift(node, (int)((speed - 1) * 1_000_000));
    }

    /// <summary>Asks a new leader for a membership change before its first commit, or harms it while its first entries spread.</summary>
    public void MeetYoungLeader(SimulatedNode leader)
    {
        if (plan.Faults.HasFlag(FaultKinds.MembershipChanges) && random.Chance(0.5))
        {
            churn.Change(random);
        }

        if (random.Chance(0.8))
        {
            world.After(plan.World.LatencyMax * (4 * random.NextDouble() * random.NextInt32(2)), () => Harm(leader));
        }
    }

    private static LinkTarget TargetOf(SimulatedLink link) => new(link.From, link.To, OneWay: true);

    /// <summary>A host takes servers for present that are gone, and the other way round.</summary>
    private void Mislead() => group.Watch.Mislead(
        group.Nodes[random.NextInt32(group.Nodes.Count)], [.. group.Nodes.Select(_ => (ServerPresence)random.NextInt32(3))], DownTime());

    private void Harm(SimulatedNode leader)
    {
        if (injector.IsOver)
        {
            return;
        }

        switch (random.NextInt32(plan.LeaseReads == 0 ? 3 : 2))
        {
            case 0: CrashFor(leader, DownTime()); break;
            case 1: CutOff(leader); break;
            default: DeposeForAWhile(leader); break;
        }
    }

    /// <summary>Another node leads soon, then this one again; messages of its first leadership are lost or come in its second.</summary>
    private void DeposeForAWhile(SimulatedNode leader)
    {
        TimeSpan late = plan.Options.ElectionTimeoutMax * (3 * random.NextDouble());
        TimeSpan until = plan.World.LatencyMax * (1 + (4 * random.NextDouble()));
        TimeSpan again = until + (((plan.World.LatencyMax * 4) + plan.World.SyncMax) * (1 + (2 * random.NextDouble())));
        double share = random.Chance(0.5) ? 1 : 0.5;
        CutFor(until * 2, link => link.From.Number == leader.Id.Number && random.Chance(share));
        DelayAnswers(0.7);
        world.After(until, () => Stand(AnyNode()));
        world.After(again, () =>
        {
            DelayAnswers(0);
            Stand(leader);
        });

        void DelayAnswers(double share)
        {
            foreach (SimulatedLink link in group.Links.Where(link => link.To.Number == leader.Id.Number))
            {
                group.Inject(new LinkFault.Disturb(TargetOf(link), link.Faults with { Reorder = share, ReorderBy = late }));
            }
        }

        void Stand(SimulatedNode node)
        {
            if (!injector.IsOver)
            {
                group.Inject(new ProcessFault.Campaign(node.Id, IsForced: true));
            }
        }
    }

    private void CutOff(SimulatedNode leader)
    {
        // Its entries reach no node, or a few.
        double share = 0.5 + (0.5 * random.NextDouble());
        TimeSpan time = ShortTime();

        // Its messages under way are lost with it, or not.
        bool crashes = random.Chance(0.5);
        CutFor(time, link => link.From.Number == leader.Id.Number && random.Chance(share), () =>
        {
            if (crashes)
            {
                CrashFor(leader, DownTime());
            }
        });
    }

    private void CutFor(TimeSpan time, Func<SimulatedLink, bool> which, Action? before = null)
    {
        SimulatedLink[] cut = [.. group.Links.Where(which)];
        Array.ForEach(cut, link => group.Inject(new LinkFault.Cut(TargetOf(link))));
        world.After(time, () =>
        {
            before?.Invoke();
            Array.ForEach(cut, link => link.Restore());
        });
    }

    private void Crash()
    {
        // Sometimes the whole group at once, as when the power fails, and then all come back together.
        if (random.Chance(0.1))
        {
            TimeSpan time = DownTime();
            foreach (SimulatedNode node in group.Nodes)
            {
                CrashFor(node, time);
            }
        }
        else
        {
            CrashFor(Victim(), DownTime());
        }
    }

    private void CrashFor(SimulatedNode node, TimeSpan time)
    {
        if (!injector.IsOver)
        {
            group.Inject(new ProcessFault.Crash(node.Id));
            ReviveAfter(node, time);
        }
    }

    private void ReviveAfter(SimulatedNode node, TimeSpan time) => world.After(time, () =>
    {
        // At the end all are revived, and some ended for good.
        if (!injector.IsOver)
        {
            FaultInjector.Revive(node);
        }
    });

    private void Campaign()
    {
        // Two at once make a split vote, in which every vote counts.
        // A forced election is against the promise that leases rest on.
        bool isForced = plan.LeaseReads == 0 && random.Chance(0.5);
        int rivals = 1 + random.NextInt32(2);
        for (int i = 0; i < rivals; i++)
        {
            group.Inject(new ProcessFault.Campaign(AnyNode().Id, isForced));
        }
    }

    private void Pause()
    {
        bool isCutOff = random.Chance(0.4);
        SimulatedNode node = isCutOff && group.Leader is { } leader ? leader : Victim();
        TimeSpan time = ShortTime();
        group.Inject(new ProcessFault.Pause(node.Id));
        if (isCutOff)
        {
            // Messages under way to it still arrive; then it is cut off until some time after it resumes.
            TimeSpan cut = time * (1 + random.NextDouble());
            world.After(plan.World.LatencyMax * 2, () =>
            {
                if (!injector.IsOver)
                {
                    CutFor(cut, link => link.From.Number == node.Id.Number || link.To.Number == node.Id.Number);
                }
            });
        }

        world.After(time, () => group.Inject(new ProcessFault.Resume(node.Id.WithoutIncarnation())));
    }

    private void ChangeMembership()
    {
        SimulatedNode? leader = group.Leader;
        churn.Change(random);
        if (leader is null || random.Chance(0.4))
        {
            return;
        }

        // The next leader undoes a change that has reached no other node.
        if (plan.LeaseReads == 0 && random.Chance(0.5))
        {
            DeposeForAWhile(leader);
        }
        else
        {
            CutFor(ShortTime(), link => link.From.Number == leader.Id.Number);
        }
    }

    private void Transfer()
    {
        if (group.Leader is not { } leader)
        {
            return;
        }

        group.TransferLeadership(leader.Id, AnyNode().Id, answer =>
            group.Costs += new GroupCosts { FailedTransfers = answer.Outcome == ProposalOutcome.Applied ? 0 : 1 });
        if (random.Chance(0.4))
        {
            // It does not hear that another leads now.
            CutFor(ShortTime(), link => link.To.Number == leader.Id.Number);
        }
    }

    private void DisturbClock()
    {
        SimulatedNode node = Victim();
        if (plan.LeaseReads == 0 && random.Chance(0.5))
        {
            group.SetClockForward(node.Id, ShortTime());
        }
        else
        {
            DriftClock(node.Id);
        }
    }

    private void DisturbDisk()
    {
        SimulatedNode node = Victim();
        if (random.Chance(0.5))
        {
            node.SlowDisk(random.Chance(0.4) ? 1 : 1 + random.NextInt32(MaxSlowness));
        }
        else
        {
            node.StallDisk(ShortTime());
        }
    }

    private void Partition()
    {
        if (random.Chance(0.3))
        {
            RestoreLinks();
            return;
        }

        List<NodeId> side = [];
        if (random.Chance(0.4))
        {
            side.Add(Victim().Id);
        }
        else
        {
            side.AddRange(group.Members.Where(_ => random.Chance(0.5)));
        }

        group.Partition([side]);
    }

    private void CutOneWay()
    {
        if (random.Chance(0.3))
        {
            RestoreLinks();
        }
        else if (AnyLink() is { } link)
        {
            group.Inject(new LinkFault.Cut(TargetOf(link)));
        }
    }

    private void Disturb(FaultKinds kind)
    {
        double share = random.Chance(0.3) ? 0 : 0.4 * random.NextDouble();
        bool all = random.Chance(0.5);
        TimeSpan late = plan.Options.ElectionTimeoutMax * (0.2 + (4 * random.NextDouble()));
        SimulatedLink? one = AnyLink();
        foreach (SimulatedLink link in group.Links)
        {
            if (all || link == one)
            {
                LinkFaults faults = kind switch
                {
                    FaultKinds.Loss => link.Faults with { Drop = share },
                    FaultKinds.Duplication => link.Faults with { Duplicate = share },
                    FaultKinds.Delays => link.Faults with { Jitter = plan.Options.ElectionTimeoutMin * share },
                    FaultKinds.HeavyTails => link.Faults with
                    {
                        Jitter = plan.Options.ElectionTimeoutMin * share,
                        Distribution = LatencyDistribution.HeavyTail,
                    },
                    _ => link.Faults with { Reorder = share, ReorderBy = late },
                };
                group.Inject(new LinkFault.Disturb(TargetOf(link), faults));
            }
        }
    }

    private void RestoreLinks()
    {
        foreach (SimulatedLink link in group.Links)
        {
            link.Restore();
        }
    }

    /// <summary>Most of the harm is done to leaders.</summary>
    private SimulatedNode Victim() => random.Chance(0.5) && group.Leader is { } leader ? leader : AnyNode();

    private SimulatedNode AnyNode() => group.Nodes[random.NextInt32(group.Nodes.Count)];

    private SimulatedLink? AnyLink()
    {
        if (group.Members.Count < 2)
        {
            return null;
        }

        NodeId from = AnyNode().Id;
        int offset = 1 + random.NextInt32(group.Members.Count - 1);
        return group.Link(from, NodeId.Of(((from.Number - 1 + offset) % group.Members.Count) + 1));
    }

    /// <summary>Half of the crashed processes are back at once: what was under way to them still arrives.</summary>
    private TimeSpan DownTime() => random.Chance(0.5) ? plan.World.LatencyMax * random.NextDouble() : ShortTime();

    private TimeSpan ShortTime() => plan.Options.ElectionTimeoutMax * (4 * random.NextDouble());
}
