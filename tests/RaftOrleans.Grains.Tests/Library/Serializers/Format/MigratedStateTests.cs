using Microsoft.Extensions.DependencyInjection;
using Newtonsoft.Json.Serialization;
using Orleans.Configuration;
using Orleans.Core.Internal;
using Orleans.Runtime.Placement;
using Orleans.Serialization;
using RaftOrleans.Grains.Tests.Transfer;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>One process has one version of a class, so other names in JSON stand for another build.</summary>
[Tier(Tier.Gate)]
public sealed class MigratedStateTests
{
    [Theory]
    [InlineData(false, 101)]
    [InlineData(true, 100)]
    public async Task A_grain_keeps_the_state_in_its_memory_unless_the_classes_of_the_builds_differ(bool differ, int cents)
    {
        int started = 0;
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(2, silo =>
        {
            // A migration costs a waiting call one forward. Orleans allows two, and the call may have needed the other one.
            silo.Configure<SiloMessagingOptions>(static options => options.MaxForwardCount = 1);
            bool isOther = differ && Interlocked.Increment(ref started) == 2;
            silo.AddRaftGrainStorageAsDefault().Services.PostConfigure<OrleansJsonSerializerOptions>(options =>
                options.JsonSerializerSettings.ContractResolver =
                    new DefaultContractResolver { NamingStrategy = isOther ? new CamelCaseNamingStrategy() : null });
        });
        IWanderer grain = silos[0].Services.GetRequiredService<IGrainFactory>().GetGrain<IWanderer>("eve");
        SiloAddress first = await grain.SaveAndChangeAsync(100);
        SiloAddress second = ((int[])[0, 1]).Select(number => silos[number].Services.GetRequiredService<ILocalSiloDetails>().SiloAddress)
            .Single(address => !address.Equals(first));

        RequestContext.Set(IPlacementDirector.PlacementHintKey, second);
        await grain.Cast<IGrainManagementExtension>().MigrateOnIdle();
        RequestContext.Clear();

        Assert.Equal((cents, second), await grain.GetAsync());
    }
}

public interface IWanderer : IGrainWithStringKey
{
    /// <summary>Stores the amount, and then adds one in memory.</summary>
    Task<SiloAddress> SaveAndChangeAsync(int cents);

    Task<(int Cents, SiloAddress Silo)> GetAsync();
}

public sealed class Wanderer([PersistentState("savings")] IPersistentState<Savings> stored, ILocalSiloDetails silo) : Grain, IWanderer
{
    public async Task<SiloAddress> SaveAndChangeAsync(int cents)
    {
        stored.State.Cents = cents;
        await stored.WriteStateAsync();
        stored.State.Cents++;
        return silo.SiloAddress;
    }

    public Task<(int Cents, SiloAddress Silo)> GetAsync() => Task.FromResult((stored.State.Cents, silo.SiloAddress));
}
