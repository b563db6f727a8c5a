using System.Text;
using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>The choice of what happens next in a simulated world or a held group, and the recording of its run.</summary>
internal static class SteppingRoutes
{
    public static void Map(ApiRoutes routes)
    {
        routes.Get("/api/world/pending", "The pending events of a simulated world or a held group, in order", PendingAsync)
            .Query(SteppedWorld.GroupName, SteppedWorld.GroupMeaning)
            .Answers<PendingAnswer>()
            .Fails(501);
        routes.Get("/api/world/recording", "Seed and commands of a simulated world: its whole run", RecordingAsync)
            .AnswersText("application/json")
            .Fails(501, 503);
        Add<PendingRequest>(routes, "deliver", "Delivers a message or completes a write early",
            static async (world, request, ended) => await world.DeliverAsync(request.Event, ended)).Takes<PendingRequest>();
        Add<PendingRequest>(routes, "drop", "Drops a message in flight",
            static async (world, request, ended) => await world.DropAsync(request.Event, ended)).Takes<PendingRequest>();
        Add<HoldRequest>(routes, "hold", "Delays a message in flight; others may overtake it",
            static async (world, request, ended) => await world.HoldAsync(request.Event, TimeSpan.FromMilliseconds(request.ByMs), ended)).Takes<HoldRequest>();
        Add<PendingRequest>(routes, "duplicate", "Duplicates a message in flight",
            static async (world, request, ended) => await world.DuplicateAsync(request.Event, ended)).Takes<PendingRequest>();
        Add<FireRequest>(routes, "fire", "Makes a node's clock jump to its next deadline",
            static (world, request, ended) =>
                WithoutEvent(world.FireAsync(request.Group, RequestChoices.One("node", request.Node), ended))).Takes<FireRequest>();
        Add<NoRequest>(routes, "step-message", "Handles events until a message has arrived",
            static (world, _, ended) => WithoutEvent(world.StepMessageAsync(ended)));
        Add<FireRequest>(routes, "step-node", "Handles events until one has happened to a node",
            static (world, request, ended) =>
                WithoutEvent(world.StepNodeAsync(request.Group, RequestChoices.One("node", request.Node), ended))).Takes<FireRequest>();
        Add<SeekRequest>(routes, "seek", "Takes a simulated world to a moment, and discards later commands",
            static (world, request, ended) => WithoutEvent(world.SeekAsync(TimeSpan.FromMilliseconds(request.TimeMs), ended))).Takes<SeekRequest>();
        Add<SeekRequest>(routes, "rewind", "Takes a simulated world to a moment; later commands replay",
            static (world, request, ended) => WithoutEvent(world.RewindAsync(TimeSpan.FromMilliseconds(request.TimeMs), ended))).Takes<SeekRequest>();
    }

    /// <summary>Takes a step and returns what it has done.</summary>
    public static async Task<StepReportAnswer?> ReportAsync(ApiCall call, SteppedWorld world, Func<Task> step) =>
        await world.TakeAsync(step) is { } report
        ? StepReportAnswer.Of(report, await FindNumberedAsync(call, [.. report.Events.Select(static one => one.Group), .. report.Changes.Select(static one => one.Group)]))
        : null;

    private static async Task<PendingStep?> WithoutEvent(Task step)
    {
        await step;
        return null;
    }

    /// <summary>Adds a step.</summary>
    /// <param name="name">The last part of its route.</param>
    /// <param name="step">Does it, and returns the event that was stepped or null.</param>
    private static ApiRoute Add<TRequest>(
        ApiRoutes routes, string name, string summary, Func<IWorldStepping, TRequest, CancellationToken, Task<PendingStep?>> step) =>
        routes.Post($"/api/world/{name}", summary, async call =>
        {
            TRequest request = await call.BodyAsync<TRequest>(isOptional: true);
            SteppedWorld world = new(call, (request as FireRequest)?.Group);
            request = request is FireRequest fire ? (TRequest)(object)(fire with { Group = world.Group }) : request;
            PendingStep? stepped = null;
            StepReportAnswer? report = await ReportAsync(
                call, world, async () => stepped = await step(world.Stepping, request, call.Ended));
            ClockStatus clock = await world.Clock.GetStatusAsync(call.Ended);
            PendingRow? row = stepped is null ? null : (await RowsAsync(call, world, [stepped]))[0];
            return Json(new StepAnswer((clock.Now - world.Origin).TotalMilliseconds, clock.IsPaused, clock.Events, row, report)
            {
                Group = world.HeldGroup,
            });
        })
            .Query(SteppedWorld.GroupName, SteppedWorld.GroupMeaning)
            .Answers<StepAnswer>()
            .Fails(404, 409, 501);

    private static async Task<IResult> PendingAsync(ApiCall call)
    {
        SteppedWorld world = new(call);
        IReadOnlyList<PendingRow> rows = await RowsAsync(call, world, await world.Stepping.GetPendingAsync(call.Ended));
        TimeSpan now = world.HeldGroup is null ? call.Lab.Now : (await world.Clock.GetStatusAsync(call.Ended)).Now;
        return Json(new PendingAnswer((now - world.Origin).TotalMilliseconds, rows));
    }

    private static async Task<IReadOnlyList<PendingRow>> RowsAsync(ApiCall call, SteppedWorld world, IReadOnlyList<PendingStep> steps)
    {
        Func<string, bool> isNumbered = await FindNumberedAsync(call, steps.Select(static step => step.Group));
        return [.. steps.Select(step => PendingRow.Of(step with { At = step.At - world.Origin }, isNumbered(step.Group)))];
    }

    private static async Task<Func<string, bool>> FindNumberedAsync(ApiCall call, IEnumerable<string> groups)
    {
        Dictionary<string, bool> isNumbered = new(StringComparer.Ordinal);
        foreach (string group in groups.Distinct(StringComparer.Ordinal))
        {
            isNumbered[group] = group.Length > 0 && await NumberedNodes.AreInAsync(call.Lab.Group(group), call.Ended);
        }

        return group => isNumbered[group];
    }

    private static async Task<IResult> RecordingAsync(ApiCall call)
    {
        RunRecording recording = await new SteppedWorld(call).Recorded.GetRecordingAsync(call.Ended);
        return Results.Text(recording.ToJson(), "application/json", Encoding.UTF8);
    }
}
