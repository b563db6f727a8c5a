using System.Runtime.CompilerServices;
using System.Text.Json;

namespace RaftOrleans.Client;

/// <summary>Calls a host's REST API by path. A failed request throws <see cref="RequestException"/>.</summary>
[Obsolete(Replaced.Client)]
public sealed class RaftRestClient(ConnectionSettings settings, TimeProvider time) : IDisposable
{
    private readonly RaftConnection _connection = RaftConnection.ToServer(settings, time);

    public Uri Server => settings.Server;

    public Task<T> GetAsync<T>(string path, TimeSpan within, CancellationToken cancellation) =>
        SendAsync<T>(HttpMethod.Get, path, null, within, cancellation);

    public Task<T> PostAsync<T>(string path, object body, TimeSpan within, CancellationToken cancellation) =>
        SendAsync<T>(HttpMethod.Post, path, body, within, cancellation);

    public Task<T> PatchAsync<T>(string path, object body, TimeSpan within, CancellationToken cancellation) =>
        SendAsync<T>(HttpMethod.Patch, path, body, within, cancellation);

    public Task DeleteAsync(string path, TimeSpan within, CancellationToken cancellation) =>
        SendAsync<JsonElement>(HttpMethod.Delete, path, null, within, cancellation);

    /// <summary>The events of a stream. A followed stream that breaks is opened again behind the last event.</summary>
    /// <param name="path">The route, without a query.</param>
    public async IAsyncEnumerable<EventView> EventsAsync(
        string path, long after, bool follow, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (Answer<EventRow> happened in _connection.EventsAsync(path, after, follow, cancellation))
        {
            yield return happened.Document.Deserialize<EventView>(WireJson.Compact)!;
        }
    }

    public void Dispose() => _connection.CloseHttp();

    // Unlike the console's requests, the body keeps its nulls: a program may set a key to null.
    private async Task<T> SendAsync<T>(HttpMethod method, string path, object? body, TimeSpan within, CancellationToken cancellation)
    {
        using HttpRequestMessage request = new(method, path);
        request.Content = body is null ? null : JsonContent.Create(body, options: WireJson.Compact);
        return (await _connection.SendAsync<T>(request, within, cancellation)).Value;
    }
}
