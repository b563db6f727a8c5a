namespace RaftOrleans.Lab;

/// <summary>What an action on the members has done.</summary>
/// <param name="Done">In words.</param>
/// <param name="Nodes">The nodes that it concerns.</param>
/// <param name="Warning">Why it falls short of its name, or null.</param>
internal sealed record MemberResult(string Done, IReadOnlyList<NodeId> Nodes, string? Warning)
{
    public string Message => Done.But(Warning);
}

/// <summary>The actions on the members of a group, for REST and the dashboard.</summary>
internal static class MemberActions
{
    /// <summary>A node with a large state needs longer to catch up, and the result then says that it is still joining.</summary>
    public static readonly TimeSpan PromotionWait = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ToCatchUp = TimeSpan.FromSeconds(10);

    /// <summary>For the steps after a first change. With no token at all, a live simulated world would not wait for stopped time.</summary>
    private static readonly CancellationToken NeverCancelled = new CancellationTokenSource().Token;

    /// <summary>Starts a node that is not a member yet.</summary>
    public static async Task<MemberResult> StartNodeAsync(this ILabGroup group, CancellationToken cancellation)
    {
        NetworkStatus network = await group.GetNetworkAsync(cancellation);
        NodeId node = await group.AddNodeAsync(cancellation);
        return new MemberResult($"{node} runs and is not a member yet", [node], Effects.OfNewNode(node, network));
    }

    /// <summary>Makes exactly this change. It warns if a wiped node joins while an earlier self, which can never answer, stays.</summary>
    /// <param name="within">The timeout of the change; null for that of the lab.</param>
    /// <param name="promotionWait">How long to wait for new voters, so that the next command meets the same voters in both worlds.</param>
    /// <exception cref="LabException">No leader has confirmed the change.</exception>
    public static async Task<MemberResult> ChangeMembersAsync(
        this ILabGroup group, ILab lab, MembershipChange change, TimeSpan? within, TimeSpan promotionWait, CancellationToken cancellation)
    {
        GroupStatus status = await group.GetStatusAsync(cancellation);
        Membership members = GroupMembers.Of(status.Nodes);
        NodeId[] named = [.. change.Voters, .. change.Learners, .. change.Removed];
        NodeId[] lost = [.. change.Voters.Concat(change.Learners).SelectMany(node => EarlierSelves(members, node)).Except(named)];
        string? warning = Effects.OfMembers(change, status, await group.GetNetworkAsync(cancellation));
        long index = await group.ChangeMembershipAsync(change, within, cancellation);
        warning ??= await AwaitPromotionAsync(lab, group, new Promotion(change, status), promotionWait, cancellation);
        string? stays = lost is [] ? null : $"the members still include the wiped {Names(lost)}, which you should remove";
        return new MemberResult($"the membership changes with entry {index}", named, Both(warning, stays));
    }

    /// <summary>Makes a node a member, after any change in progress. A wiped node takes the place and the role of its earlier self.</summary>
    /// <exception cref="LabException">No leader can commit, or none has confirmed the change.</exception>
    public static async Task<MemberResult> MakeMemberAsync(this ILabGroup group, ILab lab, NodeId node, CancellationToken cancellation)
    {
        await RequireLeaderAsync(lab, group, "the members stay as they are", cancellation);
        MemberResult? result = null;
        await MembershipRetry.RunAsync(lab, group, JoinAsync, [LabFailure.Conflict], LabGroupSessions.DefaultWithin, cancellation);
        return result!;

        async Task JoinAsync(Membership members)
        {
            NodeId[] lost = [.. EarlierSelves(members, node)];
            MembershipChange change =
                lost is [] ? new() { Voters = [node] } : ReplacedNode.ChangeFor(members, node) with { Removed = [.. lost] };
            MemberResult joined = await group.ChangeMembersAsync(lab, change, within: null, PromotionWait, cancellation);
            result = lost is [] ? joined : joined with { Done = $"{joined.Done}, which also removes the wiped {Names(lost)}" };
        }
    }

