using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

/// <summary>Three silos for all tests of steps.</summary>
public sealed class SharedCluster : IAsyncLifetime
{
    public RaftTestCluster Cluster { get; private set; } = null!;

    public async Task InitializeAsync() => Cluster = await RaftTestCluster.StartAsync(silos: 3);

    public async Task DisposeAsync() => await Cluster.DisposeAsync();

    /// <summary>A held group of three nodes that have applied the first entry of their leader. A snapshot empties a log.</summary>
    public async Task<(RaftTestGroup Group, NodeStatus Leader, NodeStatus First, NodeStatus Second)> ElectAsync()
    {
        RaftTestGroup group = await Cluster.CreateHeldGroupAsync(nodes: 3, options: raft => raft with { SnapshotTrailing = 0 });
        GroupStatus status = await group.Steps.UntilAsync(s => s.Nodes.All(node => node.LastApplied == 1));
        NodeStatus[] followers = [.. status.Nodes.Where(node => node.Id != status.Leader)];
        return (group, status.Node(status.Leader), followers[0], followers[1]);
    }
}

[CollectionDefinition(nameof(SharedCluster))]
public sealed class SharedClusterDefinition : ICollectionFixture<SharedCluster>;
