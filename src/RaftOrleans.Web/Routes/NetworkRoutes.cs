using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>Controls of the network: partitions, and links that are cut, clogged or have faults.</summary>
internal static class NetworkRoutes
{
    private const string Ends = "either from and to are wanted, or random";

    public static void Map(ApiRoutes routes)
    {
        ControlRoutes.Add(routes, "partition", "Cuts all links between nodes of different sides, or those that a shape cuts", PartitionAsync)
            .Takes<PartitionRequest>();
        ControlRoutes.Add(routes, "isolate", "Cuts all links of a node", IsolateAsync).Takes<NodeRequest>();
        ControlRoutes.Add(routes, "cut", "Cuts a link",
            static async call => await OnLinkAsync(call, await call.BodyAsync<CutRequest>(), "cut", call.Group.CutAsync)).Takes<CutRequest>();
        ControlRoutes.Add(routes, "mend", "Takes away whatever is wrong with a link",
            static async call => await OnLinkAsync(call, await call.BodyAsync<CutRequest>(), "mended", call.Group.MendAsync))
            .Takes<CutRequest>();
        ControlRoutes.Add(routes, "link", "Sets the faults of a link", LinkAsync).Takes<LinkRequest>();
        ControlRoutes.Add(routes, "heal", "Takes away all cuts and link faults, and releases clogged links", HealAsync);
        ControlRoutes.Add(routes, "clog", "Lets the messages of links wait until they are released", ClogAsync)
            .Takes<ClogRequest>();
        ControlRoutes.Add(routes, "release", "Releases links: what has waited is delivered", ReleaseAsync)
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
            ?? throw ApiException.Invalid("sides", """sides is missing, wanted is an array of arrays of nodes, like [["n1","n2"],["n3"]]""");
        RejectField("around", request.Around, "sides");
        NodeSelector[][] sides = [.. named.Select(side => side.Select(node => Selection.Parse("sides", node)).ToArray())];
        if (sides.Length == 0 || sides.Any(side => side.Length == 0))
        {
            throw ApiException.Invalid(
                "sides", "sides has a side without nodes; every side needs one at least, and nodes that are not named form one more side");
        }

        GroupStatus status = await call.StatusAsync();
        IReadOnlyList<NodeId> nodes = Selection.Distinct([.. sides.SelectMany(side => side)], status, call.Random);
        if (nodes.Distinct().Count() < nodes.Count)
        {
            throw ApiException.Invalid("sides", "sides names a node twice");
        }

        List<IReadOnlyList<NodeId>> resolved = [];
        foreach (NodeSelector[] side in sides)
        {
            resolved.Add([.. nodes.Skip(resolved.Sum(earlier => earlier.Count)).Take(side.Length)]);
        }

        return Done($"partitioned into {ShapeNames.Describe(await call.Group.SplitAsync(status, resolved, call.Ended))}", nodes);
    }

    private static async Task<IResult> PartitionInShapeAsync(ApiCall call, PartitionRequest request, string word)
    {
        PartitionShape shape = Selection.Word<PartitionShape>("shape", word);
        RejectField("sides", request.Sides, "shape, around");
        NodeId? around = request.Around is { } node ? Selection.Parse("around", node).ResolveOne(await call.StatusAsync(), call.Random) : null;
        NodeId centre = await call.Group.PartitionAsync(shape, around, call.Ended);
        return Done($"partitioned: {ShapeNames.Describe(shape, centre)}", centre);
    }

    private static async Task<IResult> IsolateAsync(ApiCall call)
    {
        NodeSelector selector = Selection.Parse("node", (await call.BodyAsync<NodeRequest>()).Node);
        IReadOnlyList<NodeId> nodes = selector.Resolve(await call.StatusAsync(), call.Random);
        await call.Group.IsolateAsync(nodes, cancellation: call.Ended);
        return Done($"isolated {string.Join(", ", nodes)}", nodes);
    }

