using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>The kind of the world, and the control of its virtual time or of the hold of a group.</summary>
internal static class WorldRoutes
{
    public static void Map(ApiRoutes routes)
    {
        routes.Get("/api/world", "The kind of world, with its time and speed", static call => LookAsync(call))
            .Query(SteppedWorld.GroupName, SteppedWorld.GroupMeaning)
            .Answers<WorldAnswer>();
        routes.Get("/api/silos", "The silos on which nodes live, and their nodes",
            static async call => Json(new SilosAnswer(await call.Lab.GetSilosAsync(call.Ended))))
            .Answers<SilosAnswer>()
            .Fails(501);
        Add<NoRequest>(routes, "pause", "Stops virtual time, or holds a group", static (clock, _, ended) => clock.PauseAsync(ended));
        Add<NoRequest>(routes, "resume", "Resumes virtual time, or a group", static (clock, _, ended) => clock.ResumeAsync(ended));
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
            SteppedWorld world = new(call);
            StepReportAnswer? report = null;
            if (request is StepRequest)
            {
                report = await SteppingRoutes.ReportAsync(call, world, () => act(world.Clock, request, call.Ended));
            }
            else
            {
                await act(world.Clock, request, call.Ended);
            }

            return await LookAsync(call, report);
        })
            .Query(SteppedWorld.GroupName, SteppedWorld.GroupMeaning)
            .Answers<WorldAnswer>()
            .Fails(404, 409, 501);

    private static async Task<IResult> LookAsync(ApiCall call, StepReportAnswer? report = null)
    {
        LabCapabilities world = call.Lab.Capabilities;
        SteppedWorld stepped = new(call);
        bool isHeld = stepped.HeldGroup is { } group && await call.FindHoldAsync(group, isBrief: false) is not null;
        ClockStatus? clock = world.VirtualTime || isHeld ? await stepped.Clock.GetStatusAsync(call.Ended) : null;
        return Json(new WorldAnswer(
            world.World,
            world.VirtualTime,
            world.Silos,
            world.Storage,
            (clock?.Now - stepped.Origin ?? call.Lab.Now).TotalMilliseconds,
            clock?.IsPaused,
            isHeld ? null : clock?.Speed,
            clock?.Events,
            isHeld ? null : clock?.Seed)
        {
            Report = report,
            Group = isHeld ? stepped.Group : null,
        });
    }
}
