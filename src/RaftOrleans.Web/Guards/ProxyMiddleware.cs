using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Web;

/// <summary>
/// Puts a request below the path under which a proxy serves this server, so that links in answers lead back through the proxy.
/// </summary>
/// <remarks><c>UsePathBase</c> knows only a fixed path, and only a proxy that passes it on.</remarks>
internal sealed partial class ProxyMiddleware(RequestDelegate next, IOptions<RaftApiOptions> options)
{
    private const string ForwardedPrefix = "X-Forwarded-Prefix";

    /// <summary>Whether a text is a path below which the server can be served.</summary>
    public static bool IsBasePath(string text) => BasePath().IsMatch(text);

    /// <summary>The headers to believe. <c>X-Forwarded-Host</c> is not among them, because it would bypass the host check.</summary>
    public static ForwardedHeadersOptions Forwarding(RaftApiOptions api)
    {
        // Without a limit, the values of the proxy that the browser spoke to count. Loopback is trusted by default.
        ForwardedHeadersOptions forwarding = new()
        {
            ForwardedHeaders = ForwardedHeaders.XForwardedProto | ForwardedHeaders.XForwardedPrefix,
            ForwardLimit = null,
        };
        foreach (System.Net.IPNetwork network in api.TrustedProxies)
        {
            forwarding.KnownIPNetworks.Add(network);
        }

        return forwarding;
    }

    public Task InvokeAsync(HttpContext context)
    {
        HttpRequest request = context.Request;
        string forwarded = request.PathBase.Value?.TrimEnd('/') ?? "";

        // The framework silently leaves a prefix without a leading slash in its header.
        string given = request.Headers[ForwardedPrefix] is [[not '/', ..] ignored, ..] ? ignored : forwarded;
        if (given.Length > 0 && !IsBasePath(given))
        {
            throw ApiException.Invalid(ForwardedPrefix, $"{ForwardedPrefix} is '{given}'; it must be a path like /raft");
        }

        request.PathBase = forwarded.Length > 0 ? forwarded : options.Value.BasePath;

        // Some proxies cut the path off, others pass it on.
        if (request.PathBase.HasValue && request.Path.StartsWithSegments(request.PathBase, StringComparison.Ordinal, out PathString rest))
        {
            request.Path = rest.HasValue ? rest : "/";
        }

        return next(context);
    }

    [GeneratedRegex(@"^(/[A-Za-z0-9._~-]+)+$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex BasePath();
}
