namespace RaftOrleans.Lab;

/// <summary>Follows the nodes that a change makes voters. The leader answers the change before they have caught up and vote.</summary>
/// <param name="before">The group before the change.</param>
internal sealed class Promotion(MembershipChange change, GroupStatus before)
{
    private readonly NodeId[] _joining = change.AtOnce ? [] : [.. change.Voters.Except(GroupMembers.Of(before.Nodes).Voters)];

    public bool IsEmpty => _joining.Length == 0;

    /// <summary>Whether they all vote in a committed membership, so that the group can lose its leader.</summary>
    public bool IsDone(GroupStatus status) => Pending(status) is null;

    /// <summary>Says which of them are not voters yet; null if none.</summary>
    public string? Pending(GroupStatus status)
    {
        Membership members = GroupMembers.Of(status.Nodes);
        NodeId[] staying = Array.FindAll(_joining, members.Contains);
        NodeId[] behind = Array.FindAll(staying, node => !members.IsVoter(node));
        if (behind.Length > 0)
        {
            return $"{Named(behind)} {(behind.Length == 1 ? "is still joining, and does" : "are still joining, and do")} not vote yet";
        }

        bool isCommitted = status.Nodes.Any(node => node.HasSettledMembership && Array.TrueForAll(staying, node.Membership!.IsVoter));
        return staying.Length == 0 || isCommitted ? null : $"{Named(staying)} {(staying.Length == 1 ? "is" : "are")} still joining";
    }

    private static string Named(NodeId[] nodes) => Prose.List(nodes.Select(static node => $"{node}"));
}
