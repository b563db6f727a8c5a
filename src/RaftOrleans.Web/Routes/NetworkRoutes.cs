using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>Controls of the network: partitions, and links that are cut, clogged or have faults.</summary>
internal static class NetworkRoutes
{
    private const string Ends = "specify from and to, or random";

    public static void Map(ApiRoutes routes)
    {
        ControlRoutes.Add(routes, "partition", "Cuts all links between nodes of different sides, or those that a shape cuts", PartitionAsync)
            .Takes<PartitionRequest>();
        ControlRoutes.Add(routes, "isolate", "Cuts all links of nodes", IsolateAsync).Takes<NodeRequest>();
        ControlRoutes.Add(routes, "cut", "Cuts links",
            static async call => await OnLinkAsync(call, await call.BodyAsync<CutRequest>(), "cut", link => new LinkFault.Cut(link)))
            .Takes<CutRequest>();
        ControlRoutes.Add(routes, "mend", "Removes all faults from links",
            static async call => await OnLinkAsync(call, await call.BodyAsync<CutRequest>(), "mended", link => new LinkFault.Mend(link)))
            .Takes<CutRequest>();
        ControlRoutes.Add(routes, "link", "Sets the faults of links", LinkAsync).Takes<LinkRequest>();
        ControlRoutes.Add(routes, "heal", "Removes all cuts and link faults, and releases clogged links", HealAsync);
        ControlRoutes.Add(routes, "clog", "Holds messages on links until the links are released", ClogAsync)
            .Takes<ClogRequest>();
        ControlRoutes.Add(routes, "release", "Releases clogged links and delivers their messages", ReleaseAsync)
            .Takes<ReleaseRequest>();
    }

    private static async Task<IResult> PartitionAsync(ApiCall call)
    {
        PartitionRequest request = await call.BodyAsync<PartitionRequest>();
        if (request.Shape is not null)
        {
            return await PartitionInShapeAsync(call, request, request.Shape);
        }

        IReadOnlyList<IReadOnlyList<string>> named = request.Sides
            ?? throw ApiException.Invalid(
                "sides", """sides is missing; it must be an array of arrays of nodes, like [["n1","n2"],["n3"]]""");
        RejectField("around", request.Around, "sides");
        IReadOnlyList<NodeSelector>[] sides = [.. named.Select(side => RequestChoices.ParseList("sides", side))];
        if (sides.Length == 0 || sides.Any(side => side.Count == 0))
        {
            throw ApiException.Invalid(
                "sides", "sides has a side without nodes; every side needs at least one, and unlisted nodes form one more side");
        }

        GroupStatus status = await call.StatusAsync();
        IReadOnlyList<NodeId>[] resolved = NodeSelector.ResolveLists(sides, status, call.Random);
        NodeId[] nodes = [.. resolved.SelectMany(side => side)];
        if (nodes.Distinct().Count() < nodes.Length)
        {
            throw ApiException.Invalid("sides", "sides names a node twice");
        }

        IReadOnlyList<IReadOnlyList<NodeId>> all = await call.Group.SplitAsync(status, resolved, call.Ended);
        return Done($"partitioned into {ShapeNames.Describe(all)}".But(all.Count == 1 ? Effects.OneSide : null), nodes);
    }

    private static async Task<IResult> PartitionInShapeAsync(ApiCall call, PartitionRequest request, string word)
    {
        PartitionShape shape = RequestChoices.Word<PartitionShape>("shape", word);
        RejectField("sides", request.Sides, "shape, around");
        NodeSelector? named = request.Around is { } node ? RequestChoices.Parse("around", node) : null;
        GroupStatus before = await call.StatusAsync();
        NodeId? around = named?.ResolveOne(before, call.Random);
        NodeId centre = await call.Group.PartitionAsync(shape, around, call.Ended);
        return Done($"partitioned: {ShapeNames.Describe(shape, centre)}".But(Effects.OfShape(before)), centre);
    }

    private static async Task<IResult> IsolateAsync(ApiCall call)
    {
        IReadOnlyList<NodeSelector> selectors = RequestChoices.ParseList("node", (await call.BodyAsync<NodeRequest>()).Node);
        IReadOnlyList<NodeId> nodes = selectors.Resolve(await call.StatusAsync(), call.Random);
        await call.Group.IsolateAsync(nodes, cancellation: call.Ended);
        return Done($"isolated {string.Join(", ", nodes)}", nodes);
    }

    private static async Task<IResult> OnLinkAsync(
        ApiCall call, CutRequest link, string done, Func<LinkTarget, LinkFault> faultOf, string details = "")
    {
        MessageTypes messages = MessageFilter.TryParse(link.Messages ?? nameof(MessageTypes.All))
            ?? throw ApiException.Invalid("messages", $"messages is '{link.Messages}'; it must be {MessageFilter.Allowed}");
        IReadOnlyList<NodeId>[] ends = await EndsAsync(call, link.From, link.To);
        LinkFault[] faults = [.. NetworkActions.Between(ends[0], ends[1], link.OneWay, messages).Select(faultOf)];
        if (faults is [LinkFault.Mend or LinkFault.Release, ..])
        {
            LinkTable before = new([], (await call.NetworkAsync()).Links);
            bool changes = faults.SelectMany(fault => fault.Change(before)).Any(after => after != before[after.From, after.To]);
            details = details.But(changes ? null : Effects.NothingToEnd);
        }

        await call.Group.InjectAsync(faults, call.Ended);
        return Done($"{done} {Words(ends, link.OneWay)}{messages.Suffix()}{details}", ends[0].Union(ends[1]));
    }

