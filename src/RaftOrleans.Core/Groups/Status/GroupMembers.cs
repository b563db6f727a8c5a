namespace RaftOrleans.Core;

/// <summary>The members of a group. A removed node keeps its last membership, so it cannot be asked itself.</summary>
internal static class GroupMembers
{
    /// <summary>The leader's membership; without a leader the latest that a node knows; all nodes if no node knows one.</summary>
    /// <param name="nodes">All nodes of the group.</param>
    public static Membership Of(IEnumerable<NodeStatus> nodes)
    {
        NodeStatus[] all = [.. nodes];
        NodeStatus[] telling = [.. all.Where(static node => node.Membership is { IsEmpty: false })];
        NodeStatus? best = telling.Where(static node => node is { Health: NodeHealth.Running, Role: Role.Leader }).MaxBy(static node => node.Term)
            ?? telling.Where(node => !telling.Any(other => Refutes(other, node))).MaxBy(static node => node.MembershipIndex);
        return best?.Membership ?? Membership.Of(all.Select(static node => node.Id));
    }

    /// <summary>Whether some nodes are a majority of the voters; of a joint membership, of both sets (paper, section 6).</summary>
    public static bool IsMajority(Membership members, IEnumerable<NodeId> nodes)
    {
        HashSet<NodeId> there = [.. nodes];
        SafetyRules rules = SafetyRules.Standard;
        return !members.IsEmpty && rules.DecidingSets(members).All(voters => voters.Count(there.Contains) >= rules.Quorum(voters.Length));
    }

    /// <summary>The voters that run.</summary>
    public static IEnumerable<NodeStatus> RunningVoters(GroupStatus status)
    {
        Membership members = Of(status.Nodes);
        return status.Nodes.Where(node => node.Health == NodeHealth.Running && members.IsVoter(node.Id));
    }

    /// <summary>How many members a group has, and how many of them run. Lists of groups count no other node.</summary>
    internal static (int Members, int Running) Count(GroupStatus status)
    {
        NodeId[] members = [.. Of(status.Nodes).All];
        return (members.Length, status.Nodes.Count(node => node.Health == NodeHealth.Running && members.Contains(node.Id)));
    }

    /// <summary>Why no node can be elected, such as <c>only 1 of 3 voters is running</c>; null where enough run.</summary>
    public static string? WhyNoMajority(GroupStatus status)
    {
        Membership members = Of(status.Nodes);
        NodeId[] running = [.. RunningVoters(status).Select(static node => node.Id)];
        return Elect(status, members, running)
            ? null
            : $"{QuorumLack.Running(running.Length, members)}, {QuorumLack.NotEnough(status.Variant)}";
    }

    /// <summary>Whether a running voter reaches a majority, so that it can be elected.</summary>
    public static bool CanElect(GroupStatus status, NetworkStatus network)
    {
        Membership members = Of(status.Nodes);
        HashSet<(int, int)> closed =
            [.. network.Links.Where(static link => link.IsCut || link.IsClogged).Select(static link => (link.From.Number, link.To.Number))];
        NodeId[] running = [.. RunningVoters(status).Select(static node => node.Id)];
        return running.Any(candidate => Elect(status, members, running.Where(voter =>
            !closed.Contains((candidate.Number, voter.Number)) && !closed.Contains((voter.Number, candidate.Number)))));
    }

    /// <summary>A process that has not loaded the group's variant cannot say that some nodes are too few.</summary>
    internal static bool Elect(GroupStatus status, Membership members, IEnumerable<NodeId> nodes)
    {
        HashSet<NodeId> there = [.. nodes];
        if (status.Variant is null || there.Count == 0)
        {
            return IsMajority(members, there);
        }

        return KnownVariants.Find(status.Variant) is not { } variant
            || SafetyRules.Standard.DecidingSets(members).All(voters => variant.QuorumsOf(voters).Elects(there.Contains));
    }

    /// <summary>Whether a node knows that something else than another one's membership is committed at the place of its entry.</summary>
    private static bool Refutes(NodeStatus node, NodeStatus other) =>
        node.CommitIndex >= other.MembershipIndex && node.MembershipIndex < other.MembershipIndex;
}

/// <summary>A group that may refuse <see cref="ILabGroup.WipeAsync"/> as a fault, and still lets an operator replace a node.</summary>
internal interface IRepairableGroup
{
    /// <summary>Removes the disk of a node, and has the group replace it. The caller has checked that the others have a majority without it.</summary>
    Task<NodeId> WipeToReplaceAsync(NodeId node, CancellationToken cancellation);
}

