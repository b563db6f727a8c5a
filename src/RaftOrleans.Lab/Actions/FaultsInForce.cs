namespace RaftOrleans.Lab;

/// <summary>Describes the faults of a group in short lines, the same in every view. A group without faults has no lines.</summary>
internal static class FaultsInForce
{
    /// <summary>A line names this many links and counts the others; 99 nodes have thousands.</summary>
    private const int MaxLinksInLine = 10;

    /// <summary>All faults: a hold, those of the network, then those of each node.</summary>
    public static IReadOnlyList<string> Of(GroupStatus status, NetworkStatus network) =>
        [.. OfGroup(status, network), .. status.Nodes.SelectMany(OfNode)];

    /// <summary>Those that belong to no single node.</summary>
    public static IEnumerable<string> OfGroup(GroupStatus status, NetworkStatus network) =>
        status.IsHeld ? OfNetwork(status, network).Prepend("the group is held") : OfNetwork(status, network);

    /// <summary>The sides, the cuts within them, and links that are clogged, lossy or slow.</summary>
    public static IEnumerable<string> OfNetwork(GroupStatus status, NetworkStatus network, int maxLinks = MaxLinksInLine)
    {
        IReadOnlyList<IReadOnlyList<NodeId>> sides = Sides(status, network);
        if (sides.Count > 1)
        {
            yield return $"partition {ShapeNames.Describe(sides)}";
        }

        // Links belong to servers, and one may still name a server that has left.
        Dictionary<int, int> sideOf = sides.SelectMany(static (side, place) => side.Select(node => (node.Number, place))).ToDictionary();
        LinkStatus[] links = [.. network.Links.Where(link => sideOf.ContainsKey(link.From.Number) && sideOf.ContainsKey(link.To.Number))];
        IEnumerable<LinkStatus> withinSides = links.Where(link => sideOf[link.From.Number] == sideOf[link.To.Number]);
        foreach (string line in Lines("cut", withinSides, link => link.Cut).Concat(Lines("clogged", links, link => link.Clogged)))
        {
            yield return line;
        }

        foreach (IGrouping<LinkFaults, LinkStatus> alike in links.Where(static link => !link.Faults.IsNone).GroupBy(static link => link.Faults))
        {
            yield return $"{alike.Key.Describe()} on {Name(alike, status, maxLinks)}";
        }

        IEnumerable<string> Lines(string fault, IEnumerable<LinkStatus> all, Func<LinkStatus, MessageTypes> messages) => all
            .GroupBy(messages).Where(static alike => alike.Key != MessageTypes.None)
            .Select(alike => $"{fault} {Name(alike, status, maxLinks)}{alike.Key.Suffix()}");
    }

    /// <summary>The faults of a node's process, disk and clock.</summary>
    public static IEnumerable<string> OfNode(NodeStatus node) => MachineFault.InForce(node).Select(static fault => fault.Line)
        .Prepend(node.Health == NodeHealth.Running ? null : $"{node.Id} is {node.Health.ToString().ToLowerInvariant()}").OfType<string>();

    /// <summary>The sets of nodes that reach each other, directly or over others. A link separates two nodes if both its directions are cut.</summary>
    public static IReadOnlyList<IReadOnlyList<NodeId>> Sides(GroupStatus status, NetworkStatus network)
    {
        HashSet<(int, int)> cuts = [.. network.Links.Where(link => link.IsCut).Select(link => (link.From.Number, link.To.Number))];
        List<NodeId> left = [.. status.Nodes.Select(node => node.Id)];
        List<IReadOnlyList<NodeId>> sides = [];
        while (left.Count > 0)
        {
            List<NodeId> side = [left[0]];
            left.RemoveAt(0);
            for (int i = 0; i < side.Count; i++)
            {
                NodeId from = side[i];
                side.AddRange(left.Where(to => !AreParted(from, to)));
                left.RemoveAll(to => !AreParted(from, to));
            }

            sides.Add([.. side.Order()]);
        }

        return sides;

        bool AreParted(NodeId a, NodeId b) => cuts.Contains((a.Number, b.Number)) && cuts.Contains((b.Number, a.Number));
    }

    /// <summary>Names links, both directions as one; null if there are none.</summary>
    public static string? Name(IEnumerable<LinkStatus> links, GroupStatus status, int maxLinks)
    {
        SortedSet<(int From, int To)> ends = [.. links.Select(static link => (link.From.Number, link.To.Number))];
        List<(int From, int To)> named = [.. ends.Where(link => link.From < link.To || !IsTwoWay(link))];
        string more = named.Count > maxLinks ? $" and {named.Count - maxLinks} more" : "";
        return named.Count == 0 ? null
            : ends.Count == status.Nodes.Count * (status.Nodes.Count - 1) ? "all links"
            : string.Join(", ", named.Take(maxLinks).Select(link => $"{Id(link.From)} {(IsTwoWay(link) ? "<->" : "->")} {Id(link.To)}"))
                + more;

        bool IsTwoWay((int From, int To) link) => ends.Contains((link.To, link.From));

        NodeId Id(int number) => status.Node(NodeId.Of(number)).Id;
    }
}
