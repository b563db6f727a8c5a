using System.Numerics;
using System.Text.Json.Serialization;

namespace RaftOrleans.Simulation;

/// <summary>
/// The group, world, faults and load of a search run, all drawn from the seed. A run with few kinds of faults reaches states that a run
/// with all of them never does (swarm testing; Groce and others, 2012).
/// </summary>
public sealed record SearchPlan
{
    /// <summary>The seed of the run.</summary>
    public required long Seed { get; init; }

    /// <summary>How many nodes.</summary>
    public required int Nodes { get; init; }

    /// <summary>How they behave.</summary>
    public required RaftOptions Options { get; init; }

    /// <summary>The speed of network and disks without faults.</summary>
    public required WorldOptions World { get; init; }

    /// <summary>The kinds of faults that may happen.</summary>
    public required FaultKinds Faults { get; init; }

    /// <summary>Mean time between two faults.</summary>
    public required TimeSpan FaultInterval { get; init; }

    /// <summary>How long faults happen, before all is healed.</summary>
    public required TimeSpan FaultTime { get; init; }

    /// <summary>How many clients.</summary>
    public required int Clients { get; init; }

    /// <summary>How many keys they share.</summary>
    public required int Keys { get; init; }

    /// <summary>Mean time between two operations of a client.</summary>
    public required TimeSpan ThinkTime { get; init; }

    /// <summary>How long a client waits for an answer.</summary>
    public required TimeSpan Patience { get; init; }

    /// <summary>Share of operations that are reads.</summary>
    public required double Reads { get; init; }

    /// <summary>Share of reads that a leader may answer from its lease.</summary>
    public required double LeaseReads { get; init; }

    /// <summary>Share of clients that use sessions.</summary>
    public required double Sessions { get; init; }

    /// <summary>How long a session lives without a sign of life.</summary>
    public required TimeSpan SessionTimeout { get; init; }

    /// <summary>Whether one disk stays stuck when all else is healed; only in groups that can do without it.</summary>
    public required bool HasStuckDisk { get; init; }

    /// <summary>
    /// Whether the disks are those of a silo: a write-ahead log over files that lose and tear what is not synchronised, and snapshots beside it.
    /// Otherwise they are models, which can also lie and rot.
    /// </summary>
    public bool HasLogs { get; init; }

    /// <summary>The maximum time for writing or reading a whole state; see <see cref="SimulatedGroupSettings.StateTime"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan StateTime { get; init; }

    /// <summary>
    /// The faults that happen; null for drawn ones. <see cref="FaultKinds.YoungLeaders"/> and first clock drifts are extra.
    /// </summary>
    public IReadOnlyList<PlannedFault>? Schedule { get; init; }

    /// <summary>What happens besides the faults.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal SearchMoves Moves { get; init; }

    /// <summary>Fewest nodes where they are those of the user: many are not made for smaller groups.</summary>
    internal const int FewestGuests = 3;

