using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Wakes the groups when a silo starts or is lost, and regularly in between: a grain exists only while it is called.</summary>
internal sealed partial class WakeUpService(
    IGrainFactory grains, IOptions<RaftGrainsOptions> options, ILogger<WakeUpService> logger, IServiceProvider services)
    : SiloWorker
{
    private readonly FileDisks? _disks = services.GetService<FileDisks>();
    private readonly SiloLinks _links = services.GetRequiredService<SiloLinks>();
    private readonly ILogger _logger = new GuardedLogger(logger);

    protected override async Task RunAsync(CancellationToken stop)
    {
        bool isAnnounced = _disks is null;
        while (!stop.IsCancellationRequested)
        {
            int silos = _links.Version;
            try
            {
                if (!isAnnounced)
                {
                    await _disks!.AnnounceAsync();
                    isAnnounced = true;
                }

                await grains.GetDirectory().Wake();
            }
            catch (Exception error)
            {
                LogNotWoken(error);
            }

            for (TimeSpan waited = TimeSpan.Zero; waited < options.Value.WakeInterval && silos == _links.Version; waited += SiloLinks.BeatPeriod)
            {
                await DelayAsync(SiloLinks.BeatPeriod, stop);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The groups could not be woken; the next attempt follows")]
    private partial void LogNotWoken(Exception error);
}
