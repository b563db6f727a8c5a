using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;

namespace RaftOrleans.Testing;

/// <summary>Runs the startup code of any application in a <see cref="FoundedCluster"/>, whatever it has chosen for production.</summary>
internal sealed class ApplicationSilos : FoundedCluster
{
    private const int MaxFounders = 9;

    private readonly JoinTurns _turns = new();
    private readonly int _silos;
    private readonly TestSetup _setup;
    private readonly Action<ISiloBuilder>? _configureSilo;

    public ApplicationSilos(int silos, PortClaims ports, TestSetup setup, Action<ISiloBuilder>? configureSilo)
        : base(Math.Min(silos, MaxFounders), ports.Take) =>
        (_silos, _setup, _configureSilo, Log) = (silos, setup, configureSilo, new SiloLog(setup.Options.Output));

    public WriteFaults Writes { get; } = new();

    public override string Describe() => (Membership.LackOfMajority is { } lack ? $"{lack}\n" : "") + base.Describe();

    /// <param name="gateways">The only silos that the client knows; none for one that follows the living silos.</param>
    public IHost BuildClient(int[] gateways)
    {
        ClusterOptions ids = Any.Services.GetRequiredService<IOptions<ClusterOptions>>().Value;
        PortProtection protection = Any.Services.GetRequiredService<IOptions<PortProtection>>().Value;
        string? secret = protection.Secret ?? Any.Services.GetRequiredService<IOptions<RaftClusteringOptions>>().Value.Secret;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton<IHostLifetime, TestLifetime>();
        builder.UseOrleansClient(client =>
        {
            client.Configure<ClientConnectionOptions>(own => own.ConfigureConnection(new CutMiddleware(Network, NetworkEnd.Outside).AddTo));
            client.AddRaftGrains().Configure<PortProtection>(own => (own.IsWanted, own.Secret) = (protection.IsWanted, secret));
            _setup.Configure(client);
            client.AddOutgoingGrainCallFilter(new MajorityHint(Membership));
            WorkCall.AddToClient(client.Services);
            if (gateways.Length > 0)
            {
                client.UseStaticClustering([.. gateways.Select(silo => new IPEndPoint(IPAddress.Loopback, GatewayOf(silo)))]);
            }
            else
            {
                client.Services.AddSingleton<IGatewayListProvider>(new LivingGateways(this));
                client.Configure<GatewayOptions>(static own => own.GatewayListRefreshPeriod = LivingGateways.RefreshPeriod);
            }

            client.Configure<ClusterOptions>(own => (own.ClusterId, own.ServiceId) = (ids.ClusterId, ids.ServiceId));
        });
        return builder.Build();
    }

    protected override void Configure(HostApplicationBuilder builder, int silo)
    {
        IServiceCollection services = builder.Services;
        SiloStart.Of(services, builder.Configuration).Wish(wishes => wishes with { Override = options => Override(options, silo) });
        _setup.Options.ConfigureHost?.Invoke(builder);
        builder.UseOrleans(orleans =>
        {
            _configureSilo?.Invoke(orleans);
            _setup.Options.ConfigureSilo?.Invoke(orleans, silo);
            orleans.AddGrainExtension<IGrainLocation, GrainLocation>().AddOutgoingGrainCallFilter(new MajorityHint(Membership));
        });
        builder.AddRaftSilo();
        OrleansClocks.KeepInRealTime(services);
        _setup.AddTo(services);
        _turns.AddTo(services);
        WorkCall.AddToSilo(services);
        Writes.AddTo(services, () => ProcessOf(silo) is { IsRunning: true });

        services.Where(IsOtherClustering).ToList().ForEach(other => services.Remove(other));
        services.PostConfigure<SiloOptions>(options => options.SiloName = NameOf(silo));
        services.PostConfigure<RaftClusteringOptions>(options =>
            (options.Members, options.Self, options.Seat, options.Listen) = (Members.Split(','), SelfOf(silo), SeatOf(silo), null));
        services.PostConfigure<EndpointOptions>(options =>
        {
            (options.AdvertisedIPAddress, options.SiloPort, options.GatewayPort) = (IPAddress.Loopback, PortOf(silo), GatewayOf(silo));
            options.SiloListeningEndpoint = options.GatewayListeningEndpoint = null;
        });
    }

    /// <summary>A program ends when its application asks for that.</summary>
    protected override void OnBuilt(IHost host, SiloProcess process) =>
        host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(() => process.Stop("has stopped itself"));

    private static bool IsOtherClustering(ServiceDescriptor service) =>
        service is { IsKeyedService: false } && service.ServiceType == typeof(IMembershipTable)
        && service.ImplementationFactory?.Method.Module != typeof(RaftClustering).Module;

    private string? SeatOf(int silo) => silo < Founders ? null : $"{HostOf(silo)}:{PortsOf(silo)[0]}";

    private void Override(RaftSiloOptions options, int silo)
    {
        (options.Name, options.Data, options.Port, options.GatewayPort) = (NameOf(silo), DataOf(silo), PortOf(silo), GatewayOf(silo));
        (options.Members, options.Self, options.Seat, options.Silos) = (Members.Split(','), SelfOf(silo), SeatOf(silo), _silos);
        options.Address = options.Listen = options.Cluster = null;
        options.AllowFounding = options.AllowReplacedProviders = true;
        options.AllowFaults ??= true;
    }
}
