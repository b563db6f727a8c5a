namespace RaftOrleans.Simulation;

/// <summary>Changes who belongs to the group, takes disks away, and brings their nodes back as other members.</summary>
/// <remarks>
/// It removes a disk only from a settled membership of three voters or more with no disk missing, and replaces a missing member before
/// anything else.
/// </remarks>
internal sealed class MembershipChurn(World world, SimulatedGroup group, SearchPlan plan)
{
    public const int MaxNodes = 9;

    private bool _isOver;
    private bool _isReplacing;

    /// <summary>Changes nothing of its own accord any more; members without a disk are still replaced.</summary>
    public void End() => _isOver = true;

    public void Change(DeterministicRandom random)
    {
        if (_isOver || group.Leader is not { Core: { } core } leader)
        {
            return;
        }

        Membership membership = core.Membership;
        if (MissingOf(membership) is { IsNone: false } missing)
        {
            Replace(leader, missing);
            return;
        }

        if (plan.Moves.HasFlag(SearchMoves.AnyMembers) && random.Chance(0.7))
        {
            ChangeFreely(leader, random);
            return;
        }

        NodeId node = AnyNode(random);
        MembershipChange? change = random.NextInt32(5) switch
        {
            0 when membership.Voters.Length > SmallestGroup => new() { Removed = [node] },
            1 when membership.Voters.Length > SmallestGroup || !membership.IsVoter(node) => new() { Learners = [node] },
            2 => new() { Voters = [Recruit(random)], AtOnce = random.Chance(0.2) },
            3 => new() { Voters = [node], AtOnce = random.Chance(0.3) },
            4 when membership.Voters.Length > SmallestGroup =>
                new() { Removed = [node], Voters = [Recruit(random)], AtOnce = true, Joint = random.Chance(0.5) },
            _ => null,
        };
        if (change is not null)
        {
            group.ChangeMembership(leader.Id, change, _ => { });
        }
    }

    /// <summary>Adds or removes one voter at once, so that the changes of two leaders may differ in two.</summary>
    public void ChangeOneVoter(DeterministicRandom random)
    {
        if (_isOver || group.Leader is not { Core.Membership: { } members } leader || !MissingOf(members).IsNone)
        {
            return;
        }

        NodeId node = members.Voters.Length <= SmallestGroup ? Recruit(random) : AnyNode(random);
        bool isRemoved = members.IsVoter(node) && members.Voters.Length > SmallestGroup;
        group.ChangeMembership(leader.Id, isRemoved ? new() { Learners = [node] } : new() { Voters = [node], AtOnce = true }, _ => { });
    }

    /// <summary>Takes a node's disk away, if the group can do without it.</summary>
    public void Wipe(DeterministicRandom random)
    {
        if (CanDoWithoutOne())
        {
            Wipe(AnyNode(random));
        }
    }

    /// <summary>Takes the disk of a certain node away, which cannot be read any more, if the group can do without it.</summary>
    public bool WipeIfPossible(NodeId victim)
    {
        bool isPossible = CanDoWithoutOne();
        if (isPossible)
        {
            Wipe(victim);
        }

        return isPossible;
    }

    /// <summary>
    /// Asks for any other members. A second request may follow at once, or go to a node that wrongly believes that it leads.
    /// </summary>
    private void ChangeFreely(SimulatedNode leader, DeterministicRandom random)
    {
        for (int recruits = random.NextInt32(3); recruits > 0; recruits--)
        {
            Recruit(random);
        }

        group.ChangeMembership(leader.Id, AnyChange(random), _ => { });
        foreach (SimulatedNode node in group.Nodes.Where(node => node.Core?.Role == Role.Leader && random.Chance(0.3)))
        {
            group.ChangeMembership(node.Id, AnyChange(random), _ => { });
        }
    }

    private MembershipChange AnyChange(DeterministicRandom random)
    {
        NodeId[] nodes = [.. group.Members.OrderBy(_ => random.NextDouble())];
        int voters = 1 + random.NextInt32(Math.Min(nodes.Length, 5));
        int members = voters + random.NextInt32(nodes.Length - voters + 1);
        return new MembershipChange
        {
            Voters = [.. nodes[..voters]],
            Learners = [.. nodes[voters..members]],
            Removed = [.. nodes[members..]],
            AtOnce = random.Chance(0.7),
            Joint = random.Chance(0.2),
        };
    }

