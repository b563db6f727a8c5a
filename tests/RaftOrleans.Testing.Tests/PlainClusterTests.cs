using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization;
using Orleans.TestingHost;

namespace RaftOrleans.Testing.Tests;

[Tier(Tier.Gate)]
public sealed class PlainClusterTests
{
    [Theory]
    [InlineData("Development")]
    [InlineData("Production")]
    public async Task Silos_and_clients_without_Raft_start_and_have_none_of_its_grains(string environment)
    {
        InProcessTestClusterBuilder builder = new(1);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureHost(host => host.Environment.EnvironmentName = environment).ConfigureHost(host => host.Logging.ClearProviders());
        builder.ConfigureSilo(static (_, silo) => silo.AddMemoryGrainStorageAsDefault());
        await using InProcessTestCluster cluster = builder.Build();

        await cluster.DeployAsync();

        Assert.Equal(1, await cluster.Client.GetGrain<ICounterGrain>("visits").Increment());
        GrainTypeOptions types = cluster.Silos[0].ServiceProvider.GetRequiredService<IOptions<GrainTypeOptions>>().Value;
        Assert.DoesNotContain(types.Classes.Concat(types.Interfaces), static type => type.Assembly == typeof(RaftSiloOptions).Assembly);
        Serializer serializer = cluster.Client.ServiceProvider.GetRequiredService<Serializer>();
        byte[] failure = serializer.SerializeToArray(new RaftCommandException("why"));
        Assert.Equal("why", serializer.Deserialize<RaftCommandException>(failure)!.Message);
    }
}
