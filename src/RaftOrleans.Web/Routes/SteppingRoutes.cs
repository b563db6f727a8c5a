using System.Text;
using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>The choice of what happens next in a simulated world, and the recording of its run.</summary>
internal static class SteppingRoutes
{
    public static void Map(ApiRoutes routes)
    {
        routes.Get("/api/world/pending", "The pending events of a simulated world, in order", PendingAsync)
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
            static (world, request, ended) => WithoutEvent(world.FireAsync(request.Group, Selection.One("node", request.Node), ended))).Takes<FireRequest>();
        Add<NoRequest>(routes, "step-message", "Handles events until a message has arrived",
            static (world, _, ended) => WithoutEvent(world.StepMessageAsync(ended)));
        Add<FireRequest>(routes, "step-node", "Handles events until one has happened to a node",
            static (world, request, ended) => WithoutEvent(world.StepNodeAsync(request.Group, Selection.One("node", request.Node), ended))).Takes<FireRequest>();
        Add<SeekRequest>(routes, "seek", "Takes a simulated world to a moment, and discards later commands",
            static (world, request, ended) => WithoutEvent(world.SeekAsync(TimeSpan.FromMilliseconds(request.TimeMs), ended))).Takes<SeekRequest>();
        Add<SeekRequest>(routes, "rewind", "Takes a simulated world to a moment; later commands replay",
            static (world, request, ended) => WithoutEvent(world.RewindAsync(TimeSpan.FromMilliseconds(request.TimeMs), ended))).Takes<SeekRequest>();
    }

    /// <summary>Takes a step and returns what it has done.</summary>
    public static async Task<StepReportAnswer?> ReportAsync(ApiCall call, Func<Task> step) => await StepAccount.TakeAsync(call.Lab, step, call.Ended) is { } report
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
            Require(call);
            PendingStep? stepped = null;
            StepReportAnswer? report = await ReportAsync(call, async () => stepped = await step(call.Lab.Stepping, request, call.Ended));
            ClockStatus clock = await call.Lab.Clock.GetStatusAsync(call.Ended);
            return Json(new StepAnswer(
                clock.Now.TotalMilliseconds, clock.IsPaused, clock.Events, stepped is null ? null : (await RowsAsync(call, [stepped]))[0], report));
        })
            .Answers<StepAnswer>()
            .Fails(400, 404, 409, 501);

    private static async Task<IResult> PendingAsync(ApiCall call)
    {
        Require(call);
        IReadOnlyList<PendingStep> pending = await call.Lab.Stepping.GetPendingAsync(call.Ended);
        return Json(new PendingAnswer(call.Lab.Now.TotalMilliseconds, await RowsAsync(call, pending)));
    }

    private static async Task<IReadOnlyList<PendingRow>> RowsAsync(ApiCall call, IReadOnlyList<PendingStep> steps)
    {
        Func<string, bool> isNumbered = await FindNumberedAsync(call, steps.Select(static step => step.Group));
        return [.. steps.Select(step => PendingRow.Of(step, isNumbered(step.Group)))];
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
        Require(call);
        RunRecording recording = await call.Lab.Stepping.GetRecordingAsync(call.Ended);
        return Results.Text(recording.ToJson(), "application/json", Encoding.UTF8);
    }

    private static void Require(ApiCall call)
    {
        if (!call.Lab.Capabilities.VirtualTime)
        {
            throw new ApiException(
                StatusCodes.Status501NotImplemented,
                $"the {call.Lab.Capabilities.World} world runs in real time, so what happens next cannot be chosen or recorded; "
                + "start the host with --world simulated");
        }
    }
}
