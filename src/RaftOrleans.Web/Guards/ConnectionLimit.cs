using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Net.Http.Headers;

namespace RaftOrleans.Web;

/// <summary>
/// Counts the connections of all listeners. One too many is accepted and answered by <see cref="ConnectionGuard"/>: a connection that is just
/// closed would look like a broken server.
/// </summary>
/// <param name="most">Most connections that are served at a time.</param>
internal sealed class ConnectionLimit(int most)
{
    private int _open;

    /// <summary>Most connections that are served at a time.</summary>
    public int Most { get; } = most;

    public void Apply(ListenOptions listener) => listener.Use(next => async connection =>
    {
        if (Interlocked.Increment(ref _open) > Most)
        {
            connection.Features.Set(this);
        }

        try
        {
            await next(connection);
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    });
}

/// <summary>Answers the requests of connections that are too many, and ends them.</summary>
internal sealed class ConnectionGuard(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context)
    {
        if (context.Features.Get<ConnectionLimit>() is not { } limit)
        {
            return next(context);
        }

        context.Response.Headers.Connection = "close";
        throw new ApiException(
            StatusCodes.Status429TooManyRequests,
            $"there are too many connections; the maximum is {limit.Most} at a time (Http:MaxConnections)",
            HeaderNames.Connection)
        {
            IsTransient = true,
        };
    }
}
