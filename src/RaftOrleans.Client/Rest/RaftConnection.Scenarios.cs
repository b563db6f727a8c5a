using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace RaftOrleans.Client;

/// <content>The stream of a scenario that runs on the host.</content>
internal sealed partial class RaftConnection
{
    /// <summary>Starts a run, which the host cancels when the enumeration is disposed. The timeout limits the host's silence, not the run.</summary>
    public async IAsyncEnumerable<ScenarioUpdate> RunScenarioAsync(ScenarioRequest scenario, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using CancellationTokenSource silence = new(System.Threading.Timeout.InfiniteTimeSpan, _time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, cancellation);
        using HttpRequestMessage request = new(HttpMethod.Post, PathOf(ScenarioRoutes.Path)) { Content = ContentOf(scenario) };

        // Otherwise the host's refusal of a large file would arrive as a broken connection.
        request.Headers.ExpectContinue = true;
        using HttpResponseMessage response = await HearAsync(
            _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, both.Token), error => Refusals.Of(_settings, error, changes: false));
        if (response.Content.Headers.ContentType?.MediaType != ScenarioUpdate.ContentType)
        {
            RequestException refusal = Refusals.Of(Target, response, await HearAsync(response.Content.ReadAsStringAsync(both.Token), Lost), changes: false);
            throw response.StatusCode switch
            {
                HttpStatusCode.OK or HttpStatusCode.NotFound => Refusals.NotRaft(Target, response, null),
                HttpStatusCode.RequestEntityTooLarge => new RequestException(
                    RequestFailure.Invalid,
                Diagnostic.Because("the scenario is too large for the host", refusal.Message),
                "shorten the file, or raise the host's Http:MaxBodyBytes"),
                _ => refusal,
            };
        }

        using StreamReader lines = new(await response.Content.ReadAsStreamAsync(both.Token));
        while (await HearAsync(ReadAsync(), Lost) is { } update)
        {
            yield return update;
        }

        async Task<ScenarioUpdate?> ReadAsync() =>
            await lines.ReadLineAsync(both.Token) is { } line ? JsonSerializer.Deserialize<ScenarioUpdate>(line, ScenarioUpdate.Json) : null;

        RequestException Lost(Exception error) => Refusals.RunLost(Target, error);

        async Task<T> HearAsync<T>(Task<T> answer, Func<Exception, RequestException> explain)
        {
            silence.CancelAfter(Timeout + Grace);
            try
            {
                return await answer;
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                throw Refusals.TimedOut(Target, Timeout + Grace, changes: false);
            }
            catch (Exception error) when (error is HttpRequestException or IOException or JsonException)
            {
                throw explain(error);
            }
            finally
            {
                silence.CancelAfter(System.Threading.Timeout.InfiniteTimeSpan);
            }
        }
    }
}
