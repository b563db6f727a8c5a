using System.Net;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace RaftOrleans.Benchmarks;

/// <summary>The Raft engine of dotNext, with method calls as its transport.</summary>
internal sealed partial class DotNextNode(EndPoint address) : RaftCluster<DotNextNode.Link>(new Settings())
{
    /// <summary>Only a name: nothing listens there.</summary>
    private EndPoint Address { get; } = address;

    private ClusterMemberId MemberId { get; } = ClusterMemberId.FromEndPoint(address);

    public async Task JoinAsync(IEnumerable<DotNextNode> nodes)
    {
        await using (ConfigurationChangeScope change = await ChangeConfigurationAsync(CancellationToken.None))
        {
            foreach (DotNextNode node in nodes)
            {
                change.MarkAsAdded(new Link(this, node));
            }
        }

        await StartAsync(CancellationToken.None);
    }

    public void StartElectionTimer() => StartFollowing();

    private sealed class Settings : IClusterMemberConfiguration
    {
        public double HeartbeatThreshold => 0.5;

        public ElectionTimeout ElectionTimeout => new()
        {
            LowerValue = (int)Workload.ElectionTimeout.TotalMilliseconds,
            UpperValue = 2 * (int)Workload.ElectionTimeout.TotalMilliseconds,
        };

        public bool Standby => false;

        public bool IsLeaderLeaseEnabled => false;
    }
}
