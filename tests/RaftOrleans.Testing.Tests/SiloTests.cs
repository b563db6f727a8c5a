using System.Collections.Concurrent;
using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

[Tier(Tier.Gate)]
public sealed class SiloTests
{
    [Fact]
    public async Task The_output_gets_the_logs_of_the_silos_on_the_TestingHost()
    {
        ConcurrentQueue<string> lines = new();

        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(new() { Output = lines.Enqueue });

        Assert.Contains(lines, static line => line.Contains("  Information: ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Nodes_get_silos_of_their_own_before_Orleans_knows_the_grain_classes_of_these()
    {
        int failed = 0;
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(silos: 3, configureSilo: silo => silo.AddOutgoingGrainCallFilter(
            call => call.InterfaceName.EndsWith("ManifestSystemTarget", StringComparison.Ordinal)
                ? throw new TimeoutException($"manifest {Interlocked.Increment(ref failed)} is late")
                : call.Invoke()));

        await cluster.IsolateSiloAsync(await cluster.WaitForLeaderAsync());

        Assert.NotEqual(0, failed);
        Assert.Equal(4, (await cluster.Control.Group.GetNetworkAsync()).Links.Count);
        Assert.Equal(3, (await cluster.GetStatusAsync()).Nodes.DistinctBy(static node => node.Silo).Count());
    }

    [Fact]
    public async Task An_isolation_that_would_cut_nothing_fails()
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(nodes: 1, silos: 2);
        NodeStatus only = await cluster.WaitForLeaderAsync();

        InvalidOperationException failure = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.IsolateSiloAsync(only));

        Assert.StartsWith($"no group has nodes both on silo '{only.Silo}' and on another", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_follower_whose_status_is_late_is_still_a_follower()
    {
        int late = 0;
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(configureSilo: silo => silo.AddOutgoingGrainCallFilter(async call =>
        {
            await call.Invoke();
            if (call.Result is NodeStatus { Role: Consensus.Role.Follower } && Interlocked.Exchange(ref late, 0) == 1)
            {
                throw new TimeoutException();
            }
        }));

        late = 1;
        await cluster.WaitForLeaderAsync();

        Assert.Equal((0, 2), (late, cluster.Followers.Count));
    }
}
