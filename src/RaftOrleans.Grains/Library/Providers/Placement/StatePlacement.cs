using Orleans.Runtime.Placement;

namespace RaftOrleans.Grains;

/// <summary>The placement of one grain class by <see cref="RaftSiloOptions.PlaceGrainsWithState"/>.</summary>
internal sealed class StatePlacement(StorageLayout storage, string stateName) : PlacementStrategy
{
    public FairShares Shares { get; } = new();

    public string GroupOf(GrainId grain) =>
        storage.Groups[StorageSpread.PlaceOf(StorageGroups.NameOf(stateName, grain), storage.Groups.Length)];
}

/// <summary>Decides from the latest survey of the leaders, so it never waits. It moves no active grain.</summary>
internal sealed class StatePlacementDirector(StorageLeaders leaders) : IPlacementDirector
{
    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        StatePlacement placement = (StatePlacement)strategy;
        SiloAddress[] silos = context.GetCompatibleSilos(target);
        return Task.FromResult(
            IPlacementDirector.GetPlacementHint(target.RequestContextData, silos)
            ?? placement.Shares.Choose(leaders.SiloOf(placement.GroupOf(target.GrainIdentity)), silos));
    }
}
