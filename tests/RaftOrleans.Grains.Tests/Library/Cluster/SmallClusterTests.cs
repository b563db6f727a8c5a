using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Cluster;

/// <summary>One silo founds the cluster, and others come and go.</summary>
[Tier(Tier.Gate)]
public sealed class SmallClusterTests
{
    private const string Storage = "Orleans:GrainStorage:Default:";

    private int _written;

    [Fact]
    public async Task A_cluster_grows_from_one_silo_to_three_and_shrinks_again_by_orderly_stops()
    {
        await using FoundedCluster cluster = new(founders: 1, TestPorts.Take, (Storage + "ProviderType", "Raft"));
        await cluster.StartAsync(0);
        await WriteAsync(cluster);
        await cluster.StartAsync(1);
        await UntilNodesAsync(cluster, 9, 4);
        await cluster.UntilHealthAsync(0, RaftHealthChecks.Rollout, HealthStatus.Degraded, "list three silos in Raft:Members");
        await cluster.UntilHealthAsync(1, RaftHealthChecks.Rollout, HealthStatus.Healthy, "this silo may be stopped");
        await cluster.StartAsync(2);
        await UntilNodesAsync(cluster, 5, 4, 4);
        await cluster.UntilAsync(static report => report.Silos.All(static silo => silo.Leaders is > 0 and <= 3), "the leaders are even");

        await cluster.StopAsync(2);
        await WriteAsync(cluster);
        await cluster.StopAsync(1);
        await WriteAsync(cluster);

        await cluster.Cluster.RemoveAsync("silo-1");
        await UntilNodesAsync(cluster, 13);
        await cluster.UntilHealthAsync(0, RaftHealthChecks.Rollout, HealthStatus.Healthy);
        await WriteAsync(cluster);
    }

    [Fact]
    public async Task Groups_that_are_created_beside_a_worker_survive_its_crash()
    {
        await using FoundedCluster cluster = new(
            founders: 1, TestPorts.Take, (Storage + "ProviderType", "Raft"), ("Raft:Silos", "2"));

        // The name of the worker comes first.
        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1, [("Raft:Name", "a-worker")]));
        await UntilNodesAsync(cluster, 4, 9);
        cluster.Kill([1]);

        await WriteAsync(cluster);
    }

    [Fact]
    public async Task A_rollout_waits_for_the_only_founder_once_a_journal_needs_it()
    {
        await using FoundedCluster cluster = new(founders: 1, TestPorts.Take, (Storage + "ProviderType", "Raft"), ("Raft:Silos", "3"));
        cluster.Application = static builder => builder.UseOrleans(static silo => FaultJournal.AddTo(silo));
        await cluster.StartAsync(0, 1, 2);
        await cluster.UntilGroupsExistAsync();
        await cluster.UntilHealthAsync(0, RaftHealthChecks.Rollout, HealthStatus.Healthy, "this silo may be stopped");

        await FaultJournal.Of(cluster[1].Get<IGrainFactory>(), "any", isLog: true).Add(1);

        await cluster.UntilHealthAsync(0, RaftHealthChecks.Rollout, HealthStatus.Degraded, "no journal or transactional state loads");
        await cluster.UntilHealthAsync(1, RaftHealthChecks.Rollout, HealthStatus.Healthy, "this silo may be stopped");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Calls_to_a_group_without_a_majority_do_not_fill_the_log(bool holdsNodes)
    {
        await using FoundedCluster cluster = new(
            founders: 1, TestPorts.Take, (Storage + "ProviderType", "Raft"), (Storage + "Groups", "1"), (Storage + "Timeout", "5s"));
        await cluster.StartAsync(0);
        await cluster.UntilGroupsExistAsync();
        await cluster.StartAsync(1, 2);
        await UntilNodesAsync(cluster, 2, 1, 1);
        await cluster.StartAsync(3, [("Raft:HoldsNodes", "false")]);
        cluster.Kill([1, 2]);
        await cluster.UntilAsync(() => cluster.Running.All(silo => cluster[silo].Get<SiloNodes>().ActiveSilos.Count == 2), "both are dead");

        await Assert.ThrowsAsync<TimeoutException>(() => WriteAsync(cluster, holdsNodes ? 0 : 3));
        int before = Placements().Count();
        await Assert.ThrowsAsync<TimeoutException>(() => WriteAsync(cluster, holdsNodes ? 0 : 3));

        Assert.Equal(Lines().Any(), Placements().Any());
        Assert.True(Placements().Count() == before, $"after {before} of these:\n{string.Join('\n', Placements())}");
        await cluster.StartAsync(1);
        await cluster.UntilAsync(static report => report.GroupsWithoutLeader == 0, "the group has a leader");
        await WriteAsync(cluster, holdsNodes ? 0 : 3);

        IEnumerable<string> Lines() => cluster.Logged.Where(static line => line.Contains("the home of node", StringComparison.Ordinal));

        // Orleans repeats a placement by itself, which may outlast the first write. So only the first attempts count.
        IEnumerable<string> Placements() => Lines().Where(static line => line.Contains("Attempt: '0'", StringComparison.Ordinal));
    }

    /// <summary>The silos are in the order of their names. The founding seat counts as a node.</summary>
    private static Task<ClusterReport> UntilNodesAsync(FoundedCluster cluster, params int[] nodes) => cluster.UntilAsync(
        report => report is { MayStopSilo: true, Repairs.Count: 0 } && report.Silos.Select(static silo => silo.Nodes).SequenceEqual(nodes),
        $"the silos have {string.Join(", ", nodes)} nodes");

    /// <summary>So many states reach all four groups.</summary>
    private async Task WriteAsync(FoundedCluster cluster, int silo = 0)
    {
        IGrainStorage storage = cluster[silo].Services.GetRequiredService<IGrainStorage>();
        await Task.WhenAll(Enumerable.Range(0, 40).Select(async key =>
        {
            GrainState<List<int>> state = new();
            await storage.ReadStateAsync("count", GrainId.Create("count", $"{key}"), state);
            Assert.Equal(_written, state.State!.Count);
            state.State.Add(key);
            await storage.WriteStateAsync("count", GrainId.Create("count", $"{key}"), state);
        }));
        _written++;
    }
}
