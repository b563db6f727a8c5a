using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;

namespace RaftOrleans.Web;

/// <summary>Where an access token is set, lets only requests through that carry it.</summary>
internal sealed class TokenGuard(RequestDelegate next, AccessToken access)
{
    public Task InvokeAsync(HttpContext context)
    {
        if (access.Admits(context.Request) || IsPublic(context.Request.Path))
        {
            return next(context);
        }

        if (context.Request.Path == "/" && HttpMethods.IsGet(context.Request.Method))
        {
            context.Response.Redirect(context.Request.PathBase + SignIn.Path + context.Request.QueryString);
            return Task.CompletedTask;
        }

        context.Response.Headers.WWWAuthenticate = "Bearer";
        throw new ApiException(
            StatusCodes.Status401Unauthorized,
            "the access token (Http:Token) is missing or wrong; send it as 'Authorization: Bearer <token>'",
            HeaderNames.Authorization);
    }

    // These pages and files hold no secrets, and a browser cannot send a header with a typed address. The probes of Kubernetes cannot send a
    // secret either: they learn whether the server is ready, and nothing else.
    private static bool IsPublic(PathString path) => path.Value is ApiPaths.Live or ApiPaths.Ready || path.StartsWithSegments(ApiPaths.Page, StringComparison.Ordinal)
        || path == SignIn.Path || path.StartsWithSegments(SiteRoutes.Path, StringComparison.Ordinal) || AssetRoutes.Has(path.Value);
}

/// <summary>The access token of the server, as programs send it in a header, and browsers in a cookie after a person has given it once.</summary>
internal sealed class AccessToken(IOptions<RaftApiOptions> options)
{
    private const string Scheme = "Bearer ";

    private readonly byte[]? _digest = options.Value.Token is { } token ? Digest(token) : null;

    // The cookie proves that the token was known and does not contain it.
    private readonly string? _proof = options.Value.Token is { } token
        ? Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(token), "dashboard"u8))
        : null;

    /// <summary>Whether a token is right; any is where none is set.</summary>
    public bool IsRight(string token) => _digest is null || CryptographicOperations.FixedTimeEquals(Digest(token), _digest);

    public bool Admits(HttpRequest request)
    {
        string? header = request.Headers.Authorization;
        return _digest is null
            || (header is not null && header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) && IsRight(header[Scheme.Length..].Trim()))
            || (request.Cookies[CookieOf(request.HttpContext)] is { } proof
                && CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(proof), Encoding.UTF8.GetBytes(_proof!)));
    }

    /// <summary>Has the browser prove from now on, until it is closed, that the token was given. Pages of other sites cannot make use of it.</summary>
    public void Remember(HttpContext context) => context.Response.Cookies.Append(
        CookieOf(context),
        _proof ?? "",
        new CookieOptions
        {
            HttpOnly = true,
            Secure = context.Request.IsHttps,
            SameSite = Microsoft.AspNetCore.Http.SameSiteMode.Strict,
            Path = "/",
        });

    // Browsers do not tell the ports of a host apart, and there may be a lab on each.
    private static string CookieOf(HttpContext context) =>
        string.Create(CultureInfo.InvariantCulture, $"raft-{context.Connection.LocalPort}");

    // Digests are of one length, so the comparison tells nothing about the token's length either.
    private static byte[] Digest(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));
}
