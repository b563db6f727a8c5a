using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

/// <summary>A split brain and random faults on three silos, and then Raft in seven tests on Orleans' TestingHost.</summary>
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

    [Fact]
    public async Task A_deposed_leader_loses_the_write_that_it_could_not_commit()
    {
        await using var cluster = await RaftTestCluster.StartAsync();
        var group = await cluster.CreateHeldGroupAsync(nodes: 3);
        var status = await group.Steps.UntilAsync(s => s.Nodes.All(node => node.CommitIndex == 1));
        var (old, next) = (status.Node(status.Leader), status.Nodes.First(node => node.Role == Role.Follower));

        await group.Control.IsolateAsync(old);
        var lost = group.SetOnAsync(old, "x", 1);
        await group.Control.CampaignAsync(next);
        await group.Steps.UntilAsync(s => s.Nodes.Count(node => node.Role == Role.Leader) == 2);
        var kept = await group.Steps.UntilAnsweredAsync(group.SetOnAsync(next, "x", 2));
        Assert.Equal(ProposalOutcome.Applied, kept.Outcome);
        Assert.False(lost.IsCompleted);

        await group.Control.HealAsync();
        await group.Steps.UntilAsync(s => s.Node(old.Id).LastApplied == kept.Index);
        Assert.Equal(ProposalOutcome.Dropped, (await lost).Outcome);
        Assert.Equal("2", (await group.GetOnAsync(old, "x", ReadConsistency.Stale)).Value);
    }

    [Fact]
    public async Task Figure_8_an_old_entry_on_a_majority_is_not_committed()
    {
        // Parts (a) and (b) have left entry 2 of term 2 on n1 and n2, and another entry 2, of term 3, on n5.
        await using var cluster = await RaftTestCluster.StartAsync();
        var group = await cluster.CreateHeldGroupAsync(
            logs: [[1, 2], [1, 2], [1], [1], [1, 3]], options: raft => raft with { MaxEntriesPerMessage = 1 });
        var nodes = (await group.GetStatusAsync()).Nodes;
        var (n1, n2, n3, n4, n5) = (nodes[0], nodes[1], nodes[2], nodes[3], nodes[4]);

        // (c) n1 leads term 4, and copies only its old entry to n3. It knows of three copies, and commits nothing.
        await group.Control.PartitionAsync([n1, n2, n3]);
        await group.Control.CampaignAsync(n1);
        await group.Steps.UntilAsync(s => s.Node(n3.Id).LastIndex == 2);
        await group.Control.CutAsync(n1, n3, MessageTypes.Entries);
        var status = await group.Steps.UntilAsync(s => s.Node(n1.Id).Peers.Count(peer => peer.MatchIndex >= 2) == 2);
        Assert.Equal(0, status.Node(n1.Id).CommitIndex);

        // (d) That is right, because n5 can still be elected, and replaces the entry.
        await group.Control.PartitionAsync([n3, n4, n5]);
        await group.Control.CampaignAsync(n5); // n3 has already voted in term 4.
        await group.Control.CampaignAsync(n5);
        await group.Steps.UntilAsync(s => s.Node(n3.Id).CommitIndex == 3);
        Assert.Equal([1, 3, 5], (await group.Control.Group.ReadLogAsync(n3.Id, from: 1, count: 10)).Select(entry => entry.Term));
        Assert.Empty(await group.Steps.GetViolationsAsync());
    }
}
