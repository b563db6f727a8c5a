using Microsoft.Extensions.Options;
using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace RaftOrleans.Grains;

public enum NodePlacement
{
    /// <summary><see cref="Home"/> where the disks of nodes are in files, because no other silo can read them; otherwise <see cref="Spread"/>.</summary>
    Automatic,

    /// <summary>
    /// Each node belongs to one silo, and is down with it, as storage on the silo itself requires. New members replace the nodes that have lost
    /// their disks, whose silo stays away, or that are spread unevenly.
    /// </summary>
    Home,

    /// <summary>The nodes of a group are on different silos as far as there are enough, and are reborn on another one when theirs is lost.</summary>
    Spread,
}

/// <summary>Marks a grain as placed by <see cref="NodePlacementStrategy"/>.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class NodePlacementAttribute() : PlacementAttribute(NodePlacementStrategy.Singleton);

/// <summary>Puts nodes on silos as <see cref="RaftGrainsOptions.Placement"/> says. See <see cref="NodePlacementDirector"/>.</summary>
[GenerateSerializer]
[Immutable]
[SuppressReferenceTracking]
[Alias("RaftOrleans.NodePlacementStrategy")]
internal sealed class NodePlacementStrategy : PlacementStrategy
{
    public static NodePlacementStrategy Singleton { get; } = new();
}

/// <summary>Places a node where its group's control wants it. While its home silo is down, calls fail and messages vanish.</summary>
internal sealed class NodePlacementDirector(
    IOptions<RaftGrainsOptions> options, SiloControls controls, ISiloStatusOracle silos, SiloNodes nodes, IClusterManifestProvider manifests)
    : IPlacementDirector
{
    public async Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        (string group, NodeId node) = GrainKeys.Parse(target.GrainIdentity.Key.ToString()!);
        string? place = await controls.AskAsync(group, control => control.GetPlace(node));
        if (context.FindSilo(target, silos, manifests, silo => silos.TryGetSiloName(silo, out string? name) && name == place) is { } found)
        {
            return found;
        }

        if (place is null || options.Value.Placement == NodePlacement.Spread)
        {
            // A missing group has no placement, and a silo may have left since the control grain looked.
            SiloAddress[] there = context.GetCompatibleSilos(target);
            return there[Random.Shared.Next(there.Length)];
        }

        nodes.IsAway(group, node, place);
        throw new SiloUnavailableException($"silo '{place}', where node {node} of group '{group}' is at home, is not there");
    }
}

/// <summary>Marks a grain as placed by <see cref="SiloPlacementStrategy"/>.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class SiloPlacementAttribute() : PlacementAttribute(SiloPlacementStrategy.Singleton);

/// <summary>Puts a grain on the silo whose address is its key. See <see cref="SiloPlacementDirector"/>.</summary>
[GenerateSerializer]
[Immutable]
[SuppressReferenceTracking]
[Alias("RaftOrleans.SiloPlacementStrategy")]
internal sealed class SiloPlacementStrategy : PlacementStrategy
{
    public static SiloPlacementStrategy Singleton { get; } = new();
}

/// <summary>Puts a grain on the silo whose address is its key, up to a slash; without that silo the grain cannot be reached.</summary>
internal sealed class SiloPlacementDirector(ISiloStatusOracle silos, IClusterManifestProvider manifests) : IPlacementDirector
{
    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        string address = target.GrainIdentity.Key.ToString()!.Split('/')[0];
        return Task.FromResult(
            context.FindSilo(target, silos, manifests, silo => silo.Endpoint.ToString() == address)
                ?? throw new SiloUnavailableException($"the silo at {address} is not there"));
    }
}

internal static class WantedSilo
{
    /// <summary>Finds an active silo, unless it is known to lack the grain's class.</summary>
    /// <remarks>Orleans calls a new silo compatible only when it has fetched its manifest, which may be seconds after the silo has become active.</remarks>
    public static SiloAddress? FindSilo(
        this IPlacementContext context, PlacementTarget target, ISiloStatusOracle silos, IClusterManifestProvider manifests, Predicate<SiloAddress> isWanted) =>
        Array.Find(silos.GetActiveSilos(), silo => isWanted(silo) && !manifests.Current.Silos.ContainsKey(silo))
            ?? Array.Find(context.GetCompatibleSilos(target), isWanted);
}
