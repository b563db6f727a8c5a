using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>A new member takes the place of an old one. The group's control stores this until it ends, and has one at a time.</summary>
/// <remarks>
/// <para>A member without a usable disk is replaced <b>in place</b>: its next incarnation gets its number. Any other
/// member <b>moves</b>: a learner with another number catches up first, and one joint change swaps
/// the two. The old disk stays until that is committed, so a move never lowers the number of losses that the group survives.</para>
/// <para>Each change names the membership that it rests on, so steps may be repeated, delayed, or taken by two controls at once.</para>
/// </remarks>
/// <param name="New">The new member, whose home is the target of the repair.</param>
internal sealed record Replacement(NodeRepair Repair, NodeId New)
{
    public const string Leader = "a leader that can change the members";
    public const string EndOfMaintenance = "the end of maintenance";

    /// <summary>Why a disk that is still there counts as lost; null for any other reason.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause { get; init; }

    public bool IsInPlace => Repair.Node.Number == New.Number;

    public static string MajorityWithout(NodeId node) => $"a majority of current copies without {node}";

    /// <summary>Chooses the new member for a repair. <see cref="Obstacle"/> says whether it may begin.</summary>
    public static Replacement For(NodeRepair repair, GroupRecord record)
    {
        bool isInPlace = repair.Reason is RepairReason.DiskLost or RepairReason.Forgot;
        return new Replacement(repair, isInPlace ? record.Current(repair.Node.Number).NextIncarnation() : record.Spare());
    }

    /// <summary>Checks it against the group as it is now.</summary>
    /// <returns>What it must wait for; null if it may begin.</returns>
    public string? Obstacle(GroupStatus status, KeeperRules rules)
    {
        NodeStatus? old = status.Nodes.FirstOrDefault(node => node.Id.Number == Repair.Node.Number);
        return IsInPlace && old is { Health: NodeHealth.Unreachable } ? $"{Repair.Node} to answer"
            : LeaderOf(status) is not { HasSettledMembership: true, Membership: { } members } leader ? Leader
            : leader.MembershipIndex != Repair.MembershipIndex || old is null || (old.Silo ?? "") != Repair.From || !IsProven(old, leader) ? "a newer plan"
            : IsInPlace && !rules.MayGiveUpDisk(GroupMembers.IsMajority(members, Copies(status, leader, old.Stop == NodeStop.CopyDiffers).Where(node => node != Repair.Node)))
                ? MajorityWithout(Repair.Node)
            : (IsInPlace ? New != old.Id.NextIncarnation() : New.Number > GroupSpecification.MaxNodes) ? "a free name for the new member"
            : null;
    }

    /// <summary>The next step, from the status of the group.</summary>
    /// <param name="isSiloThere">Whether the silo of the new member is active and, for a move, takes nodes of the group.</param>
    /// <param name="givesWay">Whether to abandon a move that would have to wait.</param>
    public RepairStep Next(GroupStatus status, bool isSiloThere, bool givesWay, KeeperRules rules)
    {
        NodeStatus fresh = status.Node(New.WithoutIncarnation());
        bool hasFailed = !isSiloThere || (fresh.SiloStops && !IsInPlace)
            || (fresh.Id == New && fresh.Health is NodeHealth.Crashed or NodeHealth.Paused);
        if (!hasFailed && (fresh.Id != New || fresh.Health != NodeHealth.Running) && (IsInPlace || !givesWay))
        {
            return new RepairStep.Start(New);
        }

        return LeaderOf(status) is not { Membership: not null } leader || !rules.IsFinal(leader) || leader.MembershipIndex < Repair.MembershipIndex ? new RepairStep.Wait(Leader)
            : IsInPlace ? NextInPlace(leader, hasFailed)
            : NextOfMove(status, leader, hasFailed, givesWay);
    }

    private static NodeStatus? LeaderOf(GroupStatus status) => status.Leader.IsNone ? null : status.Node(status.Leader);

