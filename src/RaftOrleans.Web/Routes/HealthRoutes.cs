using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Web;

/// <summary>Whether the server answers, and whether its groups have leaders.</summary>
internal static class HealthRoutes
{
    public static void Map(ApiRoutes routes)
    {
        routes.Get("health", "The health of the server and its groups", HealthAsync)
            .Answers<HealthAnswer>();
        routes.Get("health/live", "Whether the server answers at all", static _ => Task.FromResult(Json(new LiveAnswer("healthy"))))
            .Answers<LiveAnswer>();
        routes.Get("health/ready", "Whether a leader is known", ReadyAsync)
            .Answers<HealthAnswer>()
            .Fails(503);
    }

    private static async Task<IResult> HealthAsync(ApiCall call) => Json(await LookAsync(call));

    private static async Task<IResult> ReadyAsync(ApiCall call)
    {
        HealthAnswer health = await LookAsync(call);
        if (!call.Http.RequestServices.GetRequiredService<AccessToken>().Admits(call.Http.Request))
        {
            // Without the token the answer must not name groups.
            return health.Groups.Any(static group => group.Leader is not null) && health.Groups.All(static group => group.Leader is not null)
                ? Json(new LiveAnswer("healthy"))
                : throw ApiException.Unavailable("not ready; with the access token the answer says why");
        }

        if (health.Groups.Count == 0)
        {
            throw ApiException.Unavailable("there is no group yet");
        }

        GroupRow? leaderless = health.Groups.FirstOrDefault(group => group.Leader is null);
        return leaderless is null
            ? Json(health)
            : throw ApiException.Unavailable(Diagnoses.NoLeader(
                $"group '{leaderless.Name}' has no leader{(leaderless.Trouble is null ? " at the moment" : "")}", leaderless.Trouble));
    }

    private static async Task<HealthAnswer> LookAsync(ApiCall call)
    {
        List<GroupRow> groups = await GroupRoutes.RowsAsync(call, await GroupsAsync(call));
        string status = groups.TrueForAll(group => group.Leader is not null) ? "healthy" : "degraded";
        return new HealthAnswer(status, call.Lab.Capabilities.World, groups);
    }

    // The flat form is about the default group, or about all groups where there is no default one.
    private static async Task<IReadOnlyList<GroupStatus>> GroupsAsync(ApiCall call) =>
        call.NamesGroup || (await call.Lab.GetGroupsAsync(call.Ended)).Contains(call.GroupName, StringComparer.Ordinal)
            ? [await call.StatusAsync()]
            : (await GroupPage.ReadAsync(call.Lab, cancellation: call.Ended)).Groups;
}
