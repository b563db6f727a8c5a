namespace RaftOrleans.Client.Tests;

/// <summary>Commands that meet a fault which is already in force.</summary>
public sealed class SecondFaultTests
{
    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("n1", 4, "succeeded for n2, n3, n4 and n5")]
    [InlineData("n1,n3", 3, "also failed for n3, but succeeded for n2, n4 and n5")]
    public async Task Damaged_disks_do_not_keep_the_other_nodes_from_restarting(string damaged, int running, string outcome)
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync(nodes: 5);
        await host.RaftAsync("set x 42");
        await host.RaftAsync($"disk {damaged} --corrupt");
        await host.RaftAsync("crash all");

        (await Raft.RunAsync(host.Options, "restart", "crashed")).EndsWith(1).Says("n1 does not start", outcome, "cause: Its disk is damaged");

        Assert.Equal(["42"], (await host.RaftAsync("get x")).Lines);
        Assert.Contains($"5 nodes, {running} running", (await host.RaftAsync("status")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nodes_that_have_crashed_already_do_not_spare_the_rest_of_the_list()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync(nodes: 5);
        await host.RaftAsync("crash n2,n3");

        Raft crash = await Raft.RunAsync(host.Options, "crash", "n1,n2,n3,n4");

        crash.EndsWith(1).Says("n2 cannot be crashed", "also failed for n3", "succeeded for n1 and n4");
        Assert.Contains("5 nodes, 1 running", (await host.RaftAsync("status")).Out, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_stale_read_of_a_paused_node_names_that_node()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.RaftAsync("pause n2");

        Raft read = await Raft.RunAsync(host.Options, "get", "x", "--consistency", "stale", "--node", "n2", "--timeout", "1");

        read.EndsWith(3).Says("cause: n2 did not respond");
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_replacement_that_lacks_a_crashed_voter_works_after_the_restart_that_it_advises()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.RaftAsync("crash n2");

        (await Raft.RunAsync(host.Options, "replace", "n3")).EndsWith(1).Says("hint: Restart the missing voters");

        await host.RaftAsync("restart n2");
        await host.RaftAsync("replace n3");
    }

    [Fact]
    public async Task A_second_disk_fault_replaces_the_first()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.RaftAsync("disk n1 --corrupt");
        await host.RaftAsync("disk n1 --latency 5ms");

        string status = (await host.RaftAsync("status")).Out;

        Assert.Contains("adds 5ms", status, StringComparison.Ordinal);
        Assert.DoesNotContain("corrupt", status, StringComparison.Ordinal);
    }
}
