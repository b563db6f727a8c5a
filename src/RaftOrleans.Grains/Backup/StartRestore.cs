using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Restores the backup of <see cref="RaftBackupOptions.Restore"/>, or what <see cref="RaftRecovery"/> has left, once in the life of a cluster.</summary>
/// <remarks>
/// The silo claims the restore in a shared record, with founding silos or a shared directory before it becomes active. Until the record says that the restore is
/// over, no silo creates a group, so the application never sees an empty one. A recovery holds the newest data, so it goes before a backup, and its silo does not
/// run without it.
/// </remarks>
internal sealed partial class StartRestore(
    SiloGate gate, Admission admission, SiloNodes nodes, ILocalSiloDetails silo, IOptions<RaftGrainsOptions> options, IServiceProvider services,
    ILogger<StartRestore> logger)
    : SiloWorker
{
    private const string RecordName = "restore";

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(250);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly string? _recovered = services.GetService<WriteAheadLog>() is { } log ? RecoveryFiles.FindArchive(log.Path) : null;
    private volatile bool _isOver;
    private string? _awaited;

    private string? Archive => _recovered ?? options.Value.Backup.Restore;

    public static void AddTo(IServiceCollection services)
    {
        Add<StartRestore>(services);
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, EarlyClaim>();
    }

    /// <summary>Whether groups may be created.</summary>
    public async Task<bool> IsOverAsync(CancellationToken stop)
    {
        if (_isOver || Archive is not null || !admission.Admitted.IsCompletedSuccessfully)
        {
            return _isOver;
        }

        try
        {
            Claim? claim = (await ReadAsync(stop)).Claim;
            if (claim is { IsOver: false } && Interlocked.Exchange(ref _awaited, claim.Silo) != claim.Silo)
            {
                LogWaits(claim.Silo);
            }

            return _isOver = claim is not { IsOver: false };
        }
        catch (IOException)
        {
            return false;
        }
    }

    protected override async Task RunAsync(CancellationToken stop)
    {
        if (await admission.WaitAsync(stop))
        {
            await LateRefusal.StopAsync(Task.Run(() => RestoreAsync(stop), stop), services);
        }
    }

    /// <returns>Why the application must not run.</returns>
    private async Task<string?> RestoreAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                (Claim? claim, long revision) = await ClaimAsync(stop);
                if (claim is not { IsOver: false } || (Archive is null && claim.Silo != silo.Name))
                {
                    _isOver |= claim is { IsOver: true };
                    return null;
                }

                if (claim.Silo == silo.Name && (Archive is null || nodes.ActiveSilos.Count >= options.Value.Silos))
                {
                    // Without the setting, the operator has given the restore up.
                    await (Archive is null ? Task.CompletedTask : RestoreArchiveAsync(Archive, stop));
                    await WriteAsync(claim with { IsOver = true }, revision, stop);
                    continue;
                }
            }
            catch (LabException failure) when (failure.Reason is LabFailure.Invalid or LabFailure.Unsupported)
            {
                return Explain(failure);
            }
            catch (Exception failure) when (failure is LabException or IOException)
            {
                LogRetries(Archive is null ? LogLevel.Debug : LogLevel.Warning, failure.Message);
            }

            await Task.Delay(LookAgainAfter, stop);
        }
    }

    private async Task RestoreArchiveAsync(string archive, CancellationToken stop)
    {
        // The archive of a recovery is put away as soon as it is restored.
        if (archive == _recovered && !File.Exists(archive))
        {
            return;
        }

        try
        {
            RestoreResult result = await services.GetRequiredService<IRaftBackup>().RestoreAsync(archive, options: null, stop);
            LogRestored(result.Restored.Count + result.Unchanged.Count, archive, result.Backup.Time);
            string kept = archive == _recovered ? RecoveryFiles.PutAway(archive) : archive;
            if (result.Skipped.Count > 0)
            {
                LogSkipped(string.Join(", ", result.Skipped), kept);
            }
        }
        catch (LabException failure) when (failure.Reason == LabFailure.Conflict)
        {
            // For a recovery, the next claim stops the silo.
            LogRefused(archive, failure.Message);
        }
        catch (Exception failure) when (failure is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            throw new LabException(LabFailure.Invalid, failure.Message, failure);
        }
    }

    /// <summary>Claims the restore if this silo has a backup, and no silo has claimed it or that one has stopped.</summary>
    /// <exception cref="LabException">The backup cannot be read, or it is a recovery that this cluster will not restore.</exception>
    private async Task<(Claim? Claim, long Revision)> ClaimAsync(CancellationToken stop, bool isEarly = false)
    {
        (Claim? claim, long revision) = await ReadAsync(stop);
        bool recovers = File.Exists(_recovered);
        if (recovers && claim is not null && (claim.IsOver || (claim.IsRecovery && claim.Silo != silo.Name)))
        {
            throw NotRecovered(claim.IsOver ? "the cluster has other data by now" : $"silo '{claim.Silo}' has a recovery too");
        }

        bool isTaken = claim is not null && (claim.IsOver || claim.Silo == silo.Name || (!recovers && (claim.IsRecovery || isEarly || nodes.IsThere(claim.Silo))));
        if (Archive is not { } archive || isTaken)
        {
            return (claim, revision);
        }

        if ((await ReadManifestAsync(archive, stop)).RecoveredFrom == gate.Gate.Identity && recovers && gate.IsBoundToCluster)
        {
            throw NotRecovered("this is still the old cluster, because other silos or the shared directory have their old files");
        }

        await WriteAsync(new Claim(silo.Name, IsOver: false, recovers), revision, stop);
        return await ClaimAsync(stop, isEarly);

        static LabException NotRecovered(string why) => new(LabFailure.Invalid, $"{why}. {RecoveryFiles.Remedy}. To join this cluster as it is, move that file away");
    }

    private static async Task<BackupManifest> ReadManifestAsync(string archive, CancellationToken stop)
    {
        try
        {
            await using FileStream file = Directory.Exists(archive) ? throw new IOException("it is a directory; name one file") : File.OpenRead(archive);
            using ArchiveReader reader = await ArchiveReader.OpenAsync(file, stop);
            return reader.Manifest;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new LabException(LabFailure.Invalid, failure.Message, failure);
        }
    }

    private async Task ClaimEarlyAsync(CancellationToken cancellation)
    {
        while (Archive is not null && (gate.IsBoundToCluster || services.GetService<ClusterDocuments>()?.Documents is LogDocuments))
        {
            try
            {
                await ClaimAsync(cancellation, isEarly: true);
                return;
            }
            catch (LabException failure)
            {
                throw LateRefusal.AtStart(Explain(failure));
            }
            catch (IOException)
            {
                await Task.Delay(LookAgainAfter, cancellation);
            }
        }
    }

    private string Explain(LabException failure) => $"the backup '{Archive}' cannot be restored: {failure.Message}";

    private async Task<(Claim? Claim, long Revision)> ReadAsync(CancellationToken stop)
    {
        DocumentVersion found = await gate.AskSharedAsync(static shared => shared.ReadAsync(RecordName), stop);
        return (found.Version == 0 ? null : JsonSerializer.Deserialize<Claim>(found.Bytes.Span), found.Version);
    }

    private Task<long?> WriteAsync(Claim claim, long revision, CancellationToken stop) =>
        gate.AskSharedAsync(shared => shared.WriteAsync(RecordName, revision, JsonSerializer.SerializeToUtf8Bytes(claim)), stop);

    [LoggerMessage(Level = LogLevel.Information, Message = "Restored {Groups} groups from {Archive}, which is from {Time:u}")]
    private partial void LogRestored(int groups, string archive, DateTimeOffset time);

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "This silo creates no groups until silo '{Silo}' has restored its backup. To give that up, start that silo without the backup")]
    private partial void LogWaits(string silo);

    [LoggerMessage(Message = "The restore continues after a failure: {Reason}")]
    private partial void LogRetries(LogLevel level, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "The backup {Archive} is not restored: {Reason}")]
    private partial void LogRefused(string archive, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message =
        "The groups {Groups} were not restored, because their state machines are unknown. Register them, and restore them from {Archive}")]
    private partial void LogSkipped(string groups, string archive);

    private sealed record Claim(string Silo, bool IsOver, bool IsRecovery);

    private sealed class EarlyClaim(StartRestore restore) : ILifecycleParticipant<ISiloLifecycle>
    {
        /// <summary>Follows <see cref="Admission"/>.</summary>
        public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(nameof(EarlyClaim), ServiceLifecycleStage.First + 2, restore.ClaimEarlyAsync);
    }
}
