namespace RaftOrleans.Lab;

/// <summary>
/// The actions on a group's network, for REST, dashboard, scenarios and tests. An action that is a single method of <see cref="ILabGroup"/>,
/// such as heal or the cut of one link, has no second name here.
/// </summary>
internal static class NetworkActions
{
    /// <summary>Cuts nodes off from all others and from each other. That is one change.</summary>
    /// <param name="replacesCuts">Whether all other links are restored, as the scenario format promises.</param>
    public static async Task IsolateAsync(
        this ILabGroup group, IReadOnlyList<NodeId> nodes, bool replacesCuts = false, CancellationToken cancellation = default)
    {
        if (replacesCuts || (nodes.Count > 1 && await OthersAsync(group, nodes, cancellation) is []))
        {
            await group.PartitionAsync([.. nodes.Select(static node => (IReadOnlyList<NodeId>)[node])], cancellation);
            return;
        }

        await group.InjectAsync(nodes.Select(static node => new NetworkFault.Isolate(node)), cancellation);
    }

    /// <summary>Partitions the network in one change, which replaces earlier cuts.</summary>
    /// <returns>All sides, including that of the nodes that were not named.</returns>
    public static async Task<IReadOnlyList<IReadOnlyList<NodeId>>> SplitAsync(
        this ILabGroup group, GroupStatus status, IReadOnlyList<IReadOnlyList<NodeId>> sides, CancellationToken cancellation = default)
    {
        await group.PartitionAsync(sides, cancellation);
        NodeId[] rest = Others(status, sides.SelectMany(static side => side));
        return rest.Length == 0 ? sides : [.. sides, rest];
    }

    /// <summary>Moves a node to another side of the network, in one change. Cuts between other nodes stay.</summary>
    /// <param name="companion">A node of that side; none to isolate it, as <c>raft isolate</c> does.</param>
    public static async Task MoveAsync(this ILabGroup group, NodeId node, NodeId companion, CancellationToken cancellation = default)
    {
        NetworkStatus network = await group.GetNetworkAsync(cancellation);
        IReadOnlyList<IReadOnlyList<NodeId>> before = FaultsInForce.Sides(await group.GetStatusAsync(cancellation), network);
        if (before.Any(side => side.Contains(node) && (side.Contains(companion) || (companion.IsNone && side.Count == 1))))
        {
            return;
        }

        List<NodeId>[] sides = [.. before.Select(side => side.Where(other => other != node).ToList())];
        if (Array.Find(sides, side => side.Contains(companion)) is not { } joined)
        {
            await group.IsolateAsync([node], cancellation: cancellation);
            return;
        }

        joined.Add(node);
        Dictionary<int, NodeId> others = before.SelectMany(static side => side).Where(other => other != node)
            .ToDictionary(static other => other.Number);

        // A partition restores all links within a side.
        IEnumerable<Fault> kept =
            from link in network.Links
            where link.Cut != MessageTypes.None && others.ContainsKey(link.From.Number) && others.ContainsKey(link.To.Number)
            let target = new LinkTarget(others[link.From.Number], others[link.To.Number], OneWay: true, link.Cut)
            where Array.Exists(sides, side => side.Contains(target.From) && side.Contains(target.To))
            select new LinkFault.Cut(target);
        await group.InjectAsync([new NetworkFault.Partition([.. sides.Where(static side => side.Count > 0)]), .. kept], cancellation);
    }

    /// <summary>Every link between two sets of nodes, once.</summary>
    public static IEnumerable<LinkTarget> Between(
        IReadOnlyList<NodeId> from, IReadOnlyList<NodeId> to, bool oneWay, MessageTypes messages = MessageTypes.All) => from
        .SelectMany(one => to.Where(other => other != one).Select(other => new LinkTarget(one, other, oneWay, messages)))
        .DistinctBy(static link => link.Directions.Min());

    private static async Task<NodeId[]> OthersAsync(ILabGroup group, IEnumerable<NodeId> nodes, CancellationToken cancellation) =>
        Others(await group.GetStatusAsync(cancellation), nodes);

    private static NodeId[] Others(GroupStatus status, IEnumerable<NodeId> nodes) =>
        [.. status.Nodes.Select(static node => node.Id).ExceptBy(nodes.Select(static node => node.Number), static node => node.Number)];
}
