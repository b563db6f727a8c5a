using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Wakes the groups and the keeper when a silo starts or is lost, and regularly in between: a grain exists only while it is called.</summary>
internal sealed partial class WakeUpService(
    IGrainFactory grains,
    SiloLinks links,
    SiloNodes nodes,
    IOptions<RaftGrainsOptions> options,
    ILogger<WakeUpService> logger,
    [Clock] TimeProvider time,
    FileDisks? disks = null,
    StoredNodes? stored = null)
    : SiloWorker(time)
{
    private readonly ILogger _logger = new GuardedLogger(logger);

    protected override async Task RunAsync(CancellationToken stop)
    {
        Task? starting = disks is null ? Task.CompletedTask : null;
        while (!stop.IsCancellationRequested)
        {
            Task changed = links.Changed;
            try
            {
                if (starting is null or { IsFaulted: true })
                {
                    // The nodes of a renamed silo find their home only after that.
                    await disks!.AnnounceAsync();
                    (starting = stored!.StartAsync(stop)).Ignore();
                }

                await grains.GetDirectory().Wake();
                await (options.Value.Placement == NodePlacement.Home || nodes.ActiveSilos.Count > 1 ? grains.GetKeeper().Wake() : Task.CompletedTask);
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
