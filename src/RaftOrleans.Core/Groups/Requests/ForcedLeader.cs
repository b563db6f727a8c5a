namespace RaftOrleans.Core;

/// <summary>Makes a certain node lead, as a person wants it.</summary>
internal static class ForcedLeader
{
    // A forced election can be lost: to a split vote, or because the node's log is behind and must first catch up under another leader.
    private const int MaxCampaigns = 3;

    /// <summary>Makes a node the leader: by a transfer, or by a forced election if there is no leader or it cannot hand over.</summary>
    /// <param name="within">How long all of it may take, in the world's time.</param>
    /// <exception cref="LabException">It does not lead, and why (<see cref="LabFailure.Conflict"/>).</exception>
    public static async Task LeadAsync(ILab lab, ILabGroup group, NodeId node, TimeSpan within, CancellationToken cancellation = default)
    {
        GroupStatus status = await group.GetStatusAsync(cancellation);
        Membership members = GroupMembers.Of(status.Nodes);
        NodeId id = status.Node(node).Id;

        // A voter can lead until its removal is committed (dissertation, section 4.2.2).
        bool isPending = status.Nodes.Max(static one => one.MembershipIndex) > status.Nodes.Max(static one => one.CommitIndex);
        bool isLeaving = isPending && status.Node(node).EarlierMembership?.IsVoter(id) == true;
        if (!members.IsVoter(id) && !members.Joining.Contains(id) && !isLeaving)
        {
            string what = members.Contains(id) ? "a learner" : "not a member";
            throw new LabException(LabFailure.Conflict, $"{node} cannot lead, because it is {what}, and only voters can");
        }

        // In a held group, an attempt that takes long has not failed.
        int attempts = status.IsHeld ? 1 : MaxCampaigns + 1;
        TimeSpan each = within / attempts;
        if (!status.Leader.IsNone && status.Leader != node && status.Node(node).Health == NodeHealth.Running)
        {
            attempts--;
            await group.RequestAsync(new TransferRequest(node), status.Leader, each, cancellation);
            status = await group.GetStatusAsync(cancellation);
        }

        for (int i = 0; i < Math.Min(attempts, MaxCampaigns) && status.Leader != node; i++)
        {
            long before = status.Node(node).Term;
            await group.CampaignAsync(node, forced: true, cancellation);
            await lab.WaitUntilAsync(
                async () =>
                {
                    status = await group.GetStatusAsync(cancellation);
                    return !status.Leader.IsNone && status.Node(status.Leader).Term > before;
                },
                each,
                cancellation);
        }

        if (status.Leader != node)
        {
            throw new LabException(LabFailure.Conflict, WhyNot(status, await group.GetNetworkAsync(cancellation), node));
        }
    }

    private static string WhyNot(GroupStatus status, NetworkStatus network, NodeId node)
    {
        NodeStatus candidate = status.Node(node);
        string within = $"{node} is still not the leader after {MaxCampaigns} elections";
        if (candidate.Health != NodeHealth.Running)
        {
            return $"{within}, because it is {candidate.Health.ToString().ToLowerInvariant()}";
        }

        if (status.HoldNotice is { } held)
        {
            return $"{node} is not the leader yet, because {held}";
        }

        string enough = QuorumLack.Noun(status.Variant);
        NodeId[] cutOff = [.. status.Nodes.Select(static other => other.Id).Where(other => IsCut(node, other) || IsCut(other, node))];
        if (cutOff.Length > 0 && !GroupMembers.Elect(status, GroupMembers.Of(status.Nodes), status.Nodes.Select(static other => other.Id).Except(cutOff)))
        {
            return $"{within}, because it is cut off from {Prose.List(cutOff.Select(static other => $"{other}"))}, and got no {enough}";
        }

        if (!status.Leader.IsNone)
        {
            NodeStatus leader = status.Node(status.Leader);
            return candidate.LastIndex < leader.LastIndex
                ? $"{within}, because its log ends at {candidate.LastIndex}, behind {leader.Id}, "
                    + $"which leads and has {Plural.Of(leader.LastIndex, "entry")}"
                : $"{within}, because {leader.Id} leads";
        }

        return $"{within}, because {GroupMembers.WhyNoMajority(status) ?? $"it got no {enough}; links may be cut"}";

        bool IsCut(NodeId from, NodeId to) => network.Links.Any(link => link.IsCut && (link.From.Number, link.To.Number) == (from.Number, to.Number));
    }
}