    private static async Task<IResult> OnLinkAsync(
        ApiCall call, CutRequest link, string done, Func<NodeId, NodeId, bool, CancellationToken, Task> act)
    {
        IReadOnlyList<NodeId> ends = await EndsAsync(call, link.From, link.To);
        await act(ends[0], ends[1], link.OneWay, call.Ended);
        return Done($"{done} {Words(ends, link.OneWay)}", ends);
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
            Selection.Word<LatencyDistribution>("distribution", request.Distribution));
        if (faults.Validate() is [var error, ..])
        {
            throw ApiException.Invalid("distribution", error);
        }

        IReadOnlyList<NodeId> ends = await EndsAsync(call, request.From, request.To);
        await call.Group.SetLinkAsync(ends[0], ends[1], faults, request.OneWay, call.Ended);
        string words = faults == LinkFaults.None
            ? "no faults"
            : $"drop {faults.Drop}, duplicate {faults.Duplicate}, reorder {faults.Reorder}, "
                + $"delay {Duration.Format(faults.Delay)}, jitter {Duration.Format(faults.Jitter)}"
                + (faults.Distribution == LatencyDistribution.Uniform ? "" : $" {Names.Of(faults.Distribution)}");
        return Done($"link {Words(ends, request.OneWay)}: {words}", ends);
    }

    private static async Task<IResult> ClogAsync(ApiCall call)
    {
        ClogRequest request = await call.BodyAsync<ClogRequest>();
        return LinkOf(request, isDrawn: request.Random is not null, Ends) is { } link
            ? await OnLinkAsync(call, link, "clogged", call.Group.ClogAsync)
            : Drawn("clogged", await call.Group.ClogSomeAsync(request.Random!.Value, call.Random, call.Ended));
    }

    private static async Task<IResult> ReleaseAsync(ApiCall call)
    {
        ReleaseRequest request = await call.BodyAsync<ReleaseRequest>();
        if (request is { Random: not null, All: true })
        {
            throw ApiException.Invalid("all", "all stands beside random; give one of them");
        }

        return LinkOf(request, isDrawn: request.Random is not null || request.All == true, $"{Ends}, or all") is { } link
            ? await OnLinkAsync(call, link, "released", call.Group.ReleaseAsync)
            : Drawn("released", await call.Group.ReleaseSomeAsync(request.Random, call.Random, call.Ended));
    }

    /// <summary>The link that a request names, or null where links are drawn.</summary>
    private static CutRequest? LinkOf(ClogRequest request, bool isDrawn, string wanted)
    {
        if (!isDrawn)
        {
            string from = request.From ?? throw ApiException.Invalid("from", $"from is missing: {wanted}");
            string to = request.To ?? throw ApiException.Invalid("to", $"to is missing: {wanted}");
            return new CutRequest(from, to, request.OneWay ?? false);
        }

        RejectField("from", request.From, "random");
        RejectField("to", request.To, "random");
        RejectField("one_way", request.OneWay, "random");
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
            throw ApiException.Invalid(name, $"there is no field '{name}' here, allowed is {allowed}");
        }
    }

    private static async Task<IResult> HealAsync(ApiCall call)
    {
        await call.BodyAsync<NoRequest>(isOptional: true);
        await call.Group.HealAsync(call.Ended);
        return Done("healed: no link is cut, clogged or has faults");
    }

    private static string Words(IReadOnlyList<NodeId> ends, bool isOneWay) => $"{ends[0]} {(isOneWay ? "->" : "<->")} {ends[1]}";

    private static async Task<IReadOnlyList<NodeId>> EndsAsync(ApiCall call, string from, string to)
    {
        NodeSelector[] selectors = [Selection.Parse("from", from), Selection.Parse("to", to)];
        IReadOnlyList<NodeId> ends = Selection.Distinct(selectors, await call.StatusAsync(), call.Random);
        return ends[0] == ends[1]
            ? throw ApiException.Invalid("to", $"to is {ends[1]}, as is from; a link has two different ends")
            : ends;
    }
}
