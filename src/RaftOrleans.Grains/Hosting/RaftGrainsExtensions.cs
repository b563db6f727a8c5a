using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Serialization;
using Orleans.Serialization.Cloning;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace RaftOrleans.Grains;

public static class RaftGrainsExtensions
{
    /// <summary>Lets a silo host Raft nodes, with an <see cref="OrleansLab"/> that can cause faults.</summary>
    /// <param name="configure">Changes the options.</param>
    public static ISiloBuilder AddRaftGrains(this ISiloBuilder silo, Action<RaftGrainsOptions>? configure = null)
    {
        silo.Services.TryAddSingleton<OrleansLab>();
        return silo.AddRaftNodes(configure).TuneConnections();
    }

    /// <summary>Adapts Orleans' connections to Raft groups. Providers leave them as the application has them.</summary>
    internal static ISiloBuilder TuneConnections(this ISiloBuilder silo)
    {
        MessageSize.FitAnyGroup(silo.Services);
        silo.UseQuickRetransmission();
        return silo;
    }

    /// <summary>Lets a silo host Raft nodes. The application gets <see cref="IRaftGroups"/>, which cannot cause faults.</summary>
    internal static ISiloBuilder AddRaftNodes(this ISiloBuilder silo, Action<RaftGrainsOptions>? configure = null)
    {
        IServiceCollection services = silo.Services;
        services.AddOptions<RaftGrainsOptions>().Configure(options => configure?.Invoke(options));
        if (services.Any(static service => service.ServiceType == typeof(GroupMaker)))
        {
            // Providers that the configuration names have added them before.
            return silo;
        }

        services.AddOptions<RaftGrainsOptions>()
            .PostConfigure<IServiceProvider>(static (options, provider) => options.ChoosePlacement(provider.GetService<WriteAheadLog>() is not null));
        services.AddTransient<IConfigurationValidator, RaftGrainsOptionsValidator>();
        MessageSize.FitRegisteredGroups(services);
        FaultGate.AddTo(silo);
        QuietCalls.AddTo(services);
        services.TryAddSingleton<StateMachineRegistry>();
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, StateMachineCollector>();
        services.TryAddSingleton<StepTraces>();
        services.TryAddSingleton(SiloLab.Find);
        services.TryAddSingleton<IRaftGroups>(static provider => provider.GetRequiredService<SiloLab>().Lab);
        Admission.AddTo(services);
        SiloWorker.Add<WakeUpService>(services);
        SiloWorker.Add<GroupMaker>(services);
        services.AddSingleton<GroupFit>().AddFromExisting<ILifecycleParticipant<ISiloLifecycle>, GroupFit>();
        services.AddSingleton<SiloNodes>();
        services.AddHealthChecks().AddCheck<NodesHealthCheck>(NodesHealthCheck.Name);
        services.AddSingleton<LocalSilo>();
        services.AddSingleton<SiloHosts>();
        services.AddSingleton<ClusterWatch>();
        services.TryAddSingleton<IRaftCluster, RaftCluster>();
        services.TryAddSingleton<IRaftBackup, RaftBackup>();
        StartRestore.AddTo(services);
        SiloWorker.Add<BackupSchedule>(services);
        ClusterChecks.AddTo(services);
        services.TryAddSingleton<IRaftTransfer, RaftTransfer>();
        services.AddSingleton<SiloControls>().AddFromExisting<ISiloWarnings, SiloControls>();
        services.AddSingleton<FeedPlaces>();
        silo.AddGrainService<SiloPost>();
        services.AddSingleton<SiloPosts>();
        services.AddSingleton<SiloInbox>();
        services.AddSingleton<LinkCalls>();
        services.AddSingleton<DirectDialer>();
        PortProtection.AddTo(silo);
        DirectListener.AddTo(services);
        SiloWorker.Add<SiloLinks>(services);
        SiloWorker.Add<LeaderBalancer>(services);
        SiloWorker.Add<LogTrimmer>(services);
        SiloWorker.Add<QuotaWatch>(services);
        services.AddFromExisting<ISiloWarnings, QuotaWatch>();
        ClusterSampler.AddTo(services);
        services.AddSingleton<HandoverService>();
        services.AddFromExisting<ILifecycleParticipant<ISiloLifecycle>, HandoverService>();
        services.AddPlacementDirector<NodePlacementStrategy, NodePlacementDirector>();
        services.AddPlacementDirector<SiloPlacementStrategy, SiloPlacementDirector>();
        services.AddSerializer(AddLabTypes);
        services.AddKeyedSingleton<IGrainStorageSerializer>(
            KeyedService.AnyKey, (provider, _) => new RecordSerializer(provider.GetRequiredService<IGrainStorageSerializer>()));
        services.AddSingleton<MemoryDocuments>();
        services.AddKeyedSingleton<IGrainStorage>(RaftGrainsOptions.MemoryProvider, static (provider, name) => new DocumentGrainStorage(
            provider.GetRequiredService<MemoryDocuments>(),
            provider.GetRequiredKeyedService<IGrainStorageSerializer>(name),
            provider.GetRequiredService<IActivatorProvider>(),
            StorageGroups.NameOf));
        return silo;
    }

