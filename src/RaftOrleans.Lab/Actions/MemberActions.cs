namespace RaftOrleans.Lab;

/// <summary>Changes of the members that take several calls. Each checks first that the group can finish it.</summary>
internal static class MemberActions
{
    /// <summary>Starts a node and makes it a member. It votes as soon as it has caught up.</summary>
    /// <param name="started">Told the node as soon as it runs.</param>
    /// <exception cref="LabException">No leader can commit, so no node was started; or the leader was lost meanwhile.</exception>
    public static async Task AddMemberAsync(this ILabGroup group, ILab lab, Action<NodeId> started, CancellationToken cancellation)
    {
        TimeSpan within = await group.WithinAsync(cancellation);
        await RequireLeaderAsync(lab, group, "no node was added", within, cancellation);
        NodeId node = await group.AddNodeAsync(cancellation);
        started(node);
        try
        {
            await JoinAsync(lab, group, node, within, cancellation);
        }
        catch (LabException failure)
        {
            Diagnostic inner = Diagnostic.Of(failure);
            Diagnostic left = new($"{node} runs, but may not be a member", Prose.Clause($"{inner with { Hint = null }}"), inner.Hint);
            throw new LabException(failure.Reason, left, failure);
        }
    }

    /// <summary>Makes a running node a member. After a wipe, it takes the place of its earlier self, which can never vote.</summary>
    /// <exception cref="LabException">The node does not run, or no leader has confirmed the change.</exception>
    public static async Task MakeMemberAsync(this ILabGroup group, ILab lab, NodeId node, CancellationToken cancellation)
    {
        NodeActions.RequireRunning((await group.GetStatusAsync(cancellation)).Node(node), "become a member");
        TimeSpan within = await group.WithinAsync(cancellation);
        await RequireLeaderAsync(lab, group, $"{node} has not become a member", within, cancellation);
        await JoinAsync(lab, group, node, within, cancellation);
    }

    /// <summary>The members that were this server before it lost its disk.</summary>
    public static IEnumerable<NodeId> EarlierSelves(Membership members, NodeId node) =>
        members.All.Where(member => member.Number == node.Number && member != node);

    private static Task JoinAsync(ILab lab, ILabGroup group, NodeId node, TimeSpan within, CancellationToken cancellation) =>
        ReplacedNode.ChangeAsync(
            lab,
            group,
            node,
            members => EarlierSelves(members, node).Any() ? ReplacedNode.ChangeFor(members, node) : new() { Voters = [node] },
            () => within,
            cancellation);

    /// <summary>Waits for a leader that can commit, unless none can be elected.</summary>
    private static async Task RequireLeaderAsync(
        ILab lab, ILabGroup group, string otherwise, TimeSpan within, CancellationToken cancellation)
    {
        string? lack = null;
        await lab.WaitUntilAsync(IsDecidedAsync, within, cancellation);
        if (lack is not null)
        {
            throw new LabException(LabFailure.Unavailable, $"{otherwise}, because {lack}");
        }

        async Task<bool> IsDecidedAsync()
        {
            GroupStatus status = await group.GetStatusAsync(cancellation);
            NetworkStatus network = await group.GetNetworkAsync(cancellation);
            lack = WhyNoCommit(status, network);
            return lack is null || !GroupMembers.CanElect(status, network);
        }
    }

    private static string? WhyNoCommit(GroupStatus status, NetworkStatus network)
    {
        if (QuorumLack.Of(status, network.Replicates) is { } lack)
        {
            return lack;
        }

        IEnumerable<NodeId> reached = GroupMembers.RunningVoters(status).Select(static node => node.Id)
            .Where(node => !status.Leader.IsNone && (node == status.Leader || network.Replicates(status.Leader, node)));
        return GroupMembers.Elect(status, GroupMembers.Of(status.Nodes), reached)
            ? null
            : $"no leader reaches a {QuorumLack.Noun(status.Variant)}";
    }
}
