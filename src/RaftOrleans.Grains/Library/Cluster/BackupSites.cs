using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>The groups that a host creates itself, without registering them.</summary>
internal sealed record ConfiguredGroups(GroupSpecification[] All);

/// <summary>Describes the cluster for a backup or restore, on any silo.</summary>
internal static class BackupSites
{
    /// <summary>A grain directory lists activations, which end with their silos.</summary>
    public static bool IsSaved(string group) => !group.StartsWith(ProviderNames.DirectoryPrefix, StringComparison.Ordinal);

    /// <summary>A recovery restores no other groups: the founders, grain directories and evidence.</summary>
    public static bool HoldsData(string? group) => group is not null && !group.Contains('@', StringComparison.Ordinal) && IsSaved(group);

    public static async Task<BackupSite> DescribeAsync(IServiceProvider services)
    {
        IGrainFactory grains = services.GetRequiredService<IGrainFactory>();
        IReadOnlyList<string> groups = await GrainCall.AskAsync(() => grains.GetDirectory().GetLastingGroups(), services.GetClock());
        bool[] areLasting = await Task.WhenAll(groups.Select(name => IsLastingAsync(name, grains, services)));
        ISiloStatusOracle oracle = services.GetRequiredService<ISiloStatusOracle>();
        SortedDictionary<string, string> silos = new(StringComparer.Ordinal);
        foreach (SiloAddress silo in oracle.GetActiveSilos())
        {
            silos[oracle.TryGetSiloName(silo, out string? name) ? name : silo.ToString()] = silo.Endpoint.ToString();
        }

        GroupKeys keys = services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value.GroupKeys;
        return new BackupSite(
            services.GetRequiredService<SiloGate>().Gate.Identity,
            silos,
            [.. groups.Where((name, place) => IsSaved(name) && areLasting[place])],
            [.. services.GetServices<GroupSpecification>().Select(keys.ApplyTo)],
            [.. services.GetRequiredService<StateMachineRegistry>().Names],
            [.. services.GetServices<StorageLayout>().Select(static layout => layout.Spread)])
        {
            Version = services.GetRequiredService<SiloGate>().Gate.Active,
            Configured = services.GetService<ConfiguredGroups>()?.All,
        };
    }

    /// <summary>The group of a running scenario may be held or without a leader, and will be deleted anyway.</summary>
    private static async Task<bool> IsLastingAsync(string group, IGrainFactory grains, IServiceProvider services) =>
        !group.StartsWith(GroupSpecification.ScenarioPrefix, StringComparison.Ordinal)
        || await GrainCall.AskAsync(grains.GetControl(group).GetSpecification, services.GetClock()) is not { IsTemporary: true };
}
