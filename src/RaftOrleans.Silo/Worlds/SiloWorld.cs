using System.Diagnostics;
using System.Globalization;
using System.Net;
using Orleans.Configuration;
using RaftOrleans.Grains;

namespace RaftOrleans.Silo;

/// <summary>The Orleans world: a silo in this process, alone or one of a cluster.</summary>
internal sealed class SiloWorld(SiloSettings settings) : IWorld
{
    private static readonly TimeSpan LeavingTimeout = TimeSpan.FromSeconds(15);

    private readonly OrleansSettings _orleans = OrleansSettings.Read(settings);

    public bool IsDebugged { get; init; } = Debugger.IsAttached;

    public string Name => $"Orleans, {(_orleans.IsClustered ? "a silo of cluster" : "one silo, cluster")} '{_orleans.ClusterId}'";

    public IReadOnlyList<HostPort> Ports
    {
        get
        {
            if (_orleans.Address is not { } address)
            {
                // The library checks the ports when the names of the members have told it the address.
                return [];
            }

            EndpointSettings own = _orleans.Endpoints;
            HostPort silo = new(
                new IPEndPoint(address, own.SiloPort),
                "the silo, for other silos",
                $"choose another port with --{settings.WrittenKey(SettingKeys.SiloPort)} (0 picks a free one)");
            HostPort gateway = new(
                new IPEndPoint(address, own.GatewayPort),
                "the silo's gateway, for clients",
                $"choose another port with --{settings.WrittenKey(SettingKeys.GatewayPort)} (0 disables the gateway)");
            return own.GatewayPort == 0 ? [silo] : [silo, gateway];
        }
    }

    public void Configure(WebApplicationBuilder builder)
    {
        // Orleans reads its section itself. It does not take 0 for a port, and has another default for the service.
        builder.Configuration.AddInMemoryCollection(
        [
            new(SettingKeys.SiloPort, _orleans.Endpoints.SiloPort.ToString(CultureInfo.InvariantCulture)),
            new(SettingKeys.ServiceId, _orleans.ServiceId),
        ]);
        (IReadOnlyList<string> databases, IReadOnlyDictionary<string, string?> added) = DatabaseSettings.Read(settings.Raw);
        builder.Configuration.AddInMemoryCollection(added);
        if (databases.Count > 0)
        {
            // Services start in the order in which they are added, and the silo needs the tables.
            builder.Services.AddHostedService(_ => new DatabaseSchema(databases));
        }

        try
        {
            builder.AddRaftSilo(ApplyDefaults);
        }
        catch (InvalidOperationException exception)
        {
            // A provider that the section names does not exist; the message lists those that do.
            throw new SettingsException($"{SettingKeys.Orleans}: {exception.Message}");
        }

        if (_orleans.IsClustered)
        {
            // Time for the silo to tell the others that it leaves.
            builder.Services.PostConfigure<HostOptions>(static host => host.ShutdownTimeout = LeavingTimeout);
        }
        else if (IsDebugged)
        {
            // All nodes halt together, so their time can halt too. Each breakpoint would otherwise start an election, and end a scenario.
            builder.Services.AddKeyedSingleton<TimeProvider>(Clock.Key, RunningClock.OfProcess);
        }

        // A record that is written after its removal starts anew, as with the in-memory provider.
        builder.Services.ConfigureAll<AdoNetGrainStorageOptions>(static storage => storage.DeleteStateOnClear = true);
        builder.Services.Configure<RaftGrainsOptions>(options => options.Seed = settings.Seed);
        builder.Services.AddSingleton(new ConfiguredGroups([.. settings.Groups]));
        builder.Services.AddSingleton<OrleansLab>();
        builder.Services.AddSingleton<ILab>(static services => services.GetRequiredService<OrleansLab>());
        if (_orleans.Endpoints.GatewayPort != 0)
        {
            builder.Services.AddSingleton(services =>
            {
                ILocalSiloDetails silo = services.GetRequiredService<ILocalSiloDetails>();
                return new GatewayAnswer($"{silo.GatewayAddress.Endpoint}", silo.ClusterId, _orleans.ServiceId, silo.SiloAddress.ToParsableString());
            });
        }
    }

    /// <summary>Replaces the library's defaults by those of the host. Both have read the same keys.</summary>
    private void ApplyDefaults(RaftSiloOptions silo)
    {
        silo.IsLaboratory = true;
        silo.AllowFaults ??= true;
        (silo.Name, silo.Port, silo.GatewayPort) = (_orleans.Name, _orleans.Endpoints.SiloPort, _orleans.Endpoints.GatewayPort);
        if (_orleans.IsClustered)
        {
            // The default of a lone host must not count as the request to run alone.
            silo.Silos = settings.Cluster.Silos;
        }

        if (silo.SetsProbes && settings.Raw[SettingKeys.LostAfter] is not { Length: > 0 })
        {
            silo.ProbeTimeout = settings.Cluster.ProbeTimeout;
        }

        // The host gives these options to the groups that it creates itself, with other defaults than the library's.
        silo.Groups = GroupKeys.None;
        silo.Data = settings.Storage.IsFile ? settings.Storage.Path : null;
        silo.Files = settings.Storage.Fsync;
        silo.OpenData = open => OwnedDirectory.Open(open, settings.Storage, _orleans, Console.Error);
    }
}
