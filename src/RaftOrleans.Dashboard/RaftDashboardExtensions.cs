using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Dashboard;

namespace RaftOrleans;

/// <summary>Adds the page that shows a cluster to an application.</summary>
public static class RaftDashboardExtensions
{
    /// <summary>Maps a read-only page with the silos, the groups in trouble and the repairs in progress. The page refreshes itself.</summary>
    /// <remarks>
    /// The page answers with status 403 until the application calls <c>RequireAuthorization</c> or <c>AllowAnonymous</c> on the result, or on a
    /// route group around it. A fallback policy is not enough, because it usually admits every user who has signed in.
    /// </remarks>
    /// <param name="endpoints">The routes of an application that is a silo, or an Orleans client with <c>AddRaftGrains</c>.</param>
    /// <param name="pattern">The path of the page.</param>
    /// <exception cref="InvalidOperationException">The application has no <see cref="IRaftCluster"/>.</exception>
    public static IEndpointConventionBuilder MapRaftDashboard(this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern = "/raft")
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        if (endpoints.ServiceProvider.GetService<IServiceProviderIsService>()?.IsService(typeof(IRaftCluster)) == false)
        {
            throw new InvalidOperationException(
                "MapRaftDashboard needs a Raft cluster: call AddRaftSilo on the application's builder, or AddRaftGrains on its Orleans client");
        }

        return endpoints.MapGet(pattern, DashboardEndpoint.ServeAsync).WithDisplayName("Raft dashboard");
    }
}
