namespace RaftOrleans.Lab;

/// <summary>The faults of a group at one moment.</summary>
internal sealed class FaultState(TimeSpan time, GroupStatus status, NetworkStatus network)
{
    public LinkTable Table { get; } = new(status.Nodes.Select(static node => node.Id), network.Links);

    public TimeSpan Time => time;

    public GroupStatus Status => status;

    /// <summary>Both directions of every link, with or without faults.</summary>
    public IEnumerable<LinkStatus> Links =>
        status.Nodes.SelectMany(from => status.Nodes.Where(to => to.Id != from.Id).Select(to => Link(from.Id, to.Id)));

    /// <summary>For how long stalled disks keep the running voters from syncing on a majority.</summary>
    public TimeSpan MajorityStall
    {
        get
        {
            NodeStatus[] running = [.. status.Nodes.Where(static node => node.Health == NodeHealth.Running)];
            NodeId[] voters = [.. running.MaxBy(static node => node.MembershipIndex)?.Membership?.Voters ?? []];
            return running.Select(static node => node.Disk.Stall).Order()
                .FirstOrDefault(stall => Commit(voters, running.Where(node => node.Disk.Stall <= stall).Select(static node => node.Id)));
        }
    }

    public LinkStatus Link(NodeId from, NodeId to) => Table[from, to] with { From = from, To = to };

    /// <summary>Whether a node runs and can exchange messages with enough of its voters to commit.</summary>
    /// <param name="tooSlow">A process that takes this long for each input counts as not running.</param>
    public bool CanCommit(NodeStatus node, TimeSpan tooSlow) =>
        Runs(node, tooSlow) && Commit([.. node.Membership?.Voters ?? []], Reached(node, tooSlow));

    /// <summary>What the faults mean for a node, if it leads.</summary>
    public LeaderStanding StandingOf(NodeStatus node)
    {
        if (node.Health != NodeHealth.Running)
        {
            return LeaderStanding.Stopped;
        }

        if (CanCommit(node, TimeSpan.MaxValue))
        {
            return LeaderStanding.Commits;
        }

        JudgedQuorums quorums = JudgedQuorums.Of(status.Variant);
        Membership voters = Membership.Of(node.Membership?.Voters ?? []);
        if (quorums.MeetElections(voters, Reached(node, TimeSpan.MaxValue).ToHashSet(), IsAmong))
        {
            return LeaderStanding.OnlyLeads;
        }

        HashSet<NodeId> others = [.. GroupMembers.RunningVoters(status).Select(static one => one.Id).Where(id => id != node.Id)];
        return quorums.Elect(voters, others, IsAmong) ? LeaderStanding.CutOff : LeaderStanding.Deserted;

        static bool IsAmong(NodeId voter, HashSet<NodeId> nodes) => nodes.Contains(voter);
    }

    private static bool Runs(NodeStatus node, TimeSpan tooSlow) => node.Health == NodeHealth.Running && node.StepTime < tooSlow;

    private IEnumerable<NodeId> Reached(NodeStatus node, TimeSpan tooSlow) =>
        status.Nodes.Where(other => Runs(other, tooSlow) && Table.Replicates(node.Id, other.Id)).Select(static other => other.Id);

    private bool Commit(NodeId[] voters, IEnumerable<NodeId> nodes) =>
        Quorum.ToCommit(Membership.Of(voters), status.Variant).IsMetBy(nodes);
}

/// <summary>What one step has done to the faults in force.</summary>
/// <param name="What">The step in words.</param>
internal sealed record FaultChange(string What, FaultState Before, FaultState After)
{
    /// <summary>The faults that the step has injected into nodes.</summary>
    public IReadOnlyList<NodeFault> OfNodes { get; init; } = [];

    /// <inheritdoc cref="StepReport.Nodes"/>
    public IReadOnlyList<NodeId> Named { get; init; } = [];

    public IEnumerable<(NodeStatus Before, NodeStatus After)> Nodes => Before.Status.Nodes.Join(
        After.Status.Nodes, static node => node.Id.Number, static node => node.Id.Number, static (before, after) => (before, after));

    public bool HasChangedLinks => Links.Any(static link => link.Before != link.After);

    /// <summary>Whether a fault is gone. One that has only changed its strength does not count.</summary>
    public bool HasLiftedFault =>
        Links.Any(static link => !link.After.Cut.HasFlag(link.Before.Cut) || PartsOf(link.Before).Except(PartsOf(link.After)).Any())
        || Nodes.Any(static node => PartsOf(node.Before).Except(PartsOf(node.After)).Any());

    private IEnumerable<(LinkStatus Before, LinkStatus After)> Links => Before.Links.Select(link => (link, After.Link(link.From, link.To)));

    /// <summary>The faults that were in force before the step and are not after it, or null.</summary>
    public string? DescribeEnded()
    {
        IEnumerable<LinkStatus> links = Links.Select(static link => link.Before with
        {
            Cut = link.Before.Cut & ~link.After.Cut,
            Clogged = link.Before.Clogged & ~link.After.Clogged,
            Faults = Ended(link.Before.Faults, link.After.Faults),
        });

        // The step's own words say what it has done to a process.
        IEnumerable<string> nodes = Nodes.SelectMany(node => MachineFault.InForce(node.Before).Select(fault => fault.EndedBy(node.After)))
            .Where(static fault => fault is { IsHarmless: false }).Select(static fault => fault!.Line);
        IReadOnlyList<string> ended = [.. FaultsInForce.OfNetwork(Before.Status, new NetworkStatus([.. links])), .. nodes];
        return ended.Count == 0 ? null : string.Join("; ", ended);
    }

    /// <summary>A link without what this step has changed about it.</summary>
    public LinkStatus Undo(LinkStatus now) => NetworkFault.Undo(Before.Link(now.From, now.To), After.Link(now.From, now.To), now);

    /// <summary>The faults that give each node back what it had before this step.</summary>
    public IEnumerable<Fault> UndoOnNodes(GroupStatus now, TimeSpan lasted) =>
        from node in Nodes
        from fault in OfNodes
        where fault.Node == node.Before.Id
        select fault.Undo(node.Before, node.After, now.Node(fault.Node.WithoutIncarnation())) into undo
        where undo is not null
        select Aged(undo, lasted);

    /// <summary>A stall that the step has replaced still ends at its own time.</summary>
    private static NodeFault Aged(NodeFault fault, TimeSpan time) =>
        fault is MachineFault.Disk(var node, var disk) && disk.Stall != DiskFaults.UntilMended
            ? new MachineFault.Disk(node, disk with { Stall = disk.Stall > time ? disk.Stall - time : TimeSpan.Zero })
            : fault;

    private static T Ended<T>(T before, T after)
        where T : struct => before.Equals(after) ? default : before;

    private static LinkFaults Ended(LinkFaults before, LinkFaults after) => before.Messages != after.Messages ? before : new(
        Ended(before.Drop, after.Drop),
        Ended(before.Duplicate, after.Duplicate),
        Ended(before.Reorder, after.Reorder),
        Ended(before.Delay, after.Delay),
        Ended(before.Jitter, after.Jitter))
    { Messages = before.Messages };

    private static IEnumerable<string> PartsOf(LinkStatus link) =>
        new LinkFault.Disturb(new LinkTarget(link.From, link.To, OneWay: true), link.Faults).Parts;

    private static IEnumerable<string> PartsOf(NodeStatus node) => MachineFault.InForce(node).SelectMany(static fault => fault.Parts);
}
