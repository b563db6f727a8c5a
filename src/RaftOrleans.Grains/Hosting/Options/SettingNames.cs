namespace RaftOrleans.Grains;

/// <summary>The sections of the configuration that the library reads.</summary>
internal static class SettingNames
{
    public const string Section = "Raft";
    public const string OrleansClustering = "Orleans:Clustering";

    /// <summary>The default of <c>Orleans:ClusterId</c>. The console looks for a cluster of this name behind a gateway.</summary>
    public const string ClusterName = "raft";
}
