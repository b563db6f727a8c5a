using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

/// <summary>A command that names the leader waits for an election, within its timeout.</summary>
[Tier(Tier.Gate)]
public sealed class ElectionWaitTests
{
    [Theory]
    [InlineData("crash leader")]
    [InlineData("isolate leader")]
    [InlineData("partition leader,follower")]
    [InlineData("cut leader follower")]
    [InlineData("force leader follower")]
    [InlineData("slow leader --step 1ms")]
    [InlineData("log leader")]
    [InlineData("set x 1 --node leader")]
    public async Task It_gets_the_next_leader(string command)
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync(nodes: 5);

        // The election then takes about half a second, much longer than the next command needs to arrive.
        await host.RaftAsync("speed 0.4");
        await host.RaftAsync("crash leader");

        await host.RaftAsync($"{command} --timeout 60");
    }

    [Theory]
    [InlineData("crash leader")]
    [InlineData("log leader")]
    public async Task It_ends_with_its_timeout_and_names_the_cause(string command)
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.RaftAsync("crash follower leader");

        (await Raft.RunAsync(host.Options, [.. command.Split(' '), "--timeout", "300ms"]))
            .EndsWith(3).Says("no leader after 300 ms", "only 1 of 3 voters is running");
    }

    [Fact]
    public async Task A_paused_world_and_a_leader_that_does_not_fit_are_told_without_a_wait()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.RaftAsync("pause-world");

        (await Raft.RunAsync(host.Options, "resume", "leader", "--timeout", "1h")).EndsWith(3).Says("matches 'leader'");
        await host.RaftAsync("crash leader");
        (await Raft.RunAsync(host.Options, "crash", "leader", "--timeout", "1h")).EndsWith(3).Says("time is paused", "raft step");
    }

    [Fact]
    public async Task A_node_that_is_named_twice_counts_once_but_two_followers_are_two()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync(nodes: 7);

        Assert.Equal(["crashed n1"], (await host.RaftAsync("crash n1 1 n1")).Lines);
        await host.RaftAsync("crash follower follower");

        GroupStatus status = await host.Lab.Group("default").GetStatusAsync();
        Assert.Equal(3, status.Nodes.Count(static node => node.Health == NodeHealth.Crashed));
    }
}
