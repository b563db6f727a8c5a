using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>The services of a silo that hosts Raft nodes. The application gets <see cref="IRaftGroups"/>, which cannot cause faults.</summary>
internal static class NodeServices
{
    public static void AddTo(ISiloBuilder silo)
    {
        IServiceCollection services = silo.Services;
        services.AddOptions<RaftGrainsOptions>()
            .PostConfigure<IServiceProvider>(static (options, provider) => options.ChoosePlacement(provider.GetService<WriteAheadLog>() is not null));
        services.AddTransient<IConfigurationValidator, RaftGrainsOptionsValidator>();
        AddFaultGate(silo);
        QuietCalls.AddTo(services);
        services.TryAddSingleton<StateMachineRegistry>();
        services.AddSingleton<ISiloPart, StateMachineCollector>();
        services.TryAddSingleton<StepTraces>();
        services.TryAddSingleton(SiloLab.Find);
        services.TryAddSingleton<IRaftGroups>(static provider => provider.GetRequiredService<SiloLab>().Lab);
        services.AddSingleton<ISiloPart, TrialCall>();
        services.AddTransient<IConfigurationValidator, DescriptorWarning>();
        services.AddSingleton<StartStages>().AddSingleton<LateRefusal>().AddFromExisting<ISiloWarnings, StartStages>();
        services.AddSingleton<ClockTimers>();
        StartOrder.AddTo(services);
        StopOrder.AddTo(services);
        Admission.AddTo(services);
        SiloWorker.Add<WakeUpService>(services);
        SiloWorker.Add<GroupMaker>(services);
        SiloWorker.Add<StopOnDifference>(services);
        services.AddSingleton<IHeldData, ReplacedStates>();
        services.AddSingleton<GroupFit>().AddFromExisting<ISiloPart, GroupFit>();
        services.AddSingleton<SiloNodes>();
        services.AddSingleton(NewSearchBudget).AddKeyedSingleton(GroupClients.Providers, static (provider, _) => NewSearchBudget(provider));
        services.AddHealthChecks().AddCheck<NodesHealthCheck>(NodesHealthCheck.Name);
        AddSurveys(services);
        services.TryAddSingleton<IRaftCluster, RaftCluster>();
        services.TryAddSingleton<IRaftBackup, RaftBackup>();
        SiloWorker.Add<StartRestore>(services);
        SiloWorker.Add<BackupSchedule>(services);
        services.AddFromExisting<ISiloWarnings, BackupSchedule>();
        ClusterChecks.AddTo(services);
        RaftProbes.AddTo(services);
        services.TryAddSingleton<IRaftTransfer, RaftTransfer>();
        services.AddSingleton<SiloControls>().AddSingleton<ControlReports>().AddFromExisting<ISiloWarnings, ControlReports>();
        services.AddSingleton<GroupRecords>().AddFromExisting<IGroupRecords, GroupRecords>();
        services.AddSingleton<FeedPlaces>();
        silo.AddGrainService<SiloPost>();
        services.AddSingleton<SiloPosts>();
        services.AddSingleton<ILinkReceiver, SiloInbox>();
        services.AddSingleton<LinkCalls>();
        services.AddSingleton<DirectDialer>();
        PortProtection.AddTo(silo);
        services.AddSingleton<ISiloPart, OpenClusterCheck>();
        DirectListener.AddTo(services);
        OrleansConnections.AddTo(services);
        services.AddSingleton<SiloLoad>();
        SiloWorker.Add<SiloLinks>(services);
        services.AddSingleton<StorageLeaders>();
        SiloWorker.Add<LeaderBalancer>(services);
        SiloWorker.Add<LogTrimmer>(services);
        SiloWorker.Add<QuotaWatch>(services);
        services.AddFromExisting<ISiloWarnings, QuotaWatch>();
        ClusterSampler.AddTo(services);
        services.AddSingleton<HandoverService>();
        services.AddFromExisting<ISiloPart, HandoverService>();
        services.AddPlacementDirector<NodePlacementStrategy, NodePlacementDirector>();
        services.AddPlacementDirector<SiloPlacementStrategy, SiloPlacementDirector>();
        services.AddKeyedSingleton<IGrainStorageSerializer>(
            KeyedService.AnyKey, (provider, _) => new RecordSerializer(provider.GetRequiredService<IGrainStorageSerializer>()));
        services.AddSingleton<MemoryDocuments>();
        services.AddKeyedSingleton<IGrainStorage>(RaftGrainsOptions.MemoryProvider, static (provider, name) => new DocumentGrainStorage(
            provider.GetRequiredService<MemoryDocuments>(),
            provider.GetRequiredKeyedService<IGrainStorageSerializer>(name),
            provider.GetRequiredService<IActivatorProvider>(),
            StorageGroups.NameOf));
    }

