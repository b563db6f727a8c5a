using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Serialization;

namespace RaftOrleans.Grains;

public static class RaftGrainsExtensions
{
    /// <summary>Lets a silo host Raft nodes, with an <see cref="OrleansLab"/> that can cause faults.</summary>
    /// <param name="configure">Changes the options. It runs more than once, each time on new options.</param>
    public static ISiloBuilder AddRaftGrains(this ISiloBuilder silo, Action<RaftGrainsOptions>? configure = null)
    {
        RaftGrainsOptions asked = new();
        configure?.Invoke(asked);
        bool namesStorage = asked.StorageProvider != RaftGrainsOptions.MemoryProvider;
        SiloStart.Wish(silo, wishes => wishes with { Lab = true, DisksInStorage = wishes.DisksInStorage || namesStorage });
        return configure is null ? silo : silo.Configure(configure);
    }

    /// <summary>
    /// Registers a group that the silos make when it does not exist yet and <see cref="RaftGrainsOptions.Silos"/> of them are there. It is
    /// made once, and later changes of the specification do not count.
    /// </summary>
    public static IServiceCollection AddRaftGroup(this IServiceCollection services, GroupSpecification group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return services.AddSingleton(group);
    }

    /// <summary>
    /// Keeps the disks of the silo's nodes in a write-ahead log, which survives restarts. No other silo can read it, so each node belongs
    /// to one silo (<see cref="NodePlacement.Home"/>).
    /// </summary>
    /// <remarks>
    /// Several silos must also share the list of groups. It is where they find each other: in the files of the founding silos
    /// (<c>UseRaftClustering</c>), in a shared directory (<c>Orleans:Clustering:ProviderType=Directory</c>), or in those of the primary silo with
    /// Orleans' development clustering. With other clustering, name a storage for it; else a second silo does not start.
    /// </remarks>
    /// <param name="silo">The silo, which has Raft grains.</param>
    /// <param name="log">The log. It is closed with the silo's services.</param>
    public static ISiloBuilder AddRaftFiles(this ISiloBuilder silo, WriteAheadLog log) =>
        silo.AddRaftFiles(log, RaftGrainsOptions.FileProvider);

    /// <summary>The same, with the records of the groups in a grain storage that all silos reach.</summary>
    /// <param name="silo">The silo, which has Raft grains.</param>
    /// <param name="log">The log. It is closed with the silo's services.</param>
    /// <param name="groupStorage">Name of the grain storage provider for the records of the groups.</param>
    public static ISiloBuilder AddRaftFiles(this ISiloBuilder silo, WriteAheadLog log, string groupStorage)
    {
        SiloStart.Wish(silo, wishes => wishes with { Files = log });
        silo.Services.Configure<RaftGrainsOptions>(options => options.StorageProvider = groupStorage);
        return silo;
    }

    /// <summary>Lets a client outside the silos use <see cref="OrleansLab"/>.</summary>
    public static IClientBuilder AddRaftGrains(this IClientBuilder client)
    {
        RuntimeNeeds.RequireForClient();
        client.Services.TryAddSingleton<OrleansLab>();
        client.Services.TryAddSingleton(new SearchBudget());
        client.Services.TryAddSingleton<IRaftGroups>(static provider => provider.GetRequiredService<OrleansLab>());
        client.Services.TryAddSingleton<IRaftCluster, RaftCluster>();
        client.Services.TryAddSingleton<IRaftBackup, RaftBackup>();
        client.Services.AddSerializer(LabTypeCodec.AddTo);
        client.Services.TryAddSingleton<IRaftTransfer, RaftTransfer>();
        QuietCalls.AddTo(client.Services);
        PortProtection.AddTo(client);
        FirstServices.Arrange(client.Services);
        return client;
    }
}
