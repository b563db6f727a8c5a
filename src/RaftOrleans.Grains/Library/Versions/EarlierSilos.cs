using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Metadata;

namespace RaftOrleans.Grains;

/// <summary>Finds silos whose RaftOrleans has no version gate. They would misread what newer silos write, and they refuse nothing themselves.</summary>
/// <remarks>Their founders also fail the handshake (<see cref="SharedSecret"/>), and they cannot read the list of silos (<see cref="MemberList"/>).</remarks>
internal sealed partial class EarlierSilos(IServiceProvider services, ILogger<EarlierSilos> logger, [Clock] TimeProvider time)
{
    private static readonly TimeSpan ManifestsWithin = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(50);

    /// <summary>The grain types of nodes in all releases. Every program with a gate also has a keeper.</summary>
    private static readonly GrainType[] Nodes = [GrainType.Create("raft.node"), GrainType.Create("raftnode")];
    private static readonly GrainType Keeper = GrainType.Create("raft.keeper");

    private readonly ILogger _logger = new GuardedLogger(logger);

    private IClusterManifestProvider Manifests => services.GetRequiredService<IClusterManifestProvider>();

    public static string Explain(string silo) => $"the silo at {silo} runs an earlier RaftOrleans, which cannot work with this one. {SharedSecret.EarlierRemedy}";

    /// <summary>Before Orleans starts: a listed silo that accepts connections.</summary>
    public async Task<string?> FindListeningAsync(CancellationToken cancellation)
    {
        MembershipTableData list = await services.GetRequiredService<IMembershipTable>().ReadAllAsync(cancellation);
        SiloAddress[] listed = [.. list.Members.Select(static member => member.Item1).Where(static silo => silo.Status != SiloStatus.Dead).Select(static silo => silo.SiloAddress)];
        MachineNetwork? network = services.GetService<MachineNetwork>();
        PortState[] ports = await Task.WhenAll(listed.Select(silo => PortProbe.RunAsync(silo.Endpoint, network, time, cancellation)));
        return listed.Where((_, place) => ports[place] == PortState.Open).FirstOrDefault()?.Endpoint.ToString();
    }

    /// <summary>In a running silo: an active silo whose grain types show an earlier program. One that was killed never sends them.</summary>
    public async Task<string?> FindActiveAsync(CancellationToken cancellation)
    {
        ISiloStatusOracle silos = services.GetRequiredService<ISiloStatusOracle>();
        for (TimeSpan waited = TimeSpan.Zero; waited < ManifestsWithin && !silos.GetActiveSilos().All(Manifests.Current.Silos.ContainsKey); waited += LookAgainAfter)
        {
            await Task.Delay(LookAgainAfter, time, cancellation);
        }

        return In(Manifests.Current).FirstOrDefault()?.Endpoint.ToString();
    }

    /// <summary>Declares each such silo dead when it joins, until this is cancelled.</summary>
    public async Task ExpelAsync(CancellationToken stop)
    {
        await foreach (ClusterManifest manifest in Manifests.Updates.WithCancellation(stop))
        {
            foreach (SiloAddress silo in In(manifest))
            {
                LogExpelled(Explain(silo.Endpoint.ToString()));
                await services.GetRequiredService<IClusterMembershipService>().TryKill(silo);
            }
        }
    }

    private static IEnumerable<SiloAddress> In(ClusterManifest manifest) => manifest.Silos
        .Where(static silo => Nodes.Any(silo.Value.Grains.ContainsKey) && !silo.Value.Grains.ContainsKey(Keeper))
        .Select(static silo => silo.Key);

    [LoggerMessage(Level = LogLevel.Error, Message = "A silo is declared dead: {Reason}")]
    private partial void LogExpelled(string reason);
}
