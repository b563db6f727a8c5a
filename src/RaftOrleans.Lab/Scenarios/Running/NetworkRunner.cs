namespace RaftOrleans.Lab;

/// <summary>Does the steps that change links.</summary>
internal sealed class NetworkRunner(ScenarioRun run)
{
    /// <summary>The cuts alone do not say this: when two of three nodes are isolated, the third has no link either.</summary>
    private readonly HashSet<int> _isolated = [];

    public async Task<StepReport> ChangeAsync(ScenarioStep step, FaultState state)
    {
        _isolated.ExceptWith(state.Links.Where(static link => !link.IsCut).Select(static link => link.From.Number));
        bool adds = step.Adds == true;
        MessageTypes messages = step.Action!.Messages;
        switch (step.Action)
        {
            case ScenarioAction.Partition partition:
                return await PartitionAsync(partition, state, adds);
            case ScenarioAction.Shaped shaped:
                return await PartitionAsync(shaped, state, adds);
            case ScenarioAction.Isolate isolate:
                return await IsolateAsync(isolate.Nodes, step.As, state, adds);
            case ScenarioAction.Reconnect reconnect:
                return await ReconnectAsync(reconnect.Nodes, state);
            case ScenarioAction.Cut(var from, var to, var isOneWay):
                Ends cut = Resolve(from, to, isOneWay, messages, state.Status);
                await run.Group.InjectAsync(cut.Links.Select(static link => new LinkFault.Cut(link)), run.Cancellation);
                return new($"cut {cut.Words}{messages.Suffix()}")
                {
                    Deed = $"messages {cut.Direction}{messages.Suffix()} are lost",
                    Nodes = cut.Nodes,
                };
            case ScenarioAction.Mend(var from, var to, var isOneWay):
                Ends mended = Resolve(from, to, isOneWay, messages, state.Status);
                LinkFault.Mend mend = new(mended.Links.First());
                await SetAsync(state, link => mended.Has(link) ? mend.Change(link) : link);
                return new($"restore {mended.Words}{messages.Suffix()}")
                {
                    Deed = $"messages {mended.Direction}{messages.Suffix()} flow normally again",
                    Nodes = mended.Nodes,
                };
            case ScenarioAction.Link(var from, var to, var faults, var isOneWay):
                return await DisturbAsync(Resolve(from, to, isOneWay, messages, state.Status), faults, state, adds);
            case ScenarioAction.Clogging clogging:
                return await ClogAsync(clogging, state.Status);
            case ScenarioAction.Heal:
                await run.Group.HealAsync(run.Cancellation);
                return new("heal the network") { Deed = "all links work again" };
            default:
                throw new ArgumentException($"{step.Action?.GetType().Name} is not supported", nameof(step));
        }
    }

    /// <summary>Brings each link from its current state into the wanted one.</summary>
    public async Task SetAsync(FaultState state, Func<LinkStatus, LinkStatus> wanted)
    {
        LinkStatus[] changed = [.. state.Links.Where(link => wanted(link) != link)];
        if (changed.Length > 0 && state.Links.All(link => wanted(link).IsSound))
        {
            await run.Group.HealAsync(run.Cancellation);
            return;
        }

        await run.Group.InjectAsync(changed.SelectMany(link => LinkFault.Between(link, wanted(link))), run.Cancellation);
    }

    private static LinkStatus Add(LinkStatus link, LinkFaults added) => link.Faults.IsNone || link.Faults.Messages == added.Messages
        ? link with { Faults = Add(link.Faults, added) with { Messages = added.Messages } }
        : throw new LabException(
            LabFailure.Conflict,
            $"the faults cannot be added, because {link.From} -> {link.To} has faults for other messages; "
            + "put a delay for all messages under 'network'");

    private static LinkFaults Add(LinkFaults old, LinkFaults added) => new(
        added.Drop > 0 ? added.Drop : old.Drop,
        added.Duplicate > 0 ? added.Duplicate : old.Duplicate,
        added.Reorder > 0 ? added.Reorder : old.Reorder,
        added.Delay > TimeSpan.Zero ? added.Delay : old.Delay,
        added.Jitter > TimeSpan.Zero ? added.Jitter : old.Jitter,
        added.Jitter > TimeSpan.Zero ? added.Distribution : old.Distribution);

    private static string InWords(LinkFaults faults)
    {
        string jitter = faults.Distribution switch
        {
            LatencyDistribution.Exponential => "exponential jitter",
            LatencyDistribution.HeavyTail => "heavy-tailed jitter",
            _ => "jitter",
        };
        string?[] parts =
        [
            Share(faults.Drop, "message loss"),
            Share(faults.Duplicate, "duplication"),
            Share(faults.Reorder, "reordering"),
            faults.Delay > TimeSpan.Zero ? $"a delay of {ScenarioDuration.Format(faults.Delay)}" : null,
            faults.Jitter > TimeSpan.Zero ? $"{ScenarioDuration.Format(faults.Jitter)} of {jitter}" : null,
        ];
        return Prose.List(parts.OfType<string>());

        static string? Share(double share, string fault) =>
            share > 0 ? FormattableString.Invariant($"{share * 100:0.######} % {fault}") : null;
    }

