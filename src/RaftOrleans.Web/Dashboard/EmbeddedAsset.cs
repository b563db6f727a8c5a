using System.IO.Compression;
using System.Reflection;
using System.Security.Cryptography;

namespace RaftOrleans.Web;

/// <summary>A style, script or font for browsers. It lies in the assembly, so it needs no folder and no other host.</summary>
internal sealed class EmbeddedAsset
{
    private const string Prefix = "Asset/";

    private readonly Lazy<byte[]?> _compressed;

    private EmbeddedAsset(Assembly assembly, string resource)
    {
        Path = "/" + resource[Prefix.Length..];
        string extension = System.IO.Path.GetExtension(resource);
        ContentType = extension switch
        {
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            ".txt" => "text/plain; charset=utf-8",
            ".woff2" => "font/woff2",
            _ => throw new InvalidOperationException($"the type of '{resource}' is not known"),
        };
        using Stream stream = assembly.GetManifestResourceStream(resource)!;
        Content = new byte[stream.Length];
        stream.ReadExactly(Content);
        Version = Convert.ToHexStringLower(SHA256.HashData(Content))[..16];
        _compressed = new Lazy<byte[]?>(() => extension == ".woff2" ? null : Compress(Content));
    }

    public static IReadOnlyDictionary<string, EmbeddedAsset> All { get; } = typeof(EmbeddedAsset).Assembly
        .GetManifestResourceNames()
        .Where(static name => name.StartsWith(Prefix, StringComparison.Ordinal))
        .Select(static name => new EmbeddedAsset(typeof(EmbeddedAsset).Assembly, name))
        .ToDictionary(static asset => asset.Path, StringComparer.Ordinal);

    public string Path { get; }

    public string ContentType { get; }

    public string Version { get; }

    /// <summary>
    /// The address changes with the content, so browsers may cache it for ever. It is relative to the page's base, because a proxy may
    /// serve it below a path.
    /// </summary>
    public string Address => $".{Path}?v={Version}";

    public byte[] Content { get; }

    /// <summary>The content as gzip; null for a font, which is compressed already.</summary>
    public byte[]? Compressed => _compressed.Value;

    public static string Url(string path) => All[path].Address;

    private static byte[] Compress(byte[] content)
    {
        using MemoryStream target = new();
        using (GZipStream gzip = new(target, CompressionLevel.Fastest))
        {
            gzip.Write(content);
        }

        return target.ToArray();
    }
}