    /// <summary>Starts a node and makes it a member. It votes as soon as it has caught up.</summary>
    /// <param name="started">Told the node as soon as it runs.</param>
    /// <param name="cancellation">Counts only until the node is started, so that the action never stops half done.</param>
    /// <exception cref="LabException">No leader can commit, so no node was started; or the leader was lost meanwhile.</exception>
    public static async Task<MemberResult> AddMemberAsync(
        this ILabGroup group, ILab lab, Action<NodeId> started, CancellationToken cancellation)
    {
        GroupStatus before = await RequireLeaderAsync(lab, group, "no node was added", cancellation);
        cancellation.ThrowIfCancellationRequested();
        MemberResult start = await group.StartNodeAsync(NeverCancelled);
        NodeId node = start.Nodes[0];
        started(node);
        try
        {
            MemberResult joined = await group.MakeMemberAsync(lab, node, NeverCancelled);
            return joined with { Warning = Both(joined.Warning, start.Warning) };
        }
        catch (LabException failure)
        {
            // After a timeout, the change may still be committed.
            bool isStopped = failure.Reason != LabFailure.TimedOut && await StopStrangerAsync(group, before, node);
            string left = isStopped ? $"{node} has not become a member, and is stopped again" : $"{node} runs, but may not be a member";
            Diagnostic inner = Diagnostic.Of(failure);
            string cause = Prose.Clause($"{inner with { Hint = null }}");
            throw new LabException(failure.Reason, new Diagnostic(left, cause, inner.Hint), failure);
        }
    }

    /// <summary>Gives a node an empty disk, and makes it a member under its new name.</summary>
    /// <param name="cancellation">Counts only until the disk is erased, so that the action never stops half done.</param>
    /// <inheritdoc cref="ReplacedNode.ReplaceAsync" path="/exception"/>
    public static Task<NodeId> ReplaceMemberAsync(this ILabGroup group, ILab lab, NodeId node, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        return ReplacedNode.ReplaceAsync(lab, group, node, ToCatchUp, NeverCancelled);
    }

    /// <summary>The members that were this server before it lost its disk.</summary>
    public static IEnumerable<NodeId> EarlierSelves(Membership members, NodeId node) =>
        members.All.Where(member => member.Number == node.Number && member.Incarnation < node.Incarnation);

    private static string Names(NodeId[] nodes) => Prose.List(nodes.Select(static node => $"{node}"));

    private static string? Both(string? one, string? other) => one is null || other is null ? one ?? other : $"{one}; {other}";

    /// <returns>False if a node knows it as a member, or the group is no longer the one in which it was started.</returns>
    private static async Task<bool> StopStrangerAsync(ILabGroup group, GroupStatus before, NodeId node)
    {
        GroupStatus now = await group.GetStatusAsync(NeverCancelled);
        if ((now.Life, now.Rewinds) != (before.Life, before.Rewinds) || now.Nodes.Any(other => other.Membership?.Contains(node) == true))
        {
            return false;
        }

        await group.CrashAsync(node, NeverCancelled);
        return true;
    }

    /// <returns>Which nodes do not vote yet, or null.</returns>
    private static async Task<string?> AwaitPromotionAsync(
        ILab lab, ILabGroup group, Promotion promotion, TimeSpan within, CancellationToken cancellation)
    {
        if (promotion.IsEmpty)
        {
            return null;
        }

        string? pending = "a new voter votes only after it has caught up";
        try
        {
            await lab.WaitUntilAsync(HasEndedAsync, within, cancellation);
        }
        catch (Exception failure) when (failure is LabException or OperationCanceledException)
        {
            // The change is committed, so the action must not fail. The warning says what is not known.
        }

        return pending;

        async Task<bool> HasEndedAsync()
        {
            GroupStatus status = await group.GetStatusAsync(cancellation);
            pending = promotion.Pending(status);
            return pending is null || status.IsHeld;
        }
    }

    /// <summary>Waits for a leader that can commit, unless none can be elected.</summary>
    private static async Task<GroupStatus> RequireLeaderAsync(ILab lab, ILabGroup group, string otherwise, CancellationToken cancellation)
    {
        GroupStatus status = null!;
        string? lack = null;
        await lab.WaitUntilAsync(IsDecidedAsync, LabGroupSessions.DefaultWithin, cancellation);
        return lack is null ? status : throw new LabException(LabFailure.Unavailable, $"{otherwise}, because {lack}");

        async Task<bool> IsDecidedAsync()
        {
            status = await group.GetStatusAsync(cancellation);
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
