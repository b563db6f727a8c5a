using System.Diagnostics.CodeAnalysis;

namespace RaftOrleans.Core;

/// <summary>The shapes of partitions in words.</summary>
internal static class ShapeNames
{
    /// <summary>All words, in order.</summary>
    public static IReadOnlyList<string> All { get; } = [.. Enum.GetValues<PartitionShape>().Select(NameOf)];

    /// <summary>The word for a shape.</summary>
    [SuppressMessage("Globalization", "CA1308:Normalize strings to uppercase", Justification = "It is shown in small letters.")]
    public static string NameOf(this PartitionShape shape) => shape.ToString().ToLowerInvariant();

    /// <summary>Finds a shape by its word.</summary>
    public static bool TryParse(string word, out PartitionShape shape)
    {
        int place = All.ToList().IndexOf(word);
        shape = place < 0 ? default : Enum.GetValues<PartitionShape>()[place];
        return place >= 0;
    }

    /// <summary>A partition in a shape, in words.</summary>
    public static string Describe(PartitionShape shape, NodeId around) => shape switch
    {
        PartitionShape.Halves => $"halves, {around} on the larger one",
        PartitionShape.Minority => $"a minority with {around} in it",
        PartitionShape.Ring => "majorities in a ring",
        PartitionShape.Bridge => $"two sides with {around} as their bridge",
        PartitionShape.Isolated => $"{around} isolated",
        _ => $"one link of {around}",
    };

    /// <summary>A partition by its sides, in words.</summary>
    public static string Describe(IReadOnlyList<IReadOnlyList<NodeId>> sides) =>
        string.Join(" | ", sides.Select(side => string.Join(",", side)));

    /// <summary>The answer where a group is too small for a shape.</summary>
    public static LabException TooFewNodes(PartitionShape shape, string group, int nodes) => new(
        LabFailure.Conflict, $"shape '{shape.NameOf()}' needs {shape.FewestNodes()} nodes or more, group '{group}' has {nodes}");
}

/// <summary>Clogs and releases links that are drawn, one direction each, in random order. The same in every world.</summary>
internal static class RandomLinks
{
    /// <summary>Clogs some of the links that are not clogged yet.</summary>
    /// <param name="count">How many, 1 or more; fewer where there are not so many.</param>
    /// <returns>The links, in the order in which they were clogged.</returns>
    public static async Task<IReadOnlyList<(NodeId From, NodeId To)>> ClogSomeAsync(
        this ILabGroup group, int count, Random random, CancellationToken cancellation = default)
    {
        HashSet<(NodeId, NodeId)> clogged = [.. await CloggedAsync(group, cancellation)];
        NodeId[] nodes = [.. (await group.GetStatusAsync(cancellation)).Nodes.Select(node => node.Id)];
        List<(NodeId From, NodeId To)> links = [];
        foreach (NodeId from in nodes)
        {
            links.AddRange(nodes.Where(to => to != from && !clogged.Contains(Slots(from, to))).Select(to => (from, to)));
        }

        List<(NodeId From, NodeId To)> drawn = Draw(links, count, random);
        foreach ((NodeId from, NodeId to) in drawn)
        {
            await group.ClogAsync(from, to, oneWay: true, cancellation);
        }

        return drawn;
    }

    /// <summary>Releases some of the links that are clogged.</summary>
    /// <param name="count">How many; null for all of them.</param>
    /// <param name="random">Draws them, and their order.</param>
    /// <returns>The links, in the order in which they were released.</returns>
    public static async Task<IReadOnlyList<(NodeId From, NodeId To)>> ReleaseSomeAsync(
        this ILabGroup group, int? count, Random random, CancellationToken cancellation = default)
    {
        // The numbers have gaps after a move, and a link may still name the node that has left.
        Dictionary<int, NodeId> nodes = (await group.GetStatusAsync(cancellation)).Nodes.ToDictionary(node => node.Id.Number, node => node.Id);
        List<(NodeId From, NodeId To)> links = await CloggedAsync(group, cancellation);
        links.RemoveAll(link => !nodes.ContainsKey(link.From.Number) || !nodes.ContainsKey(link.To.Number));
        List<(NodeId From, NodeId To)> drawn =
        [
            .. Draw(links, count ?? links.Count, random).Select(link => (nodes[link.From.Number], nodes[link.To.Number])),
        ];
        foreach ((NodeId from, NodeId to) in drawn)
        {
            await group.ReleaseAsync(from, to, oneWay: true, cancellation);
        }

        return drawn;
    }

    /// <summary>Links belong to servers, whichever incarnation of a node is on them.</summary>
    private static (NodeId From, NodeId To) Slots(NodeId from, NodeId to) => (NodeId.Of(from.Number), NodeId.Of(to.Number));

    private static async Task<List<(NodeId From, NodeId To)>> CloggedAsync(ILabGroup group, CancellationToken cancellation) =>
        [.. (await group.GetNetworkAsync(cancellation)).Links
            .Where(link => link.Clogged != MessageTypes.None).Select(link => Slots(link.From, link.To))];

    /// <summary>Takes links out of a list at random.</summary>
    internal static List<(NodeId From, NodeId To)> Draw(List<(NodeId From, NodeId To)> links, int count, Random random)
    {
        List<(NodeId From, NodeId To)> drawn = [];
        while (drawn.Count < count && links.Count > 0)
        {
            int place = random.Next(links.Count);
            drawn.Add(links[place]);
            links.RemoveAt(place);
        }

        return drawn;
    }
}
