namespace RaftOrleans.Simulation;

/// <summary>The calls of one backup or restore. They can be late or lost, and can take effect after their caller has given them up or has died.</summary>
internal sealed class SimulatedBackupCalls(RestorableCluster cluster, SimulatedProcess caller, BackupRules rules) : IBackupCluster
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CutTimeout = TimeSpan.FromSeconds(10);

    private readonly KeptCluster _kept = cluster.Kept;
    private readonly ApplicationWorld _run = cluster.Kept.Run;

    /// <summary>What the silos keep for this job, by their number and start.</summary>
    private readonly SortedDictionary<(int, int), BackupSilo> _silos = [];

    /// <summary>Called when leaders are asked to hold their commits.</summary>
    public Action? Holding { get; init; }

    private RestorableCluster Cluster => cluster;

    /// <summary>Stands for the processes of silos, which outlive the caller.</summary>
    private SimulatedProcess Silos => field ??= new SimulatedProcess(_run.World, caller.Number);

    public Task<ClusterReport> GetReportAsync() => CallAsync(caller, CallTimeout, async () =>
        (await _kept.SurveyAsync()).Report is var report && _kept.Versions is null ? report with { ActiveVersion = ClusterVersions.Backup } : report);

    public Task<BackupSite> DescribeAsync() => CallAsync(caller, CallTimeout, () => Task.FromResult(new BackupSite(
        NumberedGuid.Of(1),
        new(_kept.Silos.Where(silo => silo.IsActive(_run.Now)).ToDictionary(static silo => silo.Name, static silo => silo.Name), StringComparer.Ordinal),
        [.. cluster.Groups],
        cluster.Registered,
        [.. RestorableCluster.Machines.Names],
        [cluster.Storage])));

    public IBackupSilo Silo(string address) => new Remote(this, from: null, _kept.Silos.Find(silo => silo.Name == address)!);

    public Task<GroupStanding?> FindAsync(string group) => CallAsync(caller, CallTimeout, () => Task.FromResult(cluster.StandingOf(group)));

    public Task<RestoreMark> BeginAsync(RestoreOrder order) => CallAsync(caller, CallTimeout, () => Task.FromResult(cluster.Begin(order)));

    public Task<RestoreProgress> FollowAsync(string group, RestoreMark mark) => CallAsync(caller, 2 * CallTimeout, () => cluster.FollowAsync(group, mark));

    private Task<T> CallAsync<T>(SimulatedProcess from, TimeSpan timeout, Func<Task<T>> effect, Func<bool>? isReached = null)
    {
        TaskCompletionSource<T> answer = new();
        from.After(timeout, () => answer.TrySetException(new LabException(LabFailure.TimedOut, "a call has no answer")));
        _run.Spawn(async () =>
        {
            if (!await _kept.TravelAsync() || isReached?.Invoke() == false)
            {
                return;
            }

            Action reply;
            try
            {
                T result = await effect();
                reply = () => answer.TrySetResult(result);
            }
            catch (LabException failure)
            {
                reply = () => answer.TrySetException(failure);
            }

            if (await _kept.TravelAsync() && isReached?.Invoke() != false)
            {
                from.After(TimeSpan.Zero, reply);
            }
        });
        return answer.Task;
    }

    private Task<T> CallAsync<T>(Host? from, KeptSilo to, TimeSpan timeout, Func<BackupSilo, Task<T>> call) => CallAsync(
        from is null ? caller : Silos,
        timeout,
        () =>
        {
            _run.Require(
                _kept.Versions?.Admitted.Any(process => process.Silo == to && process.Program.Max < ClusterVersions.Backup) != true,
                SimulatedVersions.KnownFormats,
                () => $"{to} gets a call of a backup, and runs a program that does not know it");
            return call(_silos.GetValueOrDefault((to.Number, to.Stops)) ?? (_silos[(to.Number, to.Stops)] = new BackupSilo(new Host(this, to, to.Stops), rules)));
        },
        () => to is { Answers: true, IsJoining: false } && (from is null || (from.IsAlive && !_kept.IsCut(from.Silo, to))));

    /// <summary>One start of a silo.</summary>
    private sealed class Host(SimulatedBackupCalls calls, KeptSilo silo, int stops) : IBackupHost
    {
        public KeptSilo Silo => silo;

        public bool IsAlive => silo.Stops == stops && silo.Answers;

        public string Name => silo.Name;

        public TimeProvider Time => calls.Silos.Time;

        public IBackupSilo Peer(string address) => new Remote(calls, this, calls._kept.Silos.Find(other => other.Name == address)!);

        public Task<IReadOnlyList<CutLeader>> FindLeadersAsync(IReadOnlySet<string> groups) => Task.FromResult<IReadOnlyList<CutLeader>>(
        [
            .. from kept in calls._kept.Groups
               where groups.Contains(kept.Name)
               from node in kept.Group.Nodes
               where kept.HomeOf(node.Id) == silo && node is { Process: ProcessState.Running, Core.Role: Role.Leader }
               let core = node.Core
               select new CutLeader(calls.Cluster.SpecificationOf(kept.Name), input => (node.Core == core ? node : null)?.Input("backup", input)),
        ]);

        public Stream Open(GroupImage image)
        {
            MemoryStream bytes = new();
            image.Write(bytes);
            bytes.Position = 0;
            return bytes;
        }

        public IStateMachine Create(string machine) => RestorableCluster.Machines.Create(machine);

        public async Task<T> RunAsync<T>(Func<T> work)
        {
            await calls._run.DelayAsync(calls._run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(100)));
            return work();
        }

        public Task SeedAsync(string group, RestoreMark mark, Snapshot snapshot)
        {
            calls.Cluster.Seed(IsAlive ? silo : throw new LabException(LabFailure.Unavailable, $"{silo} has stopped"), group, mark, snapshot);
            return Task.CompletedTask;
        }
    }

    private sealed class Remote(SimulatedBackupCalls calls, Host? from, KeptSilo to) : IBackupSilo
    {
        public Task<CutResult> CutAsync(CutRequest request) => calls.CallAsync(from, to, CutTimeout, silo => silo.CutAsync(request));

        public Task<CutGroup[]> ReleaseAsync(int attempt) => calls.CallAsync(from, to, CutTimeout, silo => silo.ReleaseAsync(attempt));

        public Task<string[]> PrepareAsync(int attempt, string[] groups) => calls.CallAsync(from, to, CallTimeout, silo => silo.PrepareAsync(attempt, groups));

        public Task HoldAsync(int attempt, TimeSpan time)
        {
            calls.Holding?.Invoke();
            return TellAsync(silo => silo.HoldAsync(attempt, time));
        }

        public Task<ReadOnlyMemory<byte>> ReadAsync(string group, long offset) => calls.CallAsync(from, to, CallTimeout, silo => silo.ReadAsync(group, offset));

        public Task<bool> IsEmptyAsync(string group, string machine) => calls.CallAsync(from, to, CallTimeout, silo => silo.IsEmptyAsync(group, machine));

        public Task KeepAsync() => TellAsync(silo => silo.KeepAsync());

        public Task BuildAsync(StateOrder order) => TellAsync(silo => silo.BuildAsync(order));

        public Task UploadAsync(int build, ReadOnlyMemory<byte> piece) => TellAsync(silo => silo.UploadAsync(build, piece));

        public Task AddAsync(int build) => TellAsync(silo => silo.AddAsync(build));

        public Task SeedAsync(int build, RestoreMark? mark) => TellAsync(silo => silo.SeedAsync(build, mark));

        public Task EndAsync() => TellAsync(silo => silo.EndAsync());

        private Task<bool> TellAsync(Func<BackupSilo, Task> call) => calls.CallAsync(from, to, 2 * CallTimeout, async silo =>
        {
            await call(silo);
            return true;
        });
    }
}
