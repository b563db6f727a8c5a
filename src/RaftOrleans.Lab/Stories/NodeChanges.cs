namespace RaftOrleans.Lab;

/// <summary>Says in a few words what one step has changed in the nodes.</summary>
internal static class NodeChanges
{
    /// <returns>Null if no running node has changed.</returns>
    public static string? Between(GroupStatus before, GroupStatus after, Func<NodeId, string> name)
    {
        IEnumerable<string> nodes = before.Nodes.Zip(after.Nodes)
            .Where(static node => node.First.Health == NodeHealth.Running && node.Second.Health == NodeHealth.Running)
            .Select(node => (node.Second.Id, Changes: Of(node.First, node.Second, name).OfType<string>().ToArray()))
            .Where(static node => node.Changes.Length > 0)
            .Select(node => $"{name(node.Id)} {Prose.List(node.Changes)}");
        return string.Join("; ", nodes) is { Length: > 0 } words ? words : null;
    }

    private static string?[] Of(NodeStatus old, NodeStatus now, Func<NodeId, string> name) =>
    [
        now switch
        {
            { Role: Role.Leader } when (old.Role, old.Term) != (Role.Leader, now.Term) => $"becomes leader of term {now.Term}",
            { Role: Role.Candidate } when now.Term > old.Term => $"starts an election for term {now.Term}",
            { Role: Role.PreCandidate } when old.Role != Role.PreCandidate => "asks for pre-votes",
            { VotedFor.IsNone: false } when (now.VotedFor, now.Term) != (old.VotedFor, old.Term) =>
                $"votes for {name(now.VotedFor)} in term {now.Term}",
            { Role: Role.Follower } when old.Role == Role.Leader => $"steps down in term {now.Term}",
            _ => now.Term > old.Term ? $"enters term {now.Term}" : null,
        },
        now.LastIndex > old.LastIndex ? $"appends {Entries(old.LastIndex, now.LastIndex)}"
            : now.LastIndex < old.LastIndex ? $"removes {Entries(now.LastIndex, old.LastIndex)}"
            : null,
        now.CommitIndex > old.CommitIndex ? $"commits {Entries(old.CommitIndex, now.CommitIndex)}" : null,
    ];

    private static string Entries(long after, long last) => last == after + 1 ? $"entry {last}" : $"entries {after + 1} to {last}";
}
