using RaftOrleans;
using RaftOrleans.Testing;
using Xunit;

namespace Tickets.Tests;

public sealed class HallTests
{
    [Fact]
    public async Task A_seat_stays_sold_when_its_leader_is_cut_off_and_when_a_silo_is_killed()
    {
        await using var cluster = await RaftTestCluster.StartAsync(
            silos: 3, configure: test => test.ConfigureHost(host => host.Services.AddRaftGroup<Hall>("opera")));
        var opera = cluster.Group("opera");
        var hall = cluster.GetService<IRaftGroup<Hall>>();
        Assert.True((await hall.SendAsync(new Reserve("A1", "eve"))).Ok);

        await opera.Control.IsolateAsync(await opera.WaitForLeaderAsync());
        Assert.Equal("eve", (await hall.SendAsync(new Reserve("A1", "bob"))).Sale.Customer);

        await opera.Control.HealAsync();
        await cluster.KillSiloAsync(await opera.WaitForLeaderAsync());
        Reserved third = await hall.SendAsync(new Reserve("A1", "ada"));
        Assert.Equal((false, "eve"), (third.Ok, third.Sale.Customer));
    }
}
