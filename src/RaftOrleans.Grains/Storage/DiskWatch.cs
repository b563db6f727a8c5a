using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Looks at the data directory and its disk for health and metrics. Neither waits for the disk, which may hang.</summary>
internal sealed partial class DiskWatch(
    WriteAheadLog log, ClusterMetrics metrics, ILogger<DiskWatch> logger, [Clock] TimeProvider time) : SiloWorker(time), ISiloWarnings
{
    /// <summary>A disk needs a tenth of its size free, but no more than this.</summary>
    private const long EnoughFreeBytes = 2L << 30;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private volatile string? _warning;

    public IEnumerable<string> Warnings => _warning is { } warning ? [warning] : [];

    /// <summary>A file is replaced by one that is written beside it, and may have grown.</summary>
    public static string? WarningOf(long free, long total, long largestFile) => free >= Math.Max(Math.Min(total / 10, EnoughFreeBytes), 2 * largestFile)
        ? null
        : FormattableString.Invariant($"its disk is nearly full: {free >> 20} MiB of {total >> 20} MiB are free");

    protected override async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            if (await Task.Run(log.FindForeignFiles, stop).WaitAsync(stop) is { } foreign)
            {
                LogForeign(log.Path, _warning = foreign);
                return;
            }

            (long Free, long Total)? space = await Task.Run(() => log.Files.Space, stop).WaitAsync(stop);
            _warning = space is var (free, total) ? WarningOf(free, total, log.LargestFileBytes) : null;
            metrics.SetDisk(space);
            await DelayAsync(Interval, stop);
        }
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "{Directory}: {Finding}")]
    private partial void LogForeign(string directory, string finding);
}
