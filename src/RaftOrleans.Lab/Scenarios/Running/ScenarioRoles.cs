namespace RaftOrleans.Lab;

/// <summary>The roles of nodes in a run: turns the words of a scenario into nodes, and nodes into words.</summary>
/// <param name="layout">Has the regions of the nodes, or is null.</param>
internal sealed class ScenarioRoles(Random random, NetworkLayout? layout)
{
    private readonly Dictionary<string, IReadOnlyList<NodeId>> _names = new(StringComparer.Ordinal);

    /// <summary>The names that stand for one node.</summary>
    public IReadOnlyDictionary<string, NodeId> Names =>
        _names.Where(static name => name.Value.Count == 1).ToDictionary(static name => name.Key, static name => name.Value[0], StringComparer.Ordinal);

    /// <summary>Each link with a probability, in random order.</summary>
    public List<(NodeId From, NodeId To)> Draw(IEnumerable<(NodeId From, NodeId To)> links, double share) =>
        RandomLinks.Draw([.. links.Where(_ => share >= 1 || random.Next(1_000_000) < share * 1_000_000)], int.MaxValue, random);

    public void Name(string name, IReadOnlyList<NodeId> nodes) => _names[name] = nodes;

    /// <summary>Gives a node the name that a step has for it, if any.</summary>
    public NodeId Named(NodeId node, string? name)
    {
        if (name is not null)
        {
            Name(name, [node]);
        }

        return node;
    }

    /// <summary>The nodes that are meant, in the order of the words.</summary>
    /// <param name="taken">The nodes that the step has mentioned: parts that are looked up avoid them, and those found are added.</param>
    /// <param name="fits">Which nodes the action makes sense for; null for all that run.</param>
    /// <exception cref="LabException">There is no such node just now.</exception>
    public IReadOnlyList<NodeId> Resolve(
        NodeSet set, GroupStatus status, HashSet<NodeId> taken, Func<NodeStatus, bool>? fits = null, NodeHealth? preferred = null)
    {
        List<NodeId> nodes = [];
        foreach (string word in set.Words)
        {
            IReadOnlyList<NodeId> found = set.Regions.Contains(word)
                ? ResolveRegion(word, status, fits)
                : ResolveWord(word, status, taken, fits ?? (static node => node.Health == NodeHealth.Running), preferred);
            taken.UnionWith(found);
            nodes.AddRange(found.Where(node => !nodes.Contains(node)));
        }

        return nodes;
    }

    /// <summary>The nodes of each set of one step. <c>others</c> also leaves out what the later sets mention.</summary>
    /// <exception cref="LabException">There is no such node just now.</exception>
    public IReadOnlyList<NodeId>[] ResolveSides(IReadOnlyList<NodeSet> sets, GroupStatus status, Func<NodeStatus, bool>? fits = null)
    {
        HashSet<NodeId> taken = [];
        IReadOnlyList<NodeId>[] sides = new IReadOnlyList<NodeId>[sets.Count];
        bool leavesOthers = !sets.Any(static set => set.Words.Contains("all"));
        foreach ((int place, NodeSet set) in sets.Index().OrderBy(one => leavesOthers && one.Item.Words.Contains(NodeSet.Others)))
        {
            sides[place] = Resolve(set, status, taken, fits, NodeHealth.Running);
        }

        return sides;
    }

    /// <exception cref="LabException">There is no such node just now, or there are several.</exception>
    public NodeId ResolveOne(NodeSet set, GroupStatus status, Func<NodeStatus, bool>? fits = null)
    {
        IReadOnlyList<NodeId> nodes = Resolve(set, status, [], fits, NodeHealth.Running);
        return nodes.Count == 1
            ? nodes[0]
            : throw new LabException(LabFailure.Invalid, $"'{set}' is {Describe(nodes)}; it must be one node");
    }

    /// <summary>Whether a set means the removed nodes, and there are none.</summary>
    public bool FindsNoRemoved(NodeSet set, GroupStatus status) => set is { Words: [NodeSet.Removed], Regions: [] }
        && !_names.ContainsKey(NodeSet.Removed) && RemovedNodes.In(status.Nodes) is [];

    /// <summary>A node as every picture calls it, whichever names the steps have given it.</summary>
    public string Describe(NodeId node) => node.ToString();

    public string List(IEnumerable<NodeId> nodes) => Prose.List(nodes.Select(Describe));

    /// <summary>Nodes with the form of a verb that fits their number.</summary>
    public string Subject(IReadOnlyList<NodeId> nodes, string singular, string plural) =>
        $"{(nodes.Count == 0 ? "no node" : List(nodes))} {(nodes.Count > 1 ? plural : singular)}";

    public string Asked(NodeId? node) => node is { } asked ? Describe(asked) : "the group";

    /// <summary>The node that a step asks, for the end of its description; empty for the leader.</summary>
    public string Via(NodeId? node) => node is { } asked ? $" via {Describe(asked)}" : "";

    public string Describe(IReadOnlyList<NodeId> nodes) => nodes.Count == 0 ? "no node" : string.Join(", ", nodes.Select(Describe));

    /// <summary>The nodes of a region that the action fits. If it fits none, all of them: the lab will say why.</summary>
    private NodeId[] ResolveRegion(string region, GroupStatus status, Func<NodeStatus, bool>? fits)
    {
        NodeStatus[] all = [.. status.Nodes.Where(node => layout!.RegionOf(node.Id) == region)];
        NodeStatus[] fitting = [.. all.Where(node => fits?.Invoke(node) != false)];
        return Array.ConvertAll(fitting.Length > 0 ? fitting : all, static node => node.Id);
    }

    private IReadOnlyList<NodeId> ResolveWord(
        string word, GroupStatus status, HashSet<NodeId> taken, Func<NodeStatus, bool> fits, NodeHealth? preferred)
    {
        if (_names.TryGetValue(word, out IReadOnlyList<NodeId>? named))
        {
            return named;
        }

        if (word == NodeSet.Removed)
        {
            NodeId[] removed = [.. RemovedNodes.In(status.Nodes).Where(node => fits(status.Node(node)))];
            return removed.Length > 0 ? removed : throw new LabException(LabFailure.Conflict, "no running node is removed right now");
        }

        if (word == NodeSet.Members)
        {
            Membership membership = GroupMembers.Of(status.Nodes);
            NodeId[] members = [.. status.Nodes.Where(node => membership.Contains(node.Id) && fits(node)).Select(static node => node.Id)];
            return members.Length > 0 ? members : throw new LabException(LabFailure.Conflict, "the step applies to no member right now");
        }

        if (word == NodeSet.Others)
        {
            List<NodeId> others = [.. status.Nodes.Select(node => node.Id).Where(node => !taken.Contains(node))];
            return others.Count > 0
                ? others
                : throw new LabException(LabFailure.Conflict, $"there are no '{NodeSet.Others}': all nodes have been mentioned");
        }

        NodeSelector selector = NodeSelector.Parse(word) with { Preferred = preferred };
        return selector.Resolve(status, random, node => (word == "crashed" || fits(node)) && (selector.IsMany || !taken.Contains(node.Id)));
    }
}

/// <summary>Draws for <see cref="NodeSelector"/> from a generator whose numbers are the same in every version of the runtime.</summary>
internal sealed class SelectorRandom(DeterministicRandom random) : Random(0)
{
    public override int Next(int maxValue) => random.NextInt32(maxValue);
}
