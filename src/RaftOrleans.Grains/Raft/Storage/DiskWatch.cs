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
    private volatile DiskAccount _account = DiskAccount.Empty;
    private volatile DiskRoom _room = DiskRoom.Unlimited;

    public DiskRoom Room => _room;

    /// <summary>The end of a warning, with the files that an operator could remove; empty if there are none.</summary>
    public string Leftovers => _account is { SetAsideBytes: >= 1 << 20 } account
        ? FormattableString.Invariant($", and {account.SetAsideBytes >> 20} MiB of earlier data are set aside in ")
            + string.Join(", ", account.SetAside.Select(static directory => $"'{directory.Name}'"))
        : "";

    public IEnumerable<string> Warnings => _warning is { } warning ? [warning + Leftovers] : [];

    /// <summary>A file is replaced by one that is written beside it, and may have grown.</summary>
    public static string? WarningOf(long free, long total, long largestFile) => free >= Math.Max(Math.Min(total / 10, EnoughFreeBytes), 2 * largestFile)
        ? null
        : FormattableString.Invariant($"its disk is nearly full: {free >> 20} MiB of {total >> 20} MiB are free");

    public static DiskRoom RoomOf((long Free, long Total)? space, long own, RaftGrainsOptions options) =>
        space is var (free, total) ? new DiskRoom(options.FreeDiskBytes ?? free, total, own) : DiskRoom.Unlimited;

    /// <summary>The free bytes at this moment, less what it takes to set all logs aside. Unlike <see cref="Room"/>, it waits.</summary>
    public async Task<long> MeasureForRestoreAsync() =>
        RoomOf(await Task.Run(() => log.Files.Space), _account.Live, options.Value).Free
        - await log.AskAsync(static files => files.Streams.Sum(stream => files.Find(stream)!.LiveBytes));

    protected override async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            (long Free, long Total)? space = await Task.Run(() => log.Files.Space, stop).WaitAsync(stop);
            _warning = space is var (free, total) ? WarningOf(free, total, log.LargestFileBytes) : null;
            metrics.SetDisk(space);
            _account = await Task.Run(MeasureOwnFiles, stop).WaitAsync(stop);
            _room = RoomOf(space, _account.Live, options.Value);
            await DelayAsync(log.Stores.IsInUse ? IntervalWithStores : Interval, stop);
        }
    }

    private DiskAccount MeasureOwnFiles()
    {
        try
        {
            return DiskAccount.Measure(log.Path, log.Id);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A store was deleted meanwhile.
            return _account;
        }
    }
}
