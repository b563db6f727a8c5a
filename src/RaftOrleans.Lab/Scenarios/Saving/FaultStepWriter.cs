using static RaftOrleans.Lab.SavedYaml;

namespace RaftOrleans.Lab;

/// <summary>Writes the step of an action that is not a write.</summary>
internal sealed class FaultStepWriter(SavedRoles roles, FaultyNodes faulty, int size)
{
    private readonly HashSet<int> _named = [];
    private int _size = size;

    public string Write(GroupAction action)
    {
        _named.Clear();
        _size += action.Kind == ActionKind.AddNode ? 1 : 0;
        string value = action switch
        {
            { Fault: NetworkFault.Heal } => "network",
            { Kind: ActionKind.AddNode } => $"added{action.Nodes[0][0].Number}",
            { Kind: ActionKind.Options } => Map(ChangedOptions(action.OldOptions!, action.Options!)),
            { Kind: ActionKind.Members } => Members(action),
            { Fault: NetworkFault.Shape } => Map([.. Fields(action), $"around: {Names(action.Nodes[0])}"]),
            { Fault: NetworkFault.Partition } => Sides(action.Nodes),
            { Nodes: [var from, var to] } => Links(action, from, to),
            _ => OnNodes(action, action.Nodes[0]),
        };

        // The console's isolate keeps earlier cuts.
        string add = action.Fault is NetworkFault.Isolate && !faulty.CanAgree ? "\n    add: true" : "";
        faulty.Apply(action, _named);
        roles.Apply(action);
        return $"{Key(action)}: {value}{add}";
    }

    private string OnNodes(GroupAction action, NodeId[] nodes)
    {
        if (action.Fault is ProcessFault.Wipe)
        {
            roles.PickWiped(nodes[0]);
        }

        // In a restart, 'leader' would mean a crashed one.
        if (nodes is [var node] && roles.IsPlainLeader(node) && action.Fault is not ProcessFault.Restart)
        {
            _named.Add(node.Number);
            return WithFields(action, "leader") + roles.NameLeader();
        }

        bool isAll = nodes.Length == _size && action.Fault is MachineFault;
        return WithFields(action, isAll && !FaultyNodes.MayStopNodes(action) ? "all" : Names(nodes));
    }

    private static string WithFields(GroupAction action, string nodes) => action switch
    {
        { Fault: ProcessFault.Restart, Outcome: ProposalOutcome.Refused } => Map($"nodes: {nodes}", "outcome: refused"),
        _ when action.Fault is MachineFault || Fields(action).Any(static field => field is not null) =>
            Map([$"node: {nodes}", .. Fields(action)]),
        _ => nodes,
    };

    private string Links(GroupAction action, NodeId[] from, NodeId[] to)
    {
        // A node has no link to itself, so 'all' serves for all others.
        bool coversGroup = from.Union(to).Count() == _size;
        bool isFromAll = from.Length == _size || (coversGroup && to.Length == 1);
        bool isToAll = to.Length == _size || (coversGroup && from.Length == 1 && !isFromAll);
        roles.Pick([.. isFromAll ? [] : from, .. isToAll ? [] : to]);
        return Map([$"from: {(isFromAll ? "all" : Names(from))}", $"to: {(isToAll ? "all" : Names(to))}", .. Fields(action)]);
    }

    /// <summary>The largest side stays unnamed, so that any of its nodes may win.</summary>
    private string Sides(NodeId[][] sides)
    {
        bool hasRest = sides.Sum(static side => side.Length) < _size;
        NodeId[][] named = hasRest ? sides : [.. sides.OrderBy(static side => side.Length).SkipLast(1)];
        roles.Pick(named.SelectMany(static side => side));
        return List([.. named.Select(Names), "others"]);
    }

    private string Members(GroupAction action)
    {
        IEnumerable<string> lists = action.Nodes.Zip(["add", "learn", "remove"])
            .Where(static list => list.First.Length > 0)
            .Select(list => $"{list.Second}: {OneOrList([.. list.First.Select(roles.MemberName)])}");
        return Map([.. lists, .. Fields(action)]);
    }

    private string Names(NodeId[] nodes)
    {
        roles.Pick(nodes);
        _named.UnionWith(nodes.Select(static node => node.Number));
        return OneOrList([.. nodes.Select(roles.Name)]);
    }
}
