using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Wakes the groups and the keeper when a silo starts or is lost, and regularly in between: a grain exists only while it is called.</summary>
internal sealed partial class WakeUpService(
    IGrainFactory grains, IOptions<RaftGrainsOptions> options, ILogger<WakeUpService> logger, IServiceProvider services, [Clock] TimeProvider time)
    : SiloWorker(time)
{
    private readonly FileDisks? _disks = services.GetService<FileDisks>();
    private readonly SiloLinks _links = services.GetRequiredService<SiloLinks>();
    private readonly SiloNodes _nodes = services.GetRequiredService<SiloNodes>();
    private readonly ILogger _logger = new GuardedLogger(logger);

    protected override async Task RunAsync(CancellationToken stop)
    {
        bool isAnnounced = _disks is null;
        while (!stop.IsCancellationRequested)
        {
            Task changed = _links.Changed;
            try
            {
                if (!isAnnounced)
                {
                    await _disks!.AnnounceAsync();
                    isAnnounced = true;
                }

                await grains.GetDirectory().Wake();
                await (options.Value.Placement == NodePlacement.Home || _nodes.ActiveSilos.Count > 1 ? grains.GetKeeper().Wake() : Task.CompletedTask);
            }
            catch (Exception error)
            {
                LogNotWoken(error);
            }

            await changed.WaitAsync(options.Value.WakeInterval, Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The groups could not be woken; the next attempt follows")]
    private partial void LogNotWoken(Exception error);
}
