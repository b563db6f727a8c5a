namespace RaftOrleans.Core;

/// <summary>
/// No leader tells a node that it was removed, so it may depose leaders for ever (dissertation, section 4.2.3). This says which of these
/// nodes an operator must stop before a group owes progress. The search and its scenario files share it.
/// </summary>
internal static class RemovedNodes
{
    /// <summary>Whether a node that hears no leader can do no harm. Removed nodes then keep running.</summary>
    public static bool AreHarmlessWith(RaftOptions options) =>
        options is { PreVote: true, CheckQuorum: true, LeaderStickiness: true, SleepAfter.Ticks: 0 };

    /// <summary>The running nodes that are neither in the committed membership, nor in a later one that may still be committed.</summary>
    public static IReadOnlyList<NodeId> In(IEnumerable<NodeStatus> nodes)
    {
        NodeStatus[] running = [.. nodes.Where(static node => node is { Health: NodeHealth.Running, Membership: not null })];
        NodeStatus? best = running.MaxBy(static node => node.CommitIndex);

        // A node that was added later does not know the founders.
        if ((best?.EarlierMembership ?? best?.Membership) is not { IsEmpty: false } committed)
        {
            return [];
        }

        Membership[] possible = [committed, .. running.Where(MayKnowMore).Select(static node => node.Membership!)];
        return [.. running.Select(static node => node.Id).Where(node => !Array.Exists(possible, members => members.Contains(node)))];

        // A log that ends before the term of a committed entry wins no election (paper, section 5.4.1).
        bool MayKnowMore(NodeStatus node) => node.MembershipIndex > best!.CommitIndex && node.LastTerm >= best.CommitTerm;
    }
}
