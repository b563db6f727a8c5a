using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace RaftOrleans.Web;

/// <summary>Serves what browsers load for the dashboard, and the script that connects its pages with this server.</summary>
internal static class AssetRoutes
{
    public static EmbeddedAsset Blazor => EmbeddedAsset.All["/_framework/blazor.web.js"];

    /// <summary>Whether an asset has this path.</summary>
    public static bool Has(string? path) => path is not null && EmbeddedAsset.All.ContainsKey(path);

    /// <summary>Adds their addresses to a host.</summary>
    public static void Map(IEndpointRouteBuilder routes)
    {
        foreach (EmbeddedAsset asset in EmbeddedAsset.All.Values)
        {
            routes.MapGet(asset.Path, context => SendAsync(context, asset)).ExcludeFromDescription();
        }
    }

    private static Task SendAsync(HttpContext context, EmbeddedAsset asset)
    {
        IHeaderDictionary headers = context.Response.Headers;
        headers.CacheControl = context.Request.Query["v"] == asset.Version ? "max-age=31536000, immutable" : "no-cache";
        headers.Vary = HeaderNames.AcceptEncoding;
        byte[] content = asset.Content;
        if (asset.Compressed is { } compressed
            && context.Request.Headers.AcceptEncoding.ToString().Contains("gzip", StringComparison.OrdinalIgnoreCase))
        {
            headers.ContentEncoding = "gzip";
            content = compressed;
        }

        return Results.Bytes(content, asset.ContentType, entityTag: new EntityTagHeaderValue($"\"{asset.Version}\"")).ExecuteAsync(context);
    }
}

/// <summary>Serves the reports and runs that were made on pages.</summary>
internal static class KeptFileRoutes
{
    /// <summary>Reports hold their styles and pictures themselves, and no scripts.</summary>
    private const string ContentSecurityPolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'";

    /// <summary>Adds their addresses to a host.</summary>
    public static void Map(IEndpointRouteBuilder routes, KeptFiles files) => routes
        .MapGet($"{KeptFiles.Folder}/{{key}}/{{name}}", context => SendAsync(context, files.Find((string)context.GetRouteValue("key")!)))
        .ExcludeFromDescription();

    private static async Task SendAsync(HttpContext context, KeptFile? file)
    {
        if (file is null)
        {
            throw new ApiException(StatusCodes.Status404NotFound, FileTexts.Gone);
        }

        bool isPage = file.Name.EndsWith(".html", StringComparison.Ordinal);
        string content = await file.MakeAsync();
        string type = Path.GetExtension(file.Name) switch { ".html" => "text/html", ".csv" => "text/csv", _ => "application/json" };
        context.Response.ContentType = $"{type}; charset=utf-8";
        context.Response.Headers[HeaderNames.ContentSecurityPolicy] = ContentSecurityPolicy;
        context.Response.Headers.CacheControl = "no-store";
        if (!isPage)
        {
            // Its name is the last part of the address.
            context.Response.Headers.ContentDisposition = "attachment";
        }

        await context.Response.WriteAsync(content, context.RequestAborted);
    }
}
