using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Founders;

[Tier(Tier.Gate)]
public class RaftClusteringTests
{
    [Fact]
    public async Task Three_founders_a_further_silo_and_a_client_find_each_other_by_settings_alone()
    {
        await using FoundedCluster cluster = new(founders: 3, TestPorts.Take);
        int[] silos = [0, 1, 2, 3];
        await Task.WhenAll(silos.Select(silo => cluster.StartAsync(silo, Build(
            cluster.Members,
            static builder => builder.UseOrleans(),
            ("Orleans:Clustering:Self", cluster.SelfOf(silo)),
            ("Orleans:Endpoints:AdvertisedIPAddress", "127.0.0.1"),
            ("Orleans:Endpoints:SiloPort", $"{cluster.PortOf(silo)}"),
            ("Orleans:Endpoints:GatewayPort", $"{cluster.GatewayOf(silo)}"),
            ("Raft:Data", cluster.DataOf(silo))))));
        using IHost client = Build(cluster.Members, static builder => builder.UseOrleansClient());
        await client.StartAsync();

        IManagementGrain management = client.Services.GetRequiredService<IClusterClient>().GetGrain<IManagementGrain>(0);
        Assert.Equal(silos.Select(cluster.PortOf).Order(), (await management.GetHosts(onlyActive: true)).Keys.Select(static silo => silo.Endpoint.Port).Order());
        await client.StopAsync();
    }

    [Fact]
    public async Task A_client_with_another_cluster_ID_is_told_the_remedy()
    {
        await using FoundedCluster cluster = new(founders: 1, TestPorts.Take);
        await cluster.StartAsync(0);
        using WatchedLog log = new();
        HostApplicationBuilder builder = TestApplication.Builder();
        builder.Logging.AddProvider(log).SetMinimumLevel(LogLevel.Warning);
        builder.UseOrleansClient(client => client
            .UseRaftClustering(raft => raft.Members = [cluster.Members])
            .UseConnectionRetryFilter(static (failure, _) => Task.FromResult(failure is IOException)));
        using IHost host = builder.Build();

        await Assert.ThrowsAsync<SiloUnavailableException>(() => host.StartAsync());

        Assert.Matches("no silo has joined the cluster 'default'. Set Orleans:ClusterId .* 'raft'", string.Join('\n', log.Take()));
    }

    [Fact]
    public async Task A_silo_that_cannot_host_nodes_does_not_join()
    {
        using IHost silo = Build($"127.0.0.1:{TestPorts.Take(1)[0]}", static builder => builder.UseOrleans(), ("Orleans:Clustering:Self", "none"));

        OrleansConfigurationException refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => silo.StartAsync());

        Assert.Contains("Raft:Data is not set", refusal.Message, StringComparison.Ordinal);
    }

    private static IHost Build(string members, Action<HostApplicationBuilder> configure, params (string Key, string Value)[] settings)
    {
        // Only in development does Orleans check the serializers of all loaded grains.
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = Environments.Development });
        builder.Configuration["Orleans:Clustering:ProviderType"] = "Raft";
        builder.Configuration["Orleans:Clustering:Members"] = members;
        Array.ForEach(settings, setting => builder.Configuration[setting.Key] = setting.Value);
        builder.Logging.SetMinimumLevel(LogLevel.Critical);
        configure(builder);
        return builder.Build();
    }
}
