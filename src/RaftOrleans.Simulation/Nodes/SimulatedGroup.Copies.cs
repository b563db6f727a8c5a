namespace RaftOrleans.Simulation;

/// <content>What follows when a node stops because its copy differs. The node's lost disk stays in the world.</content>
public sealed partial class SimulatedGroup
{
    /// <summary>Whether a difference between copies is a violation, as in the search, instead of something to report and repair.</summary>
    internal bool MustAgree { get; set; }

    /// <summary>A node has stopped for its copy, and is replaced as a silo would do it.</summary>
    internal void Repair(NodeId stopped) => _world.After(Settings.Options.HeartbeatInterval, () =>
    {
        GroupStatus status = new(Settings.Name, _world.Now, [.. _nodes.Select(node => SimulatedStatus.Of(node, _world.Now))]);
        RepairStep step = _isStopped ? RepairStep.Done : CopyRepair.Next(status, stopped);
        if (step == RepairStep.Restart)
        {
            Restart(stopped);
        }
        else if (step == RepairStep.Replace)
        {
            Replace(stopped, GroupMembers.Of(status.Nodes));
        }

        if (step is RepairStep.Replace or RepairStep.Wait)
        {
            Repair(stopped);
        }
    });

    private void Replace(NodeId stopped, Membership members)
    {
        SimulatedNode node = Node(stopped);
        if (node.Id == stopped)
        {
            Wipe(stopped);
            node.Start();
        }

        if (Leader is { } leader)
        {
            // The next step sees whether the change was made.
            ChangeMembership(leader.Id, ReplacedNode.ChangeFor(members, node.Id), static _ => { });
        }
    }
}
