using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace RaftOrleans.Web;

/// <summary>Controls of nodes: their processes, roles, disks and clocks.</summary>
internal static class ControlRoutes
{
    private const string Prefix = "control/";

    private static readonly string[] Controls =
    [
        "crash", "restart", "pause", "resume", "wipe", "partition", "isolate", "cut", "mend", "link", "clog", "release", "heal", "disk", "clock", "slow",
        "force", "transfer", "members", "add-node", "replace", "snapshot",
    ];

    private delegate Task Act<T>(ILabGroup group, NodeId node, T change, CancellationToken cancellation);

    /// <summary>Adds the routes of all controls.</summary>
    /// <param name="unknown">Where the answer to unknown controls goes, which is no route to describe.</param>
    public static void Map(ApiRoutes routes, ApiRoutes unknown)
    {
        AddProcess(routes, ProcessAction.Crash, "Crashes nodes: unsynced data is lost", "crashed");
        Add(routes, "restart", "Starts nodes from their disks; one that runs is crashed first", RestartAsync).Takes<NodeRequest>();
        AddProcess(routes, ProcessAction.Pause, "Freezes nodes: they keep their memory and handle nothing", "paused");
        AddProcess(routes, ProcessAction.Resume, "Resumes paused nodes", "resumed");
        AddProcess(routes, "wipe", "Crashes nodes and erases their disks; each returns as a new member", "wiped",
            static (group, node, _, ended) => group.WipeAsync(node, ended));
        Add(routes, "snapshot", "Makes nodes take a snapshot and compact their logs", SnapshotAsync).Takes<NodeRequest>();
        Add(routes, "force", "Makes a node step down, start an election, or lead", ForceAsync).Takes<ForceRequest>();
        MemberRoutes.Map(routes);
        NetworkRoutes.Map(routes);
        AddMachine<DiskRequest>(routes, "disk", "Sets the faults of nodes' disks",
            static request => new MachineFault.Disk(NodeId.None, Disk(request)));
        AddMachine<ClockRequest>(routes, "clock", "Sets nodes' clocks forward, or makes them drift",
            static request => new MachineFault.Clock(NodeId.None, new(TimeSpan.FromMilliseconds(request.OffsetMs), request.Drift)));
        AddMachine<SlowRequest>(routes, "slow", "Slows nodes down by adding a delay to every input",
            static request => new MachineFault.Slow(NodeId.None, TimeSpan.FromMilliseconds(request.StepMs)));
        unknown.Post(Prefix + "{control}", "Unknown controls", Unknown);
    }

    public static ApiRoute Add(ApiRoutes routes, string name, string summary, ApiHandler handler) =>
        routes.Post(Prefix + name, summary, handler)
            .Answers<ControlAnswer>()
            .Fails(404, 409, 503);

    private static void AddProcess(ApiRoutes routes, ProcessAction action, string summary, string done) => AddProcess(
        routes, Names.Of(action), summary, done, (group, node, _, ended) => group.ChangeProcessAsync(action, node, ended), node => action.AppliesTo(node));

    private static void AddProcess(
        ApiRoutes routes, string name, string summary, string done, Act<bool> act, Func<NodeStatus, bool>? fits = null) =>
        AddToNodes<NodeRequest, bool>(routes, name, summary, static _ => true, act, (nodes, _) => $"{done} {nodes}", fits);

    private static void AddMachine<TRequest>(ApiRoutes routes, string name, string summary, Func<TRequest, MachineFault> read)
        where TRequest : INodeRequest => AddToNodes(
        routes,
        name,
        summary,
        read,
        static (group, node, fault, ended) => group.InjectAsync([fault with { Node = node }], ended),
        static (nodes, fault) => fault.Describe(nodes));

    /// <summary>Adds a control that does the same to every node that the request means.</summary>
    /// <param name="read">Reads what else the request says.</param>
    /// <param name="act">Does it to one node.</param>
    /// <param name="words">What was done, given the names of the nodes.</param>
    /// <param name="fits">The nodes that a role may mean; null for any.</param>
    private static void AddToNodes<TRequest, T>(
        ApiRoutes routes,
        string name,
        string summary,
        Func<TRequest, T> read,
        Act<T> act,
        Func<string, T, string> words,
        Func<NodeStatus, bool>? fits = null)
        where TRequest : INodeRequest =>
        Add(routes, name, summary, async call =>
        {
            TRequest request = await call.BodyAsync<TRequest>();
            IReadOnlyList<NodeSelector> selectors = RequestChoices.ParseList("node", request.Node);
            T change = read(request);
            IReadOnlyList<NodeId> nodes = selectors.Resolve(await call.StatusAsync(), call.Random, fits);
            await SeveralNodes.ChangeAsync(nodes, node => act(call.Group, node, change, call.Ended));
            return Done(words(string.Join(", ", nodes), change), nodes);
        }).Takes<TRequest>();