    /// <summary>Draws the plan of a seed. Each part has random numbers of its own, so that a new part changes no other.</summary>
    public static SearchPlan Draw(long seed)
    {
        DeterministicRandom random = RandomFor(seed, Part.World);
        TimeSpan latencyMin = TimeSpan.FromMicroseconds(50 + random.NextInt32(1000));
        TimeSpan latencyMax = latencyMin + TimeSpan.FromMicroseconds(random.NextInt32(4000));
        WorldOptions world = new()
        {
            LatencyMin = latencyMin,
            LatencyMax = latencyMax,
            SyncMin = TimeSpan.FromMicroseconds(50),
            SyncMax = TimeSpan.FromMicroseconds(Pick(random, 60, 1000, 10_000)),
        };
        FaultKinds faults = DrawFaults(seed);
        int nodes = Pick(RandomFor(seed, Part.Nodes), 3, 3, 3, 5, 5, 4, 2, 1, 7);
        random = RandomFor(seed, Part.StuckDisk);
        bool hasStuckDisk = random.Chance(0.4) && MayHaveStuckDisk(nodes, faults);
        random = RandomFor(seed, Part.LeaseReads);
        double leaseReads = random.Chance(0.5) ? 0 : random.NextDouble();
        RaftOptions options = DrawOptions(seed, world) with { Leases = leaseReads > 0 };
        DeterministicRandom load = RandomFor(seed, Part.Load);
        DeterministicRandom pace = RandomFor(seed, Part.FaultPace);
        DeterministicRandom sessions = RandomFor(seed, Part.Sessions);
        return new SearchPlan
        {
            Seed = seed,
            Nodes = nodes,
            Options = hasStuckDisk ? options with { DiskStallTimeout = options.ElectionTimeoutMax } : options,
            World = world,
            Faults = faults,
            FaultInterval = Milliseconds(20 + pace.NextInt32(400)),
            FaultTime = Milliseconds(1000 + pace.NextInt32(4000)),
            Clients = 1 + load.NextInt32(5),
            Keys = 1 + load.NextInt32(3),
            ThinkTime = Milliseconds(1 + load.NextInt32(40)),
            Patience = Milliseconds(100 + load.NextInt32(900)),
            Reads = 0.2 + (0.5 * load.NextDouble()),
            LeaseReads = leaseReads,
            Sessions = Pick(sessions, 0, 0, 1) * sessions.NextDouble(),
            SessionTimeout = Milliseconds(Pick(sessions, 200, 2_000, 60_000)),
            HasStuckDisk = hasStuckDisk,
        };
    }

    /// <summary>One run in eight has the disks of a silo. Broken rules need models, whose writes can be half done.</summary>
    internal SearchPlan WithDrawnDisks() => this with { HasLogs = RandomFor(Seed, Part.Disks).Chance(1 / 8.0) };

    /// <summary>In one run in five the group sleeps when it is idle, as in a silo. Its clients call rarely, so the other runs find more bugs.</summary>
    internal SearchPlan WithDrawnSleep() => RandomFor(Seed, Part.MaySleep).Chance(1 / 5.0) ? WithFaults(Faults | FaultKinds.Sleep) : this;

    internal SearchPlan WithDrawnMoves() => MovePlans.Draw(this, RandomFor(Seed, Part.Moves));

    /// <summary>No known bug needs the other moves, and the manual names seeds that show one.</summary>
    internal SearchPlan WithMovesForKnownBug() => MovePlans.DrawForNode(this, RandomFor(Seed, Part.Moves));

    /// <summary>
    /// The same run with a variant. A change of members could make a quorum depend on a disk that is lost, so seeds take turns with both.
    /// Quorums may be wrong for one size alone, so every fifth seed has six to nine nodes.
    /// </summary>
    /// <remarks>Long timeouts stretch the run. Otherwise its faults would end before they had met an election.</remarks>
    internal SearchPlan WithVariant(string? variant, bool drawsSize)
    {
        if (variant is null)
        {
            return this;
        }

        RaftOptions options = Options with { Variant = variant };
        int nodes = drawsSize && Seed % 5 == 0 ? 6 + (int)(Seed / 5 & 3) : Nodes;
        int stretch = options.Slowness(QuorumProof.First(nodes));
        return this with
        {
            Options = options,
            Nodes = nodes,
            Faults = WithOneOf(FaultKinds.MembershipChanges, FaultKinds.Wipes | FaultKinds.BitRot),
            Moves = Moves & ~SearchMoves.Calm,
            FaultTime = FaultTime * stretch,
            FaultInterval = FaultInterval * stretch,
            ThinkTime = ThinkTime * stretch,
            Patience = Patience * stretch,
        };
    }

    /// <summary>Every eighth seed has a state that takes longer to write than an election timeout.</summary>
    internal SearchPlan WithDrawnStateTime() =>
        Seed % 8 == 6 ? this with { StateTime = Options.ElectionTimeoutMax * (2 + (2 * RandomFor(Seed, Part.StateTime).NextDouble())) } : this;

