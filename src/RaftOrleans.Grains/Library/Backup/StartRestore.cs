using System.Text.Json;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Runs the <see cref="FirstRestore"/> of this silo, with the backup of <see cref="RaftBackupOptions.Restore"/> or what <see cref="RaftRecovery"/> has left.</summary>
internal sealed partial class StartRestore(
    SiloGate gate,
    Admission admission,
    SiloNodes nodes,
    ILocalSiloDetails details,
    IOptions<RaftGrainsOptions> options,
    IRaftBackup backup,
    IGrainFactory grains,
    LateRefusal late,
    ILogger<StartRestore> logger,
    [Clock] TimeProvider time,
    WriteAheadLog? log = null,
    ClusterDocuments? documents = null)
    : SiloWorker(time), IFirstRestoreHost
{
    private const string RecordName = "restore";

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly string? _recovered = RecoveryFiles.FindArchive(log);
    private FirstRestore? _first;
    private string? _awaited;

    public string Name => details.Name;

    public bool HasArchive => Archive is not null;

    public bool HasRecovery => File.Exists(_recovered);

    public bool HasEnoughSilos => nodes.ActiveSilos.Count >= options.Value.Silos;

    private string? Archive => _recovered ?? options.Value.Backup.Restore;

    private FirstRestore First => LazyInitializer.EnsureInitialized(ref _first, () => new FirstRestore(this, BackupRules.Correct));

    public override void Join(SiloLifecycle lifecycle)
    {
        base.Join(lifecycle);
        lifecycle.On(SiloSteps.RestoreClaim, ClaimEarlyAsync);
    }

    public async Task<bool> MayCreateGroupsAsync(CancellationToken stop) => admission.Admitted.IsCompletedSuccessfully && await First.MayCreateGroupsAsync(stop);

    /// <inheritdoc cref="FirstRestore.IsPendingAsync"/>
    public Task<bool> IsPendingAsync(CancellationToken stop) => First.IsPendingAsync(stop);

    public bool IsActive(string silo) => nodes.IsThere(silo);

    public async Task<(RestoreClaim? Claim, long Revision)> ReadAsync(CancellationToken cancellationToken)
    {
        DocumentVersion found = await gate.AskSharedAsync(static shared => shared.ReadAsync(RecordName), cancellationToken);
        RestoreClaim? claim = found.Version == 0 ? null : JsonSerializer.Deserialize<RestoreClaim>(found.Bytes.Span);

        // A recovery belongs to its files, and a restart may give their silo another name.
        bool isRenamed = claim is { IsRecovery: true, IsOver: false } && claim.Silo != Name && log is not null
            && await gate.AskSharedAsync(shared => IdentityCheck.FindLogAsync(shared, claim.Silo), cancellationToken) == log.Id;
        return (isRenamed ? claim! with { Silo = Name } : claim, found.Version);
    }

    public Task WriteAsync(RestoreClaim claim, long revision, CancellationToken cancellationToken) =>
        gate.AskSharedAsync(shared => shared.WriteAsync(RecordName, revision, JsonSerializer.SerializeToUtf8Bytes(claim)), cancellationToken);

    public async Task<bool> IsOfThisClusterAsync(CancellationToken cancellationToken) =>
        (await ReadManifestAsync(verifiesAll: false, cancellationToken)).RecoveredFrom == gate.Gate.Identity && gate.IsBoundToCluster;

    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        // The archive of a recovery is put away as soon as it is restored.
        if (_recovered is not null && !HasRecovery)
        {
            return;
        }

        await RequireMachinesAsync(cancellationToken);
        try
        {
            RestoreResult result = await backup.RestoreAsync(Archive!, options: null, cancellationToken);
            RequireNone(result.Skipped);
            LogRestored(result.Restored.Count + result.Unchanged.Count, Archive!, result.Backup.Time);
            string kept = _recovered is null ? Archive! : RecoveryFiles.PutAway(_recovered);
            if (result.Backup.Losses is [var first, ..] losses)
            {
                LogLosses(losses.Count, first, kept);
            }
        }
        catch (LabException failure) when (failure.Reason == LabFailure.Invalid)
        {
            // A damaged file has its own remedy.
            await ReadManifestAsync(verifiesAll: true, cancellationToken);
            throw;
        }
        catch (Exception failure) when (failure is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            throw new LabException(LabFailure.Invalid, failure.Message, failure);
        }
    }

    public void WaitsFor(string silo)
    {
        if (Interlocked.Exchange(ref _awaited, silo) != silo)
        {
            LogWaits(silo);
        }
    }

    public void Retries(string reason) => LogRetries(HasArchive ? LogLevel.Warning : LogLevel.Debug, reason);

    public void IsRefused(string reason) => LogRefused(Archive!, reason);

    protected override async Task RunAsync(CancellationToken stop)
    {
        if (await admission.WaitAsync(stop))
        {
            await late.StopAsync(RefusalOfAsync(First.RunAsync(stop)));
        }
    }

    private async Task<BackupManifest> ReadManifestAsync(bool verifiesAll, CancellationToken cancellation)
    {
        try
        {
            await using FileStream file = Directory.Exists(Archive) ? throw new IOException("it is a directory") : File.OpenRead(Archive!);
            using ArchiveReader reader = await ArchiveReader.OpenAsync(file, cancellation);
            if (verifiesAll)
            {
                await reader.VerifyAsync(cancellation);
            }

            return reader.Manifest;
        }
        catch (Exception failure) when (failure is LabException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            string remedy = (failure, _recovered) switch
            {
                (UnauthorizedAccessException, _) => "; let the silo's user read it",
                (_, null) => "; name one intact backup file in Raft:Backup:Restore",
                _ => $". {FirstRestore.Remedy}",
            };
            throw new LabException(LabFailure.Invalid, failure.Message.TrimEnd('.') + remedy, failure);
        }
    }

    /// <summary>A restore skips a group without a state machine, and the application could then create it anew, empty.</summary>
    private async Task RequireMachinesAsync(CancellationToken cancellation)
    {
        BackupManifest manifest = await ReadManifestAsync(verifiesAll: false, cancellation);
        if (manifest.Groups.Any(static group => group.Specification is null))
        {
            RequireNone(RestorePlan.Of(manifest, await new GrainBackupCluster(grains, Time, cancellation).DescribeAsync(), []).Skipped);
        }
    }

    private void RequireNone(IReadOnlyList<string> skipped)
    {
        if (skipped.Count > 0)
        {
            string drop = _recovered is null ? "remove Raft:Backup:Restore" : "move the file away";
            throw new LabException(
                LabFailure.Invalid,
                $"the state machines of these groups are unknown: {string.Join(", ", skipped)}; add them to the application's groups or to"
                    + $" the host's Groups. To leave them out, {drop}, start the silo, and run raft backup restore with the file");
        }
    }

    /// <summary>Only founding silos and a shared directory answer before the silo is active.</summary>
    private async Task ClaimEarlyAsync(CancellationToken cancellation)
    {
        if ((gate.IsBoundToCluster || documents?.Documents is LogDocuments)
            && await RefusalOfAsync(First.ClaimEarlyAsync(cancellation)) is { } reason)
        {
            throw LateRefusal.AtStart(reason);
        }
    }

    /// <returns>Why the application must not run; null if it may.</returns>
    private async Task<string?> RefusalOfAsync(Task step)
    {
        try
        {
            await step;
            return null;
        }
        catch (LabException failure)
        {
            return Diagnostic.Because($"the backup '{Archive}' cannot be restored", failure.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Restored {Groups} group(s) from {Archive}, which is from {Time:u}")]
    private partial void LogRestored(int groups, string archive, DateTimeOffset time);

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "This silo creates no groups until silo '{Silo}' has restored its backup. To give that up, start that silo without the backup")]
    private partial void LogWaits(string silo);

    [LoggerMessage(Message = "The restore continues after a failure: {Reason}")]
    private partial void LogRetries(LogLevel level, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "The backup {Archive} is not restored, because {Reason}")]
    private partial void LogRefused(string archive, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "The restored data may be incomplete. Its backup lists {Count} loss(es), first: {First}. See raft backup inspect {Archive}")]
    private partial void LogLosses(int count, string first, string archive);
}
