namespace RaftOrleans.Lab.Dashboard;

/// <summary>A group at a moment, as the first screen speaks of it.</summary>
public sealed class StartGroup
{
    private readonly Membership _members;

    public StartGroup(GroupSample sample)
    {
        Sample = sample;
        _members = GroupMembers.Of(sample.Status.Nodes);
        Running = [.. GroupMembers.RunningVoters(sample.Status)];
        Sides = FaultsInForce.Sides(sample.Status, sample.Network);
        LargeSide = Sides.FirstOrDefault(side => IsMajority(Running.Select(static node => node.Id).Where(side.Contains)));
        Leader = sample.Status.Leader is { IsNone: false } leader ? sample.Status.Node(leader) : null;
        CanElect = GroupMembers.CanElect(sample.Status, sample.Network);
    }

    public GroupSample Sample { get; }

    /// <summary>The voters that run.</summary>
    public IReadOnlyList<NodeStatus> Running { get; }

    public IReadOnlyList<IReadOnlyList<NodeId>> Sides { get; }

    public bool IsSplit => Sides.Count > 1;

    /// <summary>The side with a majority of running voters, or null.</summary>
    public IReadOnlyList<NodeId>? LargeSide { get; }

    /// <summary>The running leader of the highest term, or null.</summary>
    public NodeStatus? Leader { get; }

    /// <summary>The leader that can commit: without a split the only one.</summary>
    public NodeStatus? LeaderOfMost => Running.Where(node => node.Role == Role.Leader && LargeSide?.Contains(node.Id) == true)
        .MaxBy(static node => node.Term);

    /// <summary>A node that still believes it leads, but is cut off from most others; or null.</summary>
    public NodeStatus? LeaderOfFew => Running.Where(node => node.Role == Role.Leader && LargeSide?.Contains(node.Id) == false)
        .MaxBy(static node => node.Term);

    public bool CanElect { get; }

    /// <summary>The nodes that ask for votes, the one with the most first. Without any, those that ask whether they could win (PreVote).</summary>
    public IReadOnlyList<NodeStatus> Candidates =>
    [
        .. Running.Where(static node => node.Role is Role.Candidate or Role.PreCandidate)
            .GroupBy(static node => node.Role).OrderByDescending(static same => same.Key == Role.Candidate).FirstOrDefault()?
            .OrderByDescending(static node => node.Votes.Count) ?? Enumerable.Empty<NodeStatus>(),
    ];

    /// <summary>Whether no node can win the latest term any more: those that have not voted in it are too few for each.</summary>
    public bool IsVoteSplit
    {
        get
        {
            long term = Running.Max(static node => node.Term);
            int left = Running.Count(node => node.Term < term || node.VotedFor.IsNone);
            return !Sample.Status.Nodes.Where(node => node.Term == term && !node.VotedFor.IsNone).GroupBy(static node => node.VotedFor)
                .Any(votes => votes.Count() + left >= Needed);
        }
    }

    public IReadOnlyList<NodeId> Crashed =>
        [.. Sample.Status.Nodes.Where(static node => node.Health != NodeHealth.Running).Select(static node => node.Id)];

    public int Voters => _members.Voters.Length;

    /// <summary>The votes that a leader needs, and the nodes that a committed entry needs.</summary>
    public int Needed => SafetyRules.Standard.Quorum(Voters);

    /// <summary>
    /// Whether the client writes to the leader together with the split. With CheckQuorum a leader that is cut off steps down before a user
    /// could click, and no entry would ever be replaced.
    /// </summary>
    public bool WritesAtSplit => Sample is { Options.CheckQuorum: true, Status.StateMachine: StateMachineRegistry.KeyValue };

    /// <summary>How many of some nodes vote.</summary>
    public int Count(IEnumerable<NodeId> nodes) => nodes.Count(_members.Voters.Contains);

    /// <summary>Whether the running nodes without this one are a majority.</summary>
    public bool CanLose(NodeId node) => IsMajority(Running.Select(static one => one.Id).Where(other => other != node));

    /// <summary>
    /// The sides of a split with the leader on the small one, together with as many others as the rest can spare; null if the rest would be
    /// no majority, and for a variant, whose quorums need not be counts.
    /// </summary>
    public (IReadOnlyList<NodeId> Small, IReadOnlyList<NodeId> Large)? Split()
    {
        if (Leader is not { } leader || !CanLose(leader.Id) || Sample.Status.Variant is not null)
        {
            return null;
        }

        // Those that follow the leader on the ring come first, so that the nodes of each side are neighbours.
        NodeId[] others = [.. Running.Select(static node => node.Id).Where(node => node != leader.Id).OrderBy(node => (node.Number < leader.Id.Number, node))];
        NodeId[] small = [leader.Id, .. others.Take(others.Length - Needed)];
        return ([.. small.Order()], [.. Sample.Status.Nodes.Select(static node => node.Id).Except(small)]);
    }

    private bool IsMajority(IEnumerable<NodeId> nodes) => Quorum.CanServe(_members, Sample.Status.Variant, [.. nodes]);
}
