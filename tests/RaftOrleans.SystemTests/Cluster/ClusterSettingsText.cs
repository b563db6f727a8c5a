using System.Text.Json;

namespace RaftOrleans.SystemTests;

/// <summary>The text of a silo.json for three silos; each call is another cluster, so tests can share a database.</summary>
internal static class ClusterSettingsText
{
    /// <summary>Silos say who leads in which term.</summary>
    private static readonly object Talkative =
        new { LogLevel = new Dictionary<string, string> { ["RaftOrleans.Grains"] = "Information" } };

    /// <summary>PostgreSQL holds the members and the nodes' disks.</summary>
    /// <param name="placement">Where nodes are: <c>Spread</c> or <c>Home</c>.</param>
    public static string OnPostgreSql(string placement)
    {
        string cluster = $"test-{Guid.NewGuid():N}";
        object database = new { ProviderType = "AdoNet", ConnectionName = "tests" };
        return JsonSerializer.Serialize(new
        {
            Cluster = new { Placement = placement, Silos = SiloCluster.Size },
            Storage = new { Provider = "Grain:disks" },
            ConnectionStrings = new { tests = PostgreSqlFactAttribute.ConnectionString },
            Logging = Talkative,
            Orleans = new { ClusterId = cluster, ServiceId = cluster, Clustering = database, GrainStorage = new { disks = database } },
        });
    }

    /// <summary>The same for an application that uses the library: all but how silos find each other is as it is by default.</summary>
    /// <param name="shared">The directory by which silos find each other; null for Orleans' clustering for development.</param>
    public static string OfLibrary(string? shared) => OfLibraryWith(shared is null ? null : new { ProviderType = "Directory", Path = shared });

    /// <summary>The same where silos keep the list of all themselves.</summary>
    /// <param name="members">Where they do, by silo.</param>
    public static string OfFounders(IReadOnlyList<string> members) =>
        OfLibraryWith(new { ProviderType = "Raft", Members = members, Secret = "a secret for tests" });

    private static string OfLibraryWith(object? clustering) => JsonSerializer.Serialize(new
    {
        Logging = new
        {
            LogLevel = new Dictionary<string, string> { ["Default"] = "Warning", ["RaftOrleans.Grains"] = "Information" },
            Console = new { LogToStandardErrorThreshold = "Trace", FormatterName = "simple", FormatterOptions = new { SingleLine = true } },
        },
        Orleans = new Dictionary<string, object>
        {
            ["ClusterId"] = "library",
            ["ServiceId"] = "library",
            ["Endpoints"] = new { AdvertisedIPAddress = "127.0.0.1" },
            [clustering is null ? "Unclustered" : "Clustering"] = clustering ?? "",
        },
    });

    /// <summary>Files hold everything: the members in a directory that all silos share, the nodes' disks in one of each silo's own.</summary>
    /// <param name="shared">The directory that all silos share.</param>
    public static string OnFiles(string shared) => JsonSerializer.Serialize(new
    {
        Cluster = new { Placement = "Home", Silos = SiloCluster.Size },
        Storage = new { Provider = "File" },
        Logging = Talkative,
        Orleans = new { Clustering = new { ProviderType = "Directory", Path = shared } },
    });
}
