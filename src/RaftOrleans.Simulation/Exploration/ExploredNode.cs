namespace RaftOrleans.Simulation;

/// <summary>
/// The content of a node and its disk. Equal ones are one object, so the real node takes each step once, however many states of the group
/// contain it.
/// </summary>
/// <remarks>A <see cref="RaftNode"/> cannot be copied, so the inputs since its last start make it again.</remarks>
internal sealed class ExploredNode
{
    private readonly ExploredNode? _before;
    private readonly NodeInput _input;
    private readonly FollowerProgress[] _followers;
    private readonly NodeId[] _votes;

    private ExploredNode(ExploredNode? before, NodeInput input, LiveNode live, NodeMemory memory, UInt128[] fingerprints)
    {
        _before = before;
        _input = input;
        Memory = memory;
        Fingerprints = fingerprints;
        Id = live.Core.Id;
        Role = live.Core.Role;
        Term = live.Core.Term;
        CommitIndex = live.Core.CommitIndex;
        _votes = Role == Role.Candidate ? [.. live.Core.Votes] : [];
        _followers = Role == Role.Leader ? [.. live.Core.Followers] : [];
        Disk = live.Disk.Durable;
        RecordsUnderWay = live.Disk.RecordsUnderWay;
        IsDiskBusy = live.Disk.IsBusy;
    }

    /// <summary>Its number among all states of nodes.</summary>
    public int Number { get; set; }

    public NodeId Id { get; }

    public Role Role { get; }

    public long Term { get; }

    public long CommitIndex { get; }

    /// <summary>What a crash leaves.</summary>
    public PersistentState Disk { get; }

    /// <summary>How many records its disk has not synced yet.</summary>
    public int RecordsUnderWay { get; }

    public bool IsDiskBusy { get; }

    /// <summary>What the invariants remember of it.</summary>
    public NodeMemory Memory { get; }

    /// <summary>Its fingerprint under each renaming of the nodes.</summary>
    public UInt128[] Fingerprints { get; }

    /// <summary>The inputs by which the search has first come here.</summary>
    public IEnumerable<NodeInput> FirstPast => _before is null ? [] : _before.FirstPast.Append(_input);

    /// <summary>The state of a node after a step, or at its first start.</summary>
    public static ExploredNode Of(LiveNode live, NodeMemory memory, ExploredNode? before, NodeInput input, Renamings renamings)
    {
        List<ContentFact> facts = [new(ContentKind.Promise, memory.Promised.VotedFor, NodeId.None, memory.Promised.Term)];
        live.Core.Describe(facts);
        live.Disk.Describe(facts);
        return new ExploredNode(before, input, live, memory, renamings.Of(live.Core.Id, facts));
    }

    /// <summary>What a leader knows of a follower.</summary>
    public FollowerProgress ProgressOf(NodeId follower) => Array.Find(_followers, progress => progress.Id == follower);

    /// <summary>Whether another state of this node has the same role, term, vote and log.</summary>
    public bool IsSameButForKnowledge(ExploredNode other) => HasRoleOf(other) && HasLogOf(other);

    /// <summary>Whether another state of this node has the same role, term and vote.</summary>
    public bool HasRoleOf(ExploredNode other) => Role == other.Role && Term == other.Term && Disk.HardState == other.Disk.HardState;

    public bool HasLogOf(ExploredNode other) => Disk.Entries.Count == other.Disk.Entries.Count
        && Disk.Entries.Zip(other.Disk.Entries).All(pair => pair.First.Position == pair.Second.Position);

    /// <summary>Whether another state of this node has at least its commit index, its votes and its acknowledgements.</summary>
    public bool KnowsNoMoreThan(ExploredNode other) => CommitIndex <= other.CommitIndex && Array.TrueForAll(_votes, other._votes.Contains)
        && Array.TrueForAll(_followers, follower => follower.MatchIndex <= other.ProgressOf(follower.Id).MatchIndex);

    /// <summary>Makes the node again.</summary>
    public LiveNode Revive(ExplorationBounds bounds)
    {
        Stack<NodeInput> inputs = new();
        ExploredNode first = this;
        while (first._before is { } before && !first._input.IsStart)
        {
            inputs.Push(first._input);
            first = before;
        }

        LiveNode live = new(bounds, Id, first.Disk);
        while (inputs.TryPop(out NodeInput input))
        {
            live.Take(input, null);
        }

        return live;
    }
}

/// <summary>A step of a node, which the real node has taken once.</summary>
/// <param name="To">The state after it; null if the node has failed.</param>
/// <param name="Sent">The messages that it sends, each once.</param>
/// <param name="IsPrivate">Whether no property depends on the rest of the group, and none is violated.</param>
internal sealed record NodeStep(ExploredNode From, NodeInput Input, ExploredNode? To, KnownMessage[] Sent, bool IsPrivate, int Number)
{
    /// <summary>Tells the input from others of its kind.</summary>
    public int InputNumber { get; init; }

    /// <summary>Whether the node only answers.</summary>
    public bool IsSilent => From == To && IsPrivate;

    /// <summary>Whether the node only learns what others hold, or what is committed.</summary>
    public bool OnlyInforms { get; } = From != To && To is not null && Input.Message is AppendEntries or AppendEntriesReply
        && From.IsSameButForKnowledge(To!);
}

/// <summary>A message. Equal ones are one object.</summary>
internal sealed record KnownMessage(Message Message, UInt128[] Fingerprints, int Number)
{
    /// <summary>The place of the receiver among the nodes.</summary>
    public int Receiver => Message.To.Number - 1;
}
