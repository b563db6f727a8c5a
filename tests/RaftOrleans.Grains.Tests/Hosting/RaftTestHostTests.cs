using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using RaftOrleans.Grains.Tests.Typed;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>The sample <c>Tickets.Tests</c> shows the usual way.</summary>
public sealed class RaftTestHostTests
{
    [LongFact]
    public async Task The_startup_code_of_an_application_runs_unchanged_and_its_data_outlives_all_silos()
    {
        InProcessTestClusterBuilder builder = new(1);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureSilo(static (_, _) => { }).ConfigureClient(static _ => { });
        builder.ConfigureHost(RaftTestHost.Setup());
        builder.ConfigureHost(static host =>
        {
            host.Configuration["Raft:SnapshotEntries"] = "77";
            host.AddRaftSilo(static silo => silo.Members = ["127.0.0.1:1"]);
            host.Services.AddRaftGroup<Hall>("opera", nodes: 1);
        });
        await using InProcessTestCluster cluster = builder.Build();
        await cluster.DeployAsync();
        Assert.True((await cluster.Client.ServiceProvider.GetRequiredService<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "eve"))).IsNew);

        await cluster.StopAllSilosAsync();
        IServiceProvider silo = (await cluster.StartAdditionalSiloAsync()).ServiceProvider;

        Assert.False((await silo.GetRequiredService<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "bob"))).IsNew);
        Assert.Equal(77, (await silo.GetRequiredService<IRaftGroups>().Group("opera").GetOptionsAsync()).SnapshotEntries);
    }
}
