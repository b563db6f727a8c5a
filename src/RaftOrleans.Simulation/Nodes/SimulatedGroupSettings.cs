namespace RaftOrleans.Simulation;

/// <summary>How a simulated group is made.</summary>
public sealed record SimulatedGroupSettings
{
    /// <summary>Its name.</summary>
    public string Name { get; init; } = "default";

    /// <summary>How many nodes; 1 or more, default 3.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>How its nodes behave.</summary>
    public RaftOptions Options { get; init; } = RaftOptions.Default;

    /// <summary>Makes the state machine of a node at each start.</summary>
    public Func<IStateMachine> StateMachine { get; init; } = static () => new KeyValueStore();

    /// <inheritdoc cref="GroupSpecification.Network"/>
    internal LinkFaults? Network { get; init; }

    internal NetworkLayout? Layout { get; init; }

    /// <inheritdoc cref="RaftOrleans.Lab.GroupSpecification.BeginsWithoutPromises"/>
    internal bool BeginsWithoutPromises { get; init; }

    /// <summary>The seed of an exact run, whose group follows the <see cref="ExactSchedule"/> as held grains do; otherwise null.</summary>
    internal long? ExactSeed { get; init; }

    /// <summary>The safety rules of its nodes.</summary>
    public SafetyRules Rules { get; init; } = SafetyRules.Standard;

    /// <summary>How its hosts do their duties.</summary>
    public HostDuties Host { get; init; } = HostDuties.Standard;

    /// <summary>The initial disks. Their states must be possible in Raft: two logs that share an entry are equal up to it.</summary>
    public IReadOnlyDictionary<NodeId, PersistentState> Disks { get; init; } = new Dictionary<NodeId, PersistentState>();

    /// <summary>Whether its disks are write-ahead logs over simulated files, as in a silo; default false.</summary>
    public bool HasLogs { get; init; }

    /// <summary>
    /// The maximum time for writing or reading a whole state; default zero. Above zero, some commands and queries take time too, and nodes lend their
    /// states for all this work, as in a silo.
    /// </summary>
    public TimeSpan StateTime { get; init; }

    /// <summary>Whether a state that takes time may be frozen, if its state machine can do that.</summary>
    internal bool MayFreeze { get; init; } = true;

    /// <summary>Whether its hosts read and write snapshots beside their nodes, as a silo does, whichever disks they have.</summary>
    internal bool WorksBeside { get; init; }

    /// <summary>See <see cref="RaftNode.ChecksMemory"/>.</summary>
    internal bool ChecksMemory { get; init; }

    /// <summary>Makes a disk of a silo.</summary>
    internal Func<ISiloDisk> NewDisk { get; init; } = static () => new SimulatedLog();

    /// <summary>Makes the directory of a node that is a silo of its own, in a group of documents with stores; otherwise null.</summary>
    internal Func<IStoreDirectory>? NewDirectory { get; init; }

    /// <summary>
    /// Gives the node of the user for each start of a process; null for the nodes of this project. The key-value store is what they replicate.
    /// </summary>
    public Func<NodeId, IGuestNode>? Guest { get; init; }

    /// <summary>What the clients of such nodes ask for.</summary>
    internal GuestCommands GuestCommands { get; init; } = GuestKeyValues.Instance;

    /// <summary>
    /// Gives the sync time of a write; several writes take the longest. Null for <see cref="WorldOptions.SyncMin"/> to
    /// <see cref="WorldOptions.SyncMax"/>. Must be deterministic.
    /// </summary>
    public Func<NodeId, StorageWrite, TimeSpan>? SyncTime { get; init; }

    /// <summary>
    /// Gives a message's latency, or null for <see cref="WorldOptions.LatencyMin"/> to <see cref="WorldOptions.LatencyMax"/>. Must be
    /// deterministic.
    /// </summary>
    public Func<Message, TimeSpan?>? Latency { get; init; }
}
