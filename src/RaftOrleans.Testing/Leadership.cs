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

        LinkTable links = new([], network.Links);
        NodeStatus[] reached = [.. status.Nodes.Where(node => node != leader && node.Health == NodeHealth.Running && members.Contains(node.Id) && IsLinked(node))];
        return reached.All(node => node.Leader == leader.Id && node.Term == leader.Term)
            && Quorum.ToCommit(members, status.Variant).IsMetBy([leader.Id, .. reached.Select(static node => node.Id)])
            ? new Leadership(leader, reached)
            : null;

        // Heartbeats alone keep a follower, and so do entries alone.
        bool IsLinked(NodeStatus node) => !links[leader.Id, node.Id].Blocked.HasFlag(MessageTypes.AppendEntries)
            && !links[node.Id, leader.Id].Blocked.HasFlag(MessageTypes.AppendEntriesReply)
            && areSilosLinked?.Invoke(leader, node) != false;
    }
}
