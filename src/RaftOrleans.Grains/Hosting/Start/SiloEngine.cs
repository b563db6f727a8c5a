using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Sets up the engine that a silo has chosen. It stops the start, before any state has moved, if the states do not fit that engine.</summary>
internal sealed partial class SiloEngine(WriteAheadLog log, IOptions<RaftGrainsOptions> options, IServiceProvider services, ILogger<SiloEngine> logger) : IConfigurationValidator
{
    private const string Setting = $"{SettingNames.Section}:{nameof(RaftSiloOptions.Engine)}";

    /// <summary>The system caches the files too, so a larger cache gains little.</summary>
    private const long MaxDefaultMemory = 256 << 20;

    private readonly ILogger _logger = new GuardedLogger(logger);

    /// <returns>Null with the memory engine.</returns>
    public StateStores? SetUp()
    {
        log.Stores.MemoryBytes = options.Value.EngineMemory ?? Math.Clamp(options.Value.MemoryBytes / 8, StateStores.MinMemoryBytes, MaxDefaultMemory);
        log.Stores.IsInUse = options.Value.Engine != RaftEngine.Memory;
        return log.Stores.IsInUse ? log.Stores : null;
    }

    public void ValidateConfiguration()
    {
        try
        {
            SetUp()?.Load();
            if (FindLack() is { } lack)
            {
                throw new OrleansConfigurationException($"{Setting} is {options.Value.Engine}, and {lack}. Nothing has changed");
            }
        }
        catch (NotSupportedException missing)
        {
            throw new OrleansConfigurationException(
                options.Value.Engine == RaftEngine.Memory
                    ? $"{Setting} is {RaftEngine.Memory}, but {log.StoreDirectory} still has states, and {missing.Message}"
                    : $"{Setting} is {options.Value.Engine}, but {missing.Message}",
                missing);
        }

        Array.ForEach(StateEngines.FindOthers(log.Path, log.Id), LogOtherStores);
    }

    private static string Text(long bytes) => FormattableString.Invariant($"{bytes >> 20} MiB");

    private string? FindLack()
    {
        bool toMemory = options.Value.Engine == RaftEngine.Memory;
        if (toMemory && !StateEngines.HasStores(log.StoreDirectory))
        {
            return null;
        }

        (long inStores, long inFiles) = Task.Run(() => log.MeasureStatesAsync(FileDisks.IsOfStorage)).GetAwaiter().GetResult();
        long memory = QuotaPolicy.RestoreLimitOf(options.Value.MemoryBytes, services.GetServices<LimitedGroup>().Sum(static group => group.Setting ?? 0)) - inFiles;
        if (toMemory && inStores > Math.Max(0, memory))
        {
            return $"its states in {RaftEngine.RocksDb} would take {Text(inStores)} of memory, which has room for {Text(Math.Max(0, memory))}. Give the silo more memory, or keep that engine";
        }

        // In both directions, the old form stays until the new one is durable.
        (long moving, long disk) = (toMemory ? inStores : inFiles, DiskWatch.RoomOf(log.Files.Space, own: 0, options.Value).ForNewStores);
        return moving > disk ? $"its states need {Text(moving)} of the disk while they move, which has room for {Text(disk)}. Free some of it, or keep the other engine" : null;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "{Directory} has states of a log that is gone. They may be the last copy: raft recover reads them, and raft kept deletes them")]
    private partial void LogOtherStores(string directory);
}
