namespace RaftOrleans.Library;

/// <summary>Ranks all reasons to change a group, and gives the one next step.</summary>
/// <remarks>
/// <list type="number">
/// <item>A restore ends first, because the group has no data before.</item>
/// <item>A group without a majority regains it, whatever else is in progress.</item>
/// <item>A replacement in progress ends. A move that only improves the placement is abandoned if it holds up a member that has failed.</item>
/// <item>The most urgent replacement that can begin does: a lost disk, forgotten entries, a copy that differs, then what the keeper proposes.</item>
/// </list>
/// A reason that must wait never holds up another one.
/// </remarks>
/// <param name="status">Asked for after the record was read.</param>
internal sealed class RepairRanking(GroupRecord record, GroupStatus status, KeeperRules rules)
{
    private readonly NodeStatus? _leader = status.Leader.IsNone ? null : status.Node(status.Leader);

    /// <summary>The keeper's proposal, or null. Lost disks wait for one too, because the keeper limits how many groups copy their states at a time.</summary>
    public NodeRepair? Proposal { get; init; }

    /// <summary>Whether an operator waits to replace a node, or a stopping silo has given up on the move in progress.</summary>
    public bool IsOverruled { get; init; }

    /// <summary>What the replacement of any failed member waits for, such as the end of maintenance; or null.</summary>
    public string? Hold { get; init; }

    /// <summary>Whether the silo of a replacement can take its new member.</summary>
    public required Predicate<Replacement> MayHost { get; init; }

    /// <summary>Whether the running voters are no majority without a node.</summary>
    public static bool IsNeeded(GroupStatus status, NodeId node) => !GroupMembers.IsMajority(
        GroupMembers.Of(status.Nodes), GroupMembers.RunningVoters(status).Select(static voter => voter.Id).Where(voter => voter.Number != node.Number));

    /// <summary>Whether a status shows a member that has failed. Only then does maintenance make a difference.</summary>
    public static bool HasFailedMember(GroupStatus status) =>
        status.Nodes.Any(static node => node.Stop is NodeStop.DiskLost or NodeStop.CopyDiffers || node.Peers.Any(static peer => peer.HasForgotten));

    public RepairStep Next() => EndRestore() ?? RegainMajority() ?? ForgetOutdatedMark() ?? ContinueReplacement() ?? BeginMostUrgent();

    private RepairStep? EndRestore() => record.Restore is not { IsDone: false } mark ? null
        : mark.ProgressIn(status).IsDone ? new RepairStep.EndRestore()
        : new RepairStep.Wait("the end of its restore");

    private RepairStep.Restart? RegainMajority() => rules.RegainsMajority(isReplacing: record.Replacement is not null)
        && status.Nodes.FirstOrDefault(node => node is { Health: NodeHealth.Crashed, Stop: NodeStop.CopyDiffers } && IsNeeded(status, node.Id)) is { } stopped
            ? new RepairStep.Restart(stopped.Id)
            : null;

    private RepairStep.Unmark? ForgetOutdatedMark() => record.Differing.Keys.FirstOrDefault(IsOutdated) is > 0 and var number ? new RepairStep.Unmark(number) : null;

    /// <summary>The node was restarted, replaced or removed since it stopped for its copy.</summary>
    private bool IsOutdated(int number) => status.Nodes.FirstOrDefault(node => node.Id == new NodeId(number, record.Differing[number])) is not { } node
        || node is { Health: not NodeHealth.Unreachable, Stop: not NodeStop.CopyDiffers }
        || (_leader is { HasSettledMembership: true } && !_leader.Membership!.Contains(node.Id));

    private RepairStep? ContinueReplacement() => record.Replacement is not { } replacement ? null : replacement.Next(
        status,
        isSiloThere: MayHost(replacement),
        givesWay: IsOverruled || (replacement.Repair.Reason >= RepairReason.Drain && Hold is null
            && FailedMembers().Any(failed => failed.Repair.Node != replacement.Repair.Node && Obstacle(failed) is null)),
        rules);

    private RepairStep BeginMostUrgent()
    {
        string? wait = null;
        IEnumerable<Replacement> failed = FailedMembers().Where(one => Proposal is not null || record.Differing.ContainsKey(one.New.Number));
        foreach (Replacement replacement in Proposal is null ? failed : failed.Append(Replacement.For(Proposal, record)))
        {
            string? obstacle = Hold is not null && replacement.Repair != Proposal ? Hold : Obstacle(replacement);
            if (obstacle is null && rules.MayBegin(isMoreUrgentWaiting: wait is not null))
            {
                return new RepairStep.Begin(replacement);
            }

            wait ??= obstacle;
        }

        return wait is null ? new RepairStep.None() : new RepairStep.Wait(wait);
    }

    /// <summary>The members that a new one must replace on the same silo, the most urgent first.</summary>
    private IEnumerable<Replacement> FailedMembers() =>
        from node in status.Nodes
        let differs = record.Differing.ContainsKey(node.Id.Number)
        let state = node.Stop == NodeStop.DiskLost && node.Health == NodeHealth.Crashed ? MemberState.DiskLost
            : _leader?.Peers.Any(peer => peer.Id == node.Id && peer.HasForgotten) == true ? MemberState.Forgot
            : MemberState.Current
        where differs || (rules.MustBeReplaced(state) && _leader?.Membership?.Contains(node.Id) == true)
        orderby differs, state == MemberState.Forgot
        let reason = state == MemberState.Forgot && !differs ? RepairReason.Forgot : RepairReason.DiskLost
        let repair = new NodeRepair(status.Group, node.Id, node.Silo ?? "", node.Silo ?? "", reason) { MembershipIndex = _leader?.MembershipIndex ?? 0 }
        select Replacement.For(repair, record) with { Cause = differs ? "its copy differs" : null };

    private string? Obstacle(Replacement replacement) => replacement.Obstacle(status, rules) ?? (MayHost(replacement) ? null : $"silo '{replacement.Repair.To}'");
}
