using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Passes a plan on to the options of Orleans and of the library. What the application sets in code counts instead.</summary>
internal static class PlannedOptions
{
    public static void AddTo(ISiloBuilder silo, SiloPlan plan)
    {
        IServiceCollection services = silo.Services;
        RaftSiloOptions options = plan.Options;
        services.SetDefaults<RaftGrainsOptions>((grains, provider) => Set(grains, plan, provider));
        services.SetDefaults<RaftClusteringOptions>(founders => Set(founders, plan, silo.Configuration.GetSection(SettingNames.OrleansClustering)));
        if (plan.HasDefaults || plan.Wishes.ConfiguredFounders || HasEarlierName(plan))
        {
            NameCluster(services);
        }

        if (options.PlaceGrainsWithState)
        {
            StatePlacementResolver.AddTo(services);
        }

        if (plan.Settings is not { } settings)
        {
            return;
        }

        SiloIdentity.AddTo(silo, plan, settings);
        services.Configure<PortProtection>(ports => (ports.IsWanted, ports.Secret) = (options.ProtectPorts, options.Secret));
        silo.DeclareLostAfter(options);
        if (plan.Wishes.Silo || options.AllowFaults is not null)
        {
            services.AddSingleton(provider => new FaultGate(options.AllowFaults ?? provider.GetRequiredService<IHostEnvironment>().IsDevelopment()));
        }
    }

    public static void NameCluster(IServiceCollection services) =>
        services.SetDefaults<ClusterOptions>(static cluster => cluster.ClusterId = SettingNames.ClusterName);

    /// <summary>The providers of an earlier version named the cluster, and its list of groups is stored under that name.</summary>
    private static bool HasEarlierName(SiloPlan plan) =>
        plan is { Wishes.ConfiguredProvider: true, SharedDirectory: { } path } && Directory.Exists(Path.Combine(path, SettingNames.ClusterName));

    private static void Set(RaftClusteringOptions founders, SiloPlan plan, IConfigurationSection clustering)
    {
        RaftSiloOptions options = plan.Options;
        if (plan.Wishes.ConfiguredFounders)
        {
            RaftClustering.Read(clustering, founders);
        }

        if (options.Members.Count > 0)
        {
            (founders.Section, founders.Members) = (founders.Members.Count > 0 ? founders.Section : SettingNames.Section, [.. options.Members]);
        }

        (founders.Self, founders.Seat) = (options.Self ?? founders.Self, options.Seat ?? founders.Seat);
        (founders.Secret, founders.Listen) = (options.Secret ?? founders.Secret, options.Listen ?? founders.Listen);
    }

    private static void Set(RaftGrainsOptions grains, SiloPlan plan, IServiceProvider services)
    {
        RaftSiloOptions options = plan.Options;
        bool isLab = options.IsLaboratory || plan.Wishes.TestCluster || plan is { HasDefaults: false, Wishes: { Lab: true, ConfiguredProvider: false } };
        grains.Keeper = isLab ? grains.Keeper : new KeeperOptions();
        grains.Silos = options.Silos ?? SilosOf(plan, services);
        (grains.GroupKeys, grains.AllowFounding) = (options.Groups, options.AllowFounding);
        (grains.Zone, grains.HoldsNodes, grains.ReplaceAfter) = (options.Zone, options.HoldsNodes, options.ReplaceAfter);
        options.Quotas.ToList().ForEach(quota => grains.Quotas[quota.Key] = quota.Value);
        (grains.VerifyInterval, grains.UpgradeAfter, grains.Backup) = (options.VerifyInterval, options.UpgradeAfter, options.Backup);
        (grains.Engine, grains.EngineMemory) = (options.Engine, options.EngineMemory);
        grains.Placement = options.HasHomes ? NodePlacement.Home : grains.Placement;
        grains.StorageProvider = plan.Data is null ? options.GrainStorage ?? grains.StorageProvider : RaftGrainsOptions.FileProvider;
    }

    private static int SilosOf(SiloPlan plan, IServiceProvider services) =>
        plan.Settings is null ? 1
        : plan.HasFounders ? Math.Max(1, services.GetRequiredService<IOptions<RaftClusteringOptions>>().Value.Members.Count)
        : plan.Settings.IsClustered ? services.GetServices<GroupSpecification>().Select(static group => group.Nodes).DefaultIfEmpty(1).Max()
        : 1;
}
