using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Prepares a silo for a storage, reminder or directory provider that the section <c>Orleans</c> names.</summary>
/// <remarks>The silo belongs to the application: an option of Orleans changes only if the section <c>Raft</c> has a key for it.</remarks>
internal static class ProviderSilo
{
    /// <exception cref="OrleansConfigurationException">Settings are not allowed; the message names all of them.</exception>
    public static void PrepareForProvider(this ISiloBuilder silo)
    {
        if (silo.IsSetUp())
        {
            return;
        }

        // Orleans reads its own section. Only the kind of clustering matters here.
        IConfiguration own = new ConfigurationBuilder().AddInMemoryCollection(silo.Configuration.GetSection(RaftSiloSettings.Section).AsEnumerable()).Build();
        RaftSiloExtensions.RequireNoMembers(own);
        OwnClustering clustering = new(silo.Configuration.GetSection(RaftSiloSettings.OrleansClustering));
        (RaftSiloOptions options, RaftSiloSettings settings, WriteAheadLog? log) = RaftSiloExtensions.Read(own, configure: null, clustering);
        silo.Services.AddSingleton(settings);
        Func<bool> isAlone = LoneClustering.AddTo(silo);
        silo.Services.AddTransient<IConfigurationValidator>(
            services => new LoneSiloCheck(isAlone(), options, services.GetRequiredService<IOptions<EndpointOptions>>()));
        silo.Configure<SiloOptions>(named => named.SiloName = options.Name ?? named.SiloName ?? DefaultName(isAlone(), log)!);
        silo.Configure<EndpointOptions>(endpoints =>
        {
            if (options.Address is not null)
            {
                endpoints.AdvertisedIPAddress = settings.Address!;
            }

            endpoints.SiloPort = options.Port ?? endpoints.SiloPort;
            endpoints.GatewayPort = options.GatewayPort ?? endpoints.GatewayPort;
        });
        if (own[$"{RaftSiloSettings.Section}:{nameof(options.LostAfter)}"] is { Length: > 0 })
        {
            silo.DeclareLostAfter(options);
        }

        silo.PassToFounders(options);
        DirectoryClustering.KeepEarlierName(silo);
        silo.AddNodesAndDisks(options, clustering.IsConfigured, log);
    }

    /// <summary>Nodes with files are at home on the silo of a name, and Orleans would choose another name at each start.</summary>
    private static string? DefaultName(bool isAlone, WriteAheadLog? log) =>
        log is null ? null : isAlone ? Environment.MachineName : $"{Environment.MachineName}-{log.Id.ToString("N")[^8..]}";

    /// <summary>Gives a silo without clustering the checks that <c>AddRaftSilo</c> makes.</summary>
    private sealed class LoneSiloCheck(bool isAlone, RaftSiloOptions options, IOptions<EndpointOptions> endpoints) : IConfigurationValidator
    {
        public void ValidateConfiguration()
        {
            if (!isAlone)
            {
                return;
            }

            if (!IPAddress.IsLoopback(endpoints.Value.AdvertisedIPAddress))
            {
                string key = options.Address is null ? nameof(EndpointOptions.AdvertisedIPAddress) : $"{RaftSiloSettings.Section}:{nameof(options.Address)}";
                throw new OrleansConfigurationException(
                    $"the silo cannot start: {key} is '{endpoints.Value.AdvertisedIPAddress}', and the silo has no clustering; it must be a loopback"
                    + $" address, or the section {RaftSiloSettings.OrleansClustering} must name the other silos");
            }

            new SiloPorts(endpoints).ValidateConfiguration();
        }
    }
}

/// <summary>Says that the application chooses the clustering, possibly in code that has not run yet.</summary>
/// <param name="Section">The section <c>Orleans:Clustering</c>.</param>
internal sealed record OwnClustering(IConfigurationSection Section)
{
    /// <summary>Whether the section names the clustering.</summary>
    public bool IsConfigured => Section.Exists();
}
