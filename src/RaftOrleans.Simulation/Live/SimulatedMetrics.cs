namespace RaftOrleans.Simulation;

/// <summary>Measures the nodes of a simulated world. Times are virtual, like all else there.</summary>
internal sealed class SimulatedMetrics
{
    private readonly Dictionary<(string Group, int Node), (RaftNode Life, NodeMetrics Metrics)> _nodes = [];

    /// <summary>True while the world runs again to a moment that it has been at: all of that was counted.</summary>
    public bool IsRunningAgain { get; set; }

    /// <summary>Measures a group from now on.</summary>
    public void Follow(SimulatedGroup group, Func<TimeSpan> now) =>
        group.Stepped = (node, output) => Stepped(group.Settings.Name, node, output, now());

    public void Happened(string group, LabEvent happened)
    {
        FaultMetrics.Count(group, happened);
        if (happened is { Kind: LabEventKind.Process, Name: "Crashed" or "Wiped" or "Failed" })
        {
            Forget(key => key.Group == group && key.Node == happened.Node.Number);
        }
    }

    /// <summary>How long a node's disk takes; see <see cref="NodeStatus.SyncTime"/>.</summary>
    public TimeSpan? SyncTime(string group, SimulatedNode node, TimeSpan now) =>
        _nodes.TryGetValue((group, node.Id.Number), out (RaftNode Life, NodeMetrics Metrics) known) && known.Life == node.Core
            ? known.Metrics.SyncTime(now)
            : null;

    public void Deleted(string group) => Forget(key => key.Group == group);

    public void End() => Forget(static _ => true);

    private void Stepped(string group, RaftNode node, NodeOutput output, TimeSpan now)
    {
        if (IsRunningAgain)
        {
            return;
        }

        (string, int) key = (group, node.Id.Number);
        if (!_nodes.TryGetValue(key, out (RaftNode Life, NodeMetrics Metrics) known) || known.Life != node)
        {
            known.Metrics?.End();
            _nodes[key] = known = (node, new NodeMetrics(group, node.Id));
        }

        known.Metrics.Stepped(node, output, now, now);
    }

    private void Forget(Func<(string Group, int Node), bool> isGone)
    {
        foreach ((string, int) key in _nodes.Keys.Where(isGone).ToArray())
        {
            _nodes.Remove(key, out (RaftNode, NodeMetrics Metrics) known);
            known.Metrics.End();
        }
    }
}
