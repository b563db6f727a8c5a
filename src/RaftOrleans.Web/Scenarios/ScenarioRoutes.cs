using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace RaftOrleans.Web;

/// <summary>Runs scenarios in the host. A run lasts as long as its request, and is named after its group.</summary>
internal sealed class ScenarioRoutes
{
    public const string Path = "/api/scenario_runs";

    public const int MaxRuns = 32;

    private readonly ConcurrentDictionary<string, ScenarioStream> _runs = new(StringComparer.Ordinal);

    public void Map(ApiRoutes routes)
    {
        routes.Post(Path, "Runs a scenario in a group of its own, and streams a line for each step and for the result", StartAsync)
            .Takes<ScenarioRequest>()
            .AnswersText(ScenarioUpdate.ContentType)
            .Fails(409, 501);
        routes.Post(Path + "/{run}/continue", "Continues a run that waits at a stop", ContinueAsync)
            .Takes<NoRequest>(isOptional: true)
            .Answers<ControlAnswer>()
            .Fails(404, 409);
        routes.Delete(Path + "/{run}", "Cancels a run, and answers when its group is deleted", CancelAsync).Answers<ControlAnswer>().Fails(404);
    }

    private async Task<IResult> StartAsync(ApiCall call)
    {
        ScenarioRequest request = await call.BodyAsync<ScenarioRequest>();
        Scenario scenario = Parse(request);
        scenario = request.Break is { } bug ? ScenarioFile.WithBrokenRule(scenario, bug) : scenario;
        if (await call.Options.GroupRules.WhyFullAsync(call.Lab, call.Ended) is { } full)
        {
            throw new ApiException(StatusCodes.Status409Conflict, full, "groups");
        }

        if (call.Lab.Capabilities.VirtualTime && (await call.Lab.Clock.GetStatusAsync(call.Ended)).IsPaused)
        {
            throw new LabException(LabFailure.Conflict, "the host's world is paused; continue it with `raft resume-world`");
        }

        ScenarioStream run = new(call.Lab, scenario, request);
        try
        {
            if (!_runs.TryAdd(run.Group, run) || _runs.Count > MaxRuns)
            {
                throw new ApiException(StatusCodes.Status409Conflict, $"{MaxRuns} scenarios are running, which is the maximum; wait for one to end");
            }

            await run.ServeAsync(call.Http);
            return Results.Empty;
        }
        finally
        {
            _runs.TryRemove(KeyValuePair.Create(run.Group, run));
        }
    }

    private async Task<IResult> ContinueAsync(ApiCall call)
    {
        await call.BodyAsync<NoRequest>(isOptional: true);
        return Find(call).Continue() ? Done("continued") : throw new ApiException(StatusCodes.Status409Conflict, "the run does not wait at a stop");
    }

    private async Task<IResult> CancelAsync(ApiCall call)
    {
        await Find(call).CancelAsync().WaitAsync(call.Ended);
        return Done("cancelled");
    }

    private ScenarioStream Find(ApiCall call)
    {
        string name = (string)call.Http.GetRouteValue("run")!;
        return _runs.GetValueOrDefault(name) ?? throw new ApiException(StatusCodes.Status404NotFound, $"this host has no run '{name}'", "run");
    }

    private static Scenario Parse(ScenarioRequest request)
    {
        try
        {
            Scenario file = ScenarioFile.Draft(request.Text, request.Name ?? "text");
            return ScenarioChanges.Apply(file, request.Off, ScenarioChanges.Read(file, request.Set ?? []));
        }
        catch (ScenarioFormatException failure)
        {
            throw ApiException.Invalid("text", failure.Errors[0].ToString());
        }
    }
}
