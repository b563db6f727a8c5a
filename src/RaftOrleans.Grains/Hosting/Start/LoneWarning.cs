using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Tells log and health that a silo has the settings of a cluster but no members. Each such silo would have data of its own.</summary>
internal sealed partial class LoneWarning(SiloStart start, IServiceProvider services, ILogger<LoneWarning> logger) : ISiloWarnings, IConfigurationValidator
{
    private readonly ILogger _logger = new GuardedLogger(logger);

    public IEnumerable<string> Warnings => string.Join(", ", FindSettings().Select(static key => $"{SettingNames.Section}:{key}")) is { Length: > 0 } keys
        ? [$"it has settings for a cluster ({keys}), but Raft:Members names no silo, so its data is its own. Set Raft:Members, or Raft:Silos=1 if it is meant to be alone"]
        : [];

    public void ValidateConfiguration()
    {
        foreach (string warning in Warnings)
        {
            LogAlone(warning);
        }
    }

    private IEnumerable<string> FindSettings()
    {
        // The host sets the number of silos itself.
        RaftSiloOptions options = start.Plan.Options;
        bool isMeant = options.Silos == 1 && (!options.IsLaboratory || HasKey(nameof(options.Silos)));
        if (isMeant || start.Plan is not { Settings: not null, HasFounders: false, SharedDirectory: null })
        {
            return [];
        }

        // A leftover UseLocalhostClustering takes the place of the missing members.
        bool isAlone = services.GetService<LoneClustering>() is { IsAlone: true };
        bool mayBeAlone = isAlone || services.GetRequiredService<IOptions<DevelopmentClusterMembershipOptions>>().Value.PrimarySiloEndpoint is not null;
        (string Key, bool IsSet)[] settings =
        [
            (nameof(options.Members), mayBeAlone && HasKey(nameof(options.Members))),
            (nameof(options.Self), mayBeAlone && options.Self is { Length: > 0 }),
            (nameof(options.Seat), mayBeAlone && options.Seat is { Length: > 0 }),
            (nameof(options.Secret), isAlone && options.Secret is { Length: > 0 }),
            (nameof(options.Zone), isAlone && options.Zone is not null),
            (nameof(options.Silos), isAlone && options.Silos > 1),
        ];
        return settings.Where(static one => one.IsSet).Select(static one => one.Key);
    }

    private bool HasKey(string name) => start.Keys.Any(setting => setting.Key.Equals($"{SettingNames.Section}:{name}", StringComparison.OrdinalIgnoreCase));

    [LoggerMessage(Level = LogLevel.Warning, Message = "This silo is degraded, because {Reason}")]
    private partial void LogAlone(string reason);
}
