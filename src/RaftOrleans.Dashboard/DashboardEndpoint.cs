using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Dashboard;

/// <summary>Serves the page, its style and its script at one path, so that they work behind any proxy and have the same authorization.</summary>
internal static class DashboardEndpoint
{
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private const string Closed =
        "The Raft dashboard is closed, because the application has not said who may see it. "
        + "Call RequireAuthorization or AllowAnonymous on the result of MapRaftDashboard.";

    private static readonly string Style = Read("page.css");
    private static readonly string Script = Read("page.js");

    public static async Task ServeAsync(HttpContext context)
    {
        (int status, string type, string text) = !HasAccessRule(context)
            ? (StatusCodes.Status403Forbidden, "text/plain", Closed)
            : context.Request.Query["asset"].ToString() switch
            {
                "" => await PageAsync(context),
                "style" => (StatusCodes.Status200OK, "text/css", Style),
                "script" => (StatusCodes.Status200OK, "text/javascript", Script),
                _ => (StatusCodes.Status404NotFound, "text/plain", "The Raft dashboard has no such asset."),
            };

        HttpResponse response = context.Response;
        (response.StatusCode, response.ContentType) = (status, $"{type}; charset=utf-8");
        (response.Headers.CacheControl, response.Headers.XContentTypeOptions) = ("no-store", "nosniff");

        // A browser enforces this policy and that of the application.
        response.Headers.Append("Content-Security-Policy", Policy);
        await response.WriteAsync(text, context.RequestAborted);
    }

    /// <remarks>ASP.NET Core refuses to run an endpoint with <see cref="IAuthorizeData"/> unless its authorization middleware has checked the request.</remarks>
    private static bool HasAccessRule(HttpContext context) => context.GetEndpoint()?.Metadata.Any(static rule => rule is IAuthorizeData or IAllowAnonymous) == true;

    private static async Task<(int Status, string Type, string Text)> PageAsync(HttpContext context)
    {
        try
        {
            ClusterReport report = await context.RequestServices.GetRequiredService<IRaftCluster>().GetReportAsync(context.RequestAborted);
            return (StatusCodes.Status200OK, "text/html", ClusterPage.Of(report));
        }
        catch (LabException failure)
        {
            return (StatusCodes.Status503ServiceUnavailable, "text/html", ClusterPage.OfFailure(failure.Message));
        }
    }

    private static string Read(string name)
    {
        using StreamReader reader = new(typeof(DashboardEndpoint).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
