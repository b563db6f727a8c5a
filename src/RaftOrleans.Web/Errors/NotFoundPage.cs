using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace RaftOrleans.Web;

/// <summary>Answers a user who has opened an unknown address in a browser. Programs get problem details.</summary>
internal static class NotFoundPage
{
    private const string ContentSecurityPolicy = "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";

    public static bool IsWanted(HttpContext context, ApiException failure) => failure.Status == StatusCodes.Status404NotFound
        && HttpMethods.IsGet(context.Request.Method)
        && !context.Request.Path.StartsWithSegments("/api", StringComparison.OrdinalIgnoreCase)
        && context.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase);

    /// <param name="reason">Why there is nothing; null for a path that never exists.</param>
    public static Task WriteAsync(HttpContext context, string? reason)
    {
        string words = WebUtility.HtmlEncode(reason is null ? $"There is no page {context.Request.PathBase}{context.Request.Path}." : $"{Words.Sentence(reason)}.");
        string begin = WebUtility.HtmlEncode($"{context.Request.PathBase}/");
        context.Response.StatusCode = StatusCodes.Status404NotFound;
        context.Response.ContentType = "text/html; charset=utf-8";
        context.Response.Headers[HeaderNames.ContentSecurityPolicy] = ContentSecurityPolicy;
        return context.Response.WriteAsync(
            $"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
              <meta charset="utf-8">
              <meta name="viewport" content="width=device-width, initial-scale=1">
              <title>Not found</title>
              <style>{":root{color-scheme:light dark} body{font:17px/1.5 system-ui,sans-serif;max-width:40em;margin:15vh auto;padding:0 16px}"}</style>
            </head>
            <body>
              <h1>Not found</h1>
              <p>{words}</p>
              <p><a href="{begin}">Open the dashboard</a></p>
            </body>
            </html>
            """,
            context.RequestAborted);
    }
}