    private static async Task<IResult> LinkAsync(ApiCall call)
    {
        LinkRequest request = await call.BodyAsync<LinkRequest>();
        LinkFaults faults = new(
            request.Drop,
            request.Duplicate,
            request.Reorder,
            TimeSpan.FromMilliseconds(request.DelayMs),
            TimeSpan.FromMilliseconds(request.JitterMs),
            RequestChoices.Word<LatencyDistribution>("distribution", request.Distribution));
        if (faults.Validate() is [var error, ..])
        {
            throw ApiException.Invalid("distribution", error);
        }

        string words = faults == LinkFaults.None
            ? "no faults"
            : $"drop {faults.Drop}, duplicate {faults.Duplicate}, reorder {faults.Reorder}, "
                + $"delay {Duration.Format(faults.Delay)}, jitter {Duration.Format(faults.Jitter)}"
                + (faults.Distribution == LatencyDistribution.Uniform ? "" : $" {Names.Of(faults.Distribution)}");
        CutRequest links = new(request.From, request.To, request.OneWay, request.Messages);
        return await OnLinkAsync(call, links, "link", link => new LinkFault.Disturb(link, faults), $": {words}");
    }

    private static async Task<IResult> ClogAsync(ApiCall call)
    {
        ClogRequest request = await call.BodyAsync<ClogRequest>();
        return LinkOf(request, isDrawn: request.Random is not null, Ends) is { } link
            ? await OnLinkAsync(call, link, "clogged", static link => new LinkFault.Clog(link))
            : Drawn("clogged", await call.Group.ClogSomeAsync(request.Random!.Value, call.Random, call.Ended));
    }

    private static async Task<IResult> ReleaseAsync(ApiCall call)
    {
        ReleaseRequest request = await call.BodyAsync<ReleaseRequest>();
        if (request is { Random: not null, All: true })
        {
            throw ApiException.Invalid("all", "all and random cannot be combined");
        }

        return LinkOf(request, isDrawn: request.Random is not null || request.All == true, $"{Ends}, or all") is { } link
            ? await OnLinkAsync(call, link, "released", static link => new LinkFault.Release(link))
            : Drawn("released", await call.Group.ReleaseSomeAsync(request.Random, call.Random, call.Ended));
    }

    /// <summary>The link that a request names, or null where links are drawn.</summary>
    private static CutRequest? LinkOf(ClogRequest request, bool isDrawn, string wanted)
    {
        if (!isDrawn)
        {
            string from = request.From ?? throw ApiException.Invalid("from", $"from is missing: {wanted}");
            string to = request.To ?? throw ApiException.Invalid("to", $"to is missing: {wanted}");
            return new CutRequest(from, to, request.OneWay ?? false, request.Messages);
        }

        RejectField("from", request.From, "random");
        RejectField("to", request.To, "random");
        RejectField("one_way", request.OneWay, "random");
        RejectField("messages", request.Messages, "random");
        return null;
    }

    private static IResult Drawn(string done, IReadOnlyList<(NodeId From, NodeId To)> links)
    {
        string words = links.Count == 0 ? "no link" : string.Join(", ", links.Select(link => $"{link.From} -> {link.To}"));
        return Done($"{done} {words}", links.SelectMany(link => new[] { link.From, link.To }).Distinct().Order());
    }

    /// <summary>Rejects a field that the route takes only without certain others.</summary>
    private static void RejectField(string name, object? value, string allowed)
    {
        if (value is not null)
        {
            throw ApiException.Invalid(name, $"there is no field '{name}' here; the valid fields are: {allowed}");
        }
    }

    private static async Task<IResult> HealAsync(ApiCall call)
    {
        await call.BodyAsync<NoRequest>(isOptional: true);
        await call.Group.HealAsync(call.Ended);
        return Done("healed the network and restored all links");
    }

    private static string Words(IReadOnlyList<NodeId>[] ends, bool isOneWay) =>
        $"{string.Join(",", ends[0])} {(isOneWay ? "->" : "<->")} {string.Join(",", ends[1])}";

    private static async Task<IReadOnlyList<NodeId>[]> EndsAsync(ApiCall call, string from, string to)
    {
        IReadOnlyList<NodeSelector>[] selectors = [RequestChoices.ParseList("from", from), RequestChoices.ParseList("to", to)];
        IReadOnlyList<NodeId>[] ends = NodeSelector.ResolveLists(selectors, await call.StatusAsync(), call.Random);
        return ends is [[var one], [var other]] && one == other
            ? throw ApiException.Invalid("to", $"from and to are both {one}; a link has two different ends")
            : ends;
    }
}
