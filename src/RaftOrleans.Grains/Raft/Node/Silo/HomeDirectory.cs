using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Orleans.GrainDirectory;
using Orleans.Metadata;
using Orleans.Runtime.GrainDirectory;

namespace RaftOrleans.Grains;

/// <summary>The grain directory of nodes with files. It stores nothing, because the address of a node follows from its home.</summary>
/// <remarks>
/// Orleans' directories are spread over all silos, so one cut link or silent silo would keep nodes from starting. A former member may
/// still run on its old silo beside the new one. Each has its own disk and incarnation, so Raft tells them apart.
/// </remarks>
internal sealed class HomeDirectory(IGroupRecords records, SiloNodes nodes, ILocalSiloDetails self, IClusterMembershipService silos)
    : IGrainDirectory
{
    /// <summary>Comes before the resolver of the other <see cref="OwnGrains"/>.</summary>
    public static void AddTo(IServiceCollection services) =>
        services.AddSingleton<HomeDirectory>().Insert(0, ServiceDescriptor.Singleton<IGrainDirectoryResolver, Resolver>());

    /// <returns>Null if the node has no home that runs; its placement then says why.</returns>
    public async Task<GrainAddress?> Lookup(GrainId grainId)
    {
        string key = grainId.Key.ToString();
        (string group, NodeId node) = GrainKeys.Parse(key);
        if (nodes.Find(key) is { Peers.Shape: not null })
        {
            return AddressOf(grainId, self.SiloAddress);
        }

        return AddressOf(grainId, nodes.FindLink(group, node) is { IsPresent: true } link ? link.Address : await FindHomeAsync(key));
    }

    /// <summary>Orleans forwards the call that has activated a node away from its home, and corrects the caller's address.</summary>
    public async Task<GrainAddress?> Register(GrainAddress address)
    {
        // The node itself asks again until it has an answer.
        Task<SiloAddress?> finding = FindHomeAsync(address.GrainId.Key.ToString());
        await ((Task)finding).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        SiloAddress? home = finding.IsCompletedSuccessfully ? await finding : null;
        return home is null || home.Equals(self.SiloAddress) ? address : AddressOf(address.GrainId, home);
    }

    public Task Unregister(GrainAddress address) => Task.CompletedTask;

    public Task UnregisterSilos(List<SiloAddress> siloAddresses) => Task.CompletedTask;

    Task<GrainAddress?> IGrainDirectory.Lookup(GrainId grainId, CancellationToken cancellationToken) =>
        Cancellable.RunAsync(() => Lookup(grainId), cancellationToken);

    Task<GrainAddress?> IGrainDirectory.Register(GrainAddress address, CancellationToken cancellationToken) =>
        Cancellable.RunAsync(() => Register(address), cancellationToken);

    Task<GrainAddress?> IGrainDirectory.Register(GrainAddress address, GrainAddress? previousAddress) => Register(address);

    Task<GrainAddress?> IGrainDirectory.Register(
        GrainAddress address, GrainAddress? previousAddress, CancellationToken cancellationToken) =>
        Cancellable.RunAsync(() => Register(address), cancellationToken);

    Task IGrainDirectory.Unregister(GrainAddress address, CancellationToken cancellationToken) => Task.CompletedTask;

    Task IGrainDirectory.UnregisterSilos(List<SiloAddress> siloAddresses, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <remarks>A silo that shuts down keeps its nodes for a while. One that has restarted may be listed twice.</remarks>
    private async Task<SiloAddress?> FindHomeAsync(string key)
    {
        (string group, NodeId node) = GrainKeys.Parse(key);
        string? home = await records.GetPlaceAsync(group, node);
        return home == self.Name ? self.SiloAddress : silos.CurrentSnapshot.Members.Values
            .Where(silo => silo.Name == home && silo.Status is SiloStatus.Active or SiloStatus.ShuttingDown)
            .MaxBy(static silo => silo.SiloAddress.Generation)?.SiloAddress;
    }

    private GrainAddress? AddressOf(GrainId node, SiloAddress? silo) =>
        silo is null ? null : new GrainAddress { GrainId = node, SiloAddress = silo, MembershipVersion = silos.CurrentSnapshot.Version };

    /// <remarks>Orleans creates its resolvers before the services that the directory needs.</remarks>
    private sealed class Resolver(IServiceProvider services) : IGrainDirectoryResolver
    {
        private static readonly GrainType Node = GrainType.Create(RaftNodeGrain.Type);

        public bool TryResolveGrainDirectory(
            GrainType grainType, GrainProperties? properties, [NotNullWhen(true)] out IGrainDirectory? grainDirectory)
        {
            bool isAtHome = grainType == Node && services.GetRequiredService<IGroupRecords>().AreAtHome;
            grainDirectory = isAtHome ? services.GetRequiredService<HomeDirectory>() : null;
            return grainDirectory is not null;
        }
    }
}
