using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Refuses a silo that has the settings of a cluster but no members. Each such silo would have data of its own.</summary>
internal static class LoneCheck
{
    public static IEnumerable<string> FindErrors(SiloStart start, IServiceProvider services)
    {
        string keys = string.Join(", ", FindSettings(start, services).Select(static key => $"{SettingNames.Section}:{key}"));
        if (keys.Length > 0)
        {
            yield return $"it has settings for a cluster ({keys}) and would run alone with data of its own;"
                + " set Raft:Members, or Raft:Silos=1 if it is meant to be alone";
        }
    }

    private static IEnumerable<string> FindSettings(SiloStart start, IServiceProvider services)
    {
        if (start.Plan is not { HasNodes: true, HasFounders: false, SharedDirectory: null })
        {
            return [];
        }

        // A silo with AddRaftFiles does not read the section into its options.
        RaftSiloOptions options = start.Plan.Settings is null ? start.ReadKeys() : start.Plan.Options;
        if (options.Silos == 1)
        {
            return [];
        }

        // A leftover UseLocalhostClustering takes the place of the missing members.
        DevelopmentClusterMembershipOptions development =
            services.GetRequiredService<IOptions<DevelopmentClusterMembershipOptions>>().Value;
        bool isAlone = services.GetService<LoneClustering>() is { IsAlone: true };
        bool mayBeAlone = isAlone || development.PrimarySiloEndpoint is not null;
        (string Key, bool IsSet)[] settings =
        [
            (nameof(options.Members), mayBeAlone && start.HasKey(nameof(options.Members))),
            (nameof(options.Cluster), mayBeAlone && start.HasKey(nameof(options.Cluster))),
            (nameof(options.Self), mayBeAlone && options.Self is { Length: > 0 }),
            (nameof(options.Seat), mayBeAlone && options.Seat is { Length: > 0 }),
            (nameof(options.Secret), isAlone && options.Secret is { Length: > 0 }),
            (nameof(options.Zone), isAlone && options.Zone is not null),
            (nameof(options.Silos), isAlone && options.Silos > 1),
        ];
        return settings.Where(static one => one.IsSet).Select(static one => one.Key);
    }
}
