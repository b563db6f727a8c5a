using System.Text.Json.Serialization;

namespace RaftOrleans.Web;

/// <summary>One group.</summary>
/// <param name="Nodes">How many members it has.</param>
/// <param name="Alive">How many of them run.</param>
/// <param name="StateMachine">What it replicates.</param>
/// <param name="Trouble">Which quorum it lacks: to elect a leader, or with a variant also to commit or to read; or null.</param>
/// <param name="Faults">All faults in force in the group, a line each.</param>
internal sealed record GroupRow(
    string Name, int Nodes, int Alive, [property: Numbered] string? Leader, string StateMachine, string? Trouble, IReadOnlyList<string>? Faults = null)
{
    public static GroupRow From(GroupStatus status, NetworkStatus network) => new(
        status.Group,
        GroupMembers.Count(status).Members,
        GroupMembers.Count(status).Running,
        Names.NodeOrNull(status.Leader, status.NumberedNodes),
        status.StateMachine,
        QuorumLack.Of(status, network.Replicates) is { } trouble ? Names.InSentence(trouble, status.NumberedNodes) : null,
        [.. FaultsInForce.Of(status, network).Select(fault => Names.InSentence(fault, status.NumberedNodes))]);
}

/// <summary>All groups or a page of them.</summary>
/// <param name="Groups">The groups, in order of their names.</param>
/// <param name="Total">How many groups there are in all.</param>
/// <param name="Found">How many match the search, on all pages.</param>
/// <param name="Next">The value of <c>after</c> for the next page; null on the last one.</param>
/// <param name="Leaders">The leaders of all groups by silo, and how many of them sleep.</param>
internal sealed record GroupsAnswer(
    [property: JsonRequired] IReadOnlyList<GroupRow> Groups,
    int Total = 0,
    int Found = 0,
    string? Next = null,
    IReadOnlyList<LeaderCount>? Leaders = null);

/// <summary>A group to create.</summary>
/// <param name="Name">Its name: 1 to 64 letters, digits, <c>-</c>, <c>_</c> or <c>.</c>, a letter or digit first.</param>
/// <param name="Nodes">How many nodes, 1 to 99; default 3.</param>
/// <param name="StateMachine">What it replicates; default <c>key-value</c>.</param>
/// <param name="NumberedNodes">True to name the nodes 1, 2, 3 instead of n1, n2, n3; answers then give them as JSON numbers.</param>
/// <param name="Variant">A variant of Raft that the host has loaded; default <c>standard</c>.</param>
internal sealed record GroupRequest(
    string Name,
    [Allowed(1, GroupSpecification.MaxNodes)] int Nodes = 3,
    string? StateMachine = null,
    bool? NumberedNodes = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Variant = null);

/// <summary>What a group looks like at a moment.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="World"><c>simulated</c> or <c>orleans</c>.</param>
/// <param name="ClusterSize">How many nodes it has, members or not.</param>
/// <param name="Nodes">Every node, in order.</param>
/// <param name="Timestamp">When, in seconds of the world's time.</param>
/// <param name="Trouble">Which quorum it lacks: to elect a leader, or with a variant also to commit or to read; or null.</param>
/// <param name="Faults">All faults in force in the group, a line each.</param>
/// <param name="NetworkFaults">Those of them that no row of a node shows: a hold, sides and links.</param>
/// <param name="Variant">The variant of Raft that its nodes run; absent for standard Raft.</param>
internal sealed record GroupStatusAnswer(
    string Group,
    string World,
    int ClusterSize,
    [property: JsonRequired] IReadOnlyList<NodeRow> Nodes,
    [property: Numbered] string? Leader,
    double Timestamp,
    [property: Numbered(NamesIn.Sentence)] string? Trouble,
    [property: Numbered(NamesIn.Sentence)] IReadOnlyList<string>? Faults = null,
    [property: Numbered(NamesIn.Sentence)] IReadOnlyList<string>? NetworkFaults = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Variant = null)
{
    [JsonIgnore]
    public NodeRow? LeaderNode => Leader is null ? null : Nodes.FirstOrDefault(node => node.NodeId == Leader);

    public static GroupStatusAnswer From(GroupStatus status, NetworkStatus network, LabCapabilities capabilities)
    {
        Membership members = GroupMembers.Of(status.Nodes);
        return new GroupStatusAnswer(
            status.Group,
            capabilities.World,
            status.Nodes.Count,
            [.. status.Nodes.Select(node => NodeRow.From(node, members, status.Time))],
            Names.NodeOrNull(status.Leader),
            status.Time.TotalSeconds,
            QuorumLack.Of(status, network.Replicates),
            FaultsInForce.Of(status, network),
            [.. FaultsInForce.OfGroup(status, network)],
            status.Variant);
    }
}

