using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using RaftOrleans;
using Xunit;

namespace Tickets.Tests;

public sealed class HallTests
{
    [Fact]
    public async Task A_seat_stays_sold_when_a_silo_is_killed()
    {
        InProcessTestClusterBuilder builder = new(initialSilosCount: 3);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureHost(RaftTestHost.Setup(silos: 3));
        builder.ConfigureHost(host => host.Services.AddRaftGroup<Hall>("opera"));
        await using InProcessTestCluster cluster = builder.Build();
        await cluster.DeployAsync();
        IRaftGroup<Hall> hall = cluster.Client.ServiceProvider.GetRequiredService<IRaftGroup<Hall>>();
        Assert.True((await hall.SendAsync(new Reserve("A1", "eve"))).Ok);

        await cluster.KillSiloAsync(cluster.Silos[0]);

        Reserved second = await hall.SendAsync(new Reserve("A1", "bob"));
        Assert.Equal((false, "eve"), (second.Ok, second.Sale.Customer));
    }
}
