namespace RaftOrleans.Library.Search;

/// <summary>The calls of one backup or restore.</summary>
internal sealed class SimulatedBackupCalls(KeptCluster cluster, SimulatedProcess caller, BackupRules rules) : IBackupCluster
{
    public const string Fits = "fits";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CutTimeout = TimeSpan.FromSeconds(10);

    private readonly KeptCluster _kept = cluster;
    private readonly ApplicationWorld _run = cluster.Run;

    /// <summary>What the silos keep for this job, by their number and start.</summary>
    private readonly SortedDictionary<(int, int), BackupSilo> _silos = [];

    /// <summary>Called when leaders are asked to hold their commits.</summary>
    public Action? Holding { get; init; }

    /// <summary>Called before a group is emptied.</summary>
    public Action<KeptGroup>? Beginning { get; init; }

    /// <summary>The application whose groups and storage the cluster has; null if it has registered none.</summary>
    public RestorableCluster? Application { get; init; }

    private int Version => _kept.Versions is { } versions ? versions.Admitted.Select(static process => process.Gate.Active).DefaultIfEmpty().Max() : VersionRange.Current.Max;

    /// <summary>Stands for the processes of silos, which outlive the caller.</summary>
    private SimulatedProcess Silos => field ??= new SimulatedProcess(_run.World, caller.Number);

    public Task<IReadOnlyList<string>> FindWithdrawnAsync() =>
        _kept.Calls.CallAsync(caller, 3 * CallTimeout, async () => (await _kept.SurveyAsync()).Report.WithdrawnGroups);

    public Task<BackupSite> DescribeAsync() => _kept.Calls.CallAsync(caller, CallTimeout, () => Task.FromResult(new BackupSite(
        NumberedGuid.Of(1),
        new(_kept.ActiveSilos.ToDictionary(static silo => silo), StringComparer.Ordinal),
        [.. _kept.Groups.Select(static group => group.Name).Order(StringComparer.Ordinal)],
        Application?.Registered ?? [],
        [.. KeptCluster.Machines.Names],
        Application is null ? [] : [Application.Storage])
    {
        Version = Version,
    }));

    public IBackupSilo Silo(string address) => new Remote(this, from: null, _kept.Find(address));

    public Task<GroupStanding?> FindAsync(string group) => CallAsync(group, static control => Task.FromResult(control.Standing));

    public Task<RestoreMark> BeginAsync(RestoreOrder order)
    {
        Beginning?.Invoke(_kept.Group(order.Group.Name));
        return CallAsync(order.Group.Name, control => control.BeginRestoreAsync(order));
    }

    public Task<RestoreProgress> FollowAsync(string group, RestoreMark mark) => CallAsync(group, control => control.FollowRestoreAsync(mark.Identity));

    public Task ReleaseAsync(string group, RestoreMark mark) => CallAsync(group, async control =>
    {
        await control.ReleaseEarlierAsync(mark.Identity);
        return await control.SweepAsync();
    });

    private Task<T> CallAsync<T>(string group, Func<GroupControl, Task<T>> call) =>
        _kept.Group(group).Control.CallAsync(new SimulatedSiloProcess(null, caller), 3 * CallTimeout, call);

    private Task<T> CallAsync<T>(Host? from, KeptSilo to, TimeSpan timeout, Func<BackupSilo, Task<T>> call) => _kept.Calls.CallAsync(
        from is null ? caller : Silos,
        timeout,
        () => call(_silos.GetValueOrDefault((to.Number, to.Stops)) ?? (_silos[(to.Number, to.Stops)] = new BackupSilo(new Host(this, to, to.Stops), rules))),
        () => to is { Answers: true, IsJoining: false } && (from is null || (from.IsAlive && !_kept.IsCut(from.Silo, to))));

    /// <summary>One start of a silo.</summary>
    private sealed class Host(SimulatedBackupCalls calls, KeptSilo silo, int stops) : IBackupHost
    {
        public KeptSilo Silo => silo;

        public bool IsAlive => silo.Stops == stops && silo.Answers;

        public string Name => silo.Name;

        public TimeProvider Time => calls.Silos.Time;

        public IBackupSilo Peer(string address) => new Remote(calls, this, calls._kept.Find(address));

