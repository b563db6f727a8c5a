using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Verifies the files of a silo in the background and when it stops.</summary>
internal sealed partial class FileWatch(
    WriteAheadLog log, ClusterMetrics metrics, IOptions<RaftGrainsOptions> options, ILogger<FileWatch> logger, [Clock] TimeProvider time)
    : SiloWorker(time), ISiloWarnings
{
    private const int BytesPerSecond = 16 << 20;
    private const int BytesBetweenPauses = 1 << 20;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TimeAtStop = TimeSpan.FromSeconds(2);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private volatile DamagedFile[] _unrepaired = [];

    public IEnumerable<string> Warnings => _unrepaired.Take(1).Select(static file => $"a damaged file cannot be repaired, because {file.Obstacle}: {file.Damage}");

    protected override Task RunAsync(CancellationToken stop) => options.Value.VerifyInterval == TimeSpan.Zero
        ? Task.CompletedTask
        : WatchAsync(options.Value.VerifyInterval, stop);

    private async Task WatchAsync(TimeSpan interval, CancellationToken stop)
    {
        long unpaused = 0;
        for (long last = Time.GetTimestamp(); !stop.IsCancellationRequested;)
        {
            bool isRetry = _unrepaired.Length > 0 && Time.GetElapsedTime(last) < interval;
            await DelayAsync(_unrepaired.Length > 0 && RetryAfter < interval ? RetryAfter : interval, stop);
            await VerifyAsync(name => !isRetry || Array.Exists(_unrepaired, file => file.Name == name), PaceAsync, stop);
            last = isRetry ? last : Time.GetTimestamp();
        }

        // The last moment at which the data is still in memory.
        using CancellationTokenSource late = new(TimeAtStop, Time);
        await VerifyAsync(static _ => true, static _ => ValueTask.CompletedTask, late.Token);

        async ValueTask PaceAsync(int bytes)
        {
            if ((unpaused += bytes) >= BytesBetweenPauses)
            {
                await Task.Delay(TimeSpan.FromSeconds((double)unpaused / BytesPerSecond), Time, stop);
                unpaused = 0;
            }
        }
    }

    private async Task VerifyAsync(Func<string, bool> isWanted, Func<int, ValueTask> pace, CancellationToken stop)
    {
        LogVerifier verifier = new(log, log.Files, bytes => stop.IsCancellationRequested ? ValueTask.FromCanceled(stop) : pace(bytes));
        List<DamagedFile> unrepaired = [];
        try
        {
            await foreach (DamagedFile file in verifier.VerifyAsync(isWanted))
            {
                Report(file);
                unrepaired.AddRange(file.Obstacle is null ? [] : [file]);
            }

            _unrepaired = [.. unrepaired];
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The next start verifies all files.
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or StorageDamagedException)
        {
            // The nodes report a log that has failed.
            LogNotVerified(failure.Message);
        }
    }

    private void Report(DamagedFile file)
    {
        if (file.Obstacle is null)
        {
            metrics.CountDamagedFile(isRepaired: true);
            LogRepaired(file.Damage);
        }
        else if (!Array.Exists(_unrepaired, known => known.Name == file.Name))
        {
            _unrepaired = [.. _unrepaired, file];
            metrics.CountDamagedFile(isRepaired: false);
            LogUnrepaired(file.Damage, file.Obstacle);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A damaged file was written anew from memory; check the disk. {Damage}")]
    private partial void LogRepaired(string damage);

    [LoggerMessage(Level = LogLevel.Error, Message = "A damaged file cannot be repaired, because {Obstacle}. {Damage}")]
    private partial void LogUnrepaired(string damage, string obstacle);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The verification of the files has failed: {Reason}")]
    private partial void LogNotVerified(string reason);
}
