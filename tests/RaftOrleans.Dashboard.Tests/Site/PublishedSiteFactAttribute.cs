using System.Runtime.CompilerServices;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>A test that needs a browser and the published site.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PublishedSiteFactAttribute : FactAttribute
{
    public PublishedSiteFactAttribute() => Skip = Chromium.Missing
        ?? (File.Exists(Path.Combine(Folder, "index.html")) ? null : "the site is missing; 'dotnet publish src/RaftOrleans.Browser --output artifacts/site' makes it");

    /// <summary>The files of the site.</summary>
    public static string Folder { get; } = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(ThisFile())!, "../../../artifacts/site/wwwroot"));

    private static string ThisFile([CallerFilePath] string path = "") => path;
}