    private bool CanDoWithoutOne() => !_isOver && group.Leader is { Core: { } core } && IsSettled(core) && IsNewest(core)
        && core.Membership.Voters.Length >= 3 && MissingOf(core.Membership).IsNone
        && core.Membership.Voters.All(one => plan.Options.CanServeWithout(core.Membership, voter => voter == one));

    /// <summary>Whether no node has been in a later term. A deposed leader may not know of a missing disk.</summary>
    private bool IsNewest(RaftNode leader) => group.Nodes.All(node => (node.Core?.Term ?? node.Durable.HardState.Term) <= leader.Term);

    /// <summary>
    /// Replaces a member without a disk that nobody replaces yet: a slow leader may add a node whose disk was taken away since it was asked to.
    /// </summary>
    public void ReplaceMissing()
    {
        if (!_isReplacing && group.Leader is { Core: { } core } && !MissingOf(core.Membership).IsNone)
        {
            KeepReplacing();
        }
    }

    /// <summary>Takes the disk of a node away. The caller knows that the group can do without it.</summary>
    public void Wipe(NodeId victim)
    {
        group.Wipe(victim);
        group.Restart(victim);
        KeepReplacing();
    }

    /// <summary>What saved runs of 0.6.0 and earlier have done instead of the <see cref="RemovedNodeStopper"/>.</summary>
    public void CrashStrangers()
    {
        foreach (SimulatedNode node in group.Nodes)
        {
            if (group.Leader is { Core: { } core } && IsSettled(core) && !core.Membership.Contains(node.Id))
            {
                node.Crash();
            }
        }
    }

    /// <summary>Whether all membership changes are complete.</summary>
    public bool IsDone() =>
        group.Leader is { Core: { } core } && IsSettled(core) && core.Membership.Joining.IsEmpty && MissingOf(core.Membership).IsNone
        && (!plan.Moves.HasFlag(SearchMoves.AnyMembers) || IsFinal(core));

    /// <summary>
    /// Whether no later leader and no waiting request has other members. Those could all be strangers to this leader, and be ended.
    /// </summary>
    private bool IsFinal(RaftNode leader) =>
        leader.CommitIndex >= group.CommittedIndex && world.Now >= plan.FaultTime + plan.Options.ElectionTimeoutMax;

    private static bool IsSettled(RaftNode leader) => leader.MembershipIndex <= leader.CommitIndex && !leader.Membership.IsJoint
        && leader.Log.TermAt(leader.CommitIndex) == leader.Term;

    private int SmallestGroup => Math.Min(3, plan.Nodes);

    /// <summary>Tries until no member is missing: the leader may change, or be busy with another change.</summary>
    private void KeepReplacing()
    {
        _isReplacing = true;
        world.After(plan.Options.ElectionTimeoutMin, ReplaceNow);
    }

    private void ReplaceNow()
    {
        _isReplacing = false;
        if (group.Leader is { Core: { } core } leader && MissingOf(core.Membership) is { IsNone: false } missing)
        {
            Replace(leader, missing);
        }

        if (!IsDone())
        {
            KeepReplacing();
        }
    }

    private void Replace(SimulatedNode leader, NodeId missing)
    {
        NodeId successor = group.Node(missing).Id;
        bool isVoter = leader.Core!.Membership.IsVoter(missing) || leader.Core.Membership.Joining.Contains(missing);
        group.ChangeMembership(
            leader.Id,
            isVoter
                ? new() { Removed = [missing], Voters = [successor], AtOnce = true }
                : new() { Removed = [missing], Learners = [successor] },
            _ => { });
    }

    /// <summary>A member that lives no more, because its disk was taken away.</summary>
    private NodeId MissingOf(Membership membership) => membership.All.FirstOrDefault(member => group.Node(member).Id != member);

    /// <summary>A node that may be no member yet; a new one while there are not too many.</summary>
    private NodeId Recruit(DeterministicRandom random) =>
        group.Nodes.Count < MaxNodes && random.Chance(0.5) ? group.AddNode().Id : AnyNode(random);

    private NodeId AnyNode(DeterministicRandom random) => group.Nodes[random.NextInt32(group.Nodes.Count)].Id;
}
