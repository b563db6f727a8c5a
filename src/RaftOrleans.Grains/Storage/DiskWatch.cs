using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Looks at the disk of the data directory for health, metrics and quotas. None of them waits for the disk, which may hang.</summary>
internal sealed class DiskWatch(WriteAheadLog log, ClusterMetrics metrics, IOptions<RaftGrainsOptions> options, [Clock] TimeProvider time)
    : SiloWorker(time), ISiloWarnings
{
    /// <summary>A disk needs a tenth of its size free, but no more than this.</summary>
    private const long EnoughFreeBytes = 2L << 30;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Another program must not use up the reserve between two looks.</summary>
    private static readonly TimeSpan IntervalWithStores = TimeSpan.FromSeconds(1);

    private volatile string? _warning;
    private volatile DiskRoom _room = DiskRoom.Unlimited;

    public DiskRoom Room => _room;

    public IEnumerable<string> Warnings => _warning is { } warning ? [warning] : [];

    /// <summary>A file is replaced by one that is written beside it, and may have grown.</summary>
    public static string? WarningOf(long free, long total, long largestFile) => free >= Math.Max(Math.Min(total / 10, EnoughFreeBytes), 2 * largestFile)
        ? null
        : FormattableString.Invariant($"its disk is nearly full: {free >> 20} MiB of {total >> 20} MiB are free");

    public static DiskRoom RoomOf((long Free, long Total)? space, long own, RaftGrainsOptions options) =>
        space is var (free, total) ? new DiskRoom(options.FreeDiskBytes ?? free, total, own) : DiskRoom.Unlimited;

    protected override async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            (long Free, long Total)? space = await Task.Run(() => log.Files.Space, stop).WaitAsync(stop);
            _warning = space is var (free, total) ? WarningOf(free, total, log.LargestFileBytes) : null;
            metrics.SetDisk(space);
            long own = await Task.Run(MeasureOwnFiles, stop).WaitAsync(stop);
            _room = RoomOf(space, own, options.Value);
            await DelayAsync(log.Stores.IsInUse ? IntervalWithStores : Interval, stop);
        }
    }

    private long MeasureOwnFiles()
    {
        try
        {
            return !Directory.Exists(log.StoreDirectory) ? 0 : new DirectoryInfo(log.StoreDirectory).EnumerateFiles("*", SearchOption.AllDirectories)
                .Concat(new DirectoryInfo(log.Path).EnumerateFiles().Where(static file => SegmentStart.NumberOf(file.Name) is not null))
                .Sum(static file => file.Exists ? file.Length : 0);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A store was deleted meanwhile.
            return _room.Own;
        }
    }
}
