using static RaftOrleans.Core.NetworkFault;
using static RaftOrleans.Core.ProcessFault;

namespace RaftOrleans.Lab;

/// <summary>Follows which nodes a fault sets apart. All others are interchangeable, so any of them may win in a replay.</summary>
internal sealed class FaultyNodes(int size)
{
    private readonly HashSet<(int Node, Type Fault)> _faults = [];

    /// <summary>A fault of all links sets no node apart.</summary>
    private LinkTable _links = new(Enumerable.Range(1, size).Select(NodeId.Of), []);

    /// <summary>Whether all running nodes can be expected to follow one leader.</summary>
    public bool CanAgree => AreLinksSound && _faults.All(static fault => fault.Fault == typeof(Crash) || fault.Fault == typeof(Pause));

    public bool IsEmpty => AreLinksSound && _faults.Count == 0;

    /// <summary>The faulty nodes that might win an election.</summary>
    public IEnumerable<int> Electable =>
        _faults.Select(static fault => fault.Node).Where(node => !Has<Crash>(node) && !Has<Pause>(node) && !Has<Isolate>(node));

    private bool AreLinksSound => !_links.Faulty.Any();

    public static bool MayStopNodes(GroupAction action) => action.Fault is MachineFault.Disk { Faults: { Fail: true } or { Full: true } };

    public bool Contains(int node) => _faults.Any(fault => fault.Node == node);

    public bool Has<TFault>(int node) => _faults.Contains((node, typeof(TFault)));

    /// <param name="named">The nodes that the action's step names, as opposed to <c>all</c> and <c>others</c>.</param>
    public void Apply(GroupAction action, IReadOnlyCollection<int> named)
    {
        int[] targets = [.. action.Nodes.SelectMany(static nodes => nodes).Select(static node => node.Number)];
        _links = new LinkTable(_links.Servers.Union(targets.Select(NodeId.Of)).Order(), _links.Faulty);
        switch (action.Fault)
        {
            case ProcessFault { Result: NodeHealth.Crashed }:
            case Restart when action.Outcome == ProposalOutcome.Refused:
                Add(targets, typeof(Crash));
                break;
            case Pause:
                Add(targets, typeof(Pause));
                break;
            case Restart or Resume:
                Remove(targets, typeof(Crash), typeof(Pause), typeof(Restart));
                break;
            case MachineFault machine:
                Remove(targets, machine.GetType());
                Add(machine is { IsHarmless: true } or MachineFault.Clock { Faults.Drift: 0 } ? [] : named, machine.GetType());

                // No later step takes an offset back.
                Add(machine is MachineFault.Clock { Faults.Offset.Ticks: > 0 } ? named : [], typeof(ClockFaults));

                // The process may stop at any write, and then needs a restart.
                Add(MayStopNodes(action) ? targets : [], typeof(Restart));
                break;
            case NetworkFault network:
                bool reconnects = network is Partition or NetworkFault.Shape or LinkFault.Mend;
                _faults.RemoveWhere(fault => reconnects && fault.Fault == typeof(Isolate));
                Add(named, typeof(LinkFault));
                Add(CutOff(action).Select(static node => node.Number).Intersect(named), typeof(Isolate));
                Unmerge(network, action.Nodes).ToList().ForEach(_links.Apply);
                break;
        }

        _faults.RemoveWhere(fault => AreLinksSound && fault.Fault.IsAssignableTo(typeof(NetworkFault)));
    }

    private static IEnumerable<NetworkFault> Unmerge(NetworkFault fault, NodeId[][] nodes) => fault switch
    {
        LinkFault one =>
            NetworkActions.Between(nodes[0], nodes[1], one.Link.OneWay, one.Link.Messages).Select(link => one with { Link = link }),
        Isolate => nodes[0].Select(static node => new Isolate(node)),
        _ => [fault],
    };

    private IEnumerable<NodeId> CutOff(GroupAction action) => action.Fault switch
    {
        Isolate => action.Nodes[0],
        Partition => action.Nodes.Where(side => side.Length <= size / 2).SelectMany(static side => side),
        _ => [],
    };

    private void Add(IEnumerable<int> nodes, Type fault) => _faults.UnionWith(nodes.Select(node => (node, fault)));

    private void Remove(int[] nodes, params Type[] faults) =>
        _faults.RemoveWhere(fault => nodes.Contains(fault.Node) && faults.Contains(fault.Fault));
}
