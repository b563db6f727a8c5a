namespace RaftOrleans.Testing;

/// <summary>A leader that can commit. A leader that was cut off a moment ago still has its role and its followers, so the network counts too.</summary>
internal sealed record Leadership(NodeStatus Leader, IReadOnlyList<NodeStatus> Followers)
{
    /// <param name="areSilosLinked">Null if all silos reach each other.</param>
    public static Leadership? Of(GroupStatus status, NetworkStatus network, Func<NodeStatus, NodeStatus, bool>? areSilosLinked = null)
    {
        if (status.Leader.IsNone || status.Node(status.Leader) is not { Membership: { } members } leader)
        {
            return null;
        }

        NodeStatus[] reached = [.. status.Nodes.Where(node => node != leader && node.Health == NodeHealth.Running && members.Contains(node.Id) && IsLinked(node))];
        return reached.All(node => node.Leader == leader.Id && node.Term == leader.Term)
            && GroupMembers.IsMajority(members, [leader.Id, .. reached.Select(static node => node.Id)])
            ? new Leadership(leader, reached)
            : null;

        bool IsLinked(NodeStatus node) =>
            !IsBlocked(leader, node) && !IsBlocked(node, leader) && areSilosLinked?.Invoke(leader, node) != false;

        bool IsBlocked(NodeStatus from, NodeStatus to) => network.Links.Any(
            link => link.From.Number == from.Id.Number && link.To.Number == to.Id.Number && (link.IsCut || link.IsClogged || link.Faults.Drop >= 1));
    }
}
