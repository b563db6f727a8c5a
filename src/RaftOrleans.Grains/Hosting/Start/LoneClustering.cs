using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Lets a silo without any clustering run alone, on loopback. Clustering that the application adds, also later, counts instead.</summary>
internal sealed class LoneClustering(IServiceCollection services, ServiceDescriptor table)
{
    /// <summary>Valid once the host is built.</summary>
    public bool IsAlone => services.LastOrDefault(IsTable) == table;

    public static void AddTo(ISiloBuilder silo)
    {
        IServiceCollection services = silo.Services;
        if (services.Any(IsTable))
        {
            return;
        }

        // Orleans adds the providers of the configuration before it runs the application's code, so only the final services can tell.
        silo.UseDevelopmentClustering(static (OptionsBuilder<DevelopmentClusterMembershipOptions> _) => { });
        LoneClustering lone = new(services, services.Last(IsTable));
        services.AddSingleton(lone).AddTransient<IConfigurationValidator, Check>();
        services.AddOptions<DevelopmentClusterMembershipOptions>().Configure<IOptions<EndpointOptions>>((development, endpoints) =>
            development.PrimarySiloEndpoint ??= lone.IsAlone ? new IPEndPoint(endpoints.Value.AdvertisedIPAddress, endpoints.Value.SiloPort) : null);
        services.Complete<EndpointOptions>((endpoints, _) =>
        {
            if (lone.IsAlone)
            {
                endpoints.AdvertisedIPAddress ??= IPAddress.Loopback;
            }
        });
    }

    private static bool IsTable(ServiceDescriptor service) => service.ServiceType == typeof(IMembershipTable) && !service.IsKeyedService;

    /// <summary>Gives a lone silo with providers the checks that <c>AddRaftSilo</c> makes.</summary>
    private sealed class Check(LoneClustering lone, SiloStart start, IOptions<EndpointOptions> endpoints) : IConfigurationValidator
    {
        public void ValidateConfiguration()
        {
            if (!lone.IsAlone || start.Plan.HasDefaults)
            {
                return;
            }

            if (!IPAddress.IsLoopback(endpoints.Value.AdvertisedIPAddress))
            {
                string key = start.Plan.Options.Address is null ? nameof(EndpointOptions.AdvertisedIPAddress) : "Raft:Address";
                throw LateRefusal.AtStart(
                    $"{key} is '{endpoints.Value.AdvertisedIPAddress}', and the silo has no clustering; it must be a loopback address, or Raft:Members must name the other silos");
            }

            new SiloPorts(endpoints).ValidateConfiguration();
        }
    }
}
