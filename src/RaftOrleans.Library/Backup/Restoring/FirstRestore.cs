namespace RaftOrleans.Library;

/// <summary>The shared record of the restore with which a cluster begins.</summary>
/// <param name="Silo">The silo that restores.</param>
internal sealed record RestoreClaim(string Silo, bool IsOver, bool IsRecovery);

/// <summary>What <see cref="FirstRestore"/> needs from its silo. A call throws an <see cref="IOException"/> if the shared record is out of reach.</summary>
internal interface IFirstRestoreHost
{
    string Name { get; }

    TimeProvider Time { get; }

    /// <summary>Whether the silo has started with a backup or a recovery.</summary>
    bool HasArchive { get; }

    /// <summary>Whether it has a recovery that is not restored yet.</summary>
    bool HasRecovery { get; }

    /// <summary>Whether so many silos are active that groups get their places.</summary>
    bool HasEnoughSilos { get; }

    bool IsActive(string silo);

    Task<(RestoreClaim? Claim, long Revision)> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Writes the record, unless it has another revision by now.</summary>
    Task WriteAsync(RestoreClaim claim, long revision, CancellationToken cancellationToken);

    /// <summary>Whether the archive was recovered from the files of this very cluster.</summary>
    /// <exception cref="LabException">It cannot be read.</exception>
    Task<bool> IsOfThisClusterAsync(CancellationToken cancellationToken);

    /// <summary>Runs a <see cref="RestoreJob"/>, and then puts a recovery away.</summary>
    Task RestoreAsync(CancellationToken cancellationToken);

    void WaitsFor(string silo);

    void Retries(string reason);

    /// <summary>The cluster has data, and keeps it.</summary>
    void IsRefused(string reason);
}

/// <summary>One silo's part in the restore of a backup or a recovery, once in the life of a cluster.</summary>
/// <remarks>
/// A silo with an archive claims the restore in a shared record, if it can before it becomes active. Until the record says that the restore is over, no silo creates
/// a group, so the application never sees an empty one. A recovery holds the newest data, so it goes before a backup, and its silo does not run without it.
/// </remarks>
internal sealed class FirstRestore(IFirstRestoreHost host, BackupRules rules)
{
    public const string Remedy =
        "Stop all silos, run raft recover once with all directories that have survived, and start the other silos with new directories,"
        + " and all with a new Raft:Cluster if you use one";

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(250);

    private volatile bool _isOver;

    public async Task<bool> MayCreateGroupsAsync(CancellationToken stop) => host.HasEnoughSilos && !await IsPendingAsync(stop);

    /// <summary>Whether a restore has been claimed and is not over, or may be.</summary>
    public async Task<bool> IsPendingAsync(CancellationToken stop)
    {
        if (_isOver || host.HasArchive)
        {
            return !_isOver;
        }

        try
        {
            bool hadEnoughSilos = host.HasEnoughSilos;
            RestoreClaim? claim = (await host.ReadAsync(stop)).Claim;
            if (claim is { IsOver: false })
            {
                host.WaitsFor(claim.Silo);
                return true;
            }

            if (claim is not null || rules.IsTooLateToClaim(hadEnoughSilos))
            {
                _isOver = true;
            }

            return false;
        }
        catch (IOException)
        {
            return true;
        }
    }

    /// <summary>Claims the restore before the silo becomes active.</summary>
    /// <exception cref="LabException">The silo must not run.</exception>
    public async Task ClaimEarlyAsync(CancellationToken stop)
    {
        for (; host.HasArchive; await Task.Delay(LookAgainAfter, host.Time, stop))
        {
            try
            {
                await ClaimAsync(isEarly: true, stop);
                return;
            }
            catch (IOException)
            {
                // The founding silos may still be starting.
            }
        }
    }

    /// <summary>Restores if this silo has the claim or can take it over. It completes when the silo has nothing left to do.</summary>
    /// <exception cref="LabException">The silo must not run.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                // A silo that joins after the reading may have taken the claim for its recovery.
                bool hadEnoughSilos = host.HasEnoughSilos;
                (RestoreClaim? claim, long revision) = await ClaimAsync(isEarly: false, stop);
                if (claim is { IsOver: true })
                {
                    _isOver = true;
                    return;
                }

                if (claim is null || (!host.HasArchive && claim.Silo != host.Name))
                {
                    return;
                }

                if (claim.Silo == host.Name && (!host.HasArchive || hadEnoughSilos))
                {
                    // Without an archive, the operator has given the restore up, or a recovery was put away just before a crash.
                    await (host.HasArchive ? RestoreAsync(stop) : Task.CompletedTask);
                    await host.WriteAsync(claim with { IsOver = true }, revision, stop);
                    continue;
                }
            }
            catch (Exception failure) when (failure is IOException or LabException { Reason: not (LabFailure.Invalid or LabFailure.Unsupported) })
            {
                host.Retries(failure.Message);
            }

            await Task.Delay(LookAgainAfter, host.Time, stop);
        }
    }

    private static LabException NotRecovered(string why) => new(LabFailure.Invalid, $"{why}. {Remedy}. To join this cluster as it is, move that file away");

    private async Task RestoreAsync(CancellationToken stop)
    {
        try
        {
            await host.RestoreAsync(stop);
        }
        catch (LabException failure) when (failure.Reason == LabFailure.Conflict)
        {
            // For a recovery, the next claim stops the silo.
            host.IsRefused(failure.Message);
        }
    }

    /// <summary>Claims the restore if this silo has an archive, and no silo has claimed it or that one has stopped.</summary>
    /// <exception cref="LabException">The archive cannot be read, or it is a recovery that this cluster will not restore.</exception>
    private async Task<(RestoreClaim? Claim, long Revision)> ClaimAsync(bool isEarly, CancellationToken stop)
    {
        while (true)
        {
            (RestoreClaim? claim, long revision) = await host.ReadAsync(stop);
            bool recovers = host.HasRecovery;
            if (recovers && claim is not null && (claim.IsOver || (claim.IsRecovery && claim.Silo != host.Name)))
            {
                throw NotRecovered(claim.IsOver ? "the cluster has other data by now" : $"silo '{claim.Silo}' has a recovery too");
            }

            bool isFree = claim is null || MayTakeOver(claim, recovers, isEarly);
            if (!host.HasArchive || !isFree)
            {
                return (claim, revision);
            }

            if (await host.IsOfThisClusterAsync(stop) && recovers)
            {
                throw NotRecovered("this is still the old cluster, because other silos or the shared directory have their old files");
            }

            await host.WriteAsync(new RestoreClaim(host.Name, IsOver: false, recovers), revision, stop);
        }
    }

    private bool MayTakeOver(RestoreClaim claim, bool recovers, bool isEarly)
    {
        if (claim.IsOver || claim.Silo == host.Name)
        {
            return false;
        }

        if (recovers)
        {
            return rules.RecoveryGoesFirst();
        }

        // A backup never takes the place of a recovery, which has newer data.
        return !claim.IsRecovery && !isEarly && !host.IsActive(claim.Silo);
    }
}
