using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains.Tests.Founders;

public class RaftClusteringTests
{
    [Fact]
    public async Task Silo_and_client_find_each_other_by_settings_alone()
    {
        int[] ports = TestPorts.Take(3);
        using IHost silo = Build(ports, static builder => builder.UseOrleans());
        using IHost client = Build(ports, static builder => builder.UseOrleansClient());
        await silo.StartAsync();
        await client.StartAsync();

        IManagementGrain management = client.Services.GetRequiredService<IClusterClient>().GetGrain<IManagementGrain>(0);
        (SiloAddress address, SiloStatus status) = Assert.Single(await management.GetHosts());

        Assert.Equal((ports[1], SiloStatus.Active), (address.Endpoint.Port, status));
        await client.StopAsync();
        await silo.StopAsync();
    }

    private static IHost Build(int[] ports, Action<HostApplicationBuilder> configure)
    {
        // Only in development does Orleans check the serializers of all loaded grains.
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = Environments.Development });
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Orleans:ClusterId"] = "test",
            ["Orleans:ServiceId"] = "test",
            ["Orleans:Endpoints:AdvertisedIPAddress"] = "127.0.0.1",
            ["Orleans:Endpoints:SiloPort"] = $"{ports[1]}",
            ["Orleans:Endpoints:GatewayPort"] = $"{ports[2]}",
            ["Orleans:Clustering:ProviderType"] = "Raft",
            ["Orleans:Clustering:Members"] = $"127.0.0.1:{ports[0]}",
        });
        builder.Logging.SetMinimumLevel(LogLevel.Critical);
        configure(builder);
        return builder.Build();
    }
}
