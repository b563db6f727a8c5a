using Orleans.Runtime.Services;

namespace RaftOrleans.Grains;

/// <summary>Addresses the <see cref="ISiloPost"/> of a silo.</summary>
internal sealed class SiloPosts(IServiceProvider services, ISiloStatusOracle silos) : GrainServiceClient<ISiloPost>(services)
{
    public ISiloPost Of(SiloAddress silo) => GetGrainService(silo);

    /// <returns>Null if no silo with this name is active.</returns>
    public ISiloPost? Find(string name) => silos.GetActiveSilos().Where(silo => silos.TryGetSiloName(silo, out string? found) && found == name).Max() is { } address
        ? Of(address)
        : null;
}
