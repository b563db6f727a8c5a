using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>Who a silo is, or whom a data directory or the shared data of a cluster belongs to. A part that is null or empty is unknown.</summary>
/// <remarks>It has documents of its own, because earlier programs would drop it from the <see cref="ClusterMark"/>.</remarks>
internal sealed record IdentityRecord
{
    /// <summary>Orleans' ID of the service.</summary>
    public string? Service { get; init; }

    /// <summary>Orleans' ID of the deployment. It may change when all silos stop.</summary>
    public string? ClusterId { get; init; }

    /// <summary>The <see cref="ClusterMark.Identity"/>, which lasts as long as the data. The mark beside the record stores it.</summary>
    [JsonIgnore]
    public Guid Cluster { get; init; }

    /// <summary>The name of the silo.</summary>
    public string? Silo { get; init; }

    /// <summary>The endpoint of the silo.</summary>
    public string? Address { get; init; }

    /// <summary>The identity of the silo's log. A copy has the same.</summary>
    public Guid Log { get; init; }

    /// <summary>Where the shared data is served: the IP addresses and ports of the seats, or the path of the shared directory.</summary>
    public IReadOnlyList<string> Places { get; init; } = [];
}
