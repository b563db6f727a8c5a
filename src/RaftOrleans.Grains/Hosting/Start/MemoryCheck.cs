using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Refuses an application whose data would live only in memory. The groups of a laboratory are expected there.</summary>
internal static class MemoryCheck
{
    public const string Setting = $"{SettingNames.Section}:{nameof(RaftSiloOptions.AllowInMemory)}";

    public static IEnumerable<string> FindErrors(SiloStart start, IServiceProvider services)
    {
        SiloPlan plan = start.Plan;
        bool isApplication = plan.Wishes.Silo || services.GetServices<RequiredMachine>().Any();

        // A silo with AddRaftFiles does not read the section into its options.
        RaftSiloOptions options = plan.Settings is null ? start.ReadKeys() : plan.Options;
        if (!plan.HasNodes || !isApplication || options.IsLaboratory || options.AllowInMemory)
        {
            yield break;
        }

        string storage = services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value.StorageProvider;
        if (storage == RaftGrainsOptions.MemoryProvider || services.GetKeyedService<IGrainStorage>(storage) is MemoryGrainStorage)
        {
            yield return "its data would live only in memory, and be lost at the next stop;"
                + $" set Raft:Data to a directory, or {Setting}=true if the data may be lost";
        }
    }
}
