using System.Globalization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Saves a backup whenever the newest one of this cluster in a directory is older than the interval, and deletes the oldest.</summary>
/// <remarks>
/// The directory is the only memory, so a restart changes nothing, and silos that share it take turns. The name of a file has the identity of its cluster. So
/// an empty cluster that starts after a disaster never deletes the backups of the lost one.
/// </remarks>
internal sealed partial class BackupSchedule(
    IRaftBackup backups, SiloGate gate, Admission admission, StartRestore restore, ClusterWatch watch, ClusterMetrics metrics,
    IOptions<RaftGrainsOptions> options, ILogger<BackupSchedule> logger, [Clock] TimeProvider time)
    : SiloWorker(time), ISiloWarnings
{
    private const string Ending = ".backup";
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly RaftBackupOptions _options = options.Value.Backup;
    private readonly BackupTimes _times = new(options.Value.Backup.Interval);
    private volatile BackupAges? _ages;

    /// <summary>Why the last attempt since the newest backup has failed, or null.</summary>
    private volatile string? _failure;

    /// <summary>It reads the clock, so that a backup that hangs shows too.</summary>
    public IEnumerable<string> Warnings => (_ages, _failure) is ({ Started: var started, Newest: var newest }, var failure)
        && _times.IsOverdue(Time.GetUtcNow(), started, newest, failure is not null)
        ? [FormattableString.Invariant($"its backups are overdue: '{_options.Directory}' has none since {(newest ?? started).UtcDateTime:u}{(failure is null ? "" : $"; {failure}")}")]
        : [];

    private string Prefix => $"raft-{gate.Gate.Identity.ToString("N")[..8]}-";

    protected override async Task RunAsync(CancellationToken stop)
    {
        if (_options.Directory is not { } directory || !await admission.WaitAsync(stop))
        {
            return;
        }

        // This work starts again after an unexpected failure, which must not hide the age.
        BackupAges ages = _ages ??= new BackupAges(Time, _options.Interval);
        metrics.SetBackup(ages.Newest, ages.Started, _options.Interval);
        for (; !stop.IsCancellationRequested; await DelayAsync(_times.Period, stop))
        {
            try
            {
                PrivateDirectory.Create(directory);
                Look(directory, ages);
                if (_times.MayBegin(Time.GetUtcNow(), ages.Started, ages.Newest, lacksGroups: watch.Missing.Any())
                    && !await restore.IsPendingAsync(stop))
                {
                    await SaveAsync(directory, ages, stop);
                }
            }
            catch (Exception failure) when (failure is LabException or IOException or UnauthorizedAccessException && !stop.IsCancellationRequested)
            {
                _failure = failure.Message;
                LogFailed(directory, failure.Message);
            }
        }
    }

    private void Look(string directory, BackupAges ages)
    {
        if (ages.Note(Saved(directory).LastOrDefault()?.Time))
        {
            _failure = null;
        }

        metrics.SetBackup(ages.Newest, ages.Started, _options.Interval);
    }

    private async Task SaveAsync(string directory, BackupAges ages, CancellationToken stop)
    {
        await using FileStream? turn = TryLock(Path.Combine(directory, $"{Prefix}lock"));
        Look(directory, ages);
        if (turn is null || !_times.IsDue(Time.GetUtcNow(), ages.Newest))
        {
            return;
        }

        Array.ForEach(Directory.GetFiles(directory, $"{Prefix}*{Ending}{WholeFile.PartialEnding}"), DiskSync.Delete);
        string path = Path.Combine(directory, Prefix + ages.NextName.ToString(TimeFormat, CultureInfo.InvariantCulture) + Ending);
        BackupInfo saved = await backups.SaveAsync(path, stop);
        Look(directory, ages);
        string losses = string.Concat(saved.Losses.Select(static loss => $"; {loss}"));
        LogSaved(saved.Groups.Count, path, losses);

        // The last whole backup may be the last copy of a withdrawn group.
        bool keepsWhole = saved.Losses.Count > 0;
        foreach (SavedFile old in Saved(directory).SkipLast(_options.Keep).Reverse())
        {
            if (keepsWhole && (await BackupInfo.InspectAsync(old.Path, stop)).Losses is [])
            {
                keepsWhole = false;
                continue;
            }

            DiskSync.Delete(old.Path);
        }
    }

    /// <returns>Null while another silo saves.</returns>
    private static FileStream? TryLock(string path)
    {
        try
        {
            return LockedFile.Hold(path);
        }
        catch (IOException failure) when (LockedFile.IsHeld(failure))
        {
            return null;
        }
    }

    /// <summary>The backups of this cluster, the oldest first.</summary>
    private IEnumerable<SavedFile> Saved(string directory) =>
        from path in Directory.GetFiles(directory, $"{Prefix}*{Ending}")
        let time = DateTimeOffset.TryParseExact(
            Path.GetFileNameWithoutExtension(path)[Prefix.Length..], TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
            out DateTimeOffset parsed)
            ? parsed
            : DateTimeOffset.MaxValue
        where time.Year < DateTimeOffset.MaxValue.Year
        orderby time
        select new SavedFile(path, time);

    [LoggerMessage(Level = LogLevel.Information, Message = "Saved a backup of {Groups} group(s) to {Path}{Losses}")]
    private partial void LogSaved(int groups, string path, string losses);

    [LoggerMessage(Level = LogLevel.Error, Message = "The backup into {Directory} has failed, and will be retried: {Reason}")]
    private partial void LogFailed(string directory, string reason);

    private sealed record SavedFile(string Path, DateTimeOffset Time);
}
