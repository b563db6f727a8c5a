using System.Collections.Concurrent;

namespace RaftOrleans.Client;

/// <summary>Keeps the connections to hosts open between the lines of a script. Thread-safe.</summary>
internal sealed class HttpHandlers : IDisposable
{
    private readonly ConcurrentDictionary<(bool UsesProxy, TimeSpan Timeout), HttpMessageHandler> _handlers = new();

    /// <summary>A handler with connections of its own.</summary>
    /// <param name="gateway">The API in this process that takes the connections, or null for the network.</param>
    public static HttpMessageHandler Create(Uri server, TimeSpan timeout, GatewayApi? gateway) => new SocketFailures(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseProxy = !server.IsLoopback,
        ConnectTimeout = timeout,
        PooledConnectionIdleTimeout = TimeSpan.FromMinutes(1),
        ConnectCallback = gateway is null ? null : gateway.ConnectAsync,
    });

    /// <summary>A handler that the caller must not dispose.</summary>
    public HttpMessageHandler Share(Uri server, TimeSpan timeout) =>
        _handlers.GetOrAdd((!server.IsLoopback, timeout), _ => Create(server, timeout, gateway: null));

    public void Dispose()
    {
        foreach (HttpMessageHandler handler in _handlers.Values)
        {
            handler.Dispose();
        }
    }
}
