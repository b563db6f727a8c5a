using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace RaftOrleans.Web;

/// <summary>
/// Writes a group's events as they come. Ends when the client goes, when the server stops (a stream would otherwise hold up the stop), when
/// the group is deleted, or, where the client does not follow, after the last event.
/// </summary>
internal sealed class EventStream(ILabGroup group, long after, bool follow, ApiServices services) : IResult
{
    private static readonly byte[] Beginning = Encoding.UTF8.GetBytes("retry: 1000\n\n");
    private static readonly byte[] SignOfLife = Encoding.UTF8.GetBytes(":\n\n");

    /// <summary>Sets the headers of an answer whose parts must reach the client at once.</summary>
    public static void Begin(HttpContext http, string mediaType)
    {
        http.Response.ContentType = $"{mediaType}; charset=utf-8";
        http.Response.Headers.CacheControl = "no-cache, no-store";

        // nginx would otherwise hold events back until it has some kilobytes of them.
        http.Response.Headers["X-Accel-Buffering"] = "no";
        http.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
    }

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        HttpResponse response = httpContext.Response;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(httpContext.RequestAborted, services.Stopping);
        try
        {
            Begin(httpContext, "text/event-stream");
            await response.Body.WriteAsync(Beginning, ended.Token);
            await WriteEventsAsync(response, ended);
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // The client has gone or the server stops.
        }
        catch (LabException failure) when (failure.Reason == LabFailure.NotFound)
        {
            // The group has been deleted; its last events are out.
        }
        finally
        {
            services.EventStreams.Release();
        }
    }

    private async Task WriteEventsAsync(HttpResponse response, CancellationTokenSource ended)
    {
        await using IAsyncEnumerator<LabEvent> events = group.EventsAsync(after, follow, ended.Token).GetAsyncEnumerator(ended.Token);
        while (true)
        {
            Task<bool> next = events.MoveNextAsync().AsTask();
            try
            {
                if (!next.IsCompleted)
                {
                    // No further event is ready: the written ones go out together.
                    await response.Body.FlushAsync(ended.Token);
                    await StayAliveAsync(next, response, ended.Token);
                }

                if (!await next)
                {
                    return;
                }
            }
            catch when (!next.IsCompleted)
            {
                // The enumerator must not be disposed of while it moves.
                await ended.CancelAsync();
                await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw;
            }

            await response.Body.WriteAsync(Encode(events.Current, ApiJson.For(response.HttpContext)), ended.Token);
        }
    }

    // Proxies and clients close a stream that is silent for long, and only a write shows that a client is gone.
    private async Task StayAliveAsync(Task next, HttpResponse response, CancellationToken ended)
    {
        while (true)
        {
            await next.WaitAsync(services.Options.EventHeartbeat, services.Time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (next.IsCompleted)
            {
                return;
            }

            ended.ThrowIfCancellationRequested();
            await response.Body.WriteAsync(SignOfLife, ended);
            await response.Body.FlushAsync(ended);
        }
    }

    private static byte[] Encode(LabEvent item, JsonSerializerOptions options)
    {
        string data = JsonSerializer.Serialize(EventRow.From(item), options);
        return Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"id: {item.Number}\ndata: {data}\n\n"));
    }
}

/// <summary>The event stream of a group as server-sent events.</summary>
internal static class EventRoutes
{
    private const string LastEventId = "Last-Event-ID";

    public static void Map(ApiRoutes routes) =>
        routes.Get("events", "The group's events, as server-sent events; resumable by Last-Event-ID", EventsAsync)
            .Query(
                "after",
                "Return only events after this number; default 0, for all that are kept. Last-Event-ID wins. "
                    + "If the numbering has restarted below it, an event with the number 0 says so, and all that are kept follow.")
            .Query("follow", "false to stop after the existing events; default true.")
            .AnswersText("text/event-stream")
            .Fails(404, 503);

    private static async Task<IResult> EventsAsync(ApiCall call)
    {
        long after = After(call);
        bool follow = call.Query.Flag("follow", fallback: true) && !HeadMiddleware.IsHead(call.Http);

        // A stream that has begun cannot be answered with 404 any more.
        await call.StatusAsync();
        return call.Services.EventStreams.Wait(0)
            ? new EventStream(call.Group, after, follow, call.Services)
            : throw ApiException.Unavailable($"{call.Options.MaxEventStreams} event streams are open, which is the limit; close one");
    }

    private static long After(ApiCall call)
    {
        string? header = call.Http.Request.Headers[LastEventId];
        if (string.IsNullOrEmpty(header))
        {
            return call.Query.Number("after", 0, 0, long.MaxValue);
        }

        return long.TryParse(header, NumberStyles.None, CultureInfo.InvariantCulture, out long after)
            ? after
            : throw ApiException.Invalid(LastEventId, $"{LastEventId} is '{header}'; it must be the number of an event");
    }
}
