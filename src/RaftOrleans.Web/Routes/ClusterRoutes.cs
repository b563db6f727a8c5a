using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Web;

/// <summary>The routes of <see cref="IRaftCluster"/>. A silo is named in the body, because its name may contain any character.</summary>
internal static class ClusterRoutes
{
    public static void Map(ApiRoutes routes)
    {
        routes.Get("/api/cluster", "The health of the cluster: silos, groups in trouble and repairs in progress", ReportAsync)
            .Answers<ClusterAnswer>()
            .Fails(501, 503);
        routes.Get("/api/gateway", "The gateway of this host's silo, for backups and exports", static call => Task.FromResult(Json(GatewayOf(call))))
            .Answers<GatewayAnswer>()
            .Fails(501);
        routes.Post("/api/cluster/maintenance", "Suspends automatic repairs and moves, or resumes them", MaintenanceAsync)
            .Takes<MaintenanceRequest>()
            .Answers<ControlAnswer>()
            .Fails(501, 503);
        routes.Post("/api/cluster/upgrade/finish", "Raises the version of the cluster to the highest that all silos support", FinishUpgradeAsync)
            .Answers<ControlAnswer>()
            .Fails(409, 501, 503);
        Mark(routes, "drain", "Begins to move all nodes away from a silo", "is being drained", static cluster => cluster.DrainAsync);
        Mark(routes, "remove", "Drains a silo, and forgets it once it has stopped", "is being removed", static cluster => cluster.RemoveAsync);
        Mark(routes, "resume", "Lets a drained or removed silo take nodes again", "is neither drained nor removed now", static cluster => cluster.ResumeAsync);
    }

    private static void Mark(ApiRoutes routes, string verb, string summary, string result, Func<IRaftCluster, Func<string, CancellationToken, Task>> action) =>
        routes.Post($"/api/silos/{verb}", summary, async call =>
        {
            string silo = (await call.BodyAsync<SiloRequest>()).Silo;
            if (string.IsNullOrWhiteSpace(silo))
            {
                throw ApiException.Invalid("silo", "silo is empty; it must be the name of a silo");
            }

            await action(ClusterOf(call))(silo, call.Ended);
            return Done($"silo '{silo}' {result}");
        })
            .Takes<SiloRequest>()
            .Answers<ControlAnswer>()
            .Fails(404, 501, 503);

    private static async Task<IResult> ReportAsync(ApiCall call) => Json(ClusterAnswer.From(await ClusterOf(call).GetReportAsync(call.Ended)));

    private static async Task<IResult> MaintenanceAsync(ApiCall call)
    {
        bool isOn = (await call.BodyAsync<MaintenanceRequest>()).On;
        await ClusterOf(call).SetMaintenanceAsync(isOn, call.Ended);
        return Done(isOn ? "maintenance is on: the cluster begins no repair and no move, except those of a drain" : "maintenance is off");
    }

    private static async Task<IResult> FinishUpgradeAsync(ApiCall call)
    {
        await call.BodyAsync<NoRequest>(isOptional: true);
        return Done(FormattableString.Invariant($"version {await ClusterOf(call).FinishUpgradeAsync(call.Ended)} is active, the highest that all silos support"));
    }

    private static GatewayAnswer GatewayOf(ApiCall call) => call.Http.RequestServices.GetService<GatewayAnswer>() ?? throw new ApiException(
        StatusCodes.Status501NotImplemented,
        call.Lab.Capabilities.Silos
            ? "this host has no gateway; start it with an Orleans:Endpoints:GatewayPort other than 0, or give the console the --gateway of a silo"
            : $"the {call.Lab.Capabilities.World} world has no silo and no gateway; start the host with --world orleans");

    private static IRaftCluster ClusterOf(ApiCall call) => call.Http.RequestServices.GetService<IRaftCluster>() ?? throw new ApiException(
        StatusCodes.Status501NotImplemented,
        call.Lab.Capabilities.Silos
            ? $"this host has registered no {nameof(IRaftCluster)}"
            : $"the {call.Lab.Capabilities.World} world has no silos; start the host with --world orleans to get some");
}
