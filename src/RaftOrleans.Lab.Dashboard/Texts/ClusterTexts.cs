namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the page of the cluster: the ring of nodes.</summary>
internal static class ClusterTexts
{
    public const string Title = "Cluster";
    public const string DropApart = "Drop it here to cut it off from the others";
    public const string DropNear = "Drop it here to keep it with its neighbour";
    public const string Ring = "The nodes of the group and the links between them";
    public const string Leader = "leader";
    public const string CrashLeader = "Crash the leader";
    public const string Write = "Write an entry to the log";
    public const string WriteShort = "Write";
    public const string AddNode = "Start one more node; it votes as soon as it has caught up with the others";
    public const string AddNodeShort = "Add a node";
    public const string BringBack = "Restore all links and restart crashed nodes";
    public const string BringBackShort = "Restore all";
    public const string NobodyLeads = "there is no leader right now";
    public const string NobodyWaits = "no node is waiting to start an election";
    public const string NoKeyValue = "this group replicates something other than keys and values";
    public const string Keys = "Keys";
    public const string KeyWrite = "Send a write, which the leader appends to its log";
    public const string KeyReplication = "Append three entries and pause time, so that you can watch them replicate slowly";
    internal const string KeyThreeWrites = "Append three entries";
    public const string KeyCrash = "Crash the selected node, or the leader";
    public const string KeyRestart = "Restart the selected node, or the leader";
    public const string KeyTimeOut = "Make the selected node, or the next follower, time out and start an election";
    public const string KeyTimeOutAll = "Align the timers so that all followers start an election at once and split the vote";
    public const string KeyNothing = "Clear the selection";
    internal const string KeyScreen = "Fill the screen with this page";
    internal const string Screen = "Full screen";
    internal const string Actions = "Actions";
    public const string Legend = "Signs";
    public const string LegendHeartbeat = "heartbeat";
    public const string LegendAppend = "entries";
    public const string LegendReply = "answer";
    public const string LegendVote = "asks for a vote";
    public const string LegendVoteReply = "vote";
    public const string LegendRefusal = "refusal";
    public const string LegendTimer = "time left until it starts an election";

    public const string AsksForVote = "vote for me";
    public const string AsksForPreVote = "would you vote?";
    public const string GivesPreVote = "I would";
    public const string Snapshot = "snapshot";

    public static string StateOf(NodeStatus node, Membership members) => node switch
    {
        { Health: not NodeHealth.Running } => HealthOf(node),
        { Role: Role.Leader } => Leader,
        _ when !members.Contains(node.Id) => "not a member",
        _ when !members.IsVoter(node.Id) => "learner",
        { Role: Role.Candidate } => "candidate",
        { Role: Role.PreCandidate } => "pre-candidate",
        _ => "follower",
    };

    public static string HealthOf(NodeStatus node) => Words.Of(node.Health);

    /// <summary>For screen readers.</summary>
    public static string Describe(NodeStatus node, Membership members) =>
        $"{node.Id}, {StateOf(node, members)}, term {node.Term}, log {node.LastIndex}, committed {node.CommitIndex}";

    public static string Votes(int votes, int voters) => $"{votes} of {voters}";

    public static string Term(long term) => $"term {term}";

    /// <summary>In a split network it describes both sides, because a leader on the smaller one decides nothing.</summary>
    public static string Hint(GroupSample sample, bool isSlow) => Hint(sample, isSlow, isInviting: true);

    /// <param name="isInviting">Whether the hint may propose to crash the leader.</param>
    internal static string Hint(GroupSample sample, bool isSlow, bool isInviting)
    {
        StartGroup group = new(sample);
        if (!group.IsSplit)
        {
            return Hint(sample.Status, isSlow, isInviting);
        }

        string enough = QuorumLack.Noun(sample.Status.Variant);
        string few = group.LeaderOfFew is { } old ? $" {old.Id} still leads term {old.Term}, without a {enough}." : "";
        string most = group.LargeSide is not { } side ? $"No side has a {enough}."
            : group.LeaderOfMost is { } leader ? $"{leader.Id} leads the {enough} in term {leader.Term}."
            : group.Candidates.FirstOrDefault(node => side.Contains(node.Id)) is { } candidate ? $"{candidate.Id} asks the {enough} for votes."
            : $"The {enough} has no leader yet.";
        return $"The network is split. {most}{few}";
    }

    internal static string Hint(GroupStatus status, bool isSlow, bool isInviting)
    {
        if (!status.Leader.IsNone)
        {
            // Without another majority the hint must not propose a crash.
            IEnumerable<NodeId> others = GroupMembers.RunningVoters(status).Select(static node => node.Id).Where(node => node != status.Leader);
            string leads = $"{status.Leader} leads in term {status.Node(status.Leader).Term}.";
            if (status.Variant is not null && QuorumLack.ForCalls(status) is { } lack)
            {
                return $"{leads} {Words.Sentence(lack)}.";
            }

            return isSlow ? $"{status.Leader} leads."
                : !isInviting ? leads
                : Quorum.ToElect(GroupMembers.Of(status.Nodes), status.Variant).IsMetBy(others) ? $"{leads} Crash it and watch."
                : $"{leads} Without it there is no {QuorumLack.Noun(status.Variant)} to elect another.";
        }

        NodeId[] candidates = [.. GroupMembers.RunningVoters(status).Where(static node => node.Role == Role.Candidate).Select(static node => node.Id).Order()];
        string result = status.Variant is null ? ", so no leader can be elected" : "";
        return GroupMembers.WhyNoMajority(status) is { } why ? $"{Words.Sentence(why)}{result}."
            : candidates.Length > 0 ? $"{Words.List(candidates)} {(candidates.Length == 1 ? "asks" : "ask")} for votes."
            : isSlow ? "There is no leader, and time is slowed down. Whose timer runs out first?"
            : "There is no leader. Whose timer runs out first?";
    }

    public static string Link(NodeId a, NodeId b, LinkStatus? there, LinkStatus? back) => there is null && back is null
        ? $"Link {a} - {b}: healthy"
        : $"Link {a} - {b}: to {b} {State(there)}, to {a} {State(back)}";

    public static string State(LinkStatus? link) => link switch
    {
        null => "healthy",
        { IsCut: true } => "cut",
        { IsClogged: true, CutFor: MessageTypes.None } => "clogged",
        _ => string.Join("; ", link.Describe()),
    };
}