    private async Task<StepReport> PartitionAsync(ScenarioAction.Partition partition, FaultState state, bool adds)
    {
        List<IReadOnlyList<NodeId>> sides = [.. run.Roles.ResolveSides(partition.Sides, state.Status)];
        if (adds)
        {
            await AddAsync(new NetworkFault.Partition(sides), state);
        }
        else
        {
            await run.Group.PartitionAsync(sides, run.Cancellation);
        }

        NodeId[] rest = [.. state.Status.Nodes.Select(static node => node.Id).Except(sides.SelectMany(static side => side))];
        IReadOnlyList<NodeId>[] all = [.. sides.Append(rest).Where(static side => side.Count > 0)];
        IEnumerable<string> parts = all.Select(side => $"[{run.Roles.Describe(side)}]");
        return new($"partition the network into {Prose.List(parts)}")
        {
            Deed = all is [var here, var there]
                ? $"{run.Roles.Subject(here, "is", "are")} cut off from {run.Roles.List(there)}"
                : $"the network splits into {Prose.List(parts)}",
            Nodes = [.. all.SelectMany(static side => side)],
        };
    }

    /// <summary>Cuts the links that a partition cuts, and restores none.</summary>
    private Task AddAsync(NetworkFault partition, FaultState state)
    {
        LinkTable alone = new(state.Table.Servers, []);
        alone.Apply(partition);
        return SetAsync(state, link => link with { Cut = link.Cut | alone[link.From, link.To].Cut });
    }

    private async Task<StepReport> PartitionAsync(ScenarioAction.Shaped shaped, FaultState state, bool adds)
    {
        NodeId? around = shaped.Around is { } set ? run.Roles.ResolveOne(set, state.Status, static _ => true) : null;
        NodeId[] nodes = [.. state.Status.Nodes.Select(static node => node.Id)];
        if (adds && nodes.Length >= shaped.Shape.FewestNodes())
        {
            around ??= state.Status.Leader.IsNone ? nodes[0] : state.Status.Leader;
            IEnumerable<Fault> cuts = shaped.Shape.CutPairs(nodes, state.Status.Node(around.Value).Id)
                .Select(static pair => new LinkFault.Cut(new(pair.One, pair.Other, OneWay: false)));
            await run.Group.InjectAsync(cuts, run.Cancellation);
        }
        else
        {
            around = await run.Group.PartitionAsync(shaped.Shape, around, run.Cancellation);
        }

        string center = run.Roles.Describe(around.Value);
        string how = shaped.Shape switch
        {
            PartitionShape.Halves => $"into two halves, with {center} in the larger one",
            PartitionShape.Minority => $"so that {center} is in the minority",
            PartitionShape.Ring => "into a ring, in which each node reaches a different majority",
            PartitionShape.Bridge => $"into two sides that are connected only through {center}",
            PartitionShape.Isolated => $"so that {center} reaches no other node",
            _ => $"partially, by cutting one link of {center}",
        };
        return new($"partition the network {how}")
        {
            Deed = $"the network splits {how}",
            Nodes = shaped.Shape == PartitionShape.Ring ? [] : [around.Value],
        };
    }

    private async Task<StepReport> IsolateAsync(NodeSet set, string? name, FaultState state, bool adds)
    {
        // One more 'follower' means another one.
        IReadOnlyList<NodeId> nodes = run.Roles.Resolve(
            set, state.Status, [], node => node.Health == NodeHealth.Running && !(adds && _isolated.Contains(node.Id.Number)));
        await run.Group.IsolateAsync([.. nodes.Select(node => run.Roles.Named(node, name))], replacesCuts: !adds, run.Cancellation);
        _isolated.UnionWith(nodes.Select(static node => node.Number));
        return new($"isolate {run.Roles.Describe(nodes)}")
        {
            Deed = $"{run.Roles.Subject(nodes, "is", "are")} cut off from all others",
            Nodes = nodes,
        };
    }

    private async Task<StepReport> ReconnectAsync(NodeSet set, FaultState state)
    {
        IReadOnlyList<NodeId> nodes = run.Roles.Resolve(
            set, state.Status, [], node => _isolated.Count == 0 || set.Words is ["all"] || _isolated.Contains(node.Id.Number));
        HashSet<int> numbers = [.. nodes.Select(static node => node.Number)];
        _isolated.ExceptWith(numbers);
        await SetAsync(state, link => Touches(link, numbers) && !Touches(link, _isolated) ? link with { Cut = MessageTypes.None } : link);
        return new($"reconnect {run.Roles.Describe(nodes)}") { Deed = $"{run.Roles.Subject(nodes, "is", "are")} reconnected", Nodes = nodes };

        static bool Touches(LinkStatus link, HashSet<int> nodes) => nodes.Contains(link.From.Number) || nodes.Contains(link.To.Number);
    }

