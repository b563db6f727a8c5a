namespace RaftOrleans.Simulation;

/// <summary>What an exhaustive search covers.</summary>
internal sealed record ExplorationBounds
{
    public const int MaxNodes = 5;
    public const int MaxTerms = 9;
    public const int MaxWrites = 9;
    public const int MaxCrashes = 9;
    public const long MaxMaxStates = 1_000_000_000;

    /// <summary>The groups of 1 to <see cref="MaxNodes"/> voters.</summary>
    private static readonly Membership[] Groups =
        [.. Enumerable.Range(1, MaxNodes).Select(count => Membership.Of(Enumerable.Range(1, count).Select(NodeId.Of)))];

    /// <summary>The number of voters; 1 to <see cref="MaxNodes"/>, default 3.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>The highest term; 1 to <see cref="MaxTerms"/>, default 3. In it no node stands for election any more.</summary>
    public int Terms { get; init; } = 3;

    /// <summary>How many commands clients write; 0 to <see cref="MaxWrites"/>, default 1.</summary>
    public int Writes { get; init; } = 1;

    /// <summary>How many times a node crashes and starts again; 0 to <see cref="MaxCrashes"/>, default 1.</summary>
    public int Crashes { get; init; } = 1;

    /// <summary>
    /// Whether a disk completes a write in a step of its own, so that anything can happen before. Otherwise it does so within the step.
    /// </summary>
    public bool SlowDisks { get; init; }

    /// <summary>Whether detours are tried, too (<see cref="MessageEffects"/>). With slow disks they always are.</summary>
    public bool IsThorough { get; init; }

    /// <summary>
    /// Whether states that differ only in the names of the nodes count as one. They never do for a variant that may tell nodes apart.
    /// </summary>
    public bool MergesRenamed { get => field && TreatsNodesAlike(KnownVariants.Find(Variant)); init; } = true;

    /// <summary>Whether messages that do not change a node are answered at once.</summary>
    public bool AnswersAtOnce { get; init; } = true;

    /// <summary>After how many states the search gives up; 1 or more, default 5,000,000.</summary>
    public long MaxStates { get; init; } = 5_000_000;

    /// <summary>The number of threads; 1 or more.</summary>
    public int Cores { get; init; } = 1;

    /// <summary>The broken rule, or null for the real node.</summary>
    public BrokenRule? Broken { get; init; }

    /// <summary>The name of the nodes' variant, or null.</summary>
    public string? Variant { get; init; }

    public RaftOptions NodeOptions => Variant is null ? Options : Options with { Variant = Variant };

    /// <summary>
    /// The options of the nodes. What only saves time or relies on clocks is off, so that no time tells states apart. Entries travel one by
    /// one: several in a message do what the same ones do one after the other.
    /// </summary>
    public static RaftOptions Options { get; } = new()
    {
        PreVote = false,
        CheckQuorum = false,
        LeaderStickiness = false,
        Leases = false,
        DiskStallTimeout = TimeSpan.Zero,
        SnapshotEntries = 0,
        SnapshotBytes = 0,
        MaxEntriesPerMessage = 1,
    };

    /// <summary>The rules of the nodes. A test sets others to plant a bug of which the search is not told.</summary>
    public SafetyRules Rules { get => Broken?.Rules ?? field; init; } = SafetyRules.Standard;

    public HostDuties Host => Broken?.Host ?? HostDuties.Standard;

    public Membership Founders => Groups[Nodes - 1];

    /// <summary>Whether the search leaves out what cannot matter to a node that keeps to Raft's rules.</summary>
    public bool SkipsDetours => !IsThorough && !SlowDisks && AnswersAtOnce;

    private bool TreatsNodesAlike(CheckedVariant? variant) =>
        variant is null || (!variant.SeesNodes && variant.QuorumsOf(QuorumProof.First(Nodes)).CountOnly());
}
