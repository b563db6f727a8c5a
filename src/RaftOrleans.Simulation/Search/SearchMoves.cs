namespace RaftOrleans.Simulation;

/// <summary>What a run does besides its scheduled faults, to reach the situations that a feature exists for.</summary>
[Flags]
internal enum SearchMoves
{
    None = 0,

    /// <summary>A change of members may have any result, and two may be requested at once.</summary>
    AnyMembers = 1,

    /// <summary>Faults hit a change of members, a transfer, a snapshot or a lease while it is in progress.</summary>
    Aimed = 2,

    /// <summary>Only a majority is healed at first, and it must serve.</summary>
    Majority = 4,

    /// <summary>When all is healed, the costs of reads, writes and a repair are measured.</summary>
    Calm = 8,

    /// <summary>The nodes also get the calls that the clients never make.</summary>
    RareCalls = 16,

    /// <summary>Each leader fails before or just after its first commit.</summary>
    ShortReigns = 32,

    /// <summary>A client writes at each new leader, and then reads at the former ones.</summary>
    Witness = 64,

    /// <summary>Background work waits for several elections, while snapshots and leaders come and go.</summary>
    HeldWork = 128,

    /// <summary>All clients stop before the healing, and the group must recover without a write.</summary>
    Idle = 256,
}

/// <summary>Draws the moves of a seed. Each is in some runs only, because the plain runs find other bugs.</summary>
internal static class MovePlans
{
    /// <summary>The churn takes a disk away only if the members can do without it, which an arbitrary change would undo.</summary>
    private const FaultKinds LostDisks = FaultKinds.Wipes | FaultKinds.BitRot;

    /// <summary>The fewest clients of a heavy load.</summary>
    private const int ManyClients = 8;

    /// <summary>The moves that aim at the node, and then those that aim beside it.</summary>
    public static SearchPlan Draw(SearchPlan plan, DeterministicRandom random)
    {
        plan = DrawForNode(plan, random);
        if (random.Chance(0.15) && plan.Nodes >= 3 && plan.Clients < ManyClients)
        {
            plan = WithHeldWork(plan, random);
        }

        return random.Chance(0.15) && !plan.Moves.HasFlag(SearchMoves.Majority) ? WithIdleEnd(plan, random) : plan;
    }

    public static SearchPlan DrawForNode(SearchPlan plan, DeterministicRandom random)
    {
        if (random.Chance(0.25))
        {
            plan = plan.WithFaults((plan.Faults | FaultKinds.MembershipChanges) & ~LostDisks) with { Moves = SearchMoves.AnyMembers };
        }
        else if (random.Chance(0.25) && plan.Nodes >= 3)
        {
            plan = plan.WithFaults(plan.Faults & ~(LostDisks | FaultKinds.MembershipChanges));
            plan = plan with { Moves = SearchMoves.Majority, HasStuckDisk = false };
        }

        if (random.Chance(0.4))
        {
            plan = plan with { Moves = plan.Moves | SearchMoves.Aimed };
        }

        if (random.Chance(1 / 50.0) && plan.Options.SleepAfter == TimeSpan.Zero)
        {
            plan = WithHeavyLoad(plan, random);
        }

        if (random.Chance(0.12) && plan.Nodes >= 3)
        {
            plan = WithShortReigns(plan, random);
        }

        SearchMoves calls = Maybe(SearchMoves.Calm, 0.25) | Maybe(SearchMoves.RareCalls, 0.25) | Maybe(SearchMoves.Witness, 0.5);
        return plan with { Moves = plan.Moves | calls };

        SearchMoves Maybe(SearchMoves move, double chance) => random.Chance(chance) ? move : SearchMoves.None;
    }

    /// <summary>
    /// Entries can overtake a snapshot only if another leader still has them, so most of these runs take snapshots by order alone. Some
    /// have the state of an application, whose work is all in the background.
    /// </summary>
    private static SearchPlan WithHeldWork(SearchPlan plan, DeterministicRandom random)
    {
        int piece = Math.Max(100, plan.Options.SnapshotChunkBytes);
        RaftOptions options = plan.Options with { SnapshotTrailing = 0, SnapshotChunkBytes = piece };
        plan = plan with
        {
            Moves = plan.Moves | SearchMoves.HeldWork,
            FaultInterval = plan.FaultInterval * 3,
            Options = random.Chance(0.7) ? options with { SnapshotEntries = 0, SnapshotBytes = 0 } : options,
        };
        return random.NextInt32(10) switch
        {
            _ when plan.StateTime > TimeSpan.Zero => plan,
            < 2 => plan with { StateTime = options.HeartbeatInterval / 10 },
            < 4 => plan.WithStandby() with { StateTime = options.HeartbeatInterval / 10 },
            _ => plan,
        };
    }

    /// <summary>These moves write too, and only a write shows a leader that its disk is stuck.</summary>
    private static SearchPlan WithIdleEnd(SearchPlan plan, DeterministicRandom random) => plan with
    {
        Moves = (plan.Moves | SearchMoves.Idle) & ~(SearchMoves.RareCalls | SearchMoves.Witness),
        HasStuckDisk = false,
        Options = random.Chance(0.7) ? plan.Options with { SnapshotTrailing = 0 } : plan.Options,
    };

    /// <summary>
    /// Entries travel one by one, so that a leader can fail between any two. Other faults are rare, so that many leaders come.
    /// </summary>
    private static SearchPlan WithShortReigns(SearchPlan plan, DeterministicRandom random) => plan with
    {
        Moves = plan.Moves | SearchMoves.ShortReigns,
        Faults = plan.Faults & ~FaultKinds.YoungLeaders,
        FaultInterval = plan.FaultInterval * 4,
        Options = plan.Options with { MaxEntriesPerMessage = random.Chance(0.7) ? 1 : plan.Options.MaxEntriesPerMessage },
    };

    /// <summary>
    /// Many clients without pauses write thousands of entries. They have many keys, so that their history can still be judged.
    /// </summary>
    private static SearchPlan WithHeavyLoad(SearchPlan plan, DeterministicRandom random) => plan with
    {
        Clients = ManyClients + random.NextInt32(9),
        Keys = 32,
        ThinkTime = TimeSpan.FromMilliseconds(1),
        Reads = 0.15,

        // Clients that give up before a narrow pipeline answers would add load for ever.
        Patience = TimeSpan.FromSeconds(2),
        Options = plan.Options with { SnapshotEntries = random.Chance(0.5) ? 0 : 700, SnapshotBytes = 0, SnapshotChunkBytes = 1024 },
    };
}
