namespace RaftOrleans.Library;

/// <summary>A group with a quota, as a silo with a node of it sees it.</summary>
/// <param name="Nodes">Its running nodes on the silo. <paramref name="Use"/> comes from the first.</param>
/// <param name="Setting">The quota that the silo's settings give it; null for the default.</param>
internal sealed record LocalGroup(IReadOnlyList<NodeId> Nodes, bool IsTyped, StateUse Use, long? Setting)
{
    public bool IsAsleep { get; init; }

    /// <summary>Whether the first node is still applying an old log, so that its state may be only a part.</summary>
    public bool IsReplaying { get; init; }

    public Membership Members { get; init; } = Membership.None;

    /// <summary>Whether the node whose silo has set the quota is known not to run.</summary>
    public bool IsSetterAway { get; init; }

    /// <summary>The bytes of memory on this silo for one byte of the state.</summary>
    public long Weight => Nodes.Count * QuotaPolicy.WeightOf(Use, IsTyped);
}

/// <summary>Decides which quota a silo writes into the log of a group. The lowest wish among the silos of a group prevails.</summary>
/// <param name="Budget">The bytes for the states of all nodes of the silo: of its memory, or see <see cref="DiskRoom.BudgetFor"/>.</param>
/// <param name="Used">How many of them the states take.</param>
internal readonly record struct QuotaPolicy(long Budget, long Used)
{
    /// <summary>The lowest quota, in bytes. Small groups continue while large ones have used up the budget.</summary>
    public const long MinBytes = 64 << 10;

    /// <summary>The JSON of a typed state must fit into an array, also when it has passed its quota.</summary>
    public const long MaxTypedBytes = 1_500L << 20;

    /// <summary>The memory for a byte of a typed state that consists of long texts. Each of two instances has two, and the snapshot one.</summary>
    private const int MinTypedWeight = 5;

    /// <summary>The weight of a smaller state says little about what it will hold.</summary>
    private const int MinWeighedBytes = 1 << 10;

    /// <summary>The lowest quota is below <see cref="MinBytes"/> for a state that would take more than this memory then.</summary>
    private const long MaxMemoryOfMinBytes = 16 << 20;

    /// <summary>A default quota follows the budget in so many steps, because each step is an entry in every group.</summary>
    private const int Steps = 64;

    /// <summary>The memory that the logs of a storage's four groups take until their next snapshots, however small the states are.</summary>
    private const long LogBytes = 256 << 20;

    /// <summary>Whether nodes of the silo may still be loading their states, so that <see cref="Used"/> is too low.</summary>
    public bool IsLoading { get; init; }

    /// <summary>Whether it is about the states that an engine keeps on the disk.</summary>
    public bool IsOfDisk { get; init; }

    /// <summary>The words for the health report if the states are near the budget; otherwise null.</summary>
    public string? Warning => !IsNear(Used, Budget) ? null : FormattableString.Invariant(
        $"its states are near their default quota: they take {Used >> 20} of {(IsOfDisk ? "the " : "")}{Budget >> 20} MiB {(IsOfDisk ? "that its disk has room for" : "of memory")}");

    public static QuotaPolicy OfDisk(DiskRoom disk, long used) => new(disk.BudgetFor(used), used) { IsOfDisk = true };

    /// <summary>A silo that starts holds each state twice, as a snapshot and as its content, and a log of up to a quarter of it.</summary>
    public static long BudgetOf(long memory) => (long)((memory - Math.Min(LogBytes, memory / 4)) * 0.45);

    /// <summary>Lets the logs of four groups, with their trailing entries, fit into the quarter that a small heap has for them.</summary>
    public static long MaxSnapshotBytesOf(long memory) => memory / 4 < LogBytes ? memory / 20 : long.MaxValue;

    /// <summary>The memory for the states after a restore. A backup of states that have just passed their quota must fit.</summary>
    /// <param name="granted">The memory that the settings allow some of the states, whatever the budget.</param>
    public static long RestoreLimitOf(long memory, double granted) => (long)Math.Min((1.2 * BudgetOf(memory)) + granted, 0.9 * memory);

    /// <summary>The memory that states and a trial may take together. The rest is for the logs and the runtime.</summary>
    public static long TrialLimitOf(long memory) => memory - (memory / 3);

    /// <summary>The memory of one node's state. A typed state is measured as JSON, and lives as objects, in two instances and in its snapshot.</summary>
    public static long MemoryOf(StateUse use, bool isTyped) => isTyped ? Math.Max(MinTypedWeight * use.Bytes, (2 * use.ObjectBytes) + use.Bytes) : use.Bytes;

    /// <summary>The bytes of memory for one more byte of one node's state, if it keeps its shape.</summary>
    public static long WeightOf(StateUse use, bool isTyped) => isTyped ? Math.Max(MinTypedWeight, MemoryOf(use, isTyped) / Math.Max(use.Bytes, MinWeighedBytes)) : 1;

    public static bool IsNear(long bytes, long limit) => bytes >= limit - (limit / 10);

    /// <summary>How many more bytes of state the silo can take; negative if it has too many.</summary>
    /// <param name="weight">The bytes of memory for each: 1 for one node of a grain storage. See <see cref="WeightOf"/>.</param>
    public long RoomFor(long weight) => (Budget - Used) / weight;

    /// <summary>By default, a group may grow into all room that the other groups leave.</summary>
    public long WishFor(LocalGroup group) => group.Setting ?? Math.Clamp(
        group.Use.Bytes + RoomFor(group.Weight), Math.Clamp(MaxMemoryOfMinBytes / group.Weight, 1, MinBytes), group.IsTyped ? MaxTypedBytes : long.MaxValue);

    /// <summary>What the groups of grain storages can hold on this silo: each with a setting by itself, and the others together.</summary>
    public IEnumerable<StateLimit> LimitsOf(string silo, IReadOnlyList<(string Name, LocalGroup Group)> storages)
    {
        (string Name, LocalGroup Group)[] sharing = [.. storages.Where(static one => one.Group.Setting is null)];
        return storages.Where(static one => one.Group.Setting is not null)
            .Select(static one => new StateLimit([one.Name], Math.Max(one.Group.Setting!.Value, one.Group.Use.Bytes), $"the quota of group '{one.Name}'"))
            .Append(new StateLimit(
                [.. sharing.SelectMany(static one => Enumerable.Repeat(one.Name, one.Group.Nodes.Count))],
                Math.Max(0, RoomFor(1)) + sharing.Sum(static one => one.Group.Weight * Math.Max(one.Group.Use.Bytes, MinBytes)),
                $"the default quota of silo '{silo}', which follows its {(IsOfDisk ? "disk" : "memory")}"));
    }

    /// <summary>The quota to write; null to leave the log as it is.</summary>
    public LoggedQuota? Decide(LocalGroup group)
    {
        long wish = WishFor(group);
        long tolerance = group.Setting is null ? Budget / Steps / group.Weight : 0;

        // A sleeping group does not grow, and a default that is far away is not worth an entry.
        bool mayLower = group.Setting is not null || !group.IsAsleep;

        // The first quota of a typed state brings its size into the log.
        bool isDue = group.Use.Quota is not { } logged ? mayLower && !(group.IsTyped && group.IsReplaying) && (group.Setting is not null || IsPressed(group))
            : wish < logged.Bytes ? mayLower && logged.Bytes - wish > tolerance
            : wish - logged.Bytes > tolerance && !(IsLoading && group.Setting is null) && MayRaise(group, logged);
        return isDue ? new LoggedQuota(wish, group.Nodes[0].Number) : null;
    }

    /// <summary>Whether a typed state has changed, and its size matters now.</summary>
    public bool NeedsMeasurement(LocalGroup group) => group.Use is { Unmeasured: > 0, Quota: { } quota } use
        && (IsNear(use.Bytes + use.Unmeasured, quota.Bytes) || IsNear(Used, Budget));

    /// <summary>Only the silo that has set a quota raises it, or else silos with different memory would take turns.</summary>
    /// <remarks>A disk may have been filled by another program. Its node then stops, and must not keep the majority from growing.</remarks>
    private bool MayRaise(LocalGroup group, LoggedQuota quota) => group.Nodes.Any(node => node.Number == quota.Setter)
        || group.Members.All.All(node => node.Number != quota.Setter)
        || (IsOfDisk && group.IsSetterAway && IsNear(group.Use.Bytes, quota.Bytes));

    private bool IsPressed(LocalGroup group) =>
        Used + (group.Use.Unmeasured * group.Weight) >= Budget / 4 || (group.IsTyped && group.Use.Bytes + group.Use.Unmeasured >= MaxTypedBytes / 4);
}