    /// <summary>What this silo reports to the others, and what it learns from their reports.</summary>
    private static void AddSurveys(IServiceCollection services)
    {
        services.AddSingleton<LocalSilo>();
        services.AddSingleton<SiloHosts>();
        services.AddSingleton<ClusterWatch>();
        services.AddSingleton<ClusterSurvey>(static provider => () => provider.GetRequiredService<ClusterWatch>().SurveyAsync());
        services.AddSingleton(static provider => new StopHook(
            provider.GetRequiredService<ClusterSurvey>(), provider.GetRequiredService<ILocalSiloDetails>().Name, provider.GetClock()));
    }

    public static void AddFilesTo(IServiceCollection services, Func<IServiceProvider, WriteAheadLog> open)
    {
        // Made by a factory, so that it belongs to the services and ends with them.
        services.AddSingleton(open);
        services.AddSingleton(FindDocuments);
        services.AddSingleton(static provider => new FileDisks(
            provider.GetRequiredService<WriteAheadLog>(),
            provider.GetRequiredService<ClusterDocuments>().Documents,
            provider.GetRequiredService<ILocalSiloDetails>(),
            provider.GetRequiredService<ClusterDocuments>().HasAllDisks)
        {
            Stores = provider.GetRequiredService<SiloEngine>().SetUp(),
            FindLack = provider.GetRequiredService<QuotaWatch>().FindLack,
            HistoryOf = group => ControlProcess.ReadHistoryAsync(group, provider),
            Logger = new GuardedLogger(provider.GetRequiredService<ILogger<FileDisks>>()),
        });
        services.AddSingleton<SiloEngine>().AddFromExisting<IConfigurationValidator, SiloEngine>();
        services.AddSingleton<StoredNodes>();
        HomeDirectory.AddTo(services);
        SiloWorker.Add<StoreWatch>(services);
        services.AddSingleton<ISiloPart, DataDirectory>();
        SiloWorker.Add<FileWatch>(services);
        services.AddFromExisting<ISiloWarnings, FileWatch>();
        SiloWorker.Add<DamagedLogWatch>(services);
        SiloWorker.Add<DiskWatch>(services);
        services.AddFromExisting<ISiloWarnings, DiskWatch>();
        services.AddSingleton<LoneSiloGuard>();
        services.AddFromExisting<ISiloPart, LoneSiloGuard>();
        services.AddKeyedSingleton<IGrainStorage>(RaftGrainsOptions.FileProvider, static (provider, name) => new DocumentGrainStorage(
            provider.GetRequiredService<ClusterDocuments>().Documents,
            provider.GetRequiredKeyedService<IGrainStorageSerializer>(name),
            provider.GetRequiredService<IActivatorProvider>(),
            static (stateName, grain) => $"{stateName}/{grain.Key}"));
    }

    private static SearchBudget NewSearchBudget(IServiceProvider services)
    {
        SiloLoad load = services.GetRequiredService<SiloLoad>();
        return new SearchBudget(() => load.OfCluster);
    }

    /// <summary>The documents are where the silos find each other.</summary>
    private static ClusterDocuments FindDocuments(IServiceProvider services)
    {
        if (services.GetService<FoundingGroup>() is { } founders)
        {
            return new ClusterDocuments(founders.Documents, IsShared: true, HasAllDisks: true);
        }

        if (services.GetService<SharedDocuments>() is { } directory)
        {
            return new ClusterDocuments(directory, IsShared: true, HasAllDisks: true);
        }

        string provider = services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value.StorageProvider;
        if (provider != RaftGrainsOptions.FileProvider)
        {
            return new ClusterDocuments(new StorageDocuments(services.GetRequiredKeyedService<IGrainStorage>(provider), services.GetClock()), IsShared: true);
        }

        IPEndPoint? primary = services.GetRequiredService<IOptions<DevelopmentClusterMembershipOptions>>().Value.PrimarySiloEndpoint;
        return primary is null || primary.Equals(services.GetRequiredService<ILocalSiloDetails>().SiloAddress.Endpoint)
            ? new ClusterDocuments(new LogDocuments(services.GetRequiredService<WriteAheadLog>()), IsShared: primary is not null)
            : new ClusterDocuments(new PrimaryDocuments(services.GetRequiredService<IGrainFactory>(), primary), IsShared: true);
    }

    /// <summary>Registers the gate of a silo without <c>AddRaftSilo</c>. It is open by default if the application has asked for the lab.</summary>
    private static void AddFaultGate(ISiloBuilder silo)
    {
        bool? allows = ValueText.Flag(silo.Configuration[FaultGate.Setting]);
        silo.Services.TryAddSingleton(services => new FaultGate(
            allows ?? (services.GetService<IHostEnvironment>()?.IsDevelopment() == true
                || services.GetRequiredService<IServiceProviderIsService>().IsService(typeof(OrleansLab)))));
    }

    public static void AddFromExisting<TService, TImplementation>(this IServiceCollection services)
        where TService : class
        where TImplementation : TService =>
        services.AddSingleton<TService>(static provider => provider.GetRequiredService<TImplementation>());
}
