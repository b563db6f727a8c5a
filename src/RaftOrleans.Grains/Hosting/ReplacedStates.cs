namespace RaftOrleans.Grains;

/// <summary>Deactivates the grains whose states a restore or an import has replaced, so that their next call reads the new ones.</summary>
/// <remarks>It does not wait for them, because one may be the caller of the import. A deactivating grain begins no further call.</remarks>
internal sealed class ReplacedStates(ApplicationGrains grains) : IHeldData
{
    private static readonly DeactivationReason Reason =
        new(DeactivationReasonCode.ApplicationRequested, "A restore or an import has replaced its state.");

    /// <summary>The other grains of Orleans, such as its memory streams and reminders, have their only copy in memory.</summary>
    private static readonly GrainType Subscriptions = GrainType.Create("pubsubrendezvous");

    public Task ForgetAsync(string[] groups, string[]? grainTypes)
    {
        if (Array.Exists(groups, static group => group.StartsWith(ProviderNames.StoragePrefix, StringComparison.Ordinal)))
        {
            HashSet<GrainType>? types = grainTypes?.Select(GrainType.Create).ToHashSet();
            IEnumerable<IGrainContext> all =
                grains.Unfinished.Concat(grains.All.Where(static grain => grain.GrainId.Type == Subscriptions));
            foreach (IGrainContext grain in all.Where(grain => types?.Contains(grain.GrainId.Type) != false))
            {
                grains.DeactivateOnceActive(grain, Reason);
            }
        }

        return Task.CompletedTask;
    }
}
