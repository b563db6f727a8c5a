using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace RaftOrleans.Web;

/// <summary>Operations on the key-value store of a group.</summary>
internal static class KeyValueRoutes
{
    public static void Map(ApiRoutes routes)
    {
        foreach (KeyValueWriteRoute write in KeyValueWriteRoute.All)
        {
            DescribeWrite(write, routes.Post(write.Name, write.Summary, async call => Json(await WriteAsync(call, write, via: null))))
                .Answers<WriteAnswer>();
        }

        routes.Get("get/{**key}", "The value of a key", GetAsync)
            .Consistency("linearizable (default), lease, bounded, session, or stale: whatever the asked node has applied.")
            .Query("node", "The node to ask: n1, n2, ..., leader, follower or random. Without it the leader.")
            .Query("key", "The key, where it cannot be written in a path.")
            .Answers<ValueAnswer>()
            .Fails(400, 404, 503);
        routes.Get("state_machine", "All keys and values, or all documents, a page at a time; or the whole state of another state machine", ListAsync)
            .Query("prefix", "Only keys that begin with this.")
            .Query("after", "Only keys or documents after this one.")
            .Query("limit", $"Most keys, 1 to {KeyValueReadRoutes.MaxKeys} (default).")
            .Consistency("linearizable (default), lease, bounded, session or stale.")
            .Query("node", "The node to ask: n1, n2, ..., leader, follower or random.")
            .Answers<StateMachineAnswer>()
            .Fails(400, 404, 503);
    }

    /// <summary>Describes the body and the failures of a write.</summary>
    public static ApiRoute DescribeWrite(KeyValueWriteRoute write, ApiRoute route) =>
        route.Takes(write.Request).Fails(400, 404, 409, 410, 413, 503, 504);

    /// <summary>Carries out a write.</summary>
    /// <param name="write">Which.</param>
    /// <param name="via">Finds the node to ask once the body has been read, or null for the leader.</param>
    public static async Task<WriteAnswer> WriteAsync(ApiCall call, KeyValueWriteRoute write, Func<Task<NodeId>>? via)
    {
        ChangeRequest request = (ChangeRequest)await call.BodyAsync(write.Request);
        return await write.RunAsync(call, write.BodyOf(request), "", Proposals.Options(call, request, via is null ? null : await via()));
    }

    /// <summary>The key of a path, exactly as the client meant it.</summary>
    /// <remarks>
    /// The server has decoded the path but for <c>%2F</c>, so a key that holds a slash and one that holds the text "%2F" look alike in it.
    /// The path as it was sent tells them apart; the key is as many of its last parts as the decoded one has.
    /// </remarks>
    public static string KeyOfPath(ApiCall call)
    {
        string? decoded = (string?)call.Http.GetRouteValue("key");
        if (string.IsNullOrEmpty(decoded))
        {
            return call.Query.Text("key")
                ?? throw ApiException.Invalid("key", "key is missing, wanted is /api/get/{key} or /api/get?key=...");
        }

        string? target = call.Http.Features.Get<IHttpRequestFeature>()?.RawTarget;
        if (string.IsNullOrEmpty(target) || !decoded.Contains("%2F", StringComparison.OrdinalIgnoreCase))
        {
            return decoded;
        }

        string[] parts = target.Split('?')[0].Split('/');
        int count = decoded.Count(c => c == '/') + 1;
        return Uri.UnescapeDataString(string.Join('/', parts[Math.Max(0, parts.Length - count)..]));
    }

    private static async Task<IResult> GetAsync(ApiCall call)
    {
        string key = KeyOfPath(call);
        ReadRequest rests = KeyValueReadRoutes.Consistency(call, ReadConsistency.Linearizable);
        return Json(await KeyValueReadRoutes.GetAsync(call, key, rests, await ViaAsync(call)));
    }

    private static async Task<IResult> ListAsync(ApiCall call)
    {
        ReadRequest rests = KeyValueReadRoutes.Consistency(call, ReadConsistency.Linearizable);
        return Json(await KeyValueReadRoutes.StateAsync(call, rests, await ViaAsync(call)));
    }

    /// <summary>The node that the query names, or null where it names none.</summary>
    public static async Task<NodeId?> ViaAsync(ApiCall call) =>
        call.Query.Text("node") is { } text
            ? Selection.Parse("node", text).ResolveOne(await call.StatusAsync(), call.Random, node => node.Health == NodeHealth.Running)
            : null;
}
