using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains.Tests.Founders;

public class RaftClusteringTests
{
    [LongFact]
    public async Task Three_founders_a_further_silo_and_a_client_find_each_other_by_settings_alone()
    {
        using TemporaryDirectory directory = new();
        int[] ports = TestPorts.Take(11);
        string[] members = [.. ports[8..].Select(static port => $"127.0.0.1:{port}")];
        IHost[] silos = [.. members.Append("none").Select((self, silo) => Build(
            members,
            static builder => builder.UseOrleans(),
            ("Orleans:Clustering:Self", self),
            ("Orleans:Endpoints:AdvertisedIPAddress", "127.0.0.1"),
            ("Orleans:Endpoints:SiloPort", $"{ports[silo]}"),
            ("Orleans:Endpoints:GatewayPort", $"{ports[4 + silo]}"),
            ("Raft:Data", Path.Combine(directory.Path, $"{silo}")),
            ("Raft:LostAfter", "00:01:00")))];
        using IHost client = Build(members, static builder => builder.UseOrleansClient());
        try
        {
            await Task.WhenAll(silos.Select(static silo => silo.StartAsync())).WaitAsync(TestGroup.Patience * 2);
            await client.StartAsync();

            IManagementGrain management = client.Services.GetRequiredService<IClusterClient>().GetGrain<IManagementGrain>(0);
            Assert.Equal(ports[..4].Order(), (await management.GetHosts(onlyActive: true)).Keys.Select(static silo => silo.Endpoint.Port).Order());
            await client.StopAsync();
        }
        finally
        {
            // A graceful stop would hand everything over to silos that are about to stop, too.
            using CancellationTokenSource late = new(TimeSpan.FromSeconds(1));
            await ((Task)Task.WhenAll(silos.Select(silo => silo.StopAsync(late.Token))))
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
            Array.ForEach(silos, static silo => silo.Dispose());
        }
    }

    [Fact]
    public async Task A_silo_that_cannot_host_nodes_does_not_join()
    {
        using IHost silo = Build([$"127.0.0.1:{TestPorts.Take(1)[0]}"], static builder => builder.UseOrleans(), ("Orleans:Clustering:Self", "none"));

        OrleansConfigurationException refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => silo.StartAsync());

        Assert.Contains("Raft:Data is not set", refusal.Message, StringComparison.Ordinal);
    }

    private static IHost Build(string[] members, Action<HostApplicationBuilder> configure, params (string Key, string Value)[] settings)
    {
        // Only in development does Orleans check the serializers of all loaded grains.
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = Environments.Development });
        builder.Configuration["Orleans:Clustering:ProviderType"] = "Raft";
        builder.Configuration["Orleans:Clustering:Members"] = string.Join(',', members);
        Array.ForEach(settings, setting => builder.Configuration[setting.Key] = setting.Value);
        builder.Logging.SetMinimumLevel(LogLevel.Critical);
        configure(builder);
        return builder.Build();
    }
}