    /// <summary>The same run with a standby on every node. Its state is quick enough, and is compared often enough, for many changes of places.</summary>
    internal SearchPlan WithStandby()
    {
        DeterministicRandom random = RandomFor(Seed, Part.Standby);
        return this with
        {
            StateTime = Options.ElectionTimeoutMax * Pick(random, 1, 2, 10, 100) / 50,
            Options = Options with { StandbyBytes = Pick(random, 1, 1, 100), CompareInterval = Options.HeartbeatInterval * Pick(random, 1, 4, 16) },
        };
    }

    /// <summary>The same run with other kinds of faults.</summary>
    /// <param name="faults">The kinds, within Raft's model or beyond it.</param>
    public SearchPlan WithFaults(FaultKinds faults)
    {
        SearchPlan plan = this with { Faults = faults, HasStuckDisk = HasStuckDisk && MayHaveStuckDisk(Nodes, faults) };
        plan = (faults & FaultKinds.Beyond) == FaultKinds.None ? plan : plan with { HasLogs = false };
        plan = faults.HasFlag(FaultKinds.Sleep) && Options.SleepAfter == TimeSpan.Zero ? plan.WithSleep() : plan;

        // Clocks that drift too far do harm only where reads rely on leases.
        return faults.HasFlag(FaultKinds.WildClocks) && LeaseReads == 0
            ? plan with { LeaseReads = 0.5, Options = Options with { Leases = true } }
            : plan;
    }

    /// <summary>
    /// The same run for nodes of the user, which choose their timeouts themselves. The faults are those that any node must survive, and clients have no
    /// sessions.
    /// </summary>
    internal SearchPlan ForGuests() => this with
    {
        Nodes = Math.Max(Nodes, FewestGuests),
        Faults = Faults & ~(FaultKinds.MembershipChanges | FaultKinds.Transfers | FaultKinds.Wipes | FaultKinds.BitRot | FaultKinds.Sleep | FaultKinds.Beyond),
        Options = RaftOptions.Default,
        LeaseReads = 0,
        Sessions = 0,
        HasLogs = false,
        StateTime = TimeSpan.Zero,
    };

    /// <summary>Draws each kind's moments independently; seven kinds together come as often as <see cref="FaultInterval"/> says.</summary>
    public IReadOnlyList<PlannedFault> DrawSchedule()
    {
        const int typicalKinds = 7;
        IEnumerable<FaultKinds> kinds = FaultCatalog.In(Faults & ~FaultKinds.YoungLeaders).Select(fault => fault.Kind);
        List<PlannedFault> schedule = [];
        foreach (FaultKinds kind in kinds)
        {
            DeterministicRandom random = RandomFor(Seed, Part.Schedule, (ulong)kind);
            TimeSpan at = TimeSpan.Zero;
            for (int number = 1; (at += FaultInterval * typicalKinds * (2 * random.NextDouble())) < FaultTime; number++)
            {
                schedule.Add(new PlannedFault(at, kind, number));
            }
        }

        return [.. schedule.OrderBy(fault => fault.At)];
    }

    /// <summary>The group sleeps soon, and the pauses of its clients are now longer, now shorter than that takes.</summary>
    private SearchPlan WithSleep()
    {
        DeterministicRandom random = RandomFor(Seed, Part.Sleep);
        return this with
        {
            Options = Options with { SleepAfter = Options.HeartbeatInterval * (0.01 + (2 * random.NextDouble())) },
            ThinkTime = Options.HeartbeatInterval * Clients * Pick(random, 2, 4, 16),
        };
    }

    private FaultKinds WithOneOf(FaultKinds first, FaultKinds second)
    {
        FaultKinds left = Seed % 2 == 0 ? first : second;
        return (Faults & first) == FaultKinds.None || (Faults & second) == FaultKinds.None ? Faults : Faults & ~left;
    }

