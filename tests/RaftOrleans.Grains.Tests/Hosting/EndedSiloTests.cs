using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>A process that runs one silo after another must not keep the earlier ones.</summary>
/// <remarks>Its collections stop all silos of the process, so it stays out of the gate.</remarks>
[Tier(Tier.Long)]
public sealed class EndedSiloTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_disposed_silo_with_a_grain_storage_becomes_garbage(bool starts)
    {
        WeakReference silo = await Task.Run(() => RunAsync(starts));

        for (TimeSpan pause = TimeSpan.FromMilliseconds(200); silo.IsAlive; pause *= 2)
        {
            Assert.True(pause < TestGroup.Patience, "something still refers to the silo");
            await Task.Delay(pause);
            GC.Collect();
        }
    }

    private static async Task<WeakReference> RunAsync(bool starts)
    {
        HostApplicationBuilder builder = TestApplication.Lone(("Orleans:GrainStorage:Default:ProviderType", "Raft"));
        builder.AddRaftSilo();
        using IHost host = builder.Build();
        if (starts)
        {
            await host.StartAsync();
            IGrainStorage storage = host.Services.GetRequiredKeyedService<IGrainStorage>("Default");
            await storage.WriteStateAsync("cart", GrainId.Create("cart", "eve"), new GrainState<string>("tea"));
            await host.StopAsync();
        }

        return new WeakReference(host.Get<Silo>());
    }
}
