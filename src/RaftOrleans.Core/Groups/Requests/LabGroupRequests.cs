namespace RaftOrleans.Lab;

/// <summary>Requests that only a leader can serve; a failure is a <see cref="LabException"/> with its reason.</summary>
public static class LabGroupRequests
{
    /// <summary>Changes who belongs to the group; see <see cref="MembershipRequest"/>.</summary>
    /// <param name="within">How long to wait, or null for the lab's default.</param>
    /// <returns>The index of the membership the change began with.</returns>
    public static async Task<long> ChangeMembershipAsync(
        this IRaftGroup group, MembershipChange change, TimeSpan? within = null, CancellationToken cancellation = default)
    {
        GroupStatus status = await group.GetStatusAsync(cancellation);
        foreach (NodeId node in change.Voters.Concat(change.Learners).Concat(change.Removed))
        {
            // One that has lost its disk is no node any more, but a member until it is removed.
            bool isMember = change.Removed.Contains(node) && status.Nodes.Any(known => known.Membership?.Contains(node) == true);
            if (!isMember && !status.Nodes.Any(known => known.Id == node))
            {
                string advice = change.Removed.Contains(node) ? "" : $"; {AdviceFor(node, status)}";
                string nodes = string.Join(", ", status.Nodes.Select(known => known.Id));
                throw new LabException(LabFailure.NotFound, $"group '{status.Group}' has no node {node}; it has {nodes}{advice}");
            }
        }

        return await AskAsync(group, new MembershipRequest(change), "the membership was not changed", within, cancellation);
    }

    /// <summary>Hands the leadership over. Completes when the target leads.</summary>
    public static Task TransferLeadershipAsync(
        this IRaftGroup group, NodeId target, TimeSpan? within = null, CancellationToken cancellation = default) =>
        AskAsync(group, new TransferRequest(target), $"the leadership was not handed over to {target}", within, cancellation);

    private static string AdviceFor(NodeId missing, GroupStatus status) =>
        status.Nodes.FirstOrDefault(known => known.Id.Number == missing.Number) is { } wiped
            ? $"name {wiped.Id}, which is that node since its wipe"
            : "start a node first, in the console with `raft members new`";

    private static async Task<long> AskAsync(
        IRaftGroup group, LeaderRequest request, string otherwise, TimeSpan? within, CancellationToken cancellation)
    {
        ProposalAnswer answer = await group.RequestAsync(request, via: null, within, cancellation);
        return answer.Outcome == ProposalOutcome.Applied ? answer.Index : throw LabGroupSessions.Failure(group, answer, otherwise);
    }
}
