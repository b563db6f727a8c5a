using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;
using Orleans.Providers;
using RaftOrleans.Grains;

[assembly: RegisterProvider(RaftClustering.Type, "Clustering", "Silo", typeof(RaftClustering))]
[assembly: RegisterProvider(RaftClustering.Type, "Clustering", "Client", typeof(RaftClustering))]

namespace RaftOrleans.Grains;

/// <summary>Lets silos and clients use the founding silos where the section <c>Orleans:Clustering</c> says so.</summary>
internal sealed class RaftClustering : IProviderBuilder<ISiloBuilder>, IProviderBuilder<IClientBuilder>
{
    public const string Type = "Raft";

    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        builder.UseRaftClustering(options => Read(configurationSection, options));
        builder.Services.NameCluster(builder.Configuration);

        // Without the section, the application may still set up nodes and files in its code.
        if (builder.Configuration.GetSection(RaftSiloSettings.Section).Exists())
        {
            builder.EnsureRaftSilo();
        }
    }

    public void Configure(IClientBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        builder.UseRaftClustering(options => Read(configurationSection, options));
        builder.Services.NameCluster(builder.Configuration);
    }

    public static void Read(IConfigurationSection section, RaftClusteringOptions options)
    {
        options.Members = ListOf(section.GetSection(nameof(options.Members)));
        options.Self = section[nameof(options.Self)];
        options.Seat = section[nameof(options.Seat)];
        options.Secret = section[nameof(options.Secret)];
    }

    /// <summary>Reads a list, or a text with commas, which is easier to set in an environment variable.</summary>
    public static List<string> ListOf(IConfigurationSection members) => members.Value is { Length: > 0 } text
        ? [.. text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)]
        : [.. members.GetChildren().Select(static member => member.Value ?? "")];
}

/// <summary>Stops a silo that cannot host nodes. The others would place nodes and parts of their grain directory on it all the same.</summary>
internal sealed class NodesRequired(IServiceProviderIsService services) : IConfigurationValidator
{
    public void ValidateConfiguration()
    {
        if (!services.IsService(typeof(SiloNodes)))
        {
            throw new OrleansConfigurationException(
                $"the silo cannot start: {RaftSiloSettings.Section}:{nameof(RaftSiloOptions.Data)} is not set, and each silo with Raft clustering needs"
                + " a directory for the disks of its nodes; with UseRaftClustering, call AddRaftGrains and AddRaftFiles");
        }
    }
}

/// <summary>Runs the founding group from before Orleans asks for the list of silos until it has left.</summary>
internal sealed class FoundingLifecycle(FoundingGroup founders) : ILifecycleParticipant<ISiloLifecycle>
{
    public void Participate(ISiloLifecycle lifecycle)
    {
        lifecycle.Subscribe(nameof(FoundingLifecycle), ServiceLifecycleStage.First, founders.StartAsync, _ => founders.StopAsync());
        lifecycle.Subscribe(nameof(FoundingLifecycle), ServiceLifecycleStage.Active + 1, _ =>
        {
            founders.OnStarted();
            return Task.CompletedTask;
        });
    }
}

/// <summary>Lets clients of Orleans find gateways by the list of silos.</summary>
internal sealed class FounderGateways(IMembershipTable silos, IOptions<GatewayOptions> options) : IGatewayListProvider
{
    public TimeSpan MaxStaleness => options.Value.GatewayListRefreshPeriod;

    public bool IsUpdatable => true;

    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    public async Task<IList<Uri>> GetGateways() =>
    [
        .. (await silos.ReadAllAsync(CancellationToken.None)).Members
            .Select(static member => member.Item1)
            .Where(static silo => silo.Status == SiloStatus.Active && silo.ProxyPort > 0)
            .Select(static silo => SiloAddress.New(silo.SiloAddress.Endpoint.Address, silo.ProxyPort, silo.SiloAddress.Generation).ToGatewayUri()),
    ];
}
