namespace RaftOrleans.Library.Search;

/// <summary>Backup, restore and recovery among the passing faults of <see cref="RepairWorkload"/> and the upgrades of <see cref="UpgradeWorkload"/>.</summary>
internal sealed class BackupWorkload : ApplicationWorkload
{
    public override string Name => "backup";

    public override int Weight => 2;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("expired-hold-counts", "a backup uses a group that has committed more since its hold began", BackupRun.OneMoment, new IgnoresExpiry()),
        new("restore-without-gap", "a restored group continues right after the backup", BackupRun.VersionsRise, new ContinuesWithoutGap()),
        new("restore-keeps-locks", "sessions and their locks survive a restore", BackupRun.LocksEnd, new KeepsSessions()),
        new("restore-starts-anew", "a repeated restore overwrites the groups that it had finished", BackupRun.Acknowledged, new StartsAnew()),
        new("dropped-before-the-end", "a restored group lets its earlier data go while others still wait", BackupRun.Acknowledged, new DropsAtOnce()),
        new("recovery-takes-any-copy", "a recovery uses the first copy that it finds", BackupRun.Acknowledged, new TakesAnyCopy()),
        new("backup-before-recovery", "a backup that was claimed first goes before a recovery", SimulatedFirstStart.RestoredFirst, new RecoveryWaits()),
        new("first-start-asks-once", "a silo that has found no claim never looks again", SimulatedFirstStart.RestoredFirst, new AsksOnce()),
        EngineBugs.OfRestores,
    ];

    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        plan = new RepairWorkload().Adapt(plan, random);
        return EnginePlan.AddTo(plan with { Nodes = plan.Nodes with { FaultTime = plan.Nodes.FaultTime / 3 } }, chance: 0.4);
    }

    public override Task RunAsync(ApplicationWorld world) => new BackupRun(world).RunAsync();

    private sealed class IgnoresExpiry : BackupRules
    {
        public override bool IsHoldGood(bool hasAdvanced) => true;
    }

    private sealed class ContinuesWithoutGap : BackupRules
    {
        public override long ContinuesAt(long highestSaved, long floor) => highestSaved;
    }

    private sealed class KeepsSessions : BackupRules
    {
        public override bool EndsSessions() => false;
    }

    private sealed class StartsAnew : BackupRules
    {
        public override bool ContinuesEarlierRun() => false;
    }

    private sealed class DropsAtOnce : KeeperRules
    {
        public override bool MayDropEarlier(bool isRestoreOpen) => true;
    }

    private sealed class RecoveryWaits : BackupRules
    {
        public override bool RecoveryGoesFirst() => false;
    }

    private sealed class AsksOnce : BackupRules
    {
        public override bool IsTooLateToClaim(bool hasEnoughSilos) => true;
    }

    private sealed class TakesAnyCopy : BackupRules
    {
        public override (long, long) RankOf(LogPosition last) => default;
    }
}
