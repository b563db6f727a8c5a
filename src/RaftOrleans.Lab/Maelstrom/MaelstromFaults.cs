using static RaftOrleans.Simulation.FaultKinds;

namespace RaftOrleans.Lab;

/// <summary>A fault of a run in real time.</summary>
/// <param name="From">When it begins, after the start of the clients.</param>
/// <param name="Until">When it ends.</param>
/// <param name="Words">What happens, for people.</param>
internal sealed record MaelstromFault(FaultKinds Kind, TimeSpan From, TimeSpan Until, string Words)
{
    /// <summary>The processes that crash or freeze.</summary>
    internal IReadOnlyList<NodeId> Nodes { get; init; } = [];

    /// <summary>The directions of links that are cut or disturbed.</summary>
    internal IReadOnlyList<(NodeId From, NodeId To)> Links { get; init; } = [];

    /// <summary>What it does to the messages on its links, if it does not cut them.</summary>
    internal LinkFaults Link { get; init; } = LinkFaults.None;

    /// <summary>The fault in a line with its milliseconds, such as <c>n2 crashes [1250, 3100]</c>.</summary>
    public override string ToString() => FormattableString.Invariant($"{Words} [{From.TotalMilliseconds:0}, {Until.TotalMilliseconds:0}]");
}

/// <summary>A fault before it begins. What exactly happens is drawn from its own seed then, because it may aim at the leader.</summary>
internal sealed record PlannedMaelstromFault(FaultKinds Kind, TimeSpan From, TimeSpan Until, ulong Seed);

/// <summary>Draws the faults of a run from its seed.</summary>
internal static class MaelstromFaults
{
    /// <summary>How many of the crashes hit all nodes at once. Only these show what a node has not stored.</summary>
    private const double ShareOfBlackouts = 0.35;

    /// <summary>How many faults aim at the node that last served a client. A leader in trouble shows more than a follower.</summary>
    private const double ShareAtServer = 0.7;

    private static readonly TimeSpan LongestJitter = TimeSpan.FromMilliseconds(100);

    /// <summary>The kinds of faults that real processes can have without their cooperation.</summary>
    public const FaultKinds Kinds = Crashes | Partitions | Cuts | Loss | Duplication | Reordering | Pauses | Delays;

    /// <summary>All faults in the order of their beginnings. Faults of one kind never overlap.</summary>
    internal static IReadOnlyList<PlannedMaelstromFault> Plan(MaelstromOptions options)
    {
        List<PlannedMaelstromFault> faults = [];
        FaultKinds possible = options.Nodes > 1 ? Kinds : Crashes | Pauses;
        FaultDescription[] kinds = [.. FaultCatalog.In(options.Faults & possible)];

        // With many kinds each is rarer, so that there is time in which clients are served.
        TimeSpan quiet = options.FaultTime * Math.Max(1, kinds.Length / 2.0);
        foreach (FaultDescription kind in kinds)
        {
            DeterministicRandom random = new(DeterministicRandom.Derive((ulong)options.Seed, (ulong)kind.Kind));
            TimeSpan at = Around(options.FaultTime / 2);
            while (at < options.Time)
            {
                TimeSpan end = at + Around(options.FaultTime);
                faults.Add(new PlannedMaelstromFault(kind.Kind, at, end < options.Time ? end : options.Time, random.NextUInt64()));
                at = end + Around(quiet);
            }

            TimeSpan Around(TimeSpan mean) => random.NextTime(mean / 2, mean * 3 / 2);
        }

        return [.. faults.OrderBy(fault => fault.From)];
    }

    /// <summary>Decides what exactly happens.</summary>
    /// <param name="server">The node that last served a client; most faults are about it.</param>
    internal static MaelstromFault Draw(PlannedMaelstromFault planned, MaelstromOptions options, NodeId? server)
    {
        int count = options.Nodes;
        DeterministicRandom random = new(planned.Seed);
        NodeId[] nodes = [.. Enumerable.Range(1, count).Select(NodeId.Of)];
        NodeId drawn = nodes[random.NextInt32(count)];
        NodeId node = random.Chance(ShareAtServer) ? server ?? drawn : drawn;
        return Draw(planned.Kind, random, nodes, node, options.NameOf) with { From = planned.From, Until = planned.Until };
    }

    private static MaelstromFault Draw(FaultKinds kind, DeterministicRandom random, NodeId[] nodes, NodeId node, Func<NodeId, string> nameOf)
    {
        string name = nameOf(node);
        switch (kind)
        {
            case Crashes:
                return random.Chance(ShareOfBlackouts)
                    ? New(kind, "all nodes crash") with { Nodes = nodes }
                    : New(kind, $"{name} crashes") with { Nodes = [node] };
            case Pauses:
                return New(kind, $"{name} is frozen") with { Nodes = [node] };
            case Partitions:
                PartitionShape[] shapes = [.. Enum.GetValues<PartitionShape>().Where(shape => shape.FewestNodes() <= nodes.Length)];
                PartitionShape shape = shapes[random.NextInt32(shapes.Length)];
                return New(kind, $"partition {shape.ToString().ToLowerInvariant()} around {name}") with
                {
                    Links = [.. shape.CutPairs(nodes, node).SelectMany(pair => new[] { pair, (pair.Other, pair.One) })],
                };
            case Cuts:
                NodeId other = nodes[(Array.IndexOf(nodes, node) + 1 + random.NextInt32(nodes.Length - 1)) % nodes.Length];
                return New(kind, $"no message from {name} to {nameOf(other)}") with { Links = [(node, other)] };
            default:
                LinkFaults link = DrawLink(kind, random);
                bool isEverywhere = random.Chance(0.5);
                IEnumerable<(NodeId From, NodeId To)> links = from one in nodes from two in nodes where one != two select (one, two);
                return New(kind, $"{(isEverywhere ? "all links" : $"links of {name}")}: {link.Describe()}") with
                {
                    Links = [.. links.Where(direction => isEverywhere || direction.From == node || direction.To == node)],
                    Link = link,
                };
        }
    }

    private static LinkFaults DrawLink(FaultKinds kind, DeterministicRandom random)
    {
        double share = (5 + random.NextInt32(46)) / 100.0;
        TimeSpan delay = TimeSpan.FromMilliseconds(random.NextInt32(100));
        return kind switch
        {
            Loss => new LinkFaults(Drop: share),
            Duplication => new LinkFaults(Duplicate: share),
            Reordering => new LinkFaults(Reorder: share),
            _ => new LinkFaults(Delay: delay, Jitter: LongestJitter, Distribution: LatencyDistribution.Exponential),
        };
    }

    private static MaelstromFault New(FaultKinds kind, string words) => new(kind, default, default, words);
}
