namespace RaftOrleans.Simulation;

/// <summary>The operator of a healed group, who stops its <see cref="RemovedNodes"/>.</summary>
internal sealed class RemovedNodeStopper(SimulatedGroup group)
{
    private readonly List<SimulatedNode> _stopped = [];

    /// <summary>Whether progress depends on it. A variant decides about votes itself.</summary>
    public static bool IsNeededWith(RaftOptions options) => options.Variant is not null || !RemovedNodes.AreHarmlessWith(options);

    /// <inheritdoc cref="RemovedNodes.In"/>
    public static IReadOnlyList<NodeId> FindRemoved(SimulatedGroup group) =>
        RemovedNodes.In(group.Nodes.Where(static node => node.Core is not null).Select(node => SimulatedStatus.Of(node, group.World.Now)));

    /// <summary>Does <see cref="Stop"/> now and after each election timeout, because a removal may be committed at any time.</summary>
    public void KeepStopping()
    {
        if (group.World.Groups.Contains(group))
        {
            Stop();
            group.World.After(group.Settings.Options.ElectionTimeoutMax, KeepStopping);
        }
    }

    /// <summary>Also starts a node again that a late request has made a member.</summary>
    public void Stop()
    {
        foreach (SimulatedNode member in _stopped.FindAll(node => group.Leader?.Core!.Membership.Contains(node.Id) == true))
        {
            _stopped.Remove(member);
            FaultInjector.Revive(member);
        }

        foreach (NodeId removed in FindRemoved(group))
        {
            _stopped.Add(group.Node(removed));
            group.Crash(removed);
        }
    }
}
