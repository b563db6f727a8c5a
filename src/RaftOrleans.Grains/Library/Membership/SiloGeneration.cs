using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Lets a silo join with any wall clock. Its generation then tells its processes apart, but does not order them.</summary>
internal static class SiloGeneration
{
    /// <summary>Orleans counts the seconds since 2022, so only a wrong clock gives less.</summary>
    private const int MinOfRightClock = 100_000_000;

    public static void AddTo(IServiceCollection services)
    {
        // Orleans would count a silo as dead whose clock is an hour behind, or that has waited an hour for the founders.
        services.SetDefaults<ClusterMembershipOptions>(static membership => membership.SiloGenerationRetirementAge = null);
        services.AddSingleton<JoiningSilos>();
        if (services.LastOrDefault(static one => one.ServiceType == typeof(ILocalSiloDetails) && !one.IsKeyedService) is { } details)
        {
            services.AddSingleton(all => MakeUnique((ILocalSiloDetails)(details.ImplementationInstance
                ?? details.ImplementationFactory?.Invoke(all)
                ?? ActivatorUtilities.CreateInstance(all, details.ImplementationType!))));
        }
    }

    /// <summary>A clock at 1970 gives each start the same generation, which the cluster knows as dead after the first.</summary>
    public static ILocalSiloDetails MakeUnique(ILocalSiloDetails silo) => silo.SiloAddress.Generation >= MinOfRightClock
        ? silo
        : new Renumbered(silo, SiloAddress.New(silo.SiloAddress.Endpoint, RandomNumberGenerator.GetInt32(1, MinOfRightClock)));

    private sealed class Renumbered(ILocalSiloDetails silo, SiloAddress address) : ILocalSiloDetails
    {
        public string Name => silo.Name;

        public string ClusterId => silo.ClusterId;

        public string DnsHostName => silo.DnsHostName;

        public SiloAddress SiloAddress => address;

        public SiloAddress GatewayAddress => silo.GatewayAddress;
    }
}