    /// <summary>New kinds are drawn separately and for some runs only, so that most seeds give the same run as before.</summary>
    private static FaultKinds DrawFaults(long seed)
    {
        const int first = 15;
        int others = BitOperations.PopCount((uint)FaultKinds.All) - first;
        FaultKinds faults = (FaultKinds)RandomFor(seed, Part.Faults).NextInt32(1 << first);
        DeterministicRandom random = RandomFor(seed, Part.OtherFaults);
        return random.Chance(0.4) ? faults | (FaultKinds)(random.NextInt32(1 << others) << first) : faults;
    }

    /// <summary>Only a group whose members stay the same can always do without one disk.</summary>
    internal static bool MayHaveStuckDisk(int nodes, FaultKinds faults)
    {
        const FaultKinds comings = FaultKinds.MembershipChanges | FaultKinds.Wipes | FaultKinds.BitRot | FaultKinds.Beyond;
        return nodes >= 3 && faults.HasFlag(FaultKinds.Disks) && (faults & comings) == FaultKinds.None;
    }

    private static RaftOptions DrawOptions(long seed, WorldOptions world)
    {
        // Raft's timing requirement (paper, section 5.6): the timeouts, and their spread, must exceed what an election takes.
        DeterministicRandom random = RandomFor(seed, Part.Timeouts);
        TimeSpan broadcast = (world.LatencyMax * 2) + world.SyncMax;
        TimeSpan electionMin = (broadcast * 3) + Milliseconds(random.NextInt32(150));

        // One plan in half a million would have a shorter timeout than a node takes.
        electionMin = electionMin < Milliseconds(1) ? Milliseconds(1) : electionMin;
        TimeSpan electionMax = electionMin + (broadcast * 3) + (electionMin * random.NextDouble());
        DeterministicRandom limits = RandomFor(seed, Part.Limits);
        DeterministicRandom snapshots = RandomFor(seed, Part.Snapshots);
        DeterministicRandom drift = RandomFor(seed, Part.Drift);
        return new RaftOptions
        {
            ElectionTimeoutMin = electionMin,
            ElectionTimeoutMax = electionMax,
            HeartbeatInterval = electionMin / (2 + random.NextInt32(4)),
            PreVote = random.Chance(0.6),
            CheckQuorum = random.Chance(0.7),
            LeaderStickiness = random.Chance(0.6),
            MaxEntriesPerMessage = Pick(limits, 1, 2, 8, 1024),
            MaxInflightMessages = Pick(limits, 1, 4, 256),
            MaxUncommittedBytes = Pick(limits, 256, 4096, 1 << 20),
            MaxInflightBytes = Pick(limits, 32, 4096, 1 << 20),
            SnapshotEntries = Pick(snapshots, 0, 3, 10, 50, 200),
            SnapshotBytes = Pick(snapshots, 0, 0, 300),
            SnapshotTrailing = Pick(snapshots, 0, 0, 3, 20),
            SnapshotChunkBytes = Pick(snapshots, 16, 100, 1 << 18),
            SnapshotBytesPerSecond = Pick(snapshots, 0, 0, 100_000),
            LeaseDriftBound = Pick(drift, 11, 11, 15) / 10.0,
        };
    }

    private static DeterministicRandom RandomFor(long seed, Part part, ulong key = 0) =>
        new(DeterministicRandom.Derive((ulong)seed, (ulong)RandomPurpose.Plan, (ulong)part, key));

    private static TimeSpan Milliseconds(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static int Pick(DeterministicRandom random, params ReadOnlySpan<int> choices) => choices[random.NextInt32(choices.Length)];

    /// <summary>The parts of a plan that have random numbers of their own.</summary>
    private enum Part
    {
        World = 1,
        Nodes = 2,
        Timeouts = 3,
        Limits = 4,
        Snapshots = 5,
        Drift = 6,
        Faults = 7,
        FaultPace = 8,
        Schedule = 9,
        Load = 10,
        LeaseReads = 11,
        Sessions = 12,
        StuckDisk = 13,
        OtherFaults = 14,
        Disks = 15,
        Sleep = 16,
        MaySleep = 17,
        Moves = 18,
        StateTime = 30,
        Standby = 31,
    }
}
