using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace RaftOrleans.Web;

internal static class NodePortListening
{
    /// <summary>
    /// Makes a listener speak for one node: <c>/api/status</c> on it is <c>/api/groups/{group}/nodes/{node}/status</c> on the main port.
    /// The connection is marked rather than the port looked up, so it works for ports that the system chose too.
    /// </summary>
    /// <param name="group">The node's group.</param>
    public static ListenOptions ServeNode(this ListenOptions listener, string group, NodeId node)
    {
        NodePortFeature feature = new(group, node);
        listener.Use(next => connection =>
        {
            connection.Features.Set(feature);
            return next(connection);
        });
        return listener;
    }
}

/// <summary>Leads requests that come in on a node's own port to that node's routes, and to no other.</summary>
internal sealed class NodePortMiddleware(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context)
    {
        if (context.Features.Get<NodePortFeature>() is { } port)
        {
            PathString path = context.Request.Path.StartsWithSegments("/api", StringComparison.Ordinal, out PathString rest)
                ? rest
                : context.Request.Path;
            context.Request.Path = new PathString($"/api/groups/{port.Group}/nodes/{port.Node}").Add(path);
        }

        return next(context);
    }
}

/// <summary>Marks a connection to a node's own port.</summary>
/// <param name="Group">The node's group.</param>
internal sealed record NodePortFeature(string Group, NodeId Node);
