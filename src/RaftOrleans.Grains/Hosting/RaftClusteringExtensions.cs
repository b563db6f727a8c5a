using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans;

/// <summary>Clustering without anything shared: a few founding silos keep the list of all.</summary>
public static class RaftClusteringExtensions
{
    /// <summary>
    /// Lets the silo find the others by the founding silos. It needs files: <c>Raft:Data</c> or <c>AddRaftFiles</c>. Its start waits until a majority
    /// of the founding silos runs; the very first start waits for all.
    /// </summary>
    public static ISiloBuilder UseRaftClustering(this ISiloBuilder silo, Action<RaftClusteringOptions> configure)
    {
        SiloStart.Wish(silo, static wishes => wishes with { Founders = true });
        return silo.Configure(configure);
    }

    /// <summary>Lets a client find the silos by the founding silos.</summary>
    public static IClientBuilder UseRaftClustering(this IClientBuilder client, Action<RaftClusteringOptions> configure)
    {
        client.Services.Configure(configure);
        RaftClustering.AddTo(client);
        return client;
    }
}
