namespace RaftOrleans.Lab;

/// <summary>
/// Says why an action that a world has accepted falls short of its name, for scenarios and the console alike. Each method returns null if
/// the action has its whole effect.
/// </summary>
internal static class Effects
{
    public const string OneSide = "no link is cut, because all nodes are on one side";

    public const string NothingToEnd = "no link changes, because these messages had no such fault";

    /// <summary>Work that takes this long beyond the end of its fault shows in the measures.</summary>
    private static readonly TimeSpan Noticeable = TimeSpan.FromMilliseconds(100);

    public static string But(this string done, string? gap) => gap is null ? done : $"{done}, but {gap}";

    /// <summary>The nodes that are not members.</summary>
    public static IEnumerable<NodeId> Strangers(GroupStatus status) =>
        status.Nodes.Select(static node => node.Id).Except(GroupMembers.Of(status.Nodes).All);

    public static string? OfStepDown(NodeStatus before) =>
        before.Role == Role.Leader ? OfPause(before) : $"{before.Id} does not step down, because it is not a leader";

    public static string? OfCampaign(NodeStatus before, GroupStatus after, RaftOptions options, bool isForced)
    {
        const string force = "use 'transfer', or 'forced: true'";
        NodeStatus node = after.Node(before.Id);
        bool hasStarted = node.Role != Role.Follower || node.Term > before.Term;
        bool isSticky = options.LeaderStickiness && !isForced;
        return before switch
        {
            { Health: NodeHealth.Paused } => OfPause(before),
            { Role: Role.Leader } => $"{node.Id} starts no election, because it leads already",
            _ when !hasStarted && before.Membership?.IsVoter(node.Id) != true => $"{node.Id} starts no election, because it is not a voter",
            { StepTime.Ticks: > 0 } when !hasStarted => $"{node.Id} starts no election yet, because its process is slow",
            _ when !hasStarted && isSticky && options.Leases =>
                $"{node.Id} starts no election now, because a leader's lease may still be valid; {force}",
            _ when isSticky && !after.Leader.IsNone && after.Leader != node.Id && before.Leader == after.Leader =>
                $"the nodes that hear {after.Leader} ignore this candidate; {force}",
            _ => null,
        };
    }

    public static string? OfSnapshot(IEnumerable<NodeStatus> before, RaftOptions options) => FirstOf(before.Select(node => node switch
    {
        { Health: NodeHealth.Paused } => OfPause(node),
        _ when node.LastApplied <= node.SnapshotIndex => $"{node.Id} has applied no entry that a new snapshot could hold",
        _ when node.LastApplied - node.FirstIndex < options.SnapshotTrailing =>
            $"{node.Id} keeps up to {options.SnapshotTrailing} entries in its log; lower the option snapshotTrailing to compact them",
        _ => null,
    }));

    public static string? OfMembers(MembershipChange change, GroupStatus before, NetworkStatus network)
    {
        LinkTable links = new(before.Nodes.Select(static node => node.Id), network.Links);
        Membership members = GroupMembers.Of(before.Nodes);
        if (change.Voters.All(members.IsVoter) && change.Learners.All(members.Learners.Contains) && !change.Removed.Any(members.Contains))
        {
            return "nothing is new, because the members were like this already";
        }

        string leaving = change.Removed.Any(members.IsVoter) ? "; the removed voters leave at once" : "";
        return before.Nodes
            .Where(node => !change.AtOnce && change.Voters.Contains(node.Id) && !members.IsVoter(node.Id))
            .Where(node => node.Health != NodeHealth.Running || !(before.Leader.IsNone || links.Replicates(before.Leader, node.Id)))
            .Select(node => $"{node.Id} votes only after it has caught up, and the leader cannot reach it{leaving}")
            .FirstOrDefault();
    }

    public static string? OfNewNode(NodeId node, NetworkStatus network) =>
        network.Links.Count == 0 ? null : $"the faults of the network do not cover {node}, so it reaches all nodes; inject them again";

    public static string? OfShape(GroupStatus status) => status.Nodes.Select(static node => node.Id)
        .Except(GroupMembers.Of(status.Nodes).Voters)
        .Select(node => $"the shape also counts {node}, which is not a voter; list the sides to choose a {QuorumLack.Noun(status.Variant)}")
        .FirstOrDefault();

    /// <summary>What stays when the time of a fault is over.</summary>
    public static string? OfEnd(IEnumerable<NodeFault> faults, GroupStatus after) => FirstOf(faults.Select(fault =>
        (fault, after.Node(fault.Node.WithoutIncarnation())) switch
        {
            (_, { Health: NodeHealth.Crashed, Failure: { } why } node) => $"{node.Id} stays stopped until a restart, because {why}",
            (MachineFault.Clock { Faults.Offset.Ticks: > 0 }, var node) =>
                $"the clock of {node.Id} stays ahead, because it never goes back",
            (MachineFault.Slow(var node, var time), _) when time >= Noticeable => Unfinished(node, "an input", time),
            (MachineFault.Disk(var node, var disk), _) when disk.Latency >= Noticeable => Unfinished(node, "a write", disk.Latency),
            _ => null,
        }));

    private static string Unfinished(NodeId node, string work, TimeSpan time) =>
        $"{work} that {node} has begun can still take up to {ScenarioDuration.Format(time)}";

    private static string? OfPause(NodeStatus node) =>
        node.Health == NodeHealth.Paused ? $"{node.Id} does nothing while it is paused" : null;

    private static string? FirstOf(IEnumerable<string?> gaps) => gaps.OfType<string>().FirstOrDefault();
}
