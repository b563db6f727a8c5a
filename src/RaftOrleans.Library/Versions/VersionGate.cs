namespace RaftOrleans.Library;

/// <summary>Decides whether a silo may take part in its cluster, and when the cluster's version rises.</summary>
/// <remarks>
/// <para>1. The active version is in a shared <see cref="ClusterMark"/>, which is replaced only over the revision that was read. It never falls.</para>
/// <para>2. A silo joins only if its program supports that version, and rewrites the mark when it does. It joins once surveys can see it, and only then starts
/// its nodes. It also tries earlier where it can, so that a refused silo disturbs no other.</para>
/// <para>3. A silo raises the version by reading the mark, surveying the cluster, and then writing the mark. All silos must have answered, and must support the
/// new version. A silo that has returned with the old program since it answered has rewritten the mark, so the write fails.</para>
/// <para>4. A silo stores a version in its own files before it uses it.</para>
/// <para>5. A silo that joins below the lowest version of its program raises the version to that, as in rule 3. Only the active silos count, because the
/// others cannot return without joining.</para>
/// </remarks>
/// <param name="stored">The mark in this silo's files; null if they have none.</param>
internal sealed class VersionGate(VersionRange own, ClusterMark? stored, IGateProcess process, GateRules? rules = null)
{
    private static readonly TimeSpan MinPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxPeriod = TimeSpan.FromSeconds(10);

    private readonly GateRules _rules = rules ?? GateRules.Correct;
    private readonly AsyncGate _learning = new();
    private readonly int _versionOfFiles = stored?.Version ?? 0;
    private volatile ClusterMark? _known = stored;

    /// <summary>The active version as far as this silo knows; 0 until it knows one that its program supports.</summary>
    /// <remarks>Code asks this before it sends or writes a newer format.</remarks>
    public int Active => _known is { } known && known.Version >= own.Min ? _rules.VersionToUse(own, known.Version) : 0;

    /// <summary>Whether no silo has ever written with <see cref="ClusterVersions.Conventions"/> active.</summary>
    public bool HasSkippedConventions => _known is { Version: < ClusterVersions.Conventions } or { SkippedConventions: true };

    /// <summary>The identity of the cluster, once the silo has joined.</summary>
    public Guid Identity => _known?.Identity ?? Guid.Empty;

    /// <summary>Why the silo's own files are not for this program; null if they are.</summary>
    public string? RefusalOfFiles => WhyTooOld(_versionOfFiles, "its files have");

    /// <summary>The highest version that all silos support, or why that is unknown.</summary>
    public static (int Version, string? Obstacle) FindCommon(ClusterView cluster, GateRules rules)
    {
        if (FindDoubt(cluster, rules) is { } doubt)
        {
            return (0, doubt);
        }

        SiloTraits oldest = cluster.Reports.Select(static report => report.Silo).MinBy(static silo => silo.Versions.Max)!;
        bool holdsOthersBack = cluster.Reports.Any(report => report.Silo.Versions.Max > oldest.Versions.Max);
        return (oldest.Versions.Max, holdsOthersBack ? $"silo '{oldest.Name}' has the old program" : null);
    }

    /// <summary>Rule 2. The first silo of a cluster creates the mark with its highest version.</summary>
    /// <returns>Why this silo must not run, with the remedy; null if it has joined.</returns>
    public async Task<string?> JoinAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            (ClusterMark? mark, long revision) = await process.ReadAsync(cancellationToken);
            ClusterMark joined = (mark ?? NewMark()).JoinedBy(own);
            if (WhyTooOld(joined.Version, "the cluster has") is { } refusal)
            {
                return refusal;
            }

            // Files that were written under a version need that version.
            if (mark?.Version < _versionOfFiles)
            {
                return $"its files have version {_versionOfFiles}, and the cluster has version {mark.Version}. First upgrade all silos and run: raft upgrade finish;"
                    + " or move its files away to start it without them";
            }

