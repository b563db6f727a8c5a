using Microsoft.Extensions.Options;
using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace RaftOrleans.Grains;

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
    IOptions<RaftGrainsOptions> options, IGroupRecords records, ISiloStatusOracle silos, IClusterManifestProvider manifests)
    : IPlacementDirector
{
    public async Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        (string group, NodeId node) = GrainKeys.Parse(target.GrainIdentity.Key.ToString()!);
        string? place = await records.GetPlaceAsync(group, node);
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

        throw new SiloUnavailableException($"silo '{place}', the home of node {node} of group '{group}', is not active");
    }
}
