using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Lets a silo without any clustering run alone, on loopback. Clustering that the application adds, also later, counts instead.</summary>
internal static class LoneClustering
{
    /// <returns>Tells whether the silo is alone. The answer is valid once the host is built.</returns>
    public static Func<bool> AddTo(ISiloBuilder silo)
    {
        IServiceCollection services = silo.Services;
        if (services.Any(IsTable))
        {
            return static () => false;
        }

        // Orleans adds the providers of the configuration before it runs the application's code, so only the final services can tell.
        silo.UseDevelopmentClustering(static (OptionsBuilder<DevelopmentClusterMembershipOptions> _) => { });
        ServiceDescriptor table = services.Last(IsTable);
        services.AddOptions<DevelopmentClusterMembershipOptions>().Configure<IOptions<EndpointOptions>>((development, endpoints) =>
            development.PrimarySiloEndpoint ??= IsAlone() ? new IPEndPoint(endpoints.Value.AdvertisedIPAddress, endpoints.Value.SiloPort) : null);
        services.Configure<EndpointOptions>(endpoints =>
        {
            if (IsAlone())
            {
                endpoints.AdvertisedIPAddress ??= IPAddress.Loopback;
            }
        });
        return IsAlone;

        bool IsAlone() => services.LastOrDefault(IsTable) == table;
    }

    private static bool IsTable(ServiceDescriptor service) => service.ServiceType == typeof(IMembershipTable) && !service.IsKeyedService;
}
