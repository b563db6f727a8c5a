namespace RaftOrleans.Library.Search;

/// <summary>One process of a simulated silo, with its <see cref="VersionGate"/>. Its calls can be late or lost, and can take effect after it has given them up.</summary>
internal sealed class SimulatedGate : IGateProcess
{
    /// <summary>Keeps the random numbers of these processes apart from those of clients.</summary>
    private const int FirstNumber = 1_000;

    private static readonly TimeSpan MaxSyncTime = TimeSpan.FromMilliseconds(5);

    private readonly KeptCluster _cluster;
    private readonly SimulatedProcess _process;
    private int _orders;

    public SimulatedGate(KeptCluster cluster, KeptSilo silo, VersionRange program, ClusterMark? files, int number)
    {
        (_cluster, Silo, Program) = (cluster, silo, program);
        _process = new SimulatedProcess(cluster.Run.World, FirstNumber + number);
        Gate = new VersionGate(program, files, this, cluster.Run.Duties(GateRules.Correct));
    }

    public KeptSilo Silo { get; }

    public VersionRange Program { get; }

    public VersionGate Gate { get; }

    public TimeProvider Time => _process.Time;

    private SimulatedVersions Versions => _cluster.Versions!;

    public void Kill() => _process.Kill();

    /// <summary>Freezes or thaws the process with its silo.</summary>
    public void Follow() => _process.Follow(Silo.IsFrozen);

    /// <returns>Why the silo must not run; null if it has joined.</returns>
    public async Task<string?> JoinAsync()
    {
        while (true)
        {
            await _process.DelayAsync(TimeSpan.Zero);
            try
            {
                return Gate.RefusalOfFiles ?? await Gate.AdmitAsync(CancellationToken.None);
            }
            catch (IOException)
            {
                // A starting silo tries until the cluster answers.
            }
        }
    }

    /// <summary>An operator runs <c>raft upgrade finish</c> on this silo. The task never completes if the process ends first.</summary>
    public async Task FinishAsync()
    {
        await _process.DelayAsync(TimeSpan.Zero);
        _orders++;
        try
        {
            _cluster.Run.Note($"{Silo} has finished the upgrade to version {await Gate.FinishAsync(CancellationToken.None)}");
        }
        catch (Exception failure) when (failure is LabException or IOException)
        {
            _cluster.Run.Note($"{Silo} cannot finish the upgrade: {failure.Message}");
        }

        _orders--;
    }

    public Guid NewIdentity() => NumberedGuid.Of(_process.Number);

    public Task<(ClusterMark? Mark, long Revision)> ReadAsync(CancellationToken cancellationToken) => _cluster.Calls.AskSharedAsync(Silo, _process, () => Versions.Shared);

    public Task<bool> TryWriteAsync(ClusterMark mark, long revision, CancellationToken cancellationToken)
    {
        bool isOrdered = _orders > 0 || (Silo.IsJoining && mark.Version == Program.Min);
        return _cluster.Calls.AskSharedAsync(Silo, _process, () => Versions.TryWrite(mark, revision, isOrdered));
    }

    /// <summary>The process can end before the mark is durable, or after that and before it learns of it.</summary>
    public async Task StoreAsync(ClusterMark mark)
    {
        do
        {
            await _process.DelayAsync(Silo.IsDiskStalled ? SimulatedCalls.SharedTimeout : _process.Random.NextTime(TimeSpan.Zero, MaxSyncTime));
        }
        while (Silo.IsDiskStalled);
        Versions.Store(Silo, mark);
        await _process.DelayAsync(_process.Random.NextTime(TimeSpan.Zero, MaxSyncTime));
    }

    public Task<ClusterView> SurveyAsync(CancellationToken cancellationToken) =>
        _cluster.SurveyAsync(new SimulatedSiloProcess(Silo, _process));
}
