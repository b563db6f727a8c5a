namespace RaftOrleans.Lab;

/// <summary>A new member takes the place of an old one. The group's control stores this until it ends, and has one at a time.</summary>
/// <remarks>
/// <para>A member without a usable disk is replaced <b>in place</b>: its next incarnation gets its number. So is one on a silo that the group cannot lose
/// anyway. Any other member <b>moves</b>: a learner with another number catches up first, and one joint change swaps the two. The old disk stays
/// until that is committed, so a move never lowers the number of losses that the group survives.</para>
/// <para>Each change names the membership that it rests on, so steps may be repeated, delayed, or taken by two controls at once.</para>
/// </remarks>
/// <param name="New">The new member, whose home is the target of the repair.</param>
internal sealed record Replacement(NodeRepair Repair, NodeId New)
{
    public bool IsInPlace => Repair.Node.Number == New.Number;

    /// <summary>Checks a planned repair against the group as it is now.</summary>
    /// <param name="numbers">The numbers that the group has ever used, from 1 on.</param>
    /// <param name="refusal">Why the repair must not begin; empty if it may.</param>
    public static Replacement? Begin(NodeRepair repair, GroupStatus status, IReadOnlyList<NodeNumber> numbers, KeeperRules rules, out string refusal)
    {
        NodeStatus? leader = status.Leader.IsNone ? null : status.Node(status.Leader);
        NodeStatus? old = status.Nodes.FirstOrDefault(node => node.Id.Number == repair.Node.Number);
        bool isInPlace = repair.Reason is RepairReason.DiskLost or RepairReason.Forgot || (repair.Reason == RepairReason.SharedSilo && leader?.Membership is { } all
            && !GroupMembers.IsMajority(all, status.Nodes.Where(node => node.Silo != repair.From).Select(static node => node.Id)));
        NodeId fresh = isInPlace ? NextWith(numbers, repair.Node.Number) : Spare(numbers);
        refusal = leader is not { HasSettledMembership: true, Membership: { } members } ? "it has no leader, or its members are changing"
            : leader.MembershipIndex != repair.MembershipIndex || old is null || old.Silo != repair.From ? "its members have changed"
            : !IsProven(repair, old, leader) ? $"{repair.Node} is in another state by now"
            : isInPlace && !rules.MayGiveUpDisk(GroupMembers.IsMajority(members, Copies(status, leader).Where(node => node != repair.Node)))
                ? $"the other nodes are no majority without {repair.Node}"
            : (isInPlace ? fresh != old.Id.NextIncarnation() : fresh.Number > GroupSpecification.MaxNodes) ? "the name of the new member is not free"
            : "";
        return refusal.Length > 0 ? null : new Replacement(repair, fresh);
    }

    /// <summary>The next step, from the status of the group.</summary>
    /// <param name="isSiloThere">Whether the silo of the new member is active and, for a move, still takes nodes.</param>
    public ReplacementStep Next(GroupStatus status, bool isSiloThere, KeeperRules rules)
    {
        NodeStatus fresh = status.Node(New.WithoutIncarnation());
        bool hasFailed = !isSiloThere || (fresh.Id == New && fresh.Health is NodeHealth.Crashed or NodeHealth.Paused);
        if (!hasFailed && (fresh.Id != New || fresh.Health != NodeHealth.Running))
        {
            return new ReplacementStep.Start();
        }

        NodeStatus? leader = status.Leader.IsNone ? null : status.Node(status.Leader);
        return leader?.Membership is null || !rules.IsFinal(leader) || leader.MembershipIndex < Repair.MembershipIndex ? new ReplacementStep.Wait()
            : IsInPlace ? NextInPlace(leader, hasFailed)
            : NextOfMove(status, leader, hasFailed);
    }

    private static NodeId NextWith(IReadOnlyList<NodeNumber> numbers, int number) =>
        number <= numbers.Count ? new NodeId(number, numbers[number - 1].Incarnation + 1) : NodeId.Of(number);

    private static NodeId Spare(IReadOnlyList<NodeNumber> numbers) => NextWith(numbers, numbers.TakeWhile(static number => !number.IsVacant).Count() + 1);

