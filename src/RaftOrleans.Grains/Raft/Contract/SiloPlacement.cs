using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace RaftOrleans.Grains;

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
                ?? throw new SiloUnavailableException($"the silo at {address} is not active"));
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
