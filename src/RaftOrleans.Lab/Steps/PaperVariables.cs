namespace RaftOrleans.Lab;

/// <summary>The state of a node under the names of the paper's figure 2.</summary>
internal static class PaperVariables
{
    public const string State = "state";
    public const string CurrentTerm = "currentTerm";
    public const string VotedFor = "votedFor";
    public const string Log = "log[]";
    public const string CommitIndex = "commitIndex";
    public const string LastApplied = "lastApplied";
    public const string NextIndex = "nextIndex[]";
    public const string MatchIndex = "matchIndex[]";

    /// <summary>The value of a variable that the node does not have, because it has crashed or does not lead.</summary>
    public const string Absent = "-";

    /// <param name="peer">The follower, for <see cref="NextIndex"/> and <see cref="MatchIndex"/>.</param>
    public static string ValueOf(NodeStatus node, string variable, NodeId peer = default) => variable switch
    {
        State when node.Health != NodeHealth.Running => node.Health.ToString().ToLowerInvariant(),
        State => node.Role == Role.PreCandidate ? "pre-candidate" : node.Role.ToString().ToLowerInvariant(),
        CurrentTerm => $"{node.Term}",
        VotedFor => node.VotedFor.IsNone ? "null" : $"{node.VotedFor}",
        _ when node.Health == NodeHealth.Crashed => Absent,
        CommitIndex => $"{node.CommitIndex}",
        LastApplied => $"{node.LastApplied}",
        _ => node.Peers.FirstOrDefault(known => known.Id == peer) is { } progress
            ? $"{(variable == NextIndex ? progress.NextIndex : progress.MatchIndex)}"
            : Absent,
    };

    public static IEnumerable<VariableChange> ChangesOf(WatchedNode node)
    {
        (NodeStatus before, NodeStatus after) = (node.Before.Status, node.After.Status);
        VariableChange[] all =
        [
            Change(State),
            Change(CurrentTerm),
            Change(VotedFor),
            new(node.Group, after.Id, Log, NodeId.None, EndOf(node.Before), EndOf(node.After))
            {
                FirstWritten = TracedNode.Of(node.Before).FirstDifference(TracedNode.Of(node.After)),
            },
            Change(CommitIndex),
            Change(LastApplied),
            .. after.Peers.Select(peer => Change(NextIndex, peer.Id)),
            .. after.Peers.Select(peer => Change(MatchIndex, peer.Id)),
        ];
        return all.Where(static change => change.Before != change.After);

        VariableChange Change(string variable, NodeId peer = default) =>
            new(node.Group, after.Id, variable, peer, ValueOf(before, variable, peer), ValueOf(after, variable, peer));
    }

    private static string EndOf(NodeMoment node) => node.Status.LastIndex == 0 ? "empty" : $"up to {node.Status.LastIndex} (term {node.LastTerm})";
}

/// <param name="Variable">One of <see cref="PaperVariables"/>.</param>
/// <param name="Peer">The follower whose element of a leader's array has changed, or none.</param>
internal sealed record VariableChange(string Group, NodeId Node, string Variable, NodeId Peer, string Before, string After)
{
    /// <summary>Of a log: the index from which on its entries are new.</summary>
    public long? FirstWritten { get; init; }

    /// <summary>The variable with its subscript, as <c>matchIndex[n2]</c>.</summary>
    public string Name => Peer.IsNone ? Variable : Variable.Insert(Variable.Length - 1, $"{Peer}");

    /// <summary>Changes in one line. Elements of an array that change alike are named together: <c>nextIndex[n2, n3] 4 -> 5</c>.</summary>
    public static string Describe(IEnumerable<(string Name, string Before, string After)> changes) => string.Join(", ", changes
        .GroupBy(static change => (Array: change.Name.Split('[')[0], change.Before, change.After), static change => change.Name)
        .Select(static alike => (Name: string.Concat(alike).Replace($"]{alike.Key.Array}[", ", ", StringComparison.Ordinal), alike.Key.Before, alike.Key.After))
        .Select(static change => change.Before == PaperVariables.Absent ? $"{change.Name} = {change.After}"
            : change.After == PaperVariables.Absent ? $"{change.Name} is lost"
            : $"{change.Name} {change.Before} -> {change.After}")
        .DefaultIfEmpty("no variable changes"));
}