    private static bool IsProven(NodeRepair repair, NodeStatus old, NodeStatus leader) => repair.Reason switch
    {
        RepairReason.DiskLost => old.Stop == NodeStop.DiskLost,
        RepairReason.Forgot => old.Id == repair.Node && leader.Peers.Any(peer => peer.Id == old.Id && peer.HasForgotten),
        RepairReason.SiloAway => old.Health == NodeHealth.Unreachable,
        RepairReason.SharedSilo => old.Id == repair.Node && old.Id != leader.Id,
        _ => old.Id == repair.Node || old.Health != NodeHealth.Running,
    };

    /// <summary>The members that run and have the recent entries.</summary>
    private static IEnumerable<NodeId> Copies(GroupStatus status, NodeStatus leader) => leader.Peers
        .Where(peer => peer is { IsBehind: false, HasForgotten: false } && status.Nodes.Any(node => node.Id == peer.Id && node.Health == NodeHealth.Running))
        .Select(static peer => peer.Id)
        .Append(leader.Id);

    private static ReplacementStep.Ask Change(MembershipChange change, NodeStatus leader) => new(new MembershipRequest(change with { ExpectedIndex = leader.MembershipIndex }));

    private ReplacementStep NextInPlace(NodeStatus leader, bool hasFailed)
    {
        Membership members = leader.Membership!;
        return members.All.Any(member => member.Number == New.Number && member.Incarnation < New.Incarnation) ? Change(ReplacedNode.ChangeFor(members, New), leader)
            : members.Joining.Contains(New) && !hasFailed ? new ReplacementStep.Wait()
            : new ReplacementStep.End(NodeId.None);
    }

    private ReplacementStep NextOfMove(GroupStatus status, NodeStatus leader, bool hasFailed)
    {
        Membership members = leader.Membership!;
        NodeId old = Repair.Node;
        if (leader.MembershipIndex == Repair.MembershipIndex)
        {
            // Also for a node that has failed: this request may be in flight already, and only a later membership makes it void.
            return Change(new MembershipChange { Learners = [New] }, leader);
        }

        if (!members.Contains(New) || !members.All.Any(member => member.Number == old.Number))
        {
            return new ReplacementStep.End(members.Contains(New) ? old : New);
        }

        if (hasFailed || leader.Peers.Any(peer => peer.Id == New && peer.HasForgotten) || !members.Contains(old))
        {
            // Another incarnation has the old number if a user has replaced the node, or if this control has missed the end of its replacement.
            return members.Learners.Contains(New) ? Change(new MembershipChange { Removed = [New] }, leader) : new ReplacementStep.End(NodeId.None);
        }

        bool votes = members.IsVoter(old) || members.Joining.Contains(old);
        MembershipChange swap = new() { Removed = [old], Voters = votes ? [New] : [], AtOnce = true };
        NodeId[] copies = [.. Copies(status, leader)];

        // A node that cannot apply the log, such as one of an older application, must fail while it is a learner.
        bool isReady = copies.Contains(New) && status.Node(New).LastApplied >= leader.MembershipIndex;
        return !isReady || !GroupMembers.IsMajority(swap.ApplyTo(members), copies) ? new ReplacementStep.Wait()
            : old == leader.Id && copies.FirstOrDefault(node => node != old && members.IsVoter(node)) is { IsMember: true } heir
                ? new ReplacementStep.Ask(new TransferRequest(heir))
            : Change(swap, leader);
    }
}

/// <summary>What a control has stored about a number of its group.</summary>
/// <param name="Incarnation">The latest that it has given out.</param>
internal readonly record struct NodeNumber(int Incarnation, bool IsVacant);

/// <summary>What a control does next for a <see cref="Replacement"/>.</summary>
internal abstract record ReplacementStep
{
    /// <summary>Decide again later.</summary>
    public sealed record Wait : ReplacementStep;

    /// <summary>Start the new member with an empty disk, unless its server has that incarnation already.</summary>
    public sealed record Start : ReplacementStep;

    /// <summary>Send the leader a request. The next status shows what has become of it.</summary>
    public sealed record Ask(LeaderRequest Request) : ReplacementStep;

    /// <summary>Forget the replacement.</summary>
    /// <param name="Retired">The node that is no member for good, so that its disk is deleted and its number is free; or none.</param>
    public sealed record End(NodeId Retired) : ReplacementStep;
}
