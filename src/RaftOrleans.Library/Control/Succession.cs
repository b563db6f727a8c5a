namespace RaftOrleans.Library;

/// <summary>The evidence without which no disk of a former member is deleted.</summary>
internal static class Succession
{
    /// <summary>Whether a majority of the members run now, and have stored all that their leader has committed.</summary>
    /// <param name="isSuccessor">False for a node whose disk is to go. The members may still include it.</param>
    public static bool IsSafe(GroupStatus status, Predicate<NodeId> isSuccessor)
    {
        if (status.Leader.IsNone || status.Node(status.Leader) is not { HasSettledMembership: true, CommitIndex: > 0 } leader)
        {
            return false;
        }

        // The terms show that the leader has not been deposed.
        IEnumerable<NodeId> holders = leader.Peers
            .Where(peer => peer.MatchIndex >= leader.CommitIndex && !peer.HasForgotten)
            .Select(static peer => peer.Id)
            .Concat(leader.DurableIndex >= leader.CommitIndex ? [leader.Id] : [])
            .Where(holder => isSuccessor(holder) && status.Nodes.Any(node => node.Id == holder && node.Health == NodeHealth.Running && node.Term == leader.Term));
        return GroupMembers.IsMajority(leader.Membership!, holders);
    }
}
