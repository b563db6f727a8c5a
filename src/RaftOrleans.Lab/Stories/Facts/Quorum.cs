namespace RaftOrleans.Lab;

/// <summary>Which nodes are enough for a decision. Every sentence about a quorum asks here.</summary>
internal sealed class Quorum
{
    private readonly Membership _members;

    private Quorum(Membership members) => _members = members;

    /// <summary>What is needed, such as <c>2 of 3 voters</c>; of a joint membership, from both sets.</summary>
    public string Needed => SafetyRules.Standard.DecidingSets(_members) switch
    {
        [var only] => $"{Size(only.Length)} of {Plural.Of(only.Length, "voter")}",
        var sets =>
            string.Join(" together with ", sets.Select(set => $"{Size(set.Length)} of {Prose.List(set.Select(node => $"{node}"))}")),
    };

    public static Quorum ToElect(Membership members) => new(members);

    public static Quorum ToCommit(Membership members) => new(members);

    /// <summary>Whether some nodes can both elect a leader and commit.</summary>
    public static bool CanServe(Membership members, IReadOnlyCollection<NodeId> nodes) =>
        ToElect(members).IsMetBy(nodes) && ToCommit(members).IsMetBy(nodes);

    public bool IsMetBy(IEnumerable<NodeId> nodes) => GroupMembers.IsMajority(_members, nodes);

    private static int Size(int voters) => SafetyRules.Standard.Quorum(voters);
}
