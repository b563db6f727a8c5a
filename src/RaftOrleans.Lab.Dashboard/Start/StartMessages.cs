namespace RaftOrleans.Lab.Dashboard;

/// <summary>The messages that the sentences of the first screen speak of.</summary>
internal static class StartMessages
{
    /// <summary>The leading candidate's requests that are still open, and the votes that it has.</summary>
    public static IReadOnlyList<NamedMessage> OfElection(StartGroup group)
    {
        if (group.Candidates.FirstOrDefault(node => group.LargeSide?.Contains(node.Id) == true) is not { } candidate)
        {
            return [];
        }

        (string request, string answer) = candidate.Role == Role.Candidate
            ? (ClusterTexts.AsksForVote, ClusterTexts.LegendVoteReply)
            : (ClusterTexts.AsksForPreVote, ClusterTexts.GivesPreVote);
        return
        [
            .. Peers(group, candidate.Id).Select(node =>
                candidate.Votes.Contains(node) ? new NamedMessage(node, candidate.Id, answer) : new NamedMessage(candidate.Id, node, request)),
        ];
    }

    public static IReadOnlyList<NamedMessage> Heartbeats(StartGroup group, NodeStatus leader) =>
        [.. Peers(group, leader.Id).Select(node => new NamedMessage(leader.Id, node, ClusterTexts.LegendHeartbeat))];

    /// <summary>The leader's messages to the nodes that have not acknowledged all of its entries.</summary>
    public static IReadOnlyList<NamedMessage> Entries(StartGroup group, NodeStatus leader, string label) =>
    [
        .. Peers(group, leader.Id).Where(node => leader.Peers.Any(peer => peer.Id == node && peer.MatchIndex < leader.LastIndex))
            .Select(node => new NamedMessage(leader.Id, node, label)),
    ];

    private static IEnumerable<NodeId> Peers(StartGroup group, NodeId sender) =>
        group.Running.Select(static node => node.Id).Where(node => node != sender && group.LargeSide?.Contains(node) == true);
}