/// <summary>One node of a group at a moment.</summary>
/// <param name="State">Its role: <c>leader</c>, <c>follower</c>, <c>candidate</c> or <c>pre_candidate</c>. Where it does not run, its
/// health, so that a client that looks for leaders finds only nodes that lead.</param>
/// <param name="Role">Its role, or the one it had when it last ran.</param>
/// <param name="Health"><c>running</c>, <c>paused</c>, <c>crashed</c> or <c>unreachable</c>.</param>
/// <param name="IsAlive">Whether its process runs.</param>
/// <param name="LastSeenMs">Milliseconds of the world's time since it was last heard of; null where this host has never heard of it.</param>
/// <param name="VotedFor">Who got its vote in this term, or null.</param>
/// <param name="Leader">The leader it knows of, or null.</param>
/// <param name="LogLength">Index of its last entry.</param>
/// <param name="DurableIndex">Index of the last entry that would survive a crash.</param>
/// <param name="LastApplied">Index of the last applied entry.</param>
/// <param name="Silo">The silo it lives on, or null in a world without silos.</param>
/// <param name="Disk">What is wrong with its disk, in words, or null.</param>
/// <param name="Clock">What is wrong with its clock, in words, or null.</param>
/// <param name="StepMs">Milliseconds that its process takes for every input; 0 for as usual.</param>
/// <param name="Failure">Why its process ended by itself or does not start, or null.</param>
/// <param name="Peers">On a leader, what it knows of every other node.</param>
/// <param name="Member"><c>voter</c>, <c>learner</c>, or <c>none</c> for a node that was removed or is not a member yet.</param>
/// <param name="IsAsleep">Whether it has stopped its timers, because its group is idle or no quorum can be reached.</param>
/// <param name="Warning">What it reports while it runs: that copies differ, or that it cannot write or read a snapshot; or null.</param>
internal sealed record NodeRow(
    [property: Numbered] string NodeId,
    string State,
    string Role,
    string Health,
    bool IsAlive,
    double? LastSeenMs,
    long Term,
    [property: Numbered] string? VotedFor,
    [property: Numbered] string? Leader,
    long LogLength,
    long DurableIndex,
    long CommitIndex,
    long LastApplied,
    string? Silo,
    string? Disk,
    string? Clock,
    double StepMs,
    [property: Numbered(NamesIn.Sentence)] string? Failure,
    IReadOnlyList<PeerRow> Peers,
    string Member,
    bool IsAsleep = false,
    [property: Numbered(NamesIn.Sentence)] string? Warning = null)
{
    /// <summary>The row of a node.</summary>
    /// <param name="members">Who belongs to the group.</param>
    /// <param name="now">When the status was taken.</param>
    public static NodeRow From(NodeStatus node, Membership members, TimeSpan now) => new(
        node.Id.ToString(),
        Names.State(node),
        Names.Of(node.Role),
        Names.Of(node.Health),
        node.Health == NodeHealth.Running,
        node.Age(now)?.TotalMilliseconds,
        node.Term,
        Names.NodeOrNull(node.VotedFor),
        Names.NodeOrNull(node.Leader),
        node.LastIndex,
        node.DurableIndex,
        node.CommitIndex,
        node.LastApplied,
        node.Silo,
        node.Disk == DiskFaults.None ? null : node.Disk.Describe(),
        node.Clock == ClockFaults.None ? null : node.Clock.Describe(),
        node.StepTime.TotalMilliseconds,
        node.Failure,
        [.. node.Peers.Select(PeerRow.From)],
        members.IsVoter(node.Id) ? "voter" : members.Contains(node.Id) ? "learner" : "none",
        node.IsAsleep,
        node.CopyDifference ?? node.SnapshotFailure);
}

/// <summary>What a leader knows of a follower.</summary>
/// <param name="NodeId">The follower.</param>
/// <param name="MatchIndex">Up to here its durable log is known to equal the leader's.</param>
/// <param name="NextIndex">The next entry it will be sent.</param>
/// <param name="State"><c>probe</c> or <c>replicate</c>.</param>
/// <param name="Inflight">Messages with entries that it has not acknowledged.</param>
internal sealed record PeerRow([property: Numbered] string NodeId, long MatchIndex, long NextIndex, string State, int Inflight)
{
    public static PeerRow From(PeerStatus peer) => new(peer.Id.ToString(), peer.MatchIndex, peer.NextIndex, peer.State, peer.Inflight);
}

