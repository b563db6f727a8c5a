using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>The routes of one node, which may also have a port of its own. It answers from its own state, and only while it runs.</summary>
internal static class NodeRoutes
{
    /// <summary>Adds the routes.</summary>
    public static void Map(ApiRoutes routes)
    {
        routes.Get("health", "Whether the node runs", HealthAsync).Answers<NodeHealthAnswer>().Fails(Failures);
        routes.Get("status", "The status of the node", StatusAsync).Answers<NodeStatusAnswer>().Fails(Failures);
        foreach (KeyValueWriteRoute write in KeyValueWriteRoute.All)
        {
            KeyValueRoutes.MapWrite(routes, write, $"{write.Summary}; only the leader accepts it");
        }

        KeyValueRoutes.MapGet(
            routes,
            "The value of a key, from the node's own state",
            static route => route.Consistency("stale (default), session, bounded, lease or linearizable."));
        KeyValueRoutes.MapState(routes, "All keys and values of the node's own state, a page at a time")
            .Consistency("stale (default), session, bounded, lease or linearizable.");
        StateMachineRoutes.DescribeCall(
            routes.Post(
                "call", "Proposes a command of the state machine, as text; only the leader accepts it", StateMachineRoutes.CallAsync));
        StateMachineRoutes.DescribeAsk(
            routes.Get("ask", "Queries the node's own state machine, as text", StateMachineRoutes.AskAsync),
            "stale (default), session, bounded, lease or linearizable.");
        RawMessageRoutes.Map(routes);
    }

    private static readonly int[] Failures = [StatusCodes.Status404NotFound, StatusCodes.Status503ServiceUnavailable];

    private static async Task<IResult> HealthAsync(ApiCall call)
    {
        NodeStatus node = await RunningAsync(call);
        return Json(new NodeHealthAnswer("healthy", node.Id.ToString()));
    }

    private static async Task<IResult> StatusAsync(ApiCall call)
    {
        GroupStatus group = await call.StatusAsync();
        NodeStatus node = Running(group.Node(call.Node()));
        ReadRequest rests = new(default, ReadConsistency.Stale);
        StateMachineAnswer? state = await KeyValueReadRoutes.StateOrNullAsync(call, "", "", KeyValueReadRoutes.MaxKeys, rests, node.Id);
        return Json(new NodeStatusAnswer(
            node.Id.ToString(),
            Names.State(node),
            node.Term,
            Names.NodeOrNull(node.VotedFor),
            node.CommitIndex,
            node.LastApplied,
            node.LastIndex,
            Names.NodeOrNull(node.Leader),
            state?.StateMachine ?? new Dictionary<string, JsonElement>(),
            FaultsInForce.Of(group, await call.NetworkAsync()) is { Count: > 0 } faults ? faults : null)
        {
            StateMachineNext = state?.Next,
        });
    }

    public static async Task<NodeStatus> RunningAsync(ApiCall call) => Running((await call.StatusAsync()).Node(call.Node()));

    private static NodeStatus Running(NodeStatus node) => node.Health == NodeHealth.Running
        ? node
        : throw ApiException.Unavailable($"{node.Id} is {Names.Of(node.Health)}, so it answers nothing");
}
