using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>
/// All reasons to change a group meet: copies that differ, lost disks and silos, drains that move founding seats, restores, upgrades, and controls that
/// crash or run twice. Once the faults end, the cluster must become healthy. Every third seed is a <see cref="CarelessRun"/> instead.
/// </summary>
internal sealed class MixedWorkload : ApplicationWorkload
{
    public override string Name => "mixed";

    public override int Weight => 2;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("repair-blocks-repair", "a copy that waits for its lost silo holds up the replacement of that silo", RepairChecks.Repaired, new WaitsForMostUrgent()),
        new("move-blocks-majority", "a node that the majority needs is not restarted during a move", RepairChecks.Repaired, new FinishesMoveFirst()),
        new("missing-disk-opened", "a node whose disk is lost starts on an empty one", RepairChecks.OwnDisk, new OpensMissingDisk()),
        new("foreign-disk-replaced", "a sound but unknown disk counts as lost", RepairChecks.OwnDisk, new ReplacesForeignDisk()),
        new("stale-configuration", "a renewed node accepts an earlier answer of its control", RepairChecks.Renewed, new TrustsLateAnswer()),
        .. CarelessRun.Bugs,
    ];

    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random) => EnginePlan.AddTo(new RepairWorkload().Adapt(plan, random), chance: 0.4);

    public override Task RunAsync(ApplicationWorld world) => world.Plan.Seed % 3 == 2 ? CarelessRun.RunAsync(world) : RunOneClusterAsync(world);

    private static async Task RunOneClusterAsync(ApplicationWorld world)
    {
        DeterministicRandom random = world.Random;
        KeptCluster cluster = new(world);
        cluster.Founders = random.Chance(0.5) ? new KeptFounders(cluster) : null;
        SimulatedVersions? versions = random.Chance(0.25) ? new(cluster, SimulatedVersions.First, TimeSpan.FromSeconds(1)) : null;
        RepairChecks checks = new(cluster);
        RepairFaults faults = new(cluster, checks, zones: 0) { RestoresOlderCopies = versions is null };
        await RepairWorkload.FoundAsync(cluster, faults, maxGroups: 2, hasFlaws: true);
        CopyFaults copies = new(cluster, faults);
        Task healed = faults.RunAsync();
        Task upgraded = versions is null ? Task.CompletedTask : new UpgradeOperator(cluster, versions).RunAsync(healed);
        Task restored = random.Chance(0.3) ? RestoreAsync(cluster, faults, Task.WhenAll(healed, upgraded)) : Task.CompletedTask;
        Task settled = RepairWorkload.SettleAsync(cluster, checks, Task.WhenAll(healed, upgraded, restored), view =>
        {
            copies.Surveyed(view);
            faults.Surveyed(view);
            return view.Report.Health == ClusterHealth.Healthy && !copies.IsOpen && world.Engines?.HasDamage != true;
        });

        // Copies are compared only after commands.
        await Task.WhenAll([settled, .. cluster.Groups.Select(group => RepairWorkload.WriteAsync(world, group, settled))]);
    }

    /// <summary>The operator saves a backup, and later replaces the data by it. Each is repeated until it succeeds.</summary>
    private static async Task RestoreAsync(KeptCluster cluster, RepairFaults faults, Task calm)
    {
        (ApplicationWorld run, int jobs) = (cluster.Run, 0);
        byte[] backup = [];
        await RepeatAsync(async (calls, process) =>
        {
            using MemoryStream file = new();
            await new BackupJob(calls, process.Time, CancellationToken.None).SaveAsync(NumberedGuid.Of(jobs), file, () => file.SetLength(0));
            backup = file.ToArray();
        });
        faults.HoldLosses();
        await RepeatAsync(async (calls, process) =>
        {
            faults.Weaken();
            await new RestoreJob(calls, NumberedGuid.Of(jobs), process.Time, BackupRules.Correct, CancellationToken.None)
                .RunAsync(new MemoryStream(backup), new RestoreOptions { Replace = true });
        });
        faults.Weaken();
        faults.AllowLosses();

        async Task RepeatAsync(Func<SimulatedBackupCalls, SimulatedProcess, Task> job)
        {
            for (TimeSpan end = TimeSpan.MaxValue; ; end = calm.IsCompleted && end == TimeSpan.MaxValue ? run.Now + RepairWorkload.RepairedWithin : end)
            {
                await run.DelayAsync(run.Random.NextTime(TimeSpan.Zero, run.Plan.Nodes.FaultTime / 2));
                SimulatedProcess process = new(run.World, 100 + ++jobs);
                SimulatedBackupCalls calls = new(cluster, process, BackupRules.Correct) { Beginning = faults.ReactivateNode };
                Task work = job(calls, process);
                if (await Task.WhenAny(work, run.DelayAsync(TimeSpan.FromSeconds(20))) == work && await SimulatedCalls.TryAsync(SimulatedCalls.DoneAsync(work)))
                {
                    return;
                }

                string failure = work.Exception?.InnerException!.Message ?? "the operator has given up waiting";
                run.Note($"the job has failed: {failure}");
                run.Require(run.Now < end, RepairChecks.Repaired, () => $"a backup or restore still fails long after the last fault: {failure}");
                process.Kill();
            }
        }
    }

    private sealed class OpensMissingDisk : LifecycleRules
    {
        public override bool IsMissing(bool hadDisk, bool hasDisk) => false;
    }

    private sealed class ReplacesForeignDisk : LifecycleRules
    {
        public override NodeFailure Judge(Exception error, FailureSource source) => error is StorageDamagedException { IsForeign: true }
            ? new NodeFailure(error, NodeVerdict.Replace, NodeStop.DiskLost)
            : base.Judge(error, source);
    }

    private sealed class TrustsLateAnswer : LifecycleRules
    {
        public override bool ChecksMemberAfter(bool wasAsking) => !wasAsking;
    }

    private sealed class WaitsForMostUrgent : KeeperRules
    {
        public override bool MayBegin(bool isMoreUrgentWaiting) => !isMoreUrgentWaiting;
    }

    private sealed class FinishesMoveFirst : KeeperRules
    {
        public override bool RegainsMajority(bool isReplacing) => !isReplacing;
    }
}