/// <summary>Brings back a node whose disk is lost or damaged, as a new member that gets everything from the others.</summary>
internal static class ReplacedNode
{
    /// <summary>Removes a node's disk and makes its next incarnation a member in its place. It can be repeated after a timeout.</summary>
    /// <param name="within">How long it may take to catch up, in the world's time.</param>
    /// <returns>The name it has from now on.</returns>
    /// <exception cref="LabException">
    /// <see cref="LabFailure.Conflict"/> if the node is no member, or the others have no majority without it: its disk, which may hold the
    /// only copy, then stays. <see cref="LabFailure.TimedOut"/> if it is still catching up.
    /// </exception>
    public static async Task<NodeId> ReplaceAsync(
        ILab lab, ILabGroup group, NodeId node, TimeSpan within, CancellationToken cancellation = default)
    {
        TimeSpan began = lab.Now;
        Check(await group.GetStatusAsync(cancellation), await group.GetNetworkAsync(cancellation), node);
        NodeId next = await (group is IRepairableGroup repairable ? repairable.WipeToReplaceAsync(node, cancellation) : group.WipeAsync(node, cancellation));
        await group.RestartAsync(next, cancellation);

        bool votes = !ChangeFor(GroupMembers.Of((await group.GetStatusAsync(cancellation)).Nodes), next).Voters.IsEmpty;
        try
        {
            await ChangeAsync(lab, group, next, TimeLeft, cancellation);
        }
        catch (LabException failure)
        {
            string left = $"the disk of {node} is erased, but {next} is not a member yet";
            Diagnostic inner = failure.Reason == LabFailure.TimedOut ? new("no leader has confirmed the change") : Diagnostic.Of(failure);
            string cause = Prose.Clause($"{inner with { Hint = null }}");
            string hint = $"{(inner.Hint is null ? "" : $"{inner.Hint}; ")}repeat the command";
            throw new LabException(failure.Reason, new Diagnostic(left, cause, hint) { Code = inner.Code }, failure);
        }

        bool isThere = await lab.WaitUntilAsync(
            async () => HasCaughtUp(await group.GetStatusAsync(cancellation), next, votes), TimeLeft(), cancellation);
        return isThere
            ? next
            : throw new LabException(
                LabFailure.TimedOut,
                $"{next} has replaced {node} and is still catching up;"
                + $" {(votes ? "it votes as soon as it has, and " : "")}nothing else has to be done");

        TimeSpan TimeLeft() => TimeSpan.FromTicks(Math.Max((within - (lab.Now - began)).Ticks, TimeSpan.TicksPerMillisecond));
    }

    /// <summary>The change by which a node takes the place of its earlier incarnations.</summary>
    internal static MembershipChange ChangeFor(Membership membership, NodeId next)
    {
        NodeId[] former = [.. membership.All.Where(member => member.Number == next.Number)];
        bool votes = former.Any(member => membership.IsVoter(member) || membership.Joining.Contains(member));
        return new MembershipChange { Removed = [.. former], Voters = votes ? [next] : [], Learners = votes ? [] : [next] };
    }

    /// <remarks>
    /// The control of a silo makes the same change by itself, unless it runs an earlier version. The earlier incarnation is then no longer
    /// found.
    /// </remarks>
    private static Task ChangeAsync(ILab lab, ILabGroup group, NodeId next, Func<TimeSpan> left, CancellationToken cancellation)
    {
        return MembershipRetry.RunAsync(lab, group, JoinAsync, [LabFailure.Conflict, LabFailure.NotFound], left(), cancellation);

        Task JoinAsync(Membership members) =>
            members.Contains(next) ? Task.CompletedTask : group.ChangeMembershipAsync(ChangeFor(members, next), left(), cancellation);
    }

    /// <exception cref="LabException">The node is no member, or the others cannot continue without it.</exception>
    private static void Check(GroupStatus status, NetworkStatus network, NodeId node)
    {
        if (status.HoldNotice is { } held)
        {
            throw Refusal(held);
        }

        NodeStatus? informed = status.Nodes
            .Where(other => other.Id.Number != node.Number && other.Health == NodeHealth.Running && other.Membership is { IsEmpty: false })
            .MaxBy(other => other.MembershipIndex);
        if (informed?.Membership is not { } membership)
        {
            throw Refusal("no other member runs");
        }

        if (!membership.All.Any(member => member.Number == node.Number))
        {
            throw Refusal($"it is not a member; add it with `raft members add {node}`");
        }

        NodeId fullest = status.Nodes.Where(static other => other.Health == NodeHealth.Running).MaxBy(static other => other.LastApplied)!.Id;
        int others = membership.Voters.Count(voter => IsOther(status, voter, node));
        if (others <= membership.Voters.Length / 2)
        {
            bool areSilent = status.Nodes.Any(other => other.Id.Number != node.Number && other.Health == NodeHealth.Unreachable);
            throw Refusal(
                $"the change needs {(membership.Voters.Length / 2) + 1} of {membership.Voters.Length} voters, "
                + $"and would have only {others}; {(areSilent ? "repeat the command if their silos are only busy, " : "")}"
                + $"restart the missing voters, or keep the files of {fullest} for `raft recover` if they are lost for good");
        }

        if (status.Variant is { } variant && !AreQuorums(KnownVariants.Find(variant)?.QuorumsOf(membership.Voters)))
        {
            throw Refusal(KnownVariants.WhyNot(variant) ?? $"the other running voters are no quorum of the variant '{variant}'");
        }

        if (!GroupMembers.CanElect(status with { Nodes = [.. status.Nodes.Where(other => other.Id.Number != node.Number)] }, network))
        {
            throw Refusal($"cut or clogged links leave the others without a {QuorumLack.Noun(status.Variant)}; run `raft heal` first");
        }

        bool AreQuorums(VariantQuorums? quorums) => quorums is not null
            && quorums.Elects(voter => IsOther(status, voter, node)) && quorums.Commits(voter => IsOther(status, voter, node));

        LabException Refusal(string why) => new(
            LabFailure.Conflict, $"{node} cannot be replaced, and its disk stays as it is, because {why}");
    }

    private static bool IsOther(GroupStatus status, NodeId voter, NodeId replaced) =>
        voter.Number != replaced.Number && status.Nodes.Any(other => other.Id == voter && other.Health == NodeHealth.Running);

    private static bool HasCaughtUp(GroupStatus status, NodeId node, bool votes)
    {
        if (status.Leader.IsNone || status.Nodes.FirstOrDefault(other => other.Id == node) is not { Health: NodeHealth.Running } replaced)
        {
            return false;
        }

        NodeStatus leader = status.Node(status.Leader);
        return votes
            ? leader.Membership!.IsVoter(node) && leader.MembershipIndex <= leader.CommitIndex
            : replaced.LastApplied > 0 && replaced.LastApplied >= leader.SnapshotIndex && replaced.LastIndex >= leader.CommitIndex;
    }
}
