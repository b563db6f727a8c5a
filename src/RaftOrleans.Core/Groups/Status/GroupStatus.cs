using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>The state of a group at one moment.</summary>
/// <param name="Time">When, in the world's time.</param>
/// <param name="Nodes">Every node, in order.</param>
public sealed record GroupStatus(string Group, TimeSpan Time, IReadOnlyList<NodeStatus> Nodes)
{
    /// <summary>The name of the state machine that the group replicates.</summary>
    public string StateMachine { get; init; } = StateMachineRegistry.KeyValue;

    /// <summary>The name of the group's <see cref="RaftVariant"/>; null for standard Raft.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Variant { get; init; }

    /// <summary>The group's <see cref="GroupSpecification.NumberedNodes"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NumberedNodes { get; init; }

    /// <summary>Whether its grains are held. Its time and its messages then move only in steps.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsHeld { get; init; }

    /// <summary>Tells this group from an earlier or later one of the same name; 0 from a program that does not say.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal long Life { get; init; }

    /// <summary>How often its simulated world was rewound. Each time, a part of its past has been undone.</summary>
    internal int Rewinds { get; init; }

    /// <inheritdoc cref="GroupSpecification.IsTemporary"/>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool IsOfScenario { get; init; }

    /// <summary>Explains a wait for a held group; otherwise null.</summary>
    internal string? HoldNotice => (IsHeld, IsOfScenario) switch
    {
        (false, _) => null,
        (_, true) => "the group is held (its scenario moves it; after the scenario, `raft resume-world` lets it run)",
        _ => "the group is held (`raft step` moves it, and `raft resume-world` lets it run)",
    };

    /// <summary>The running leader of the highest term, or none. In a partition an older leader may believe that it still leads.</summary>
    public NodeId Leader => Nodes
        .Where(node => node is { Health: NodeHealth.Running, Role: Role.Leader })
        .OrderByDescending(node => node.Term)
        .Select(node => node.Id)
        .FirstOrDefault(NodeId.None);

    /// <summary>One node. A server is found by its number, whichever incarnation it is.</summary>
    /// <exception cref="LabException">There is no such node.</exception>
    public NodeStatus Node(NodeId id) =>
        Nodes.FirstOrDefault(node => node.Id == id)
        ?? Nodes.FirstOrDefault(node => id.Incarnation == 0 && node.Id.Number == id.Number)
        ?? throw new LabException(
            LabFailure.NotFound, $"group '{Group}' has no node {id}; it has {string.Join(", ", Nodes.Select(node => node.Id))}");
}

/// <summary>The state of a node: of a crashed one by its disk, of an unreachable one as last known.</summary>
public sealed record NodeStatus
{
    /// <summary>The node.</summary>
    public required NodeId Id { get; init; }

    /// <summary>Whether its process runs.</summary>
    public required NodeHealth Health { get; init; }

    /// <summary>Its role.</summary>
    public Role Role { get; init; }

    /// <summary>Its term.</summary>
    public long Term { get; init; }

    /// <summary>The candidate that got its vote in this term.</summary>
    public NodeId VotedFor { get; init; }

    /// <summary>The leader it knows of.</summary>
    public NodeId Leader { get; init; }

    /// <summary>Index of the last entry of its log.</summary>
    public long LastIndex { get; init; }

    /// <summary>Index of the first entry that its log still holds.</summary>
    public long FirstIndex { get; init; } = 1;

    /// <summary>Index of the last entry of its snapshot; 0 where it has none.</summary>
    public long SnapshotIndex { get; init; }

    /// <summary>The membership it goes by; null where it does not run.</summary>
    public Membership? Membership { get; init; }

    /// <summary>Index of the entry that brought this membership; 0 for the one the group began with.</summary>
    public long MembershipIndex { get; init; }

    /// <summary>Index of the last entry that would survive a crash.</summary>
    public long DurableIndex { get; init; }

    /// <summary>Its commit index.</summary>
    public long CommitIndex { get; init; }

    /// <summary>Index of the last applied entry.</summary>
    public long LastApplied { get; init; }

    /// <summary>When the node was last heard of, in the world's time; now if it runs, zero if never.</summary>
    public TimeSpan LastSeen { get; init; }

    /// <summary>Name of the silo it lives on, or null in a world without silos.</summary>
    public string? Silo { get; init; }

    /// <summary>The faults of its disk; of a stall, how long it still lasts.</summary>
    public DiskFaults Disk { get; init; } = DiskFaults.None;

    /// <summary>How long the disk took for its latest entries, or has taken so far for unwritten ones; null before the first.</summary>
    public TimeSpan? SyncTime { get; init; }

    /// <summary>The faults of its clock; the offset is the sum of all.</summary>
    public ClockFaults Clock { get; init; } = ClockFaults.None;

    /// <summary>How long its process takes for every input; zero for as usual.</summary>
    public TimeSpan StepTime { get; init; }

    /// <summary>Why its process ended by itself or does not start, in words; null where it runs, or a user has ended it.</summary>
    public string? Failure { get; init; }

