using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Looks often whether the files of a silo are still its own, and verifies their content rarely and when it stops.</summary>
internal sealed partial class FileWatch(
    WriteAheadLog log, ClusterMetrics metrics, IOptions<RaftGrainsOptions> options, ILogger<FileWatch> logger, [Clock] TimeProvider time)
    : SiloWorker(time), ISiloWarnings
{
    private const int BytesPerSecond = 16 << 20;
    private const int BytesBetweenPauses = 1 << 20;

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TimeAtStop = TimeSpan.FromSeconds(2);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly ConcurrentDictionary<string, DamagedFile> _unrepaired = new(StringComparer.Ordinal);
    private string? _failure;

    public IEnumerable<string> Warnings => Volatile.Read(ref _failure) is { } failure
        ? [failure]
        : _unrepaired.Values.Take(1).Select(static file => $"a damaged file cannot be repaired, because {file.Obstacle}: {file.Damage}");

    protected override async Task RunAsync(CancellationToken stop)
    {
        TimeSpan interval = options.Value.VerifyInterval;
        try
        {
            await Task.WhenAll(RepeatAsync(LookAgainAfter, readsAll: false, stop), interval > TimeSpan.Zero ? RepeatAsync(interval, readsAll: true, stop) : Task.CompletedTask);

            // The last moment at which the data is still in memory.
            using CancellationTokenSource late = new(TimeAtStop, Time);
            await VerifyAsync(readsAll: interval > TimeSpan.Zero, static _ => ValueTask.CompletedTask, late.Token);
        }
        catch (ObjectDisposedException)
        {
            // The application has closed the log without stopping the silo.
        }
    }

    private async Task RepeatAsync(TimeSpan interval, bool readsAll, CancellationToken stop)
    {
        long unpaused = 0;
        await DelayAsync(interval, stop);
        while (!stop.IsCancellationRequested)
        {
            await VerifyAsync(readsAll, PaceAsync, stop);
            await DelayAsync(interval, stop);
        }

        async ValueTask PaceAsync(int bytes)
        {
            if ((unpaused += bytes) >= BytesBetweenPauses)
            {
                await Task.Delay(TimeSpan.FromSeconds((double)unpaused / BytesPerSecond), Time, stop);
                unpaused = 0;
            }
        }
    }

    private async Task VerifyAsync(bool readsAll, Func<int, ValueTask> pace, CancellationToken stop)
    {
        LogVerifier verifier = new(log, log.Files, bytes => stop.IsCancellationRequested ? ValueTask.FromCanceled(stop) : pace(bytes));
        try
        {
            HashSet<string> suspects = [.. await verifier.FindSuspectsAsync().WaitAsync(stop), .. _unrepaired.Keys];
            HashSet<string> sound = [.. suspects];
            if (readsAll || suspects.Count > 0)
            {
                await foreach (DamagedFile file in verifier.VerifyAsync(name => readsAll || suspects.Contains(name)))
                {
                    Report(file);
                    sound.ExceptWith(file.Obstacle is null ? [] : [file.Name]);
                }
            }

            sound.ToList().ForEach(name => _unrepaired.TryRemove(name, out _));

            // The other loop may have found foreign files since this pass began.
            if (Volatile.Read(ref _failure) is not null && log.FindForeignFiles() is null)
            {
                Volatile.Write(ref _failure, null);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The next start verifies all files.
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or StorageDamagedException)
        {
            string? foreign = log.FindForeignFiles();
            string finding = foreign ?? $"its files cannot be verified: {failure.Message}";
            if (Interlocked.Exchange(ref _failure, finding) != finding)
            {
                LogFailure(foreign is null ? LogLevel.Warning : LogLevel.Critical, log.Path, finding);
            }
        }
    }

    private void Report(DamagedFile file)
    {
        if (file.Obstacle is null)
        {
            metrics.CountDamagedFile(isRepaired: true);
            LogRepaired(file.Damage);
        }
        else if (_unrepaired.TryAdd(file.Name, file))
        {
            metrics.CountDamagedFile(isRepaired: false);
            LogUnrepaired(file.Damage, file.Obstacle);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A damaged file was written anew from memory; check the disk. {Damage}")]
    private partial void LogRepaired(string damage);

    [LoggerMessage(Level = LogLevel.Error, Message = "A damaged file cannot be repaired, because {Obstacle}. {Damage}")]
    private partial void LogUnrepaired(string damage, string obstacle);

    [LoggerMessage(Message = "{Directory}: {Finding}")]
    private partial void LogFailure(LogLevel level, string directory, string finding);
}
