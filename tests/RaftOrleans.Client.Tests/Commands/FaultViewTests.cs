using System.Text.Json;

namespace RaftOrleans.Client.Tests;

[Tier(Tier.Gate)]
public sealed class FaultViewTests
{
    [Fact]
    public async Task One_node_can_be_followed_alone()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.RaftAsync("force n2 candidate");

        Raft told = await host.RaftAsync("events --node n2");

        Assert.Contains("n2 is a candidate in term", told.Out, StringComparison.Ordinal);
        Assert.DoesNotMatch(" s  n[13] ", told.Out);
        Assert.Single((await host.RaftAsync("events --node n2 --follow --count 1")).Lines);
        (await Raft.RunAsync(host.Options, "events", "--node", "n9")).EndsWith(1).Says("has no node n9");
    }

    [Fact]
    public async Task Every_view_of_a_group_shows_the_faults_in_force()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync(nodes: 5);
        using TemporaryDirectory directory = new();
        string file = Path.Combine(directory.Path, "run.json");
        await host.RaftAsync("force n1 leader");
        await host.RaftAsync("isolate n5");
        await host.RaftAsync("link n3 n4 --drop 0.25 --one-way");
        await host.RaftAsync($"record save '{file}'");
        string[] faults = ["partition n1,n2,n3,n4 | n5", "drop 0.25 on n3 -> n4"];
        string[] views = ["status", "watch --count 1", "groups", "members", "log"];

        foreach (string view in views.Append($"open '{file}' --do status").SelectMany(view => new[] { view, $"{view} --json" }))
        {
            string shown = (await host.RaftAsync(view)).Out;
            Assert.All(faults, fault => Assert.Contains(fault, shown, StringComparison.Ordinal));
        }

        Assert.Contains(faults[0], (await Raft.RunAsync(host.Options with { IsTerminal = true }, "watch", "--count", "1")).Out, StringComparison.Ordinal);
        Assert.Contains("fault: partition n1,n2,n3 | n4 | n5", (await host.RaftAsync($"open '{file}' --do 'isolate n4' --do status")).Lines);
        using HttpClient http = new();
        Assert.Equal(faults, JsonElement.Parse(await http.GetStringAsync($"{host.Options.Url}/api/nodes/n2/status")).GetProperty("faults").Deserialize<string[]>());

        await host.RaftAsync("heal");
        foreach (string view in views)
        {
            Assert.DoesNotMatch(@"\bfault", (await host.RaftAsync(view)).Out);
        }
    }
}
