using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

/// <summary>No command and no route gives a part of a state as if it were the whole.</summary>
[Tier(Tier.Gate)]
public sealed class WholeStateTests
{
    private const int Documents = 7;

    [Fact]
    public async Task Documents_beyond_one_page_are_printed_or_announced()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.RaftAsync("groups create d --machine raft-documents --nodes 1");
        await host.RaftAsync("call write z/last text --group d");
        byte[] binary = [.. Enumerable.Repeat((byte)0xFF, 800_000)];
        for (int number = 1; number < Documents; number++)
        {
            ProposalAnswer written = await host.Lab.Group("d").ProposeAsync(DocumentCommand.Write($"a b/{number}", 0, binary), within: TimeSpan.FromHours(1));
            Assert.Equal(ProposalOutcome.Applied, written.Outcome);
        }

        JsonElement state = (await host.RaftAsync("state --group d --json --timeout 10m")).Json.GetProperty("state_machine");
        Assert.Equal((Documents, false), (state.GetProperty("documents").GetPropertyCount(), state.GetProperty("has_more").GetBoolean()));
        Assert.Equal(binary, state.GetProperty("documents").GetProperty("a b/1").GetProperty("base64").GetBytesFromBase64());
        Assert.Equal(Documents, (await host.RaftAsync("state --group d --node n1 --timeout 10m")).Lines.Count);
        StatePage whole = (await WholeState.ReadAsync(host.Lab, host.Lab.Group("d"), within: TimeSpan.FromHours(1)))!;
        Assert.Equal(Documents, whole.State["documents"].GetPropertyCount());
        Assert.True((await WholeState.ReadAsync(host.Lab, host.Lab.Group("d"), within: TimeSpan.FromHours(1), limit: 1))!.HasMore);

        (await Raft.RunAsync(host.Options, "ask", "list", "--group", "d", "--json", "--timeout", "10m")).EndsWith(0).Says("only one page", "raft state --group d");
        await host.RaftAsync("ask list z --group d");

        using HttpClient http = new() { BaseAddress = new Uri($"{host.Options.Url}/api/groups/d/") };
        Assert.Equal("a b/5", (await GetAsync("nodes/n1/status")).GetProperty("state_machine_next").GetString());
        Assert.Equal("a b/5", (await GetAsync("state_machine")).GetProperty("next").GetString());
        JsonElement last = await GetAsync("state_machine?after=a%20b/5");
        Assert.Equal((null, true), (last.GetProperty("next").GetString(), last.GetProperty("state_machine").GetProperty("has_more").GetBoolean()));

        async Task<JsonElement> GetAsync(string route) => JsonElement.Parse(await http.GetStringAsync(new Uri(route, UriKind.Relative)));
    }

    [Fact]
    public async Task A_page_of_keys_is_announced()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.RaftAsync("set k1 1");
        await host.RaftAsync("set k2 2");

        (await Raft.RunAsync(host.Options, "ask", "list", "k", "k", "1")).EndsWith(0).Says("only one page", "raft state");
    }
}
