using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>Measures a group under load. One measurement at a time: two would measure each other.</summary>
internal static class BenchRoutes
{
    private const int MaxRows = 32;

    public static void Map(ApiRoutes routes) =>
        routes.Post("bench", "Measures committed writes per second and their latency, from inside the host", BenchAsync)
            .Takes<BenchRequest>()
            .Answers<BenchAnswer>()
            .Fails(404, 409);

    private static async Task<IResult> BenchAsync(ApiCall call)
    {
        BenchRequest request = await call.BodyAsync<BenchRequest>();
        if (request.Callers.Count is 0 or > MaxRows)
        {
            throw ApiException.Invalid("callers", $"callers has {request.Callers.Count} numbers; it must have 1 to {MaxRows}");
        }

        await KeyValueOnly.RequireAsync(call.Lab, call.Group, call.Ended);
        if (!call.Services.Measurement.Wait(0))
        {
            throw new ApiException(StatusCodes.Status409Conflict, "another measurement is in progress; two would distort each other");
        }

        try
        {
            // The time limit of other requests does not apply: the client sets the time.
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(call.Http.RequestAborted, call.Services.Stopping);
            List<BenchRow> rows = [];
            foreach (int callers in request.Callers)
            {
                rows.Add(BenchRow.From(await LabBenchmark.RunAsync(
                    call.Lab, call.GroupName, callers, TimeSpan.FromSeconds(request.Seconds), request.PayloadBytes, ended.Token)));
            }

            return Json(new BenchAnswer(call.Lab.Capabilities.World, rows));
        }
        finally
        {
            call.Services.Measurement.Release();
        }
    }
}
