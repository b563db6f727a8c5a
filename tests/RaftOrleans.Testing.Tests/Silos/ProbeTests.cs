using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Grains;
using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

/// <summary>Orleans' default probes take about a minute. The other classes run meanwhile.</summary>
[Tier(Tier.Long)]
public sealed class ProbeTests
{
    [Fact]
    public async Task A_cut_stops_Raft_the_founders_and_the_probes_of_Orleans()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            3, static silo => silo.Services.AddRaftGroup(new GroupSpecification { Name = "store" }));
        NodeStatus old = await silos.Group("store").WaitForLeaderAsync();
        RaftTestSilo alone = silos.SiloOf(old);
        SiloAddress address = alone.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress;

        silos.Cut([alone], silos.Except([alone]));

        await Assert.ThrowsAnyAsync<IOException>(() => alone.Services.GetRequiredService<IMembershipTable>().ReadAllAsync(default));
        using CancellationTokenSource late = new(TimeSpan.FromMinutes(3));
        await silos.First(silo => silo != alone).Services.GetRequiredService<IClusterMembershipService>().MembershipUpdates
            .FirstAsync(list => list.GetSiloStatus(address) == SiloStatus.Dead, late.Token);
        Assert.True((await silos.Group("store").WaitForLeaderAsync(except: old)).Term > old.Term);
        Assert.True(alone.IsRunning);

        await silos.HealAsync();
        Assert.NotEqual(address, alone.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress);
        await silos.WaitUntilHealthyAsync();
    }
}
