namespace RaftOrleans.Testing;

/// <summary>Activates and moves any grain without a call of its own methods.</summary>
[Alias("RaftOrleans.Testing.GrainLocation")]
internal interface IGrainLocation : IGrainExtension
{
    /// <summary>Starts a migration, unless the grain is on that silo.</summary>
    /// <returns>The name of the silo that has the grain now.</returns>
    [Alias("MoveTo")]
    Task<string> MoveTo(SiloAddress silo);
}

internal sealed class GrainLocation(IGrainContextAccessor grain, ILocalSiloDetails self) : IGrainLocation
{
    public Task<string> MoveTo(SiloAddress silo)
    {
        if (!silo.Equals(self.SiloAddress))
        {
            grain.GrainContext.Migrate(new() { [Orleans.Runtime.Placement.IPlacementDirector.PlacementHintKey] = silo });
        }

        return Task.FromResult(self.Name);
    }
}
