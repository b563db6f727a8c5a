namespace RaftOrleans.Library;

/// <summary>The founding group at one moment, as its nodes describe it. The leader may be a deposed one.</summary>
internal sealed class FoundingView(GroupStatus status)
{
    /// <summary>Null if no node leads.</summary>
    public NodeStatus? Leader { get; } = status.Leader.IsMember ? status.Node(status.Leader) : null;

    public Membership Members { get; } = GroupMembers.Of(status.Nodes);

    /// <summary>Whether a leader has committed the members. The next leader may remove an entry that is not committed.</summary>
    public bool IsCommitted => Leader is { Membership.IsEmpty: false } leader && leader.MembershipIndex <= leader.CommitIndex;

    /// <summary>Whether the disks of a member's earlier incarnations may go.</summary>
    public bool IsSafeWith(NodeId member) => Succession.IsSafe(status, node => node.Number != member.Number || node == member);

    /// <returns>None if the group has no member with this number.</returns>
    public NodeId MemberOf(int number) => Members.All.LastOrDefault(member => member.Number == number);

    public bool IsRunning(NodeId member) => status.Nodes.Any(node => node.Id == member && node.Health == NodeHealth.Running);

    public bool HasMajorityWithout(int number) => GroupMembers.IsMajority(Members, OtherVoters(number).Select(static voter => voter.Id));

    /// <summary>The running voters with other numbers.</summary>
    public IEnumerable<NodeStatus> OtherVoters(int number) => GroupMembers.RunningVoters(status).Where(voter => voter.Id.Number != number);
}
