using System.Text.Json.Serialization;

namespace RaftOrleans.Core;

/// <summary>A change of links. These kinds concern the whole network, and a <see cref="LinkFault"/> one link.</summary>
internal abstract record NetworkFault : Fault
{
    internal override string Deed => "partition a group";

    internal virtual string EventName => "Partitioned";

    internal abstract string Details { get; }

    private protected virtual EventFacts Facts => EventFacts.None;

    /// <summary>A link without what a fault has changed about it. Later changes stay.</summary>
    internal static LinkStatus Undo(LinkStatus before, LinkStatus after, LinkStatus now)
    {
        return now with
        {
            Cut = Back(before.Cut, after.Cut, now.Cut),
            Clogged = Back(before.Clogged, after.Clogged, now.Clogged),
            Faults = now.Faults == after.Faults ? before.Faults : UndoParts(before.Faults, after.Faults, now.Faults),
        };

        static MessageTypes Back(MessageTypes before, MessageTypes after, MessageTypes now) =>
            (now & ~(after & ~before)) | (before & ~after);
    }

    /// <summary>The links that it concerns, as it leaves them.</summary>
    internal abstract IEnumerable<LinkStatus> Change(LinkTable links);

    internal override LabEvent EventAt(TimeSpan time) => LabEvents.Network(time, EventName, Details) with { Facts = Facts };

    /// <summary>A later step may have added to the faults of a link.</summary>
    private static LinkFaults UndoParts(LinkFaults before, LinkFaults after, LinkFaults now)
    {
        if (now.IsNone || now.Messages != after.Messages)
        {
            return now;
        }

        before = before.Messages == after.Messages ? before : LinkFaults.None;
        (TimeSpan jitter, LatencyDistribution spread) = Back(static link => (link.Jitter, link.Distribution));
        LinkFaults left = new(
            Back(link => link.Drop), Back(link => link.Duplicate), Back(link => link.Reorder), Back(link => link.Delay), jitter, spread);
        return left.IsNone ? LinkFaults.None : left with { Messages = now.Messages };

        T Back<T>(Func<LinkFaults, T> part) => Equals(part(now), part(after)) ? part(before) : part(now);
    }

    private static IEnumerable<LinkStatus> CutOnly(LinkTable links, Func<LinkStatus, bool> isCut) =>
        links.All.Select(link => link with { Cut = isCut(link) ? MessageTypes.All : MessageTypes.None });

    /// <summary>Cuts the links between sides, and restores those within a side. The other nodes form one more side.</summary>
    public sealed record Partition(IReadOnlyList<IReadOnlyList<NodeId>> Sides) : NetworkFault
    {
        internal override FaultStep Step => new("partition", [.. Sides.Select(Enumerable.ToArray)]);

        internal override string Details => ShapeNames.Describe(Sides);

        private protected override EventFacts Facts => new() { Sides = [.. Sides.Select(Enumerable.ToArray)] };

        internal override IReadOnlyList<string> Validate() =>
        [
            .. Nodes.GroupBy(static node => node.Number).Where(static same => same.Count() > 1)
                .Select(static same => $"node {same.Last()} is on more than one side"),
        ];

        internal override IEnumerable<LinkStatus> Change(LinkTable links) => CutOnly(links, link => SideOf(link.From) != SideOf(link.To));

        private int SideOf(NodeId server) => Sides.TakeWhile(side => side.All(node => node.Number != server.Number)).Count();
    }

    /// <param name="Around">None until the world has chosen it with <see cref="In"/>.</param>
    public sealed record Shape(PartitionShape Kind, NodeId Around) : NetworkFault
    {
        internal override FaultStep Step => new("partition", Around.IsNone ? [] : [[Around]], ("shape", Kind));

        internal override string Details => ShapeNames.Describe(Kind, Around);

        private protected override EventFacts Facts => new() { Isolated = Kind == PartitionShape.Isolated ? Around : NodeId.None };

        /// <summary>Arranges it around the leader or the first node, unless it has its node.</summary>
        /// <exception cref="LabException">The group is too small.</exception>
        internal Shape In(string group, IReadOnlyList<NodeId> nodes, NodeId leader) => nodes.Count < Kind.FewestNodes()
            ? throw ShapeNames.TooFewNodes(Kind, group, nodes.Count)
            : this with { Around = new[] { Around, leader, nodes[0] }.First(static node => !node.IsNone) };

        internal override IEnumerable<LinkStatus> Change(LinkTable links)
        {
            HashSet<(NodeId, NodeId)> pairs = [.. Kind.CutPairs(links.Servers, Around.WithoutIncarnation())];
            return CutOnly(links, link => pairs.Contains((link.From, link.To)) || pairs.Contains((link.To, link.From)));
        }
    }

    /// <summary>Cuts all links of a node. Unlike a partition, it restores no other link.</summary>
    public sealed record Isolate(NodeId Node) : NetworkFault
    {
        internal override string Deed => "cut a link";

        internal override FaultStep Step => new("isolate", [[Node]]);

        internal override string Details => ShapeNames.Describe(PartitionShape.Isolated, Node);

        private protected override EventFacts Facts => new() { Isolated = Node };

        internal override IEnumerable<LinkStatus> Change(LinkTable links) => links.All
            .Where(link => link.From.Number == Node.Number || link.To.Number == Node.Number)
            .Select(static link => link with { Cut = MessageTypes.All });
    }

    public sealed record Heal : NetworkFault
    {
        internal override string Deed => "heal the network";

        internal override bool IsHarmless => true;

        internal override FaultStep Step => new("heal", []);

        internal override string EventName => "Healed";

        internal override string Details => "all links are restored";

        /// <remarks>A faulty link may still name a server that has left.</remarks>
        internal override IEnumerable<LinkStatus> Change(LinkTable links) =>
            [.. links.All.Union(links.Faulty).Select(static link => LinkStatus.Sound(link.From, link.To))];
    }
}

[JsonDerivedType(typeof(NetworkFault.Partition), "partition")]
[JsonDerivedType(typeof(NetworkFault.Shape), "shape")]
[JsonDerivedType(typeof(NetworkFault.Isolate), "isolate")]
[JsonDerivedType(typeof(NetworkFault.Heal), "heal")]
internal abstract partial record Fault;