/// <summary>The membership of a group, as its leader sees it.</summary>
/// <param name="Index">Index of the entry that brought the membership; 0 for the one the group began with.</param>
/// <param name="IsCommitted">Whether that entry is committed.</param>
/// <param name="Voters">Members that vote.</param>
/// <param name="Outgoing">While the membership is joint, the voters it comes from, which decide too.</param>
/// <param name="Learners">Members that get the log and do not vote.</param>
/// <param name="Joining">Learners that become voters when they have caught up.</param>
/// <param name="Strangers">Nodes that run and are no members.</param>
/// <param name="Faults">All faults in force in the group, a line each.</param>
internal sealed record MembersAnswer(
    long Index,
    bool IsCommitted,
    [property: JsonRequired, Numbered(NamesIn.Member)] IReadOnlyList<string> Voters,
    [property: Numbered(NamesIn.Member)] IReadOnlyList<string> Outgoing,
    [property: Numbered(NamesIn.Member)] IReadOnlyList<string> Learners,
    [property: Numbered(NamesIn.Member)] IReadOnlyList<string> Joining,
    [property: Numbered(NamesIn.Member)] IReadOnlyList<string> Strangers,
    [property: Numbered(NamesIn.Sentence)] IReadOnlyList<string>? Faults = null)
{
    /// <summary>The membership of a group that has a leader.</summary>
    /// <exception cref="LabException">It has none (<see cref="LabFailure.Unavailable"/>).</exception>
    public static MembersAnswer From(GroupStatus status, NetworkStatus network)
    {
        NodeStatus leader = status.Leader.IsNone
            ? throw new LabException(
                LabFailure.Unavailable, Diagnoses.NoLeader($"group '{status.Group}' has no leader to report its members"))
            : status.Node(status.Leader);
        Membership members = leader.Membership ?? Membership.None;
        return new MembersAnswer(
            leader.MembershipIndex,
            leader.MembershipIndex <= leader.CommitIndex,
            Names(members.Voters),
            Names(members.Outgoing),
            Names(members.Learners),
            Names(members.Joining),
            Names(status.Nodes.Select(node => node.Id).Where(node => !members.Contains(node))),
            FaultsInForce.Of(status, network));
    }

    private static List<string> Names(IEnumerable<NodeId> nodes) => [.. nodes.Select(node => node.ToString())];
}

/// <summary>A change of a group's membership. Nodes that it does not name stay what they are.</summary>
/// <param name="Voters">Nodes that are to vote; new ones catch up first.</param>
/// <param name="Learners">Nodes that are to get the log and not to vote.</param>
/// <param name="Removed">Nodes that are to leave.</param>
/// <param name="AtOnce">True to make new nodes voters without waiting until they have caught up.</param>
/// <param name="Joint">True to go through a joint membership even for one voter.</param>
/// <param name="ExpectedIndex">Index of the membership this was decided on; with another the change is refused.</param>
internal sealed record MembersRequest(
    [Node(MembersRequest.Nodes)] IReadOnlyList<string>? Voters = null,
    [Node(MembersRequest.Nodes)] IReadOnlyList<string>? Learners = null,
    [Node(MembersRequest.Nodes)] IReadOnlyList<string>? Removed = null,
    bool AtOnce = false,
    bool Joint = false,
    [Allowed(0, long.MaxValue)] long? ExpectedIndex = null)
{
    private const string Nodes = """an array of nodes, like ["n4"]""";
}

/// <summary>How the nodes of a group behave.</summary>
/// <param name="Options">Every option, in the order of its documentation.</param>
internal sealed record OptionsAnswer([property: JsonRequired] IReadOnlyList<OptionRow> Options)
{
    public static OptionsAnswer From(RaftOptions options) => new([.. GroupOptions.Describe(options).Select(OptionRow.From)]);
}

/// <summary>An option of a group.</summary>
/// <param name="Name">Its name, as in <c>silo.json</c>.</param>
/// <param name="Value">The value in force: <c>true</c>, <c>150ms</c>, <c>1024</c>.</param>
/// <param name="Usual">The default.</param>
/// <param name="Allowed">The range, given the other options.</param>
/// <param name="Change">Whether it may change while nodes run: <c>any</c>, <c>rising</c>, <c>none</c>.</param>
/// <param name="Reason">Why it may not, or not fall; null where it may.</param>
internal sealed record OptionRow(string Name, string Value, string Usual, string Allowed, string Change, string? Reason)
{
    public static OptionRow From(GroupOption option) =>
        new(option.Name, option.Value, option.Usual, option.Allowed, option.Change.ToString().ToLowerInvariant(), option.Reason);
}

/// <summary>The silos on which nodes live.</summary>
/// <param name="Silos">The silos, in order of their names.</param>
internal sealed record SilosAnswer([property: JsonRequired] IReadOnlyList<LabSilo> Silos);

/// <summary>The health of the server and its groups.</summary>
/// <param name="Status"><c>healthy</c>, or <c>degraded</c> where a group has no leader.</param>
/// <param name="World"><c>simulated</c> or <c>orleans</c>.</param>
/// <param name="Groups">The groups that were looked at.</param>
internal sealed record HealthAnswer(string Status, string World, IReadOnlyList<GroupRow> Groups);

/// <summary>Says that the server answers.</summary>
/// <param name="Status"><c>healthy</c>.</param>
internal sealed record LiveAnswer(string Status);