    private static async Task<IResult> RestartAsync(ApiCall call)
    {
        IReadOnlyList<NodeSelector> selectors = RequestChoices.ParseList("node", (await call.BodyAsync<NodeRequest>()).Node);
        GroupStatus before = await call.StatusAsync();
        IReadOnlyList<NodeId> nodes = selectors.Select(RequestChoices.ForRepair).ToArray().Resolve(before, call.Random);
        await SeveralNodes.ChangeAsync(nodes, node => call.Group.RestartAsync(node, call.Ended));

        // The user may have meant another node.
        NodeId[] running = [.. nodes.Where(node => before.Node(node).Health == NodeHealth.Running)];
        string verb = running.Length == 1 ? "was" : "were";
        string note = running.Length == 0 ? ""
            : running.Length == nodes.Count ? $", which {verb} running"
            : $"; {string.Join(", ", running)} {verb} running";
        return Done($"restarted {string.Join(", ", nodes)}{note}", nodes);
    }

    private static async Task<IResult> SnapshotAsync(ApiCall call)
    {
        IReadOnlyList<NodeSelector> selectors = RequestChoices.ParseList("node", (await call.BodyAsync<NodeRequest>()).Node);
        GroupStatus before = await call.StatusAsync();
        IReadOnlyList<NodeId> nodes = selectors.Resolve(before, call.Random, static node => node.Health == NodeHealth.Running);
        string? gap = Effects.OfSnapshot(nodes.Select(before.Node), await call.Group.GetOptionsAsync(call.Ended));
        await SeveralNodes.ChangeAsync(nodes, node => call.Group.TakeSnapshotAsync(node, call.Ended));
        return Done($"snapshot taken by {string.Join(", ", nodes)}".But(gap), nodes);
    }

    private static DiskFaults Disk(DiskRequest request)
    {
        bool isStalled = request.Stall == true;
        return isStalled && request.StallMs is not null
            ? throw ApiException.Invalid(
                "stall_ms", "stall_ms conflicts with stall, which stalls the disk until it is set again; give one of them")
            : new DiskFaults(
                isStalled ? DiskFaults.UntilMended : TimeSpan.FromMilliseconds(request.StallMs ?? 0),
                TimeSpan.FromMilliseconds(request.LatencyMs),
                request.Fail,
                request.Full,
                request.Lie,
                request.Corrupt,
                RequestChoices.Word<UnsyncedLoss>("unsynced", request.Unsynced));
    }

    private static async Task<IResult> ForceAsync(ApiCall call)
    {
        ForceRequest request = await call.BodyAsync<ForceRequest>();
        NodeSelector selector = RequestChoices.Parse("node", request.Node);
        GroupStatus before = await call.StatusAsync();
        NodeId node = selector.ResolveOne(before, call.Random, status => status.Health == NodeHealth.Running);
        switch (request.State.ToLowerInvariant())
        {
            case "follower":
                await call.Group.ForceFollowerAsync(before.Node(node), call.Ended);
                return Done(before.Node(node).Role == Role.Leader ? $"{node} was told to step down" : $"{node} is a follower already", node);
            case "candidate":
                await call.Group.ForceCandidateAsync(before.Node(node), call.Ended);
                return Done($"{node} starts an election for a new term", node);
            case "leader":
                await ForcedLeader.LeadAsync(call.Lab, call.Group, node, call.Within ?? call.Options.ForceTimeout, call.Ended);
                return Done($"{node} leads", node);
            default:
                throw ApiException.Invalid("state", $"state is '{request.State}'; it must be follower, candidate or leader");
        }
    }

    /// <summary>The router also sends a known control here if its own route does not accept the media type.</summary>
    private static Task<IResult> Unknown(ApiCall call)
    {
        string control = $"{call.Http.GetRouteValue("control")}";
        throw Controls.Contains(control, StringComparer.OrdinalIgnoreCase)
            ? RequestBody.WrongMediaType(call.Http.Request.ContentType)
            : new ApiException(
                StatusCodes.Status404NotFound, $"there is no control '{control}'; choose one of: {string.Join(", ", Controls)}", "control");
    }
}
