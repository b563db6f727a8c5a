using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Does for the stores of an engine what <see cref="FileWatch"/> does for the log, and deletes those that no node has any more.</summary>
/// <remarks>The memory has no copy to repair a store from, so its node stops and is replaced.</remarks>
internal sealed partial class StoreWatch(WriteAheadLog log, IOptions<RaftGrainsOptions> options, ILogger<StoreWatch> logger, [Clock] TimeProvider time) : SiloWorker(time)
{
    private const int BytesBetweenPauses = 1 << 20;

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1.0 / 16);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private string? _failure;

    protected override async Task RunAsync(CancellationToken stop)
    {
        if (options.Value.Engine != RaftEngine.Memory || StateEngines.HasStores(log.StoreDirectory))
        {
            TimeSpan interval = options.Value.VerifyInterval;
            await Task.WhenAll(RepeatAsync(LookAgainAfter, readsAll: false, stop), interval > TimeSpan.Zero ? RepeatAsync(interval, readsAll: true, stop) : Task.CompletedTask);
        }
    }

    private static bool ReadSome(IEnumerator<int> reads)
    {
        long bytes = 0;
        while (bytes < BytesBetweenPauses && reads.MoveNext())
        {
            bytes += reads.Current;
        }

        return bytes >= BytesBetweenPauses;
    }

    private async Task RepeatAsync(TimeSpan interval, bool readsAll, CancellationToken stop)
    {
        await DelayAsync(interval, stop);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await LookAsync(readsAll, stop);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or StorageDamagedException or NotSupportedException or ObjectDisposedException)
            {
                if (Interlocked.Exchange(ref _failure, failure.Message) != failure.Message && !stop.IsCancellationRequested)
                {
                    LogFailure(log.StoreDirectory, failure.Message);
                }
            }

            await DelayAsync(interval, stop);
        }
    }

    private async Task LookAsync(bool readsAll, CancellationToken stop)
    {
        if (await Task.Run(log.FindForeignFiles, CancellationToken.None) is not null)
        {
            // The engine also writes by itself, and finds its files by their path.
            await Task.Run(log.Stores.Dispose, CancellationToken.None);
            return;
        }

        using IEnumerator<int> reads = log.Stores.Verify(readsAll).GetEnumerator();
        while (!stop.IsCancellationRequested && await BackgroundWork.StartAsync(BackgroundWork.LargeBytes, () => ReadSome(reads)))
        {
            await DelayAsync(Pause, stop);
        }

        await (readsAll ? Task.CompletedTask : log.SweepStoresAsync());
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Unused stores in {Directory} cannot be deleted: {Reason}")]
    private partial void LogFailure(string directory, string reason);
}
