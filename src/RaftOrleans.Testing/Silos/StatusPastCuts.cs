using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Testing;

/// <summary>Finds a group's leader by asking the nodes in their silos. Its control grain cannot reach those behind a cut link.</summary>
internal static class StatusPastCuts
{
    /// <param name="network">The faults that the group's control has injected.</param>
    public static async Task<Leadership?> FindLeaderAsync(FoundedCluster cluster, string name, NetworkStatus network)
    {
        (int Silo, NodeStatus Status)[] nodes = await Task.WhenAll(
            from silo in cluster.Running
            let process = cluster.ProcessOf(silo)!
            where process.Resumed.IsCompleted
            from node in process.Host.Services.GetRequiredService<SiloNodes>().All
            where node.Group == name
            select AskAsync(silo, node));
        return Leadership.Of(
            new GroupStatus(name, TimeSpan.Zero, [.. nodes.Select(static node => node.Status)]),
            network,
            (one, other) => cluster.Network.AreLinked(SiloOf(one), SiloOf(other)));

        int SiloOf(NodeStatus status) => nodes.First(node => ReferenceEquals(node.Status, status)).Silo;

        static async Task<(int, NodeStatus)> AskAsync(int silo, NodeServer node) => (silo, await node.Grain.GetStatus());
    }
}
