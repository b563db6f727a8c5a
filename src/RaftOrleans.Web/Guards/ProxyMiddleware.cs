using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Web;

/// <summary>
/// Sees a request as the browser sent it to the proxy in front: by HTTPS, and below the path under which the proxy serves this server.
/// Links and addresses in answers then lead back through the proxy.
/// </summary>
/// <remarks><c>UseForwardedHeaders</c> takes any scheme and prefix unchecked, and <c>UsePathBase</c> knows only a fixed path.</remarks>
internal sealed partial class ProxyMiddleware(RequestDelegate next, IOptions<RaftApiOptions> options)
{
    private const string ForwardedProto = "X-Forwarded-Proto";
    private const string ForwardedPrefix = "X-Forwarded-Prefix";

    private readonly string _basePath = options.Value.BasePath;
    private readonly IReadOnlyList<IPNetwork> _trusted = options.Value.TrustedProxies;

    /// <summary>Whether a text is a path below which the server can be served.</summary>
    public static bool IsBasePath(string text) => BasePath().IsMatch(text);

    public Task InvokeAsync(HttpContext context)
    {
        HttpRequest request = context.Request;
        string basePath = _basePath;
        if ((request.Headers.ContainsKey(ForwardedProto) || request.Headers.ContainsKey(ForwardedPrefix))
            && IsTrusted(context.Connection.RemoteIpAddress))
        {
            // Several proxies add theirs one after the other; the first is the one that the browser spoke to.
            if (First(request, ForwardedProto) is { } scheme && scheme.ToLowerInvariant() is "http" or "https")
            {
                request.Scheme = scheme.ToLowerInvariant();
            }

            if (First(request, ForwardedPrefix)?.TrimEnd('/') is { Length: > 0 } prefix)
            {
                basePath = IsBasePath(prefix)
                    ? prefix
                    : throw ApiException.Invalid(ForwardedPrefix, $"{ForwardedPrefix} is '{prefix}'; it must be a path like /raft");
            }
        }

        if (basePath.Length > 0)
        {
            // Some proxies cut the path off, others pass it on.
            if (request.Path.StartsWithSegments(basePath, StringComparison.Ordinal, out PathString rest))
            {
                request.Path = rest.HasValue ? rest : "/";
            }

            request.PathBase = basePath;
        }

        return next(context);
    }

    private static string? First(HttpRequest request, string header) =>
        request.Headers[header] is [{ } text, ..] && text.Split(',')[0].Trim() is { Length: > 0 } first ? first : null;

    private bool IsTrusted(IPAddress? proxy)
    {
        if (proxy is null)
        {
            return false;
        }

        IPAddress address = proxy.IsIPv4MappedToIPv6 ? proxy.MapToIPv4() : proxy;
        return IPAddress.IsLoopback(address) || _trusted.Any(network => network.Contains(address));
    }

    [GeneratedRegex(@"^(/[A-Za-z0-9._~-]+)+$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex BasePath();
}
