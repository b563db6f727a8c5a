namespace RaftOrleans.Lab;

/// <summary>The few values of a simulated group that decide a fact and its words.</summary>
/// <remarks>Most events change none of them, and a check of the fact costs more than the event itself.</remarks>
internal sealed class FactInputs(ScenarioRun run, SimulatedLab lab, ScenarioFact fact)
{
    private readonly Func<RaftNode, long>? _measure = lab.HasGuestNodes ? null : MeasureOf(fact);
    private NodeInputs[] _nodes = [];
    private int? _acknowledged;

    /// <summary>False only if a check would find the same as after the previous call. Only in a turn of the world.</summary>
    public bool HaveChanged()
    {
        if (fact is ScenarioFact.Measure { Quantity: ScenarioQuantity.Acknowledged })
        {
            return Replace(ref _acknowledged, run.Operations.AcknowledgedCount);
        }

        if (_measure is null)
        {
            return true;
        }

        IReadOnlyList<SimulatedNode> nodes = lab.Find(run.Group.Name).Nodes;
        bool haveChanged = _nodes.Length != nodes.Count;
        Array.Resize(ref _nodes, nodes.Count);
        for (int i = 0; i < nodes.Count; i++)
        {
            NodeInputs inputs = nodes[i].Core is { } core
                ? new(nodes[i].Id, nodes[i].Process, core.Role, core.Term, core.Leader, _measure(core))
                : new() { Id = nodes[i].Id, Process = nodes[i].Process };
            haveChanged |= Replace(ref _nodes[i], inputs);
        }

        // A page may show this moment later.
        lab.MessagesOf(run.Group.Name).KeepRecording(lab.Now);
        return haveChanged;
    }

    /// <returns>What the fact reads of a node beside its role, term and leader; null if one number does not cover that.</returns>
    private static Func<RaftNode, long>? MeasureOf(ScenarioFact fact) => fact switch
    {
        ScenarioFact.Leader leader when !IsDrawn(leader.Node) => static _ => 0,
        ScenarioFact.HasRole role when !IsDrawn(role.Of) => static _ => 0,
        ScenarioFact.Measure measure when !IsDrawn(measure.Of) => measure.Quantity switch
        {
            ScenarioQuantity.Term or ScenarioQuantity.Elections => static _ => 0,
            ScenarioQuantity.Commit => static node => node.CommitIndex,
            ScenarioQuantity.Applied => static node => node.LastApplied,
            ScenarioQuantity.Log => static node => node.Log.LastIndex,
            ScenarioQuantity.Snapshot => static node => node.Snapshot?.Last.Index ?? 0,
            _ => null,
        },
        _ => null,
    };

    /// <summary>Each check draws such a node anew, so leaving one out would change the run of a seed.</summary>
    private static bool IsDrawn(NodeSet? nodes) => nodes is not null
        && nodes.Words.Select(NodeSelector.TryParse).Any(static word => word == NodeSelector.Follower || word == NodeSelector.Random);

    /// <returns>Whether the value is new.</returns>
    private static bool Replace<T>(ref T known, T value)
    {
        bool isNew = !EqualityComparer<T>.Default.Equals(known, value);
        known = value;
        return isNew;
    }

    private readonly record struct NodeInputs(NodeId Id, ProcessState Process, Role Role, long Term, NodeId Leader, long Measure);
}
