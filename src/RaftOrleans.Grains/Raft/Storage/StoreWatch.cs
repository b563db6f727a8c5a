using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Schedules the maintenance of an engine's stores: verification, compaction, and the deletion of unused ones.</summary>
internal sealed partial class StoreWatch(
    WriteAheadLog log,
    DiskWatch disk,
    ClusterMetrics metrics,
    IOptions<RaftGrainsOptions> options,
    ILogger<StoreWatch> logger,
    [Clock] TimeProvider time)
    : SiloWorker(time)
{
    private const int PagesBetweenMarks = 64;

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PauseAfterPage = TimeSpan.FromSeconds(1.0 / 16);
    private static readonly TimeSpan MaxCompactionPause = TimeSpan.FromMinutes(10);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private TimeSpan _compactionPause = LookAgainAfter;
    private VerificationMark? _mark;
    private string? _failure;

    private StoreVerifier Verifier => new(log.Stores, damage =>
    {
        metrics.CountDamagedFile(isRepaired: true);
        LogRelisted(damage);
    });

    protected override async Task RunAsync(CancellationToken stop)
    {
        if (options.Value.Engine != RaftEngine.Memory || StateEngines.HasStores(log.StoreDirectory))
        {
            await Task.WhenAll(
                RepeatAsync(SweepAsync, stop),
                RepeatAsync(() => ReadAsync(Verifier.Recheck(), static _ => { }, stop), stop),
                RepeatAsync(() => CompactAsync(stop), stop),
                options.Value.VerifyInterval > TimeSpan.Zero ? RepeatAsync(() => VerifyAsync(stop), stop) : Task.CompletedTask);
        }
    }

    private static Task<T> BesideAsync<T>(Func<T> work) => BackgroundWork.StartAsync(BackgroundWork.LargeBytes, work);

    private async Task RepeatAsync(Func<Task> look, CancellationToken stop)
    {
        await DelayAsync(LookAgainAfter, stop);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                if (await Task.Run(log.FindForeignFiles, CancellationToken.None) is null)
                {
                    await look();
                }
                else
                {
                    // The engine also writes by itself, and finds its files by their path.
                    await Task.Run(log.Stores.Dispose, CancellationToken.None);
                }
            }
            catch (Exception failure) when (failure
                is IOException or UnauthorizedAccessException or StorageDamagedException
                    or NotSupportedException or ObjectDisposedException)
            {
                if (Interlocked.Exchange(ref _failure, failure.Message) != failure.Message && !stop.IsCancellationRequested)
                {
                    LogFailure(log.StoreDirectory, failure.Message);
                }
            }

            await DelayAsync(LookAgainAfter, stop);
        }
    }

    private async Task SweepAsync()
    {
        await BesideAsync(() =>
        {
            Verifier.CheckFiles();
            return true;
        });
        await log.SweepStoresAsync();
    }

    private async Task VerifyAsync(CancellationToken stop)
    {
        VerificationMark mark =
            _mark ??= await BesideAsync(() => VerificationMark.Read(log.Path) ?? Mark(Time.GetUtcNow(), StorePlace.Start));
        if (!mark.IsDue(Time.GetUtcNow(), options.Value.VerifyInterval))
        {
            return;
        }

        await ReadAsync(Verifier.ReadAll(mark.Next), next => Mark(mark.Ended, next), stop);
        if (!stop.IsCancellationRequested)
        {
            await BesideAsync(() => Mark(Time.GetUtcNow(), StorePlace.Start));
        }
    }

    private VerificationMark Mark(DateTimeOffset ended, StorePlace next)
    {
        log.Stores.RequireOwnFiles();
        _mark = new VerificationMark(ended, next);
        _mark.TryWrite(log.Path);
        return _mark;
    }

    private async Task ReadAsync(IEnumerable<StorePlace> reading, Action<StorePlace> reached, CancellationToken stop)
    {
        using IEnumerator<StorePlace> pages = reading.GetEnumerator();
        for (int page = 1; !stop.IsCancellationRequested && await BesideAsync(pages.MoveNext); page++)
        {
            await DelayAsync(PauseAfterPage, stop);
            if (page % PagesBetweenMarks == 0 || stop.IsCancellationRequested)
            {
                await Task.Run(() => reached(pages.Current), CancellationToken.None);
            }
        }
    }

    private async Task CompactAsync(CancellationToken stop)
    {
        List<OpenStore> shrunk = await BesideAsync(() => StoreShrinker.FindShrunk(log.Stores));
        if (shrunk.Count == 0)
        {
            _compactionPause = LookAgainAfter;
            return;
        }

        // Old views keep the removed values until they are finalized, and an idle silo collects no garbage.
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        await DelayAsync(_compactionPause, stop);
        bool areAllFreed = true;
        foreach (OpenStore store in shrunk.TakeWhile(_ => !stop.IsCancellationRequested))
        {
            areAllFreed &= await BesideAsync(() => StoreShrinker.TryCompact(store, disk.Room.ForCompaction)).WaitAsync(stop);
        }

        _compactionPause =
            areAllFreed ? LookAgainAfter : TimeSpan.FromTicks(Math.Min(2 * _compactionPause.Ticks, MaxCompactionPause.Ticks));
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The stores in {Directory} cannot be maintained: {Reason}")]
    private partial void LogFailure(string directory, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "A store's list of files was written anew from memory; check the disk. {Damage}")]
    private partial void LogRelisted(string damage);
}