        public Task<IReadOnlyList<CutLeader>> FindLeadersAsync(IReadOnlySet<string> groups) => Task.FromResult<IReadOnlyList<CutLeader>>(
        [
            .. from kept in calls._kept.Groups
               where groups.Contains(kept.Name)
               from node in kept.Group.Nodes
               where kept.HomeOf(node.Id) == silo && node is { Process: ProcessState.Running, Core.Role: Role.Leader }
               let core = node.Core
               select new CutLeader(kept.Stored.Group!, input => (node.Core == core ? node : null)?.Input("backup", input)),
        ]);

        public Stream Open(GroupImage image) => UseFiles<Stream>(() =>
        {
            MemoryStream bytes = new();
            image.Write(bytes);
            bytes.Position = 0;
            return bytes;
        });

        public IStateMachine Create(string machine) => KeptCluster.Machines.Create(machine);

        public IStateHome? OpenScratch(StateOrder order) => order.StateMachine == StateMachineRegistry.Documents ? silo.Stores?.OpenScratch() : null;

        public async Task<T> RunAsync<T>(Func<T> work)
        {
            await calls._run.DelayAsync(calls._run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(100)));
            return Beside(work);
        }

        public async Task SeedAsync(string group, RestoreMark mark, Snapshot snapshot)
        {
            KeptNode seed = calls._kept.Group(group).Node(mark.Seed);
            if (!IsAlive || seed.Home != silo)
            {
                throw new LabException(LabFailure.Unavailable, $"no node of group '{group}' waits for this state on {silo}");
            }

            await seed.Activate().SeedAsync(mark, snapshot);
            calls._run.Require(
                snapshot.Length <= calls._kept.FreeBytes,
                Fits,
                () => $"a restore has stopped group '{group}' for a state of {snapshot.Length} bytes, and {silo} has room for {calls._kept.FreeBytes}");
        }

        /// <summary>The simulated callers hold no state.</summary>
        public Task ForgetAsync(string[] groups, string[]? grainTypes) => Task.CompletedTask;

        public Task<SiloRoom> MeasureAsync(string[] groups) => Task.FromResult(new SiloRoom(
            long.MaxValue,
            long.MaxValue,
            calls._kept.FreeBytes,
            Array.ConvertAll(groups, group => calls._kept.Group(group).Stored.Homes.Values.Count(home => home == silo.Name))));

        public Task<PersistentState> ReadEarlierAsync(string group, NodeId member) => Task.FromResult(UseFiles(() => calls._kept.Group(group).ReadDisk(member, silo)));

        private T Beside<T>(Func<T> work) => silo.Stores is { } stores ? stores.Beside(work) : work();

        private T UseFiles<T>(Func<T> work)
        {
            try
            {
                return Beside(work);
            }
            catch (Exception failure) when (IStoreDisk.IsOfStore(failure))
            {
                throw Unavailable(failure);
            }
        }

        private LabException Unavailable(Exception failure) => new(LabFailure.Unavailable, $"{silo} cannot use its files: {failure.Message}", failure);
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

        public Task ForgetAsync(string[] groups, string[]? grainTypes) => TellAsync(silo => silo.ForgetAsync(groups, grainTypes));

        public Task BuildAsync(StateOrder order) => TellAsync(silo => silo.BuildAsync(order));

        public Task UploadAsync(int build, ReadOnlyMemory<byte> piece) => TellAsync(silo => silo.UploadAsync(build, piece));

        public Task AddAsync(int build) => TellAsync(silo => silo.AddAsync(build));

        public Task SeedAsync(int build, RestoreMark mark) => TellAsync(silo => silo.SeedAsync(build, mark));

        public Task<StateWeight> WeighAsync(int build) => calls.CallAsync(from, to, CallTimeout, silo => silo.WeighAsync(build));

        public Task<SiloRoom> MeasureAsync(string[] groups) => calls.CallAsync(from, to, CallTimeout, silo => silo.MeasureAsync(groups));

        public Task<EarlierCopy?> OpenEarlierAsync(int search, string group, NodeId member) =>
            calls.CallAsync(from, to, CallTimeout, silo => silo.OpenEarlierAsync(search, group, member));

        public Task EndAsync() => TellAsync(silo => silo.EndAsync());

        private Task<bool> TellAsync(Func<BackupSilo, Task> call) => calls.CallAsync(from, to, 2 * CallTimeout, async silo =>
        {
            await call(silo);
            return true;
        });
    }
}
