namespace RaftOrleans.Library.Search;

/// <summary>Gives each founding silo of a new cluster the library's <see cref="FirstRestore"/>, and checks that none would create a group too early.</summary>
/// <remarks>The silos start at different times, and follow all faults. Several may have the backup, also beside a recovery, as when a setting was left over.</remarks>
internal sealed class SimulatedFirstStart
{
    public const string RestoredFirst = "restored first";

    /// <summary>Keeps the random numbers of these processes apart from those of clients and gates.</summary>
    private const int FirstNumber = 2_000;

    private readonly RestorableCluster _cluster;
    private readonly ApplicationWorld _run;
    private readonly BackupRules _rules;
    private readonly Founder[] _founders;
    private readonly byte[] _expected;
    private readonly TaskCompletionSource _opened = new();
    private (RestoreClaim? Claim, long Revision) _shared;
    private bool _isRestored;
    private int _starts;

    /// <param name="recovery">What one silo has recovered; null to restore the backup.</param>
    public SimulatedFirstStart(RestorableCluster cluster, byte[] backup, byte[]? recovery)
    {
        (_cluster, _run, _expected) = (cluster, cluster.Kept.Run, recovery ?? backup);
        _rules = _run.Duties(BackupRules.Correct);
        _founders = [.. cluster.Kept.Silos.Select(silo => new Founder(silo) { Archive = _run.Random.Chance(0.3) ? backup : null })];
        Founder chosen = _founders[_run.Random.NextInt32(_founders.Length)];
        (chosen.Archive, chosen.HasRecovery) = (_expected, recovery is not null);
    }

    /// <summary>Completes when each silo has found that it may create groups.</summary>
    public Task RunAsync()
    {
        _cluster.Kept.Applying += Follow;
        Follow();
        return _opened.Task;
    }

    /// <summary>Makes the processes follow the state of their silos.</summary>
    private void Follow()
    {
        foreach (Founder founder in _founders)
        {
            if (!founder.Silo.IsUp)
            {
                founder.Process?.Kill();
                founder.Process = null;
            }
            else if (founder.Process is null)
            {
                Host host = new(this, founder, founder.Process = new SimulatedProcess(_run.World, FirstNumber + ++_starts));
                _run.Spawn(host.RunAsync);
            }

            founder.Process?.Follow(founder.Silo.IsFrozen);
        }
    }

    private void Open(Founder founder)
    {
        _run.Require(_isRestored, RestoredFirst, () => $"{founder.Silo} would create empty groups before the restore has ended");
        founder.IsOpen = true;
        if (Array.TrueForAll(_founders, static one => one.IsOpen))
        {
            _opened.TrySetResult();
        }
    }

    /// <summary>What outlasts the processes of a silo, and the one that runs.</summary>
    private sealed class Founder(KeptSilo silo)
    {
        public KeptSilo Silo => silo;

        public byte[]? Archive { get; set; }

        public bool HasRecovery { get; set; }

        /// <summary>Whether it has been active.</summary>
        public bool HasJoined { get; set; }

        public bool IsOpen { get; set; }

        public SimulatedProcess? Process { get; set; }
    }

    /// <summary>One start of a silo.</summary>
    private sealed class Host(SimulatedFirstStart start, Founder founder, SimulatedProcess process) : IFirstRestoreHost
    {
        private readonly ApplicationWorld _run = start._run;
        private readonly KeptCluster _kept = start._cluster.Kept;

        public string Name => founder.Silo.Name;

        public TimeProvider Time => process.Time;

        public bool HasArchive { get; } = founder.Archive is not null;

        public bool HasRecovery => founder.HasRecovery;

        public bool HasEnoughSilos => Array.TrueForAll(start._founders, one => one.HasJoined && one.Silo.IsActive);

        /// <summary>A silo that is cut off counts as lost although it runs, so two silos can restore at once.</summary>
        public bool IsActive(string silo) =>
            Array.Exists(start._founders, one => one.Silo.Name == silo && one.HasJoined && one.Silo.IsActive && !_kept.IsCut(founder.Silo, one.Silo));

        public async Task RunAsync()
        {
            FirstRestore first = new(this, start._rules);
            await process.DelayAsync(process.Random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(2)));
            try
            {
                await first.ClaimEarlyAsync(CancellationToken.None);
                founder.HasJoined = true;
                _run.Spawn(() => AskAsync(first));
                await first.RunAsync(CancellationToken.None);
            }
            catch (LabException refusal)
            {
                _run.Fail(RestoredFirst, $"{founder.Silo} refuses to run: {refusal.Message}");
            }
        }

        public Task<(RestoreClaim? Claim, long Revision)> ReadAsync(CancellationToken cancellationToken) =>
            _kept.Calls.AskSharedAsync(founder.Silo, process, () => start._shared);

        public Task WriteAsync(RestoreClaim claim, long revision, CancellationToken cancellationToken) => _kept.Calls.AskSharedAsync(founder.Silo, process, () =>
        {
            _run.Note($"{founder.Silo} writes {claim} over revision {revision} of {start._shared.Revision}");
            return start._shared = revision == start._shared.Revision ? (claim, revision + 1) : start._shared;
        });

        public Task<bool> IsOfThisClusterAsync(CancellationToken cancellationToken) => Task.FromResult(false);

        public async Task RestoreAsync(CancellationToken cancellationToken)
        {
            if (founder.Archive is { } archive)
            {
                _run.Require(archive == start._expected, RestoredFirst, () => $"{founder.Silo} restores a backup, and another silo has a recovery");
                SimulatedBackupCalls calls = new(_kept, process, start._rules) { Application = start._cluster };
                RestoreJob job = new(calls, NumberedGuid.Of(process.Number), Time, start._rules, cancellationToken);
                await job.RunAsync(new MemoryStream(archive), new RestoreOptions());
                (start._isRestored, founder.Archive, founder.HasRecovery) = (true, founder.HasRecovery ? null : archive, false);
            }
        }

        public void WaitsFor(string silo)
        {
        }

        public void Retries(string reason) => _run.Note($"{founder.Silo} retries its restore: {reason}");

        public void IsRefused(string reason) => _run.Fail(RestoredFirst, $"the restore of {founder.Silo} is refused: {reason}");

        /// <summary>Asks as the schedule of backups does, and as the maker of groups does.</summary>
        private async Task AskAsync(FirstRestore first)
        {
            do
            {
                await (process.Random.Chance(0.3) ? first.IsPendingAsync(CancellationToken.None) : Task.CompletedTask);
                await process.DelayAsync(process.Random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(1)));
            }
            while (!await first.MayCreateGroupsAsync(CancellationToken.None));
            start.Open(founder);
        }
    }
}
