using System.Net;
using System.Net.Http.Headers;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text;

namespace RaftOrleans.Client;

/// <content>The event stream of the group.</content>
internal sealed partial class RaftConnection
{
    /// <summary>The kind of an event that says that others are missing.</summary>
    private const string Lost = "lost";

    private static readonly TimeSpan FirstReconnectDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxReconnectDelay = TimeSpan.FromSeconds(5);

    /// <summary>A host that restarts answers a little before it has its groups.</summary>
    private static readonly TimeSpan MaxRestartTime = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The group's events. A stream that is followed and breaks is opened again behind the last event that came. A restarted host numbers its
    /// events from 1 again: then all of them are new.
    /// </summary>
    /// <param name="after">Number of the last event that the caller knows; 0 for all that the host keeps.</param>
    /// <param name="follow">True to wait for further events.</param>
    public IAsyncEnumerable<Answer<EventRow>> EventsAsync(long after, bool follow, CancellationToken cancellation) =>
        EventsAsync(PathOf("events"), after, follow, cancellation);

    /// <summary>The events of the stream at a path, which has no query.</summary>
    public async IAsyncEnumerable<Answer<EventRow>> EventsAsync(
        string path, long after, bool follow, [EnumeratorCancellation] CancellationToken cancellation)
    {
        long last = after;
        EventRow? told = null;
        TimeSpan delay = FirstReconnectDelay;
        bool wasOpen = false;
        long? goneSince = null;
        while (true)
        {
            HttpResponseMessage? response = null;
            try
            {
                response = await OpenStreamAsync(path, last, follow, cancellation);
            }
            catch (RequestException failure) when (wasOpen && IsRestarting(failure))
            {
                goneSince ??= _time.GetTimestamp();
            }

            if (response is not null && wasOpen && await HasBegunAnewAsync(path, told, cancellation))
            {
                response.Dispose();
                (last, told) = (0, null);
                continue;
            }

            if (response is not null)
            {
                wasOpen = true;
                using (response)
                {
                    await foreach (Answer<EventRow> happened in ReadStreamAsync(response, follow, cancellation))
                    {
                        // A repeated event is skipped; only a "lost" event may go back, when the numbers have begun again.
                        EventRow row = happened.Value;
                        if (row.Number > last || (row.Number < last && row.Kind == Lost))
                        {
                            (last, told, delay, goneSince) = (row.Number, row, FirstReconnectDelay, null);
                            yield return happened;
                        }
                    }
                }
            }

            if (!follow)
            {
                yield break;
            }

            await Task.Delay(delay, _time, cancellation);
            delay = delay * 2 < MaxReconnectDelay ? delay * 2 : MaxReconnectDelay;
        }

        bool IsRestarting(RequestException failure) => failure.InnerException is HttpRequestException
            || (failure.Reason == RequestFailure.NotFound && goneSince is { } since && _time.GetElapsedTime(since) < MaxRestartTime);
    }

    // A restarted host may have more events by now than the console has seen, and then does not notice that the numbers have begun again. But
    // its event with the number of the last one seen is another event.
    private async Task<bool> HasBegunAnewAsync(string path, EventRow? told, CancellationToken cancellation)
    {
        if (told is null or { Kind: Lost })
        {
            return false;
        }

        using CancellationTokenSource limit = new(Grace, _time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            using HttpResponseMessage response = await OpenStreamAsync(path, told.Number - 1, follow: false, both.Token);
            await foreach (Answer<EventRow> first in ReadStreamAsync(response, follow: false, both.Token))
            {
                return first.Value.Number == told.Number && first.Value.Kind != Lost && first.Value != told;
            }
        }
        catch (Exception error) when (error is RequestException || (error is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            // The host cannot answer just now; the stream itself says more.
        }

        return false;
    }

    private async Task<HttpResponseMessage> OpenStreamAsync(string path, long after, bool follow, CancellationToken cancellation)
    {
        string number = $"{after}";
        using HttpRequestMessage request = new(HttpMethod.Get, $"{path}?after={number}&follow={(follow ? "true" : "false")}");
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("text/event-stream"));
        if (after > 0)
        {
            request.Headers.Add("Last-Event-ID", number);
        }

        try
        {
            HttpResponseMessage response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            if (response.StatusCode == HttpStatusCode.OK)
            {
                return response;
            }

            using (response)
            {
                throw Refusals.Of(Target, response, await response.Content.ReadAsStringAsync(cancellation), changes: false);
            }
        }
        catch (HttpRequestException error)
        {
            throw Refusals.Of(_settings, error, changes: false);
        }
    }

    private async IAsyncEnumerable<Answer<EventRow>> ReadStreamAsync(
        HttpResponseMessage response, bool follow, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using Stream stream = await response.Content.ReadAsStreamAsync(cancellation);
        SseParser<string> parser = SseParser.Create(stream, static (_, data) => Encoding.UTF8.GetString(data));
        await using IAsyncEnumerator<SseItem<string>> items = parser.EnumerateAsync(cancellation).GetAsyncEnumerator(cancellation);
        while (true)
        {
            try
            {
                if (!await items.MoveNextAsync())
                {
                    yield break;
                }
            }
            catch (Exception error) when (error is HttpRequestException or IOException)
            {
                if (follow)
                {
                    yield break;
                }

                throw Refusals.Of(_settings, error, changes: false);
            }

            if (items.Current.Data.Length > 0)
            {
                yield return Read<EventRow>(response, items.Current.Data);
            }
        }
    }
}
