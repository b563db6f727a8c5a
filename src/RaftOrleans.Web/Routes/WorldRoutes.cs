using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>The kind of the world, and the control of its time where that is virtual.</summary>
internal static class WorldRoutes
{
    public static void Map(ApiRoutes routes)
    {
        routes.Get("/api/world", "The kind of world, with its time and speed", static call => LookAsync(call)).Answers<WorldAnswer>();
        routes.Get("/api/silos", "The silos on which nodes live, and their nodes",
            static async call => Json(new SilosAnswer(await call.Lab.GetSilosAsync(call.Ended))))
            .Answers<SilosAnswer>()
            .Fails(501);
        Add<NoRequest>(routes, "pause", "Stops virtual time", static (clock, _, ended) => clock.PauseAsync(ended));
        Add<NoRequest>(routes, "resume", "Resumes virtual time", static (clock, _, ended) => clock.ResumeAsync(ended));
        Add<StepRequest>(routes, "step", "Handles the next events and stops virtual time",
            static (clock, request, ended) => clock.StepAsync(request.Events, ended)).Takes<StepRequest>(isOptional: true);
        Add<SpeedRequest>(routes, "speed", "Sets how fast virtual time runs",
            static (clock, request, ended) => clock.SetSpeedAsync(request.Speed, ended)).Takes<SpeedRequest>();
    }

    private static ApiRoute Add<TRequest>(
        ApiRoutes routes, string name, string summary, Func<IWorldClock, TRequest, CancellationToken, Task> act) =>
        routes.Post($"/api/world/{name}", summary, async call =>
        {
            TRequest request = await call.BodyAsync<TRequest>(isOptional: true);
            if (!call.Lab.Capabilities.VirtualTime)
            {
                throw new ApiException(
                    StatusCodes.Status501NotImplemented,
                    $"the {call.Lab.Capabilities.World} world runs in real time, so it cannot be stopped, stepped or sped up; "
                    + "start the host with --world simulated");
            }

            if (request is StepRequest)
            {
                return await LookAsync(call, await SteppingRoutes.ReportAsync(call, () => act(call.Lab.Clock, request, call.Ended)));
            }

            await act(call.Lab.Clock, request, call.Ended);
            return await LookAsync(call);
        })
            .Answers<WorldAnswer>()
            .Fails(400, 501);

    private static async Task<IResult> LookAsync(ApiCall call, StepReportAnswer? report = null)
    {
        LabCapabilities world = call.Lab.Capabilities;
        ClockStatus? clock = world.VirtualTime ? await call.Lab.Clock.GetStatusAsync(call.Ended) : null;
        return Json(new WorldAnswer(
            world.World,
            world.VirtualTime,
            world.Silos,
            world.Storage,
            (clock?.Now ?? call.Lab.Now).TotalMilliseconds,
            clock?.IsPaused,
            clock?.Speed,
            clock?.Events,
            clock?.Seed)
        {
            Report = report,
        });
    }
}
