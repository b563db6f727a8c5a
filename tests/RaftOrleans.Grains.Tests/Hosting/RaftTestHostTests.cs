using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Primitives;
using Orleans.TestingHost;
using RaftOrleans.Grains.Tests.Typed;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>The sample <c>Tickets.Tests</c> shows the usual way.</summary>
[Tier(Tier.Gate)]
public sealed class RaftTestHostTests
{
    [Fact]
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
            host.AddRaftConfiguration(nodes: 1);
            host.Services.AddRaftLocks(nodes: 1).AddRaftCounter("visits", nodes: 1);
        });
        await using InProcessTestCluster cluster = builder.Build();
        await cluster.DeployAsync();
        Assert.True((await cluster.Client.ServiceProvider.GetRequiredService<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "eve"))).IsNew);
        IServiceProvider client = cluster.Client.ServiceProvider;
        TaskCompletionSource changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        IConfiguration configuration = client.GetRequiredService<IConfiguration>();

        // The first load may be reported as a change too.
        using IDisposable watch = ChangeToken.OnChange(configuration.GetReloadToken, () => _ = configuration["Seats"] is not null && changed.TrySetResult());
        await client.GetRequiredService<IRaftConfiguration>().SetAsync("Seats", 5);
        await changed.Task.WaitAsync(TestGroup.Patience);
        Assert.Equal("5", configuration["Seats"]);

        await cluster.StopAllSilosAsync();
        IServiceProvider silo = (await cluster.StartAdditionalSiloAsync()).ServiceProvider;

        Assert.False((await silo.GetRequiredService<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "bob"))).IsNew);
        Assert.Equal(77, (await silo.GetRequiredService<IRaftGroups>().Group("opera").GetOptionsAsync()).SnapshotEntries);
    }
}