    private async Task<StepReport> DisturbAsync(Ends ends, LinkFaults faults, FaultState state, bool adds)
    {
        if (adds)
        {
            await SetAsync(state, link => ends.Has(link) ? Add(link, faults with { Messages = ends.Messages }) : link);
        }
        else
        {
            await run.Group.InjectAsync(ends.Links.Select(link => new LinkFault.Disturb(link, faults)), run.Cancellation);
        }

        int nodes = state.Status.Nodes.Count;
        bool isAll = ends.From.Count == nodes && ends.To.Count == nodes;
        string links = (isAll ? "all links" : ends.Words) + ends.Messages.Suffix();
        StepReport report = faults.IsNone
            ? new($"clear the faults of {links}") { Deed = $"the faults of {links} end" }
            : new($"inject {InWords(faults)} on {links}") { Deed = $"from now on there is {InWords(faults)} on {links}" };
        return report with { Nodes = isAll ? [] : ends.Nodes };
    }

    /// <summary>Clogs or releases links, each with some probability, in random order.</summary>
    private async Task<StepReport> ClogAsync(ScenarioAction.Clogging clogging, GroupStatus status)
    {
        IReadOnlyList<NodeId>[] ends = run.Roles.ResolveSides([clogging.From, clogging.To], status, static _ => true);
        List<(NodeId From, NodeId To)> drawn = run.Roles.Draw(
            NetworkActions.Between(ends[0], ends[1], clogging.IsOneWay).SelectMany(static link => link.Directions).Order(), clogging.Share);
        IEnumerable<Fault> faults = drawn.Select(link => new LinkTarget(link.From, link.To, OneWay: true, clogging.Messages))
            .Select(Fault (link) => clogging.IsRelease ? new LinkFault.Release(link) : new LinkFault.Clog(link));
        await run.Group.InjectAsync(faults, run.Cancellation);

        string from = run.Roles.List(ends[0]);
        string to = run.Roles.List(ends[1].Where(node => ends[0] is not [var only] || node != only));
        string what = drawn.Count switch
        {
            0 => "no link",
            > 1 when drawn.Count == status.Nodes.Count * (status.Nodes.Count - 1) => "all links",
            > 2 when clogging.Share == 1 => $"the links from {from} to {to}{(clogging.IsOneWay ? "" : " (and back)")}",
            _ => $"the link{(drawn.Count == 1 ? "" : "s")} {Prose.List(drawn.Select(link => $"{link.From} -> {link.To}"))}",
        };
        (string verb, string done) = clogging.IsRelease ? ("release", "released") : ("clog", "clogged");
        string kinds = clogging.Messages.Suffix();
        return new($"{verb} {what}{kinds}")
        {
            Deed = $"{what} {(drawn.Count > 1 ? "are" : "is")} {done}{kinds}",
            Nodes = [.. drawn.SelectMany(static link => new[] { link.From, link.To })],
        };
    }

    private Ends Resolve(NodeSet fromSet, NodeSet toSet, bool isOneWay, MessageTypes messages, GroupStatus status)
    {
        IReadOnlyList<NodeId>[] ends = run.Roles.ResolveSides([fromSet, toSet], status, static _ => true);
        (IReadOnlyList<NodeId> from, IReadOnlyList<NodeId> to) = (ends[0], ends[1]);
        if (from.Union(to).Count() < 2)
        {
            throw new LabException(LabFailure.Invalid, $"there is no link from {run.Roles.Describe(from)} to {run.Roles.Describe(to)}");
        }

        // A single node has no link to itself, although 'all' on the other side includes it.
        to = from.Count == 1 ? [.. to.Except(from)] : to;
        from = to.Count == 1 ? [.. from.Except(to)] : from;
        return new Ends(from, to, isOneWay, messages, Direction());

        string Direction()
        {
            if (isOneWay)
            {
                return $"from {run.Roles.List(from)} to {run.Roles.List(to)}";
            }

            return from.Count * to.Count == 1
                ? $"between {run.Roles.List(from)} and {run.Roles.List(to)}"
                : $"from {run.Roles.List(from)} to {run.Roles.List(to)} in both directions";
        }
    }

    /// <summary>The links between two sets of nodes.</summary>
    private sealed record Ends(IReadOnlyList<NodeId> From, IReadOnlyList<NodeId> To, bool IsOneWay, MessageTypes Messages, string Direction)
    {
        public string Words => $"the link{(From.Count * To.Count == 1 ? "" : "s")} {Direction}";

        public IReadOnlyList<NodeId> Nodes => [.. From.Union(To)];

        public IEnumerable<LinkTarget> Links => NetworkActions.Between(From, To, IsOneWay, Messages);

        public bool Has(LinkStatus link) =>
            (From.Contains(link.From) && To.Contains(link.To)) || (!IsOneWay && From.Contains(link.To) && To.Contains(link.From));
    }
}
