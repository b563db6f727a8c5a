using System.Collections.Frozen;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Net.Http.Headers;

namespace RaftOrleans.Web;

/// <summary>Serves the laboratory that runs in the browser: a folder of files, which were packed when the site was published.</summary>
internal static class SiteRoutes
{
    public const string Path = "/lab";

    /// <summary>The site runs its program in the browser, and a worker for searches. It can do nothing to this host, so others may frame it.</summary>
    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self' 'unsafe-inline' 'wasm-unsafe-eval'; style-src 'self' 'unsafe-inline'; font-src 'self'; "
        + "img-src 'self' data: blob:; connect-src 'self'; worker-src 'self'; base-uri 'self'; form-action 'self'";

    /// <summary>The forms of a file, best first.</summary>
    private static readonly (string Encoding, string Extension)[] Packed = [("br", ".br"), ("gzip", ".gz")];

    private static readonly FileExtensionContentTypeProvider Types = new();

    /// <param name="folder">The published site. It may be missing: a program that was only built has none.</param>
    public static void Map(IEndpointRouteBuilder routes, string folder)
    {
        FrozenDictionary<string, FileInfo> files = Directory.Exists(folder)
            ? new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories)
                .ToFrozenDictionary(file => System.IO.Path.GetRelativePath(folder, file.FullName).Replace('\\', '/'), StringComparer.Ordinal)
            : FrozenDictionary<string, FileInfo>.Empty;
        routes.MapGet($"{Path}/{{**file}}", context => SendAsync(context, files)).ExcludeFromDescription();
    }

    private static Task SendAsync(HttpContext context, FrozenDictionary<string, FileInfo> files)
    {
        if (files.Count == 0)
        {
            throw new ApiException(StatusCodes.Status404NotFound, "this host was built without the laboratory for browsers; 'dotnet publish' adds it");
        }

        string name = (string?)context.GetRouteValue("file") ?? "";
        if (name.Length == 0 && !context.Request.Path.Value!.EndsWith('/'))
        {
            // The page names its files relative to its folder.
            context.Response.Redirect($"{context.Request.PathBase}{Path}/{context.Request.QueryString}");
            return Task.CompletedTask;
        }

        name = name.Length == 0 ? "index.html" : name;
        if (!files.TryGetValue(name, out FileInfo? file))
        {
            throw new ApiException(StatusCodes.Status404NotFound, $"the laboratory has no file '{name}'");
        }

        IHeaderDictionary headers = context.Response.Headers;
        headers.ContentSecurityPolicy = ContentSecurityPolicy;
        headers.Vary = HeaderNames.AcceptEncoding;
        headers.CacheControl = "no-cache";
        string accepted = context.Request.Headers.AcceptEncoding.ToString();
        foreach ((string encoding, string extension) in Packed)
        {
            if (accepted.Contains(encoding, StringComparison.OrdinalIgnoreCase) && files.TryGetValue(name + extension, out FileInfo? packed))
            {
                (headers.ContentEncoding, file) = (encoding, packed);
                break;
            }
        }

        string type = Types.TryGetContentType(name, out string? known) ? known : "application/octet-stream";
        EntityTagHeaderValue tag = new($"\"{file.LastWriteTimeUtc.Ticks:x}-{file.Length:x}\"");
        return Results.File(file.FullName, type, entityTag: tag).ExecuteAsync(context);
    }
}
