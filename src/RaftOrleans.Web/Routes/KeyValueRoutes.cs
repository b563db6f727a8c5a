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
            MapWrite(routes, write, write.Summary);
        }

        MapGet(routes, "The value of a key", static route => route
            .Consistency("linearizable (default), lease, bounded, session, or stale: whatever the asked node has applied.")
            .Query("node", "The node to ask: n1, n2, ..., leader, follower or random. The default is the leader."));
        MapState(routes, "All keys and values, or all documents, a page at a time; or the whole state of another state machine")
            .Consistency("linearizable (default), lease, bounded, session or stale.")
            .Query("node", "The node to ask: n1, n2, ..., leader, follower or random.");
    }

    /// <summary>Adds the route of a write, to a group or to one of its nodes.</summary>
    public static void MapWrite(ApiRoutes routes, KeyValueWriteRoute write, string summary) =>
        routes.Post(write.Name, summary, call => WriteAsync(call, write))
            .Takes(write.Request)
            .Fails(404, 409, 410, 413, 503, 504)
            .Answers<WriteAnswer>();

    /// <summary>Adds the routes of a read, from a group or from one of its nodes.</summary>
    /// <remarks>The first pattern would serve both, but a generated client cannot leave out a part of a path.</remarks>
    public static void MapGet(ApiRoutes routes, string summary, Func<ApiRoute, ApiRoute> addQuery)
    {
        foreach (string pattern in (string[])["get/{**key}", "get"])
        {
            addQuery(routes.Get(pattern, summary, GetAsync))
                .Query("key", "The key, if it cannot be written in a path.")
                .Answers<ValueAnswer>()
                .Fails(404, 503);
        }
    }

    /// <summary>Adds the route of the whole state, of a group or of one of its nodes.</summary>
    public static ApiRoute MapState(ApiRoutes routes, string summary) => routes.Get("state_machine", summary, ListAsync)
        .Query("prefix", "Only keys that begin with this.")
        .Query("after", "Only keys or documents after this one.")
        .Query("limit", $"Maximum number of keys, 1 to {KeyValueReadRoutes.MaxKeys} (default).")
        .Answers<StateMachineAnswer>()
        .Fails(404, 503);

    private static async Task<IResult> GetAsync(ApiCall call)
    {
        string key = KeyOfPath(call);
        ReadRequest rests = KeyValueReadRoutes.Consistency(call);
        KeyValueRead read = await KeyValueReadRoutes.ReadAsync(call, key, rests, await call.ViaAsync(), call.Within);
        return Json(new ValueAnswer(key, KeyValueWriteRoute.JsonOf(read.Value), read.Value is not null, read.Answer.Index));
    }

    private static async Task<IResult> WriteAsync(ApiCall call, KeyValueWriteRoute write)
    {
        ChangeRequest request = (ChangeRequest)await call.BodyAsync(write.Request);
        return Json(await write.RunAsync(call, write.BodyOf(request), "", Proposals.Options(call, request, await call.ViaAsync())));
    }

    /// <summary>The key of a path, exactly as the client meant it.</summary>
    /// <remarks>
    /// The server has decoded the path but for <c>%2F</c>, so a key that holds a slash and one that holds the text "%2F" look alike in it.
    /// The path as it was sent tells them apart; the key is as many of its last parts as the decoded one has.
    /// </remarks>
    private static string KeyOfPath(ApiCall call)
    {
        string? decoded = (string?)call.Http.GetRouteValue("key");
        if (string.IsNullOrEmpty(decoded))
        {
            return call.Query.Text("key")
                ?? throw ApiException.Invalid("key", "key is missing; use /api/get/{key} or /api/get?key=...");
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

    private static async Task<IResult> ListAsync(ApiCall call) =>
        Json(await KeyValueReadRoutes.StateAsync(call, KeyValueReadRoutes.Consistency(call), await call.ViaAsync()));
}
