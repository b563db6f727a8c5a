using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;
using Orleans.Providers;
using Orleans.Serialization;

[assembly: RegisterProvider(RaftClustering.Type, "Clustering", "Silo", typeof(RaftClustering))]
[assembly: RegisterProvider(RaftClustering.Type, "Clustering", "Client", typeof(RaftClustering))]

namespace RaftOrleans.Grains;

/// <summary>Lets silos and clients use the founding silos where the section <c>Orleans:Clustering</c> says so.</summary>
internal sealed class RaftClustering : IProviderBuilder<ISiloBuilder>, IProviderBuilder<IClientBuilder>
{
    public const string Type = "Raft";

    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
        SiloStart.Wish(builder, static wishes => wishes with { ConfiguredFounders = true })
            .Warnings.AddRange(ProviderBuilders.FindUnknown(configurationSection, typeof(RaftClusteringOptions), SecretSetting.FileKey));

    public void Configure(IClientBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        builder.UseRaftClustering(options => Read(configurationSection, options));
        PlannedOptions.NameCluster(builder.Services);
    }

    public static void AddTo(ISiloBuilder silo)
    {
        silo.Services.AddTransient<IConfigurationValidator, NodesRequired>();
        EndedSilos.AddTo(silo.Services);
        AddFounders(silo.Services, isSilo: true);
        silo.Services.AddSingleton<ISiloPart, FoundingLifecycle>();
        silo.Services.AddHealthChecks().Add(new HealthCheckRegistration(
            "raft founders", static provider => new GroupHealthCheck(provider.GetRequiredService<FoundingGroup>().Group, provider.GetClock()), null, null));
        silo.Services.AddOptions<EndpointOptions>().PostConfigure<IOptions<RaftClusteringOptions>>(static (endpoints, founders) =>
        {
            if (FoundingMembers.ListenOf(founders.Value) is { } listen)
            {
                endpoints.SiloListeningEndpoint ??= new IPEndPoint(listen.Address, endpoints.SiloPort);
                endpoints.GatewayListeningEndpoint ??= endpoints.GatewayPort == 0 ? null : new IPEndPoint(listen.Address, endpoints.GatewayPort);
            }
        });
    }

    public static void AddTo(IClientBuilder client)
    {
        // In development, Orleans checks that it can serialize the calls of all grains that it has loaded, and it loads those of this assembly.
        client.Services.AddSerializer(LabTypeCodec.AddTo);
        AddFounders(client.Services, isSilo: false);
        client.Services.AddSingleton<IGatewayListProvider, FounderGateways>();
        PortProtection.AddTo(client);
    }

    public static void Read(IConfigurationSection section, RaftClusteringOptions options, List<string>? errors = null)
    {
        options.Members = ListOf(section.GetSection(nameof(options.Members)));
        options.Self = section[nameof(options.Self)];
        options.Seat = section[nameof(options.Seat)];
        options.Listen = section[nameof(options.Listen)];
        options.Secret = SecretSetting.Read(section, errors);
    }

    /// <summary>Reads a list, or a text with commas, which is easier to set in an environment variable.</summary>
    public static List<string> ListOf(IConfigurationSection members) => members.Value is { Length: > 0 } text
        ? [.. text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)]
        : [.. members.GetChildren().Select(static member => member.Value ?? "")];

    private static void AddFounders(IServiceCollection services, bool isSilo)
    {
        AskedProvider asked = AskedProvider.Clustering("Members").AddTo(services);
        services.AddSingleton(provider => new FoundingGroup(
            MembersOf(provider, isSilo), provider.GetService<WriteAheadLog>(), provider.GetRequiredService<ILogger<FoundingGroup>>()));
        services.AddSingleton<IMembershipTable>(provider => asked.Created(new DocumentMembershipTable(
            new LeavingDocuments(
                provider.GetRequiredService<FoundingGroup>().SiloDocuments,
                provider.GetClock(),
                provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None)
            {
                Stop = provider.GetService<StopStages>(),
            },
            provider.GetRequiredService<IOptions<ClusterOptions>>())
        {
            Joining = provider.GetService<JoiningSilos>(),
        }));
    }

    private static FoundingMembers MembersOf(IServiceProvider services, bool isSilo)
    {
        RaftClusteringOptions options = services.GetRequiredService<IOptions<RaftClusteringOptions>>().Value;
        FoundingMembers members = FoundingMembers.Of(
            options, isSilo, services.GetClock(), services.GetService<MachineNetwork>(), services.GetService<WriteAheadLog>());
        if (!isSilo)
        {
            return members;
        }

        EndpointOptions endpoints = services.GetRequiredService<IOptions<EndpointOptions>>().Value;
        return members with
        {
            SiloAddress = endpoints.AdvertisedIPAddress,
            SiloPort = endpoints.SiloPort,
            Load = services.GetService<SiloLoad>(),
            SiloName = services.GetRequiredService<IOptions<SiloOptions>>().Value.SiloName,
            ForbidsFounding = !services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value.AllowFounding,
        };
    }
}

/// <summary>Stops a silo that cannot host nodes. The others would place nodes and parts of their grain directory on it all the same.</summary>
internal sealed class NodesRequired(IServiceProviderIsService services) : IConfigurationValidator
{
    public void ValidateConfiguration()
    {
        if (!services.IsService(typeof(SiloNodes)))
        {
            throw LateRefusal.AtStart(
                $"{SettingNames.Section}:{nameof(RaftSiloOptions.Data)} is not set, and each silo with Raft clustering needs"
                + " a directory for the disks of its nodes; with UseRaftClustering, call AddRaftGrains and AddRaftFiles");
        }
    }
}

/// <summary>Runs the founding group from before Orleans asks for the list of silos until it has left.</summary>
internal sealed class FoundingLifecycle(FoundingGroup founders) : ISiloPart
{
    public void Join(SiloLifecycle lifecycle)
    {
        lifecycle.On(SiloSteps.Founders, founders.StartAsync);
        lifecycle.On(SiloSteps.Serving, founders.OnStarted);
        lifecycle.On(SiloSteps.EndFounders, _ => founders.StopAsync());
    }
}