    /// <summary>
    /// Keeps the grains of Raft groups in Orleans' distributed grain directory, as <c>AddRaftSilo</c> does. The default directory ends grains on
    /// the other silos, too, when one is lost. All silos of a cluster must agree on this.
    /// </summary>
    /// <remarks>An application that calls <c>AddDistributedGrainDirectory</c> shares the directory, and keeps its name and its range lease.</remarks>
    public static ISiloBuilder UseRaftNodeDirectory(this ISiloBuilder silo)
    {
        NodeDirectory.AddTo(silo);
        return silo;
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
        // Made by a factory, so that it belongs to the services and ends with them.
        silo.Services.AddSingleton(_ => log);
        silo.Services.AddSingleton(ClusterDocuments.Find);
        silo.Services.AddSingleton(static services => new FileDisks(
            services.GetRequiredService<WriteAheadLog>(),
            services.GetRequiredService<ClusterDocuments>().Documents,
            services.GetRequiredService<ILocalSiloDetails>(),
            services.GetRequiredService<ClusterDocuments>().HasAllDisks));
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, DataDirectory>();
        SiloWorker.Add<FileWatch>(silo.Services);
        silo.Services.AddFromExisting<ISiloWarnings, FileWatch>();
        SiloWorker.Add<DiskWatch>(silo.Services);
        silo.Services.AddFromExisting<ISiloWarnings, DiskWatch>();
        silo.Services.AddSingleton<LoneSiloGuard>();
        silo.Services.AddFromExisting<ILifecycleParticipant<ISiloLifecycle>, LoneSiloGuard>();
        silo.Services.AddKeyedSingleton<IGrainStorage>(RaftGrainsOptions.FileProvider, static (services, name) => new DocumentGrainStorage(
            services.GetRequiredService<ClusterDocuments>().Documents,
            services.GetRequiredKeyedService<IGrainStorageSerializer>(name),
            services.GetRequiredService<IActivatorProvider>(),
            static (stateName, grain) => $"{stateName}/{grain.Key}"));
        silo.Services.Configure<RaftGrainsOptions>(options => options.StorageProvider = groupStorage);
        return silo;
    }

    /// <summary>Lets a client outside the silos use <see cref="OrleansLab"/>.</summary>
    public static IClientBuilder AddRaftGrains(this IClientBuilder client)
    {
        client.Services.TryAddSingleton<OrleansLab>();
        client.Services.TryAddSingleton<IRaftGroups>(static provider => provider.GetRequiredService<OrleansLab>());
        client.Services.TryAddSingleton<IRaftCluster, RaftCluster>();
        client.Services.TryAddSingleton<IRaftBackup, RaftBackup>();
        client.Services.AddSerializer(AddLabTypes);
        client.Services.TryAddSingleton<IRaftTransfer, RaftTransfer>();
        QuietCalls.AddTo(client.Services);
        PortProtection.AddTo(client);
        return client;
    }

    internal static void AddLabTypes(ISerializerBuilder serializer)
    {
        if (serializer.Services.Any(static service => service.ServiceType == typeof(LabTypeCodec)))
        {
            return;
        }

        serializer.Services.AddSingleton<LabTypeCodec>();
        serializer.Services.AddFromExisting<IGeneralizedCodec, LabTypeCodec>();
        serializer.Services.AddFromExisting<IGeneralizedCopier, LabTypeCodec>();
        serializer.Services.AddFromExisting<ITypeFilter, LabTypeCodec>();
        serializer.Configure(options => options.WellKnownTypeAliases[LabTypeCodec.Alias] = typeof(LabTypeCodec));
    }

    private static void AddFromExisting<TService, TImplementation>(this IServiceCollection services)
        where TService : class
        where TImplementation : TService =>
        services.AddSingleton<TService>(static provider => provider.GetRequiredService<TImplementation>());
}