            if ((mark is not null && !_rules.RewritesMark) || await process.TryWriteAsync(joined, revision, cancellationToken))
            {
                await LearnAsync(joined);
                return null;
            }
        }
    }

    /// <summary>Rules 2 and 5, for a silo that surveys can see.</summary>
    /// <returns>Why this silo must not run, with the remedy; null if it may start its nodes.</returns>
    /// <exception cref="IOException">The mark is out of reach, or an active silo does not answer.</exception>
    public async Task<string?> AdmitAsync(CancellationToken cancellationToken) =>
        await JoinAsync(cancellationToken) ?? await ReachMinimumAsync(cancellationToken);

    /// <summary>Raises the version now, as far as all silos support it.</summary>
    /// <returns>The active version.</returns>
    /// <exception cref="LabException">A silo has the old program or does not answer, and the version could not rise at all.</exception>
    public async Task<int> FinishAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            (ClusterMark mark, long revision) = await ReadAsync(cancellationToken);
            (int common, string? obstacle) = FindCommon(await process.SurveyAsync(cancellationToken), _rules);
            if (common <= mark.Version)
            {
                return obstacle is null ? mark.Version : throw new LabException(LabFailure.Conflict, $"the cluster stays at version {mark.Version}: {obstacle}");
            }

            if (await TryRaiseAsync(mark.RaisedTo(common), revision, cancellationToken))
            {
                return common;
            }
        }
    }

    /// <summary>Follows the active version and raises it, until it is the highest of this program. It cannot rise further while this silo runs.</summary>
    /// <param name="after">How long all silos must have run a newer program; zero for never.</param>
    public async Task KeepAsync(TimeSpan after, CancellationToken cancellationToken)
    {
        bool raises = after != TimeSpan.Zero;
        TimeSpan period = raises ? new TimeSpan(Math.Clamp(after.Ticks / 4, MinPeriod.Ticks, MaxPeriod.Ticks)) : MaxPeriod;
        (long OldJoins, int Version, long Since)? ready = null;
        while (_known?.Version < own.Max)
        {
            await Task.Delay(period, process.Time, cancellationToken);
            try
            {
                (ClusterMark mark, long revision) = await ReadAsync(cancellationToken);
                int common = raises ? FindCommon(await process.SurveyAsync(cancellationToken), _rules).Version : 0;
                if (common <= mark.Version)
                {
                    // A silent silo only delays the rise. If it returns with the old program, the mark shows that.
                    continue;
                }

                if (ready?.OldJoins != mark.OldJoins || ready.Value.Version != common)
                {
                    ready = (mark.OldJoins, common, process.Time.GetTimestamp());
                }

                if (process.Time.GetElapsedTime(ready.Value.Since) >= after)
                {
                    await TryRaiseAsync(mark.RaisedTo(common), revision, cancellationToken);
                }
            }
            catch (Exception failure) when (failure is IOException or OutcomeUnknownException)
            {
                // The next look tries again.
            }
        }
    }

    /// <summary>Why a survey may have missed a silo with the old program; null if it has seen all. A rise cannot be undone.</summary>
    private static string? FindDoubt(ClusterView cluster, GateRules rules)
    {
        if (cluster.Doubt is { } doubt)
        {
            return doubt;
        }

        if (!cluster.Reports.Any())
        {
            return "no silo answers";
        }

        if (rules.WaitsForSilentSilos && cluster.Silos.FirstOrDefault(silo => !cluster.HasAnswered(silo)) is { } silent)
        {
            return $"silo '{silent}' does not answer; start it, or remove it";
        }

        string? unplaced = cluster.Groups.Where(static group => !group.IsParked)
            .FirstOrDefault(static group => group.Members.Count == 0 || group.Members.Any(static member => member.Silo is null))?.Name;
        return unplaced is null ? null : $"the silos of group '{unplaced}' are unknown, because too few of its nodes run";
    }

    private string? WhyTooOld(int version, string holder) => _rules.IsTooOld(own, version)
        ? $"it is too old: {holder} version {version}, and this program supports {own}. Start the newer program;"
            + " a version that has risen cannot go back"
        : null;

    /// <summary>Files that bring their data into a new cluster bring its history too.</summary>
    private ClusterMark NewMark() => (_known ?? new ClusterMark(Guid.Empty, own.Max)) with { Identity = process.NewIdentity() };

    private async Task<string?> ReachMinimumAsync(CancellationToken cancellationToken)
    {
        while (_known?.Version < own.Min)
        {
            (ClusterMark mark, long revision) = await ReadAsync(cancellationToken);
            if (mark.Version >= own.Min)
            {
                break;
            }

            ClusterView cluster = await process.SurveyAsync(cancellationToken);
            if (_rules.YieldsToOlderSilos && cluster.Reports.FirstOrDefault(report => report.Silo.Versions.Max < own.Min) is { } older)
            {
                return $"it is too new: this program supports {own}, and silo '{older.Silo.Name}' runs one for {older.Silo.Versions}."
                    + " Stop all silos, and then start them with the new program";
            }

            string? silent = cluster.Silos.FirstOrDefault(silo => cluster.IsActive(silo) && !cluster.HasAnswered(silo));
            if (_rules.WaitsForSilentSilos && silent is not null)
            {
                throw new IOException($"the version must rise to {own.Min}, and silo '{silent}' is active but does not answer");
            }

            await TryRaiseAsync(mark.RaisedTo(own.Min), revision, cancellationToken);
        }

        return null;
    }

    private async Task<(ClusterMark Mark, long Revision)> ReadAsync(CancellationToken cancellationToken)
    {
        // A cluster that keeps its shared data in memory loses the mark with a silo.
        (ClusterMark? mark, long revision) = await process.ReadAsync(cancellationToken);
        mark ??= _known ?? throw new IOException("this silo has not joined its cluster yet");
        await LearnAsync(mark);
        return (mark, revision);
    }

    private async Task<bool> TryRaiseAsync(ClusterMark mark, long revision, CancellationToken cancellationToken)
    {
        if (!await process.TryWriteAsync(mark, revision, cancellationToken))
        {
            return false;
        }

        await LearnAsync(mark);
        return true;
    }

    /// <summary>Rule 4. An answer that was in flight may be older than what the silo knows.</summary>
    private async Task LearnAsync(ClusterMark mark)
    {
        await _learning.EnterAsync(CancellationToken.None);
        try
        {
            if (mark.Identity != _known?.Identity || mark.Version > _known.Version)
            {
                await process.StoreAsync(mark);
                _known = mark;
            }
        }
        finally
        {
            _learning.Leave();
        }
    }
}

/// <summary>What <see cref="VersionGate"/> needs from a silo.</summary>
/// <remarks>A call to the shared mark throws an <see cref="IOException"/> if it gets no answer. A write may have taken effect then.</remarks>
internal interface IGateProcess
{
    TimeProvider Time { get; }

    Guid NewIdentity();

    /// <returns>No mark and revision 0 if the cluster has none yet.</returns>
    Task<(ClusterMark? Mark, long Revision)> ReadAsync(CancellationToken cancellationToken);

    /// <returns>False if the shared mark has another revision by now.</returns>
    Task<bool> TryWriteAsync(ClusterMark mark, long revision, CancellationToken cancellationToken);

    /// <summary>Replaces the mark in this silo's files. That is durable when the task completes.</summary>
    Task StoreAsync(ClusterMark mark);

    /// <summary>The result of a survey that begins after this call, and knows all silos that were active before it.</summary>
    Task<ClusterView> SurveyAsync(CancellationToken cancellationToken);
}
