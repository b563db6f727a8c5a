using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using RaftOrleans.Grains;

namespace RaftOrleans;

/// <summary>Makes an application a silo with Raft groups.</summary>
public static class RaftSiloExtensions
{
    /// <summary>A silo is lost when it has missed so many answers in a row.</summary>
    private const int MissedProbes = 3;

    /// <summary>Makes the application a silo, as the section <c>Raft</c> of its configuration says.</summary>
    /// <remarks>
    /// The application gets <see cref="IRaftGroups"/> and the groups that it registers. Options that Orleans reads from the section
    /// <c>Orleans</c> count, too, and <c>builder.UseOrleans(...)</c> may add to the silo.
    /// </remarks>
    /// <param name="configure">Changes what the configuration says.</param>
    /// <exception cref="OrleansConfigurationException">Settings are not allowed; the message names all of them.</exception>
    public static IHostApplicationBuilder AddRaftSilo(this IHostApplicationBuilder builder, Action<RaftSiloOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        (RaftSiloOptions options, RaftSiloSettings settings, WriteAheadLog? log) = Read(builder.Configuration, configure);
        builder.Configuration.AddInMemoryCollection(ClusteringKeys(options));
        builder.Services.AddSingleton(settings);
        builder.UseOrleans(silo => Configure(silo, options, settings, log));
        builder.Logging.AddRaftFilters();
        return builder;
    }

    /// <summary>
    /// Does the same for a provider that the section <c>Orleans</c> names, where the application has not called <see cref="AddRaftSilo"/>. Its
    /// code need not speak of Raft then. An application that has configured <see cref="RaftGrainsOptions"/> sets up the silo by itself.
    /// </summary>
    /// <exception cref="OrleansConfigurationException">As above.</exception>
    internal static void EnsureRaftSilo(this ISiloBuilder silo)
    {
        if (silo.Services.Any(static service =>
            service.ServiceType == typeof(RaftSiloSettings) || service.ServiceType == typeof(IConfigureOptions<RaftGrainsOptions>)))
        {
            return;
        }

        (RaftSiloOptions options, RaftSiloSettings settings, WriteAheadLog? log) = Read(silo.Configuration, configure: null);
        if (options.Cluster is not null || silo.Configuration.GetSection($"{RaftSiloSettings.Section}:{nameof(options.Members)}").Exists())
        {
            // Orleans has set up clustering before its other providers.
            throw new OrleansConfigurationException(
                $"{RaftSiloSettings.Section}:{nameof(options.Members)} and {RaftSiloSettings.Section}:{nameof(options.Cluster)} need a call of"
                + $" {nameof(AddRaftSilo)}; without it, name the other silos in the section {RaftSiloSettings.OrleansClustering}");
        }

        silo.Services.AddSingleton(settings);
        silo.Services.PostConfigure<RaftClusteringOptions>(
            founders => (founders.Self, founders.Secret) = (options.Self ?? founders.Self, options.Secret ?? founders.Secret));
        Configure(silo, options, settings, log);
        silo.ConfigureLogging(static logging => logging.AddRaftFilters());
    }

    /// <summary>Gives silos and clients the default name under which the console looks for a cluster behind a gateway.</summary>
    internal static void NameCluster(this IServiceCollection services, IConfiguration configuration) =>
        services.Configure<ClusterOptions>(cluster => cluster.ClusterId = configuration[$"Orleans:{nameof(cluster.ClusterId)}"]
            ?? (cluster.ClusterId is ClusterOptions.DefaultClusterId ? "raft" : cluster.ClusterId));

    private static (RaftSiloOptions Options, RaftSiloSettings Settings, WriteAheadLog? Log) Read(
        IConfiguration configuration, Action<RaftSiloOptions>? configure)
    {
        List<string> errors = [];
        RaftSiloOptions options = RaftSiloSettings.ReadOptions(configuration, errors);
        configure?.Invoke(options);
        RaftSiloSettings settings = RaftSiloSettings.Make(options, configuration, errors);
        WriteAheadLog? log = errors.Count == 0 && options.Data is { } data ? Open(data, errors) : null;
        return errors.Count == 0
            ? (options, settings, log)
            : throw new OrleansConfigurationException($"the silo cannot start: {string.Join("; ", errors)}");
    }

    private static WriteAheadLog? Open(string path, List<string> errors)
    {
        try
        {
            return WriteAheadLog.Open(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or StorageDamagedException)
        {
            errors.Add($"{RaftSiloSettings.Section}:{nameof(RaftSiloOptions.Data)} is '{path}', which cannot be used: {failure.Message}");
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
            keys[$"{section}:{nameof(options.Secret)}"] = options.Secret;
            for (int i = 0; i < options.Members.Count; i++)
            {
                keys[FormattableString.Invariant($"{section}:{nameof(options.Members)}:{i}")] = options.Members[i];
            }
        }

        return keys;
    }

    private static void Configure(ISiloBuilder silo, RaftSiloOptions options, RaftSiloSettings settings, WriteAheadLog? log)
    {
        if (!settings.IsClustered)
        {
            silo.UseLocalhostClustering();
        }

        silo.Configure<SiloOptions>(named => named.SiloName = settings.Name);
        silo.Services.NameCluster(silo.Configuration);
        silo.Configure<EndpointOptions>(endpoints =>
        {
            endpoints.AdvertisedIPAddress = settings.Address ?? endpoints.AdvertisedIPAddress;
            endpoints.SiloPort = settings.Port;
            endpoints.GatewayPort = settings.GatewayPort;
        });
        silo.Configure<ClusterMembershipOptions>(membership =>
        {
            membership.NumMissedProbesLimit = MissedProbes;
            membership.ProbeTimeout = options.LostAfter / MissedProbes;
            membership.MaxProbeTimeout = membership.ProbeTimeout;
        });
        silo.Services.AddTransient<IConfigurationValidator, SiloPorts>();
        silo.UseQuickMembership();
        silo.AddRaftNodes();
        silo.UseRaftNodeDirectory();
        silo.Services.AddOptions<RaftGrainsOptions>().Configure<IEnumerable<GroupSpecification>>(
            (grains, groups) => grains.Silos = options.Silos ?? SilosFor(options, settings, groups));
        if (log is not null)
        {
            silo.AddRaftFiles(log);
        }
    }

    private static int SilosFor(RaftSiloOptions options, RaftSiloSettings settings, IEnumerable<GroupSpecification> groups) =>
        options.Members.Count > 0 ? options.Members.Count
        : settings.IsClustered ? groups.Select(static group => group.Nodes).DefaultIfEmpty(1).Max()
        : 1;
}
