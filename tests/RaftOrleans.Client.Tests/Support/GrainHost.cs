using Microsoft.AspNetCore.Builder;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

/// <summary>The real API on a loopback port, over a silo in the test's process.</summary>
public sealed class GrainHost : IAsyncLifetime
{
    private ScenarioSilo _silo = null!;
    private WebApplication _app = null!;
    private int _groups;

    public ILab Lab => _silo.Lab;

    internal RunOptions Options => new(_app.Urls.Single());

    public async Task InitializeAsync()
    {
        _silo = await ScenarioSilo.StartAsync(CancellationToken.None);
        _app = await SimulatedHost.ServeAsync(Lab);
    }

    /// <summary>Creates a group of three that n1 leads, and in which no stall of the machine starts an election.</summary>
    public async Task<ILabGroup> NewGroupAsync(string? name = null)
    {
        RaftOptions patient = new() { ElectionTimeoutMin = TimeSpan.FromMinutes(1), ElectionTimeoutMax = TimeSpan.FromMinutes(2) };
        name ??= $"group-{++_groups}";
        await Lab.CreateGroupAsync(new GroupSpecification { Name = name, Options = patient with { LeaderStickiness = false } });
        ILabGroup group = Lab.Group(name);
        await group.CampaignAsync(NodeId.Of(1), forced: true);
        Assert.True(await Lab.WaitUntilAsync(
            async () => (await group.GetStatusAsync()).Nodes.All(static node => node.LastApplied == 1), TimeSpan.FromSeconds(30)));
        return group;
    }

    public async Task DisposeAsync()
    {
        await _app.DisposeAsync();
        await _silo.DisposeAsync();
    }

    internal Task<Raft> RunAsync(string line) => Raft.RunAsync(Options, [.. LineTokenizer.Split(line)]);

    /// <summary>Runs commands, separated by semicolons, that must succeed.</summary>
    /// <returns>The output of the last.</returns>
    internal async Task<string> DoAsync(ILabGroup group, string commands)
    {
        string output = "";
        foreach (string line in commands.Split(';'))
        {
            output = (await RunAsync($"{line} --group {group.Name}")).Succeeds().Out;
        }

        return output;
    }
}

[CollectionDefinition(nameof(GrainHost))]
public sealed class GrainHostDefinition : ICollectionFixture<GrainHost>;
