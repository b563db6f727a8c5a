using System.Text.Json.Serialization;
using static RaftOrleans.Core.FaultStep;

namespace RaftOrleans.Core;

/// <summary>What a <see cref="LinkFault"/> aims at: a link or one of its directions, and all or some of its messages.</summary>
internal sealed record LinkTarget(NodeId From, NodeId To, bool OneWay, MessageTypes Messages = MessageTypes.All)
{
    internal (NodeId From, NodeId To)[] Directions => OneWay ? [(From, To)] : [(From, To), (To, From)];

    public override string ToString() => $"{From} {(OneWay ? "->" : "<->")} {To}{Messages.Suffix()}";
}

/// <summary>A change of one link.</summary>
internal abstract record LinkFault(LinkTarget Link) : NetworkFault
{
    internal override string Details => $"{Link}";

    /// <summary>The faults that bring one direction of a link into another state.</summary>
    internal static IEnumerable<LinkFault> Between(LinkStatus link, LinkStatus wanted)
    {
        if ((link.Cut & ~wanted.Cut) != MessageTypes.None)
        {
            Mend mend = new(For(link.Cut & ~wanted.Cut));
            link = mend.Change(link);
            yield return mend;
        }

        if ((wanted.Cut & ~link.Cut) != MessageTypes.None)
        {
            yield return new Cut(For(wanted.Cut));
        }

        if (link.Faults != wanted.Faults)
        {
            yield return Disturb.Of(link.From, link.To, oneWay: true, wanted.Faults);
        }

        if ((link.Clogged & ~wanted.Clogged) != MessageTypes.None)
        {
            yield return new Release(For(link.Clogged & ~wanted.Clogged));
        }

        if ((wanted.Clogged & ~link.Clogged) != MessageTypes.None)
        {
            yield return new Clog(For(wanted.Clogged));
        }

        LinkTarget For(MessageTypes messages) => new(wanted.From, wanted.To, OneWay: true, messages);
    }

    internal override IReadOnlyList<string> Validate() =>
        Link.From.Number == Link.To.Number ? [$"there is no link from {Link.From} to itself"] : Link.Messages.Validate();

    internal override IEnumerable<LinkStatus> Change(LinkTable links) => Link.Directions.Select(ends => Change(links[ends.From, ends.To]));

    internal abstract LinkStatus Change(LinkStatus link);

    private FaultStep StepOf(string key, params (string, object?)[] fields) => new(
        key,
        [[Link.From], [Link.To]],
        [.. fields, Optional("oneWay", Link.OneWay), ("messages", Link.Messages == MessageTypes.All ? null : Link.Messages)]);

    public sealed record Cut(LinkTarget Link) : LinkFault(Link)
    {
        internal override string Deed => "cut a link";

        internal override FaultStep Step => StepOf("cut");

        internal override string EventName => "Cut";

        internal override LinkStatus Change(LinkStatus link) => link with { Cut = link.Cut | Link.Messages };
    }

    public sealed record Clog(LinkTarget Link) : LinkFault(Link)
    {
        internal override string Deed => "clog a link";

        internal override FaultStep Step => StepOf("clog");

        internal override string EventName => "Clogged";

        internal override LinkStatus Change(LinkStatus link) => link with { Clogged = link.Clogged | Link.Messages };
    }

    public sealed record Release(LinkTarget Link) : LinkFault(Link)
    {
        internal override string Deed => "release a link";

        internal override bool IsHarmless => true;

        internal override FaultStep Step => StepOf("release");

        internal override string EventName => "Released";

        internal override LinkStatus Change(LinkStatus link) => link with { Clogged = link.Clogged & ~Link.Messages };
    }

    /// <summary>Replaces the losses, duplicates and delays of a link.</summary>
    public sealed record Disturb(LinkTarget Link, LinkFaults Faults) : LinkFault(Link)
    {
        internal override string Deed => "disturb a link";

        internal override bool IsHarmless => Faults.IsNone;

        internal override FaultStep Step => StepOf(
            "link",
            Optional("drop", Faults.Drop),
            Optional("duplicate", Faults.Duplicate),
            Optional("reorder", Faults.Reorder),
            Optional("delay", Faults.Delay),
            Optional("jitter", Faults.Jitter),
            Optional("distribution", Faults.Distribution));

        internal override string EventName => "LinkSet";

        internal override string Details => $"{Link}: {Faults.Describe()}";

        internal static Disturb Of(NodeId from, NodeId to, bool oneWay, LinkFaults faults) =>
            new(new LinkTarget(from, to, oneWay, faults.Messages ?? MessageTypes.All), faults with { Messages = null });

        internal override IReadOnlyList<string> Validate() => [.. base.Validate(), .. Faults.Validate()];

        internal override LinkStatus Change(LinkStatus link) =>
            link with { Faults = IsHarmless && Link.Messages != MessageTypes.All ? Spare(link.Faults) : Faults with { Messages = Link.Messages } };
    }

    /// <summary>Frees messages from all faults of a link.</summary>
    public sealed record Mend(LinkTarget Link) : LinkFault(Link)
    {
        internal override string Deed => "repair a link";

        internal override bool IsHarmless => true;

        internal override FaultStep Step => StepOf("mend");

        internal override string EventName => "Mended";

        internal override LinkStatus Change(LinkStatus link) =>
            link with { Cut = link.Cut & ~Link.Messages, Clogged = link.Clogged & ~Link.Messages, Faults = Spare(link.Faults) };
    }

    /// <summary>The faults that are left when its messages have none.</summary>
    private LinkFaults Spare(LinkFaults faults)
    {
        MessageTypes left = (faults.Messages ?? MessageTypes.All) & ~Link.Messages;
        return left == MessageTypes.None || faults.IsNone ? LinkFaults.None : faults with { Messages = left };
    }
}

[JsonDerivedType(typeof(LinkFault.Cut), "cut")]
[JsonDerivedType(typeof(LinkFault.Clog), "clog")]
[JsonDerivedType(typeof(LinkFault.Release), "release")]
[JsonDerivedType(typeof(LinkFault.Disturb), "disturb")]
[JsonDerivedType(typeof(LinkFault.Mend), "mend")]
internal abstract partial record Fault;
