namespace RaftOrleans.Testing.Tests;

/// <summary>A split brain and random faults on three silos, and then Raft in five tests on Orleans' TestingHost.</summary>
public sealed class Tour
{
    [Fact]
    public async Task A_split_brain_activates_a_grain_twice()
    {
        await using var silos = await RaftTestSilos.StartAsync(3, silo => silo.AddRaftGrainStorageAsDefault());
        var cutOff = await silos[0].PlaceAsync<ICounterGrain>("visits");
        await silos.PartitionAsync([silos[0]], [silos[1], silos[2]]);

        var second = silos[1].Grains.GetGrain<ICounterGrain>("visits");
        Assert.Equal(1, await second.Increment()); // The majority activates the grain again.
        Assert.Equal(0, await cutOff.Read());      // The first activation still answers, with a stale value.

        await silos.HealAsync();
        Assert.Equal(1, await silos[0].Grains.GetGrain<ICounterGrain>("visits").Read());
    }

    [Fact]
    public async Task A_counter_counts_each_call_once_under_random_faults()
    {
        await using var silos = await RaftTestSilos.StartAsync(3, silo => silo.AddRaftGrainStorageAsDefault());
        await silos.RunUnderFaultsAsync(
            work: (silo, random) => silo.Grains.GetGrain<IVisitsGrain>("home").Add(),
            check: async (silo, calls) =>
            {
                int visits = await silo.Grains.GetGrain<IVisitsGrain>("home").Read();
                Assert.InRange(visits, calls.Succeeded, calls.Succeeded + calls.Unknown);
            },
            seed: 3,
            rounds: 2);
    }

    [Fact]
    public async Task The_nodes_elect_one_leader()
    {
        await using var cluster = await RaftTestCluster.StartAsync(nodes: 3);
        var leader = await cluster.WaitForLeaderAsync();
        Assert.Equal(leader.Id, leader.VotedFor);
        Assert.Equal(2, cluster.Followers.Count);
        Assert.Contains(cluster.Followers, follower => follower.VotedFor == leader.Id);
    }

    [Fact]
    public async Task A_write_is_replicated_to_every_log()
    {
        await using var cluster = await RaftTestCluster.StartAsync(nodes: 3);
        await cluster.SetAsync("x", 42);
        await cluster.WaitForEqualLogsAsync();
        foreach (var node in (await cluster.GetStatusAsync()).Nodes)
        {
            Assert.Contains(await cluster.Control.Group.ReadLogAsync(node.Id, from: 1, count: 100), entry => entry is { Command: "SET x 42", Committed: true });
        }
    }

    [Fact]
    public async Task A_committed_write_survives_the_crash_of_its_leader()
    {
        await using var cluster = await RaftTestCluster.StartAsync(nodes: 3);
        await cluster.SetAsync("x", 42);
        var old = await cluster.WaitForLeaderAsync();
        await cluster.Control.CrashAsync(old);
        Assert.NotEqual(old.Id, (await cluster.WaitForLeaderAsync()).Id);
        Assert.Equal(42, await cluster.GetAsync<int>("x"));
    }

    [Fact]
    public async Task The_majority_continues_during_a_partition()
    {
        await using var cluster = await RaftTestCluster.StartAsync(nodes: 5);
        var old = await cluster.WaitForLeaderAsync();
        await cluster.Control.PartitionAsync([old, cluster.Followers[0]]);
        var next = await cluster.WaitForLeaderAsync(except: old);
        Assert.True(next.Term > old.Term);
        await cluster.SetAsync("x", 1);
        await cluster.Control.HealAsync();
        await cluster.WaitForEqualLogsAsync();
    }

    [Fact]
    public async Task A_restarted_node_catches_up()
    {
        await using var cluster = await RaftTestCluster.StartAsync(nodes: 3);
        var follower = cluster.Followers[0];
        await cluster.Control.CrashAsync(follower);
        await cluster.SetAsync("x", 42);
        await cluster.Control.RestartAsync(follower);
        await cluster.WaitForEqualLogsAsync();
        Assert.Contains(await cluster.Control.Group.ReadLogAsync(follower.Id, from: 1, count: 100), entry => entry.Command == "SET x 42");
    }
}
