using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

[Tier(Tier.Gate)]
public sealed class SeveralNodesTests
{
    [Theory]
    [InlineData("link all all --delay 10ms", "delay 10ms on all links")]
    [InlineData("link all all --delay 10ms; mend n1,n2 all", "delay 10ms on n3 <-> n4")]
    [InlineData("link followers leader --delay 1ms --one-way", "delay 1ms on n2 -> n1, n3 -> n1, n4 -> n1")]
    [InlineData("cut n2,3 n2,3", "cut n2 <-> n3")]
    [InlineData("cut others n4", "partition n1,n2,n3 | n4")]
    [InlineData("crash n3; cut crashed leader; restart crashed", "cut n1 <-> n3")]
    [InlineData("clog followers followers; release n2 others", "clogged n3 <-> n4")]
    [InlineData("isolate n2,n3", "partition n1,n4 | n2 | n3")]
    [InlineData("isolate n2 n3", "partition n1,n4 | n2 | n3")]
    [InlineData("partition followers leader", "partition n1 | n2,n3,n4")]
    [InlineData("partition others leader,n3", "partition n1,n3 | n2,n4")]
    public async Task Network_commands_take_lists_and_roles(string commands, string fault)
    {
        await using SimulatedHost host = await StartAsync();
        foreach (string command in commands.Split(';'))
        {
            await host.RaftAsync(command);
        }

        ILabGroup group = host.Lab.Group("default");
        Assert.Equal([fault], FaultsInForce.Of(await group.GetStatusAsync(), await group.GetNetworkAsync()));
    }

    [Theory]
    [InlineData("pause followers", "n2 n3 n4")]
    [InlineData("restart n3 others", "n3 n1 n2 n4")]
    [InlineData("disk n2,leader --latency 1ms", "n2 n1")]
    [InlineData("slow n2,n3 --step 1ms", "n2 n3")]
    [InlineData("clock n2,followers --offset 1ms", "n2 n3 n4")]
    [InlineData("members learn followers", "n2 n3 n4")]
    public async Task Node_commands_act_once_on_each_node(string command, string nodes)
    {
        await using SimulatedHost host = await StartAsync();

        Raft run = await host.RaftAsync($"{command} --json");

        Assert.Equal(nodes, string.Join(' ', run.Json.GetProperty("nodes").EnumerateArray()));
    }

    [Theory]
    [InlineData("cut n1 n2,n9", 2, "n9")]
    [InlineData("cut n1, n2", 2, "is not a node")]
    [InlineData("cut all others", 1, "no node of group 'default' matches 'others'")]
    [InlineData("partition n2 followers", 2, "twice")]
    [InlineData("transfer others", 2, "a single node")]
    public async Task An_invalid_list_changes_nothing(string command, int exitCode, string reason)
    {
        await using SimulatedHost host = await StartAsync();

        (await Raft.RunAsync(host.Options, command.Split(' '))).EndsWith(exitCode).Says(reason);

        Assert.Empty((await host.Lab.Group("default").GetNetworkAsync()).Links);
    }

    [Theory]
    [InlineData("wipe n1,n7")]
    [InlineData("crash n1 n7")]
    [InlineData("pause leader n7")]
    public async Task An_unknown_node_keeps_a_command_from_all_nodes(string command)
    {
        await using SimulatedHost host = await StartAsync();

        (await Raft.RunAsync(host.Options, command.Split(' '))).EndsWith(2).Says("n7");

        Assert.All((await host.Lab.Group("default").GetStatusAsync()).Nodes, static node => Assert.Equal(NodeHealth.Running, node.Health));
    }

    private static async Task<SimulatedHost> StartAsync()
    {
        SimulatedHost host = await SimulatedHost.StartAsync(nodes: 4);
        await host.RaftAsync("force n1 leader");
        await host.RaftAsync("set x 1");
        return host;
    }
}