    /// <summary>The members that run and have the recent entries.</summary>
    /// <param name="countsForgetful">Whether a member counts that had forgotten entries and has them again. It could not be replaced while another is stopped.</param>
    private static IEnumerable<NodeId> Copies(GroupStatus status, NodeStatus leader, bool countsForgetful = false) =>
        Running(status, leader, peer => !peer.IsBehind && (countsForgetful || !peer.HasForgotten));

    private static IEnumerable<NodeId> Running(GroupStatus status, NodeStatus leader, Func<PeerStatus, bool> counts) => leader.Peers
        .Where(peer => counts(peer) && status.Nodes.Any(node => node.Id == peer.Id && node.Health == NodeHealth.Running))
        .Select(static peer => peer.Id)
        .Append(leader.Id);

    private static RepairStep.Ask Change(MembershipChange change, NodeStatus leader) =>
        new(leader.Id, new MembershipRequest(change with { ExpectedIndex = leader.MembershipIndex }));

    private bool IsProven(NodeStatus old, NodeStatus leader) => Repair.Reason switch
    {
        RepairReason.DiskLost => old.Stop == (Cause is null ? NodeStop.DiskLost : NodeStop.CopyDiffers),
        RepairReason.Forgot => old.Id == Repair.Node && leader.Peers.Any(peer => peer.Id == old.Id && peer.HasForgotten),
        RepairReason.SiloAway => old.Health == NodeHealth.Unreachable,
        RepairReason.SharedSilo => old.Id == Repair.Node && old.Id != leader.Id,
        _ => old.Id == Repair.Node || old.Health != NodeHealth.Running,
    };

    private RepairStep NextInPlace(NodeStatus leader, bool hasFailed)
    {
        Membership members = leader.Membership!;
        return members.All.Any(member => member.Number == New.Number && member.Incarnation < New.Incarnation) ? Change(ReplacedNode.ChangeFor(members, New), leader)
            : members.Joining.Contains(New) && !hasFailed ? new RepairStep.Wait($"{New} to catch up")
            : new RepairStep.End(NodeId.None);
    }

    private RepairStep NextOfMove(GroupStatus status, NodeStatus leader, bool hasFailed, bool givesWay)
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
            return new RepairStep.End(members.Contains(New) ? old : New);
        }

        // Another incarnation has the old number if a user has replaced the node, or if this control has missed the end of its replacement.
        RepairStep abandon = members.Learners.Contains(New) ? Change(new MembershipChange { Removed = [New] }, leader) : new RepairStep.End(NodeId.None);
        if (hasFailed || leader.Peers.Any(peer => peer.Id == New && peer.HasForgotten) || !members.Contains(old))
        {
            return abandon;
        }

        bool votes = members.IsVoter(old) || members.Joining.Contains(old);
        MembershipChange swap = new() { Removed = [old], Voters = votes ? [New] : [], AtOnce = true };
        NodeId[] copies = [.. Copies(status, leader)];

        // A node that cannot apply the log, such as one of an older application, must fail while it is a learner.
        if (!copies.Contains(New) || status.Node(New).LastApplied < leader.MembershipIndex)
        {
            return givesWay ? abandon : new RepairStep.Wait($"{New} to catch up");
        }

        if (!GroupMembers.IsMajority(swap.ApplyTo(members), copies))
        {
            // If catching up cannot bring the majority, other members must be replaced before one that is well.
            bool isInVain = copies.Contains(old) && !GroupMembers.IsMajority(swap.ApplyTo(members), Running(status, leader, static peer => !peer.HasForgotten));
            return givesWay || isInVain ? abandon : new RepairStep.Wait(MajorityWithout(old));
        }

        return old == leader.Id && copies.FirstOrDefault(node => node != old && members.IsVoter(node)) is { IsMember: true } heir
            ? new RepairStep.Ask(leader.Id, new TransferRequest(heir))
            : Change(swap, leader);
    }
}