    /// <summary>The kind of <see cref="Failure"/>, where the group or an operator must act on it.</summary>
    public NodeStop Stop { get; init; }

    /// <summary>Where the copies of its group differ, and what follows from that; null where it knows of no difference.</summary>
    public string? CopyDifference { get; init; }

    /// <summary>On a leader: the last entry after which it has compared copies; 0 for none.</summary>
    public long ComparedIndex { get; init; }

    /// <summary>Why it cannot write its snapshot or read the leader's; null where it can. It runs, and tries again.</summary>
    public string? SnapshotFailure { get; init; }

    /// <summary>When it will stand for election unless it hears from a leader; null if it will not.</summary>
    public TimeSpan? ElectionAt { get; init; }

    /// <summary>Whether it has stopped its timers, because its group is idle or no quorum can be reached.</summary>
    public bool IsAsleep { get; init; }

    /// <summary>The nodes that have voted for it, itself included; of a pre-candidate, the PreVotes. Empty for a follower.</summary>
    public IReadOnlyList<NodeId> Votes { get; init; } = [];

    /// <summary>The latest message of each kind from each other node. They are recorded only while a client asks for the status.</summary>
    public IReadOnlyList<ReceivedMessage> Received { get; init; } = [];

    /// <summary>On a leader: what it knows of every other node. Empty elsewhere.</summary>
    public IReadOnlyList<PeerStatus> Peers { get; init; } = [];

    /// <summary>Whether the node itself knows that it is no current copy: see <see cref="RaftNode.IsDiskBehind"/> and <see cref="RaftNode.HasMatched"/>.</summary>
    internal bool IsBehind { get; init; }

    /// <inheritdoc cref="RaftNode.EarlierMembership"/>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal Membership? EarlierMembership { get; init; }

    /// <summary>The term of the last entry of its log.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal long LastTerm { get; init; }

    /// <summary>The term of the entry at its commit index.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal long CommitTerm { get; init; }

    /// <summary>The kinds of background work that a fault holds.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal WorkKinds HeldWork { get; init; }

    /// <summary>The snapshot that it is receiving; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal Refill? Refill { get; init; }

    /// <inheritdoc cref="RaftNode.Overruled"/>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Overruled { get; init; }

    /// <summary>Whether its silo has begun to stop; false from an earlier program.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool SiloStops { get; init; }

    /// <summary>Whether its membership is committed and not joint.</summary>
    internal bool HasSettledMembership => Membership is { IsJoint: false } && MembershipIndex <= CommitIndex;

    /// <summary>Whether its log has this entry, and a crash would lose it.</summary>
    internal bool HasOnlyInMemory(long index) =>
        Health is NodeHealth.Running or NodeHealth.Paused && index > DurableIndex && index <= LastIndex;

    /// <summary>How long ago it was last heard of; null where that is not known.</summary>
    public TimeSpan? Age(TimeSpan now) => Health == NodeHealth.Unreachable && LastSeen == TimeSpan.Zero ? null
        : LastSeen < now ? now - LastSeen
        : TimeSpan.Zero;
}

/// <summary>Whether a node's process runs.</summary>
public enum NodeHealth
{
    /// <summary>It runs.</summary>
    Running,

    /// <summary>It is frozen: it keeps its memory and handles nothing.</summary>
    Paused,

    /// <summary>It has crashed and not been restarted.</summary>
    Crashed,

    /// <summary>It cannot be asked: its silo is gone or does not answer.</summary>
    Unreachable,
}

/// <summary>Why a node has stopped by itself, where its group or an operator must act on that.</summary>
public enum NodeStop
{
    /// <summary>It runs, or has stopped for another reason.</summary>
    None,

    /// <summary>It has met a command or snapshot of a newer version of the application, and continues when its silo has that version.</summary>
    NewerVersion,

    /// <summary>Its copy differs from that of the majority, so a new member takes its place.</summary>
    CopyDiffers,

    /// <summary>The copies of its group differ, and <see cref="RaftOptions.StopWhenCopiesDiffer"/> is set.</summary>
    GroupDiffers,

    /// <summary>Its disk is empty or damaged, so a new member takes its place.</summary>
    DiskLost,
}

/// <summary>A leader's knowledge of a follower.</summary>
/// <param name="Id">The follower.</param>
/// <param name="MatchIndex">Up to here its durable log is known to equal the leader's.</param>
/// <param name="NextIndex">The next entry it will be sent.</param>
/// <param name="State"><c>probe</c> or <c>replicate</c>.</param>
/// <param name="Inflight">Messages with entries that it has not acknowledged.</param>
public sealed record PeerStatus(NodeId Id, long MatchIndex, long NextIndex, string State, int Inflight)
{
    /// <summary>Whether it lacks committed entries that are several seconds old, or has not answered for that long.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsBehind { get; init; }

    /// <summary>Whether it has refused an entry that it had acknowledged before, as after a restore of older files.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasForgotten { get; init; }
}
