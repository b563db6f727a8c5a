using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>Commands and queries of any state machine, in its own words.</summary>
internal static class StateMachineRoutes
{
    private const int MaxWords = 1_000;

    public static void MapList(ApiRoutes routes) =>
        routes.Get("/api/state_machines", "The available state machines, with their commands and queries", ListAsync)
            .Answers<StateMachinesAnswer>();

    public static void Map(ApiRoutes routes)
    {
        DescribeCall(routes.Post("call", "Proposes a command of the group's state machine, as text", CallAsync));
        DescribeAsk(
            routes.Get("ask", "Queries the group's state machine, as text", AskAsync)
                .Query("node", "The node to ask: n1, n2, ..., leader, follower or random. The default is the leader."),
            "linearizable (default), lease, bounded, session, or stale: whatever the asked node has applied.");
    }

    /// <summary>Describes the body and the failures of a route.</summary>
    public static void DescribeCall(ApiRoute route) => route
        .Takes<CallRequest>()
        .Answers<CallAnswer>()
        .Fails(404, 409, 410, 413, 503, 504);

    /// <summary>Describes the body and the failures of a route.</summary>
    public static void DescribeAsk(ApiRoute route, string consistencies) => route
        .Query("word", "A word of the query; given once for each, in order.")
        .Consistency(consistencies)
        .Answers<AskAnswer>()
        .Fails(404, 503);

    /// <summary>Carries out a command.</summary>
    public static async Task<IResult> CallAsync(ApiCall call)
    {
        CallRequest request = await call.BodyAsync<CallRequest>();
        if (request.Words.Count is 0 or > MaxWords)
        {
            throw ApiException.Invalid("words", $"words is an array; it must have 1 to {MaxWords} words");
        }

        string[] words = [.. request.Words.Select(WordOf)];
        CommandOptions how = Proposals.Options(call, request, via: null);
        string machine = await call.Group.GetStateMachineAsync(call.Ended);
        ReadOnlyMemory<byte> command = await call.Lab.StateMachines.EncodeCommandAsync(machine, words, call.Ended);
        how = how with { Via = await call.ViaAsync() };
        ProposalAnswer answer = await Proposals.WaitAsync(call, how, call.Group.SendAsync(command, how, call.Ended));
        Proposals.RequireApplied(call, how, answer);
        StateMachineResult result = await call.Lab.StateMachines.ReadResultAsync(machine, answer.Result, call.Ended);
        return Json(new CallAnswer(result.Success, answer.Index, Names.NodeOrNull(answer.Leader), JsonElement.Parse(result.Json)));
    }

    /// <summary>Answers a query.</summary>
    public static async Task<IResult> AskAsync(ApiCall call)
    {
        ReadRequest rests = KeyValueReadRoutes.Consistency(call);
        NodeId? via = await call.ViaAsync();
        IReadOnlyList<string> words = call.Query.Texts("word", MaxWords);
        string machine = await call.Group.GetStateMachineAsync(call.Ended);
        rests = rests with { Query = await call.Lab.StateMachines.EncodeQueryAsync(machine, words, call.Ended) };
        ReadAnswer answer = KeyValueReadRoutes.Answered(call, await call.Group.ReadAsync(rests, via, call.Within, call.Ended), via);
        StateMachineResult result = await call.Lab.StateMachines.ReadResultAsync(machine, answer.Result, call.Ended);
        return Json(new AskAnswer(result.Success, answer.Index, JsonElement.Parse(result.Json)));
    }

    private static string WordOf(JsonElement word) => word.ValueKind == JsonValueKind.String ? RequestBody.TextOf("words", word) : word.GetRawText();

    private static async Task<IResult> ListAsync(ApiCall call) =>
        Json(new StateMachinesAnswer(await call.Lab.StateMachines.ListAsync(call.Ended)));
}
