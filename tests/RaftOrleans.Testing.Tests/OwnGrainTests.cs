using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

[Tier(Tier.Gate)]
public sealed class OwnGrainTests
{
    [Fact]
    public async Task A_grain_keeps_its_state_through_a_partition_and_the_loss_of_its_silo()
    {
        await using var cluster = await RaftTestCluster.StartAsync(silos: 3, configureSilo: silo => silo.AddRaftGrainStorageAsDefault());
        var counter = cluster.Client.GetGrain<ICounterGrain>("visits");
        await cluster.IsolateSiloAsync(await cluster.WaitForLeaderAsync());
        Assert.Equal(1, await counter.Increment());

        IReadOnlyList<string> groups = await cluster.GetService<IRaftGroups>().GetGroupsAsync();
        Assert.True(groups.Count > 1);
        Assert.All(await NetworksAsync(), static network => Assert.Equal(4, network.Links.Count));
        await cluster.HealAllAsync();
        Assert.All(await NetworksAsync(), static network => Assert.Empty(network.Links));

        Assert.Contains("ConfigureHost", Assert.Throws<InvalidOperationException>(cluster.GetService<ILocalSiloDetails>).Message, StringComparison.Ordinal);
        string home = await counter.GetSilo();
        await cluster.KillSiloAsync((await cluster.GetStatusAsync()).Nodes.Single(node => node.Silo == home));
        Assert.Equal(2, await counter.Increment());
        Assert.NotEqual(home, await counter.GetSilo());
        await cluster.WaitUntilAsync(static status => status.Nodes.All(static node => node.Health == NodeHealth.Running));

        Task<NetworkStatus[]> NetworksAsync() => Task.WhenAll(groups.Select(group => cluster.Group(group).Control.Group.GetNetworkAsync()));
    }
}

[Alias("Counter")]
public interface ICounterGrain : IGrainWithStringKey
{
    [Alias("Increment")]
    Task<int> Increment();

    [Alias("Read")]
    Task<int> Read();

    [Alias("GetSilo")]
    Task<string> GetSilo();
}

public sealed class CounterGrain([PersistentState("count")] IPersistentState<int> count, ILocalSiloDetails silo) : Grain, ICounterGrain
{
    public async Task<int> Increment()
    {
        count.State++;
        await count.WriteStateAsync();
        return count.State;
    }

    public Task<int> Read() => Task.FromResult(count.State);

    public Task<string> GetSilo() => Task.FromResult(silo.Name);
}
