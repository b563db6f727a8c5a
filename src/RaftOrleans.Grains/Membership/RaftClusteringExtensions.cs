using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;
using Orleans.Serialization;
using RaftOrleans.Grains;

namespace RaftOrleans;

/// <summary>Clustering without anything shared: a few founding silos keep the list of all.</summary>
public static class RaftClusteringExtensions
{
    /// <summary>
    /// Lets the silo find the others by the founding silos. It needs <c>AddRaftGrains</c> and <c>AddRaftFiles</c>. Its start waits until a majority
    /// of the founding silos runs; the very first start waits for all.
    /// </summary>
    public static ISiloBuilder UseRaftClustering(this ISiloBuilder silo, Action<RaftClusteringOptions> configure)
    {
        silo.UseQuickMembership();
        silo.Services.AddTransient<IConfigurationValidator, NodesRequired>();
        EndedSilos.AddTo(silo.Services);
        AddFounders(silo.Services, configure, isSilo: true);
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, FoundingLifecycle>();
        silo.Services.AddHealthChecks().Add(new HealthCheckRegistration(
            "raft founders", static provider => new GroupHealthCheck(provider.GetRequiredService<FoundingGroup>().Group), null, null));
        return silo;
    }

    /// <summary>Lets a client find the silos by the founding silos.</summary>
    public static IClientBuilder UseRaftClustering(this IClientBuilder client, Action<RaftClusteringOptions> configure)
    {
        AddFounders(client.Services, configure, isSilo: false);
        client.Services.AddSingleton<IGatewayListProvider, FounderGateways>();
        PortProtection.AddTo(client);
        return client;
    }

    private static void AddFounders(IServiceCollection services, Action<RaftClusteringOptions> configure, bool isSilo)
    {
        services.Configure(configure);

        // In development, Orleans checks that it can serialize the calls of all grains that it has loaded, and it loads those of this assembly.
        services.AddSerializer(RaftGrainsExtensions.AddLabTypes);
        services.AddSingleton(provider => new FoundingGroup(
            MembersOf(provider, isSilo), provider.GetService<WriteAheadLog>(), provider.GetRequiredService<ILogger<FoundingGroup>>()));
        services.AddSingleton<IMembershipTable>(static provider => new DocumentMembershipTable(
            new LeavingDocuments(
                provider.GetRequiredService<FoundingGroup>().SiloDocuments,
                provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None),
            provider.GetRequiredService<IOptions<ClusterOptions>>()));
    }

    private static FoundingMembers MembersOf(IServiceProvider services, bool isSilo)
    {
        RaftClusteringOptions options = services.GetRequiredService<IOptions<RaftClusteringOptions>>().Value;
        FoundingMembers members = FoundingMembers.Of(options, isSilo, services.GetService<MachineNetwork>(), services.GetService<WriteAheadLog>());
        if (!isSilo)
        {
            return members;
        }

        EndpointOptions endpoints = services.GetRequiredService<IOptions<EndpointOptions>>().Value;
        return members with
        {
            SiloAddress = endpoints.AdvertisedIPAddress,
            SiloPort = endpoints.SiloPort,
            SiloName = services.GetRequiredService<IOptions<SiloOptions>>().Value.SiloName,
        };
    }
}
