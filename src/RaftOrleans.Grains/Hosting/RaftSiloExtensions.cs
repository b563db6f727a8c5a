using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Providers;
using RaftOrleans.Grains;

namespace RaftOrleans;

/// <summary>Makes an application a silo with Raft groups.</summary>
public static class RaftSiloExtensions
{
    internal const string ClusterName = "raft";

    /// <summary>Makes the application a silo, as the section <c>Raft</c> of its configuration says.</summary>
    /// <remarks>
    /// The application gets <see cref="IRaftGroups"/> and the groups that it registers. Options that Orleans reads from the section
    /// <c>Orleans</c> count, too, as do the keys of <c>raft-silo</c>, and <c>builder.UseOrleans(...)</c> may add to the silo.
    /// </remarks>
    /// <param name="configure">Changes what the configuration says.</param>
    /// <exception cref="OrleansConfigurationException">Settings are not allowed; the message names all of them.</exception>
    public static IHostApplicationBuilder AddRaftSilo(this IHostApplicationBuilder builder, Action<RaftSiloOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.Services.Any(static service => service.ServiceType == typeof(TestClusterPart)))
        {
            return builder.AddGroupKeysOnly();
        }

        (RaftSiloOptions options, RaftSiloSettings settings, WriteAheadLog? log) = Read(builder.Configuration, configure);
        string section = builder.Configuration.GetSection($"{RaftSiloSettings.OrleansClustering}:{nameof(options.Members)}").Exists()
            ? RaftSiloSettings.OrleansClustering
            : RaftSiloSettings.Section;
        builder.Services.Configure<RaftClusteringOptions>(founders => founders.Section = section);
        bool namesClustering = builder.Configuration.GetSection(RaftSiloSettings.OrleansClustering).Exists();
        bool hasSilo = builder.Services.Any(static service => service.ServiceType == typeof(ILocalSiloDetails));
        builder.Configuration.AddInMemoryCollection(ClusteringKeys(options));
        builder.Services.AddSingleton(settings);
        builder.Services.AddSingleton(new FaultGate(options.AllowFaults ?? builder.Environment.IsDevelopment()));
        builder.UseOrleans(silo =>
        {
            // Orleans reads its section once, at the first call of UseOrleans.
            if (hasSilo && !namesClustering && settings.IsClustered)
            {
                IProviderBuilder<ISiloBuilder> clustering = options.Cluster is null ? new RaftClustering() : new DirectoryClustering();
                clustering.Configure(silo, name: null, builder.Configuration.GetSection(RaftSiloSettings.OrleansClustering));
            }

            Configure(silo, options, settings, log);
        });
        builder.Logging.AddRaftFilters();
        return builder;
    }

    /// <summary>Does the same for a silo whose section <c>Orleans</c> names Raft clustering. Its code need not speak of Raft then.</summary>
    /// <exception cref="OrleansConfigurationException">As above.</exception>
    internal static void EnsureRaftSilo(this ISiloBuilder silo)
    {
        if (silo.IsSetUp())
        {
            return;
        }

        RequireNoMembers(silo.Configuration);
        (RaftSiloOptions options, RaftSiloSettings settings, WriteAheadLog? log) = Read(silo.Configuration, configure: null);
        silo.Services.AddSingleton(settings);
        silo.PassToFounders(options);
        Configure(silo, options, settings, log);
        silo.ConfigureLogging(static logging => logging.AddRaftFilters());
    }

    /// <summary>Whether the section <c>Raft</c> has been applied. An application that has configured the grains' options sets up its silo itself.</summary>
    internal static bool IsSetUp(this ISiloBuilder silo) => silo.Services.Any(static service =>
        service.ServiceType == typeof(RaftSiloSettings) || service.ServiceType == typeof(IConfigureOptions<RaftGrainsOptions>));

    /// <summary>Rejects keys that come too late for a provider: Orleans has set up clustering before.</summary>
    internal static void RequireNoMembers(IConfiguration configuration)
    {
        const string members = $"{RaftSiloSettings.Section}:{nameof(RaftSiloOptions.Members)}";
        const string cluster = $"{RaftSiloSettings.Section}:{nameof(RaftSiloOptions.Cluster)}";
        if (configuration[cluster] is not null || configuration.GetSection(members).Exists())
        {
            throw new OrleansConfigurationException(
                $"{members} and {cluster} need a call of {nameof(AddRaftSilo)}; without it, name the other silos in the section {RaftSiloSettings.OrleansClustering}");
        }
    }

    /// <summary>Lets <c>Raft:Self</c>, <c>Raft:Seat</c> and <c>Raft:Secret</c> count for founding silos that are named elsewhere.</summary>
    internal static void PassToFounders(this ISiloBuilder silo, RaftSiloOptions options) => silo.Services.PostConfigure<RaftClusteringOptions>(
        founders => (founders.Self, founders.Seat, founders.Secret) =
            (options.Self ?? founders.Self, options.Seat ?? founders.Seat, options.Secret ?? founders.Secret));

    internal static void AddNodesAndDisks(this ISiloBuilder silo, RaftSiloOptions options, bool isClustered, WriteAheadLog? log)
    {
        silo.AddRaftNodes();
        silo.Services.Configure<PortProtection>(ports => (ports.IsOn, ports.Secret) = (options.ProtectPorts, options.Secret));
        silo.Services.AddOptions<RaftGrainsOptions>().Configure<IEnumerable<GroupSpecification>>((grains, groups) =>
        {
            grains.Silos = options.Silos ?? SilosFor(options, isClustered, groups);
            grains.GroupKeys = options.Groups;
            (grains.Zone, grains.HoldsNodes, grains.ReplaceAfter) = (options.Zone, options.HoldsNodes, options.ReplaceAfter);
            grains.Keeper = options.IsLaboratory ? grains.Keeper : new KeeperOptions();
            options.Quotas.ToList().ForEach(quota => grains.Quotas[quota.Key] = quota.Value);
            (grains.VerifyInterval, grains.UpgradeAfter, grains.Backup) = (options.VerifyInterval, options.UpgradeAfter, options.Backup);
            grains.Placement = options.HasHomes ? NodePlacement.Home : grains.Placement;
            grains.StorageProvider = options.GrainStorage ?? grains.StorageProvider;
        });
        if (log is not null)
        {
            silo.AddRaftFiles(log);
        }
    }

    /// <summary>Gives silos and clients the default name under which the console looks for a cluster behind a gateway.</summary>
    internal static void NameCluster(this IServiceCollection services, IConfiguration configuration) =>
        services.Configure<ClusterOptions>(cluster => cluster.ClusterId = configuration[$"Orleans:{nameof(cluster.ClusterId)}"]
            ?? (cluster.ClusterId is ClusterOptions.DefaultClusterId ? ClusterName : cluster.ClusterId));

    internal static (RaftSiloOptions Options, RaftSiloSettings Settings, WriteAheadLog? Log) Read(
        IConfiguration configuration, Action<RaftSiloOptions>? configure, OwnClustering? own = null)
    {
        List<string> errors = [];
        RaftSiloOptions options = new RaftSiloKeys(configuration, errors).Read();
        configure?.Invoke(options);
        RaftSiloSettings settings = RaftSiloSettings.Make(options, configuration, errors, own);
        IConfiguration clustering = own?.Section ?? configuration.GetSection(RaftSiloSettings.OrleansClustering);
        WriteAheadLog? log = errors.Count == 0 && options.Data is not null ? Open(options, clustering, errors) : null;
        RequireNone(errors);
        return (options, settings, log);
    }

    private static void RequireNone(List<string> errors)
    {
        if (errors.Count > 0)
        {
            throw new OrleansConfigurationException($"the silo cannot start: {string.Join("; ", errors)}");
        }
    }

    /// <summary>A test cluster sets up its silos itself, so only the options of groups count there.</summary>
    private static IHostApplicationBuilder AddGroupKeysOnly(this IHostApplicationBuilder builder)
    {
        List<string> errors = [];
        GroupKeys keys = new RaftSiloKeys(builder.Configuration, errors).Read().Groups;
        RequireNone([.. errors, .. keys.Validate()]);
        builder.Services.Configure<RaftGrainsOptions>(grains => grains.GroupKeys = keys);
        return builder;
    }

    private static WriteAheadLog? Open(RaftSiloOptions options, IConfiguration clustering, List<string> errors)
    {
        try
        {
            return options.OpenData(() => DataDirectory.Open(options, clustering));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or StorageDamagedException)
        {
            errors.Add($"{RaftSiloSettings.Section}:{nameof(RaftSiloOptions.Data)} is '{options.Data}', which cannot be used: {failure.Message}");
            return null;
        }
    }

    /// <summary>The settings by which Orleans finds the provider of its list of silos.</summary>
    private static Dictionary<string, string?> ClusteringKeys(RaftSiloOptions options)
    {
        const string section = RaftSiloSettings.OrleansClustering;
        Dictionary<string, string?> keys = new(StringComparer.OrdinalIgnoreCase);
        if (options.Cluster is { } directory)
        {
            keys[$"{section}:ProviderType"] = DirectoryClustering.Type;
            keys[$"{section}:{DirectoryClustering.PathKey}"] = directory;
        }
        else if (options.Members.Count > 0)
        {
            keys[$"{section}:ProviderType"] = RaftClustering.Type;
            keys[$"{section}:{nameof(options.Self)}"] = options.Self;
            keys[$"{section}:{nameof(options.Seat)}"] = options.Seat;
            keys[$"{section}:{nameof(options.Secret)}"] = options.Secret;
            keys[$"{section}:{nameof(options.Members)}"] = string.Join(',', options.Members);
        }

        return keys;
    }

    private static void Configure(ISiloBuilder silo, RaftSiloOptions options, RaftSiloSettings settings, WriteAheadLog? log)
    {
        if (!settings.IsClustered)
        {
            LoneClustering.AddTo(silo);
        }

        silo.Configure<SiloOptions>(named => named.SiloName = settings.Name);
        silo.Services.NameCluster(silo.Configuration);
        silo.Configure<EndpointOptions>(endpoints =>
        {
            // The setter rejects null.
            if (settings.Address is not null)
            {
                endpoints.AdvertisedIPAddress = settings.Address;
            }

            endpoints.SiloPort = settings.Port;
            endpoints.GatewayPort = settings.GatewayPort;
        });
        if (settings.Address is null)
        {
            FindAddressLater(silo, options, settings);
        }

        silo.DeclareLostAfter(options);
        silo.Services.AddTransient<IConfigurationValidator, SiloPorts>();
        silo.UseQuickMembership();
        silo.TuneConnections();
        if (settings.IsClustered || !options.IsLaboratory)
        {
            silo.UseRaftNodeDirectory();
        }

        silo.AddNodesAndDisks(options, settings.IsClustered, log);
    }

    private static void FindAddressLater(ISiloBuilder silo, RaftSiloOptions options, RaftSiloSettings settings)
    {
        SiloAddressFinder.AddTo(silo.Services, options);
        if (options.Name is null)
        {
            silo.Services.AddOptions<SiloOptions>().Configure<IOptions<EndpointOptions>>((named, endpoints) =>
                named.SiloName = IPAddress.IsLoopback(endpoints.Value.AdvertisedIPAddress) ? RaftSiloSettings.NameWithPort(settings.Port) : settings.Name);
        }
    }

    private static int SilosFor(RaftSiloOptions options, bool isClustered, IEnumerable<GroupSpecification> groups) =>
        options.Members.Count > 0 ? options.Members.Count
        : isClustered ? groups.Select(static group => group.Nodes).DefaultIfEmpty(1).Max()
        : 1;
}
