using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Storage;
using Orleans.TestingHost;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests;

/// <summary>Silos in this process, and the lab over them: of the first silo, or of a client outside.</summary>
internal sealed class RaftCluster(RaftTestCluster cluster) : IAsyncDisposable
{
    /// <summary>The silos.</summary>
    public InProcessTestCluster Host => cluster.Host;

    /// <summary>The lab inside the first silo.</summary>
    public OrleansLab Lab => Host.Silos[0].ServiceProvider.GetRequiredService<OrleansLab>();

    /// <summary>The lab of a client, which reaches the silos through their gateways.</summary>
    public OrleansLab ClientLab => Host.Client.ServiceProvider.GetRequiredService<OrleansLab>();

    /// <summary>The grains.</summary>
    public IGrainFactory Grains => Host.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>();

    /// <summary>Where the nodes' disks are.</summary>
    public IGrainStorage Storage =>
        Host.Silos[0].ServiceProvider.GetRequiredKeyedService<IGrainStorage>(RaftGrainsOptions.MemoryProvider);

    /// <summary>Starts silos.</summary>
    public static async Task<RaftCluster> StartAsync(
        int silos, Action<RaftGrainsOptions>? configure = null, Action<ISiloBuilder>? configureSilo = null)
    {
        return new RaftCluster(await RaftTestCluster.DeployAsync(silos, silo =>
        {
            silo.Services.AddSingleton(HighestMachine.Registry().Register(SlowlyWrittenMachine.Name, static () => new SlowlyWrittenMachine()));

            // Files belong to one service, and the test host would draw a new ID for the cluster that opens them next.
            silo.Services.PostConfigure<ClusterOptions>(static ids => ids.ServiceId = ClusterOptions.DefaultServiceId);

            // These tests are about the storage that a silo has by default.
            silo.AddRaftGrains(static options => (options.StorageProvider, options.Silos) = (RaftGrainsOptions.MemoryProvider, 1));
            silo.AddRaftGrains(configure);
            configureSilo?.Invoke(silo);
        }));
    }

    /// <summary>Runs a test that wants a lab of its own, and deletes the groups that it leaves.</summary>
    public async Task RunAsync(OrleansLab lab, Func<ILab, Task> test)
    {
        IReadOnlyList<string> before = await Lab.GetGroupsAsync();
        try
        {
            await test(lab);
        }
        finally
        {
            foreach (string group in (await Lab.GetGroupsAsync()).Except(before))
            {
                await Lab.DeleteGroupAsync(group);
            }
        }
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();
}
