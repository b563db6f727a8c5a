using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Tells log and health that an application's state lives only in memory. The groups of a laboratory are expected there.</summary>
internal sealed partial class MemoryWarning(SiloStart start, IOptions<RaftGrainsOptions> options, IServiceProvider services, ILogger<MemoryWarning> logger)
    : ISiloWarnings, IConfigurationValidator
{
    private const string Text = "the state of its Raft groups is only in memory, and is lost when it stops; set Raft:Data to keep it in files";

    private readonly ILogger _logger = new GuardedLogger(logger);

    public IEnumerable<string> Warnings => IsApplication && IsInMemory ? [Text] : [];

    private bool IsApplication => start.Plan is { Wishes.TestCluster: false } and ({ Wishes.Provider: true } or { Wishes.Silo: true, Options.IsLaboratory: false });

    private bool IsInMemory =>
        options.Value.StorageProvider == RaftGrainsOptions.MemoryProvider || services.GetKeyedService<IGrainStorage>(options.Value.StorageProvider) is MemoryGrainStorage;

    public void ValidateConfiguration()
    {
        if (Warnings.Any())
        {
            LogMemory();
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = $"This silo is degraded, because {Text}")]
    private partial void LogMemory();
}
