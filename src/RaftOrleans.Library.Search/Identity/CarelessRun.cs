using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>A run of <see cref="MixedWorkload"/> with two clusters of one application, and a <see cref="CarelessOperator"/>. Both must be healthy in the end.</summary>
internal static class CarelessRun
{
    public static IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("any-service-joins", "a silo of another service is admitted", CarelessChecks.OwnCluster, new IgnoresService()),
        new("any-directory-joins", "a silo with the directory of another cluster is admitted", CarelessChecks.OwnCluster, new IgnoresCluster()),
        new("empty-silo-founds", "a silo without its volumes founds a cluster against its settings", CarelessChecks.OwnCluster, new AlwaysFounds()),
        new("clone-joins", "a silo with the name or the log of a running one is admitted", CarelessChecks.OneProcess, new IgnoresName()),
        new("any-cluster-id-joins", "a silo with another ClusterId than the running ones is admitted", CarelessChecks.OwnCluster, new IgnoresClusterId()),
        new("copied-cluster-joins", "a copy of a cluster uses the list that names the original's silos", CarelessChecks.OwnCluster, new IgnoresCopies()),
        new("late-volume-overwritten", "a log writes into a volume that was mounted over its directory", CarelessChecks.LastCopy, new TrustsPath()),
        new("dropped-without-successors", "the disk of a former member is deleted although the others are lost", CarelessChecks.LastCopy, new DropsAnyDisk()),
        new("first-disk-gives-way", "repeated restores push out the disk that the first has set aside", CarelessChecks.LastCopy, new KeepsLatestDisks()),
        new("undo-from-minority", "an undo uses the disks that it finds, however few", CarelessChecks.LastCopy, new UndoesFromAny()),
        new("restore-without-room", "a restore stops the groups before it finds that the backup does not fit", SimulatedBackupCalls.Fits, new IgnoresRoom()),
    ];

    public static async Task RunAsync(ApplicationWorld run)
    {
        // Users often leave one of the two IDs at its default.
        DataCenter center = new(run);
        (string service, string clusterId) = run.Random.NextInt32(5) switch { < 2 => ("staging", "default"), < 4 => ("default", "staging"), _ => ("staging", "staging") };
        Deployment[] sites = [new(center, "production", "default", "default"), new(center, "staging", service, clusterId)];
        await Task.WhenAll(sites[0].FoundAsync(silos: 3 + run.Random.NextInt32(2)), sites[1].FoundAsync(silos: 3));
        sites[0].Healed = sites[0].Faults.RunAsync();
        Task putRight = new CarelessOperator(center, sites).RunAsync();
        run.Spawn(() => putRight);
        await Task.WhenAll(sites.Select(async site =>
        {
            await RepairWorkload.SettleAsync(site.Kept, site.Checks, putRight, view =>
            {
                site.Faults.Surveyed(view);
                return view.Report.Health == ClusterHealth.Healthy;
            });
            await Task.WhenAll(site.Kept.Groups.Select(group => center.Checks.RequireServedAsync(group, center.ReadAsync)));
        }));
    }

    private sealed class IgnoresService : IdentityRules
    {
        public override bool ChecksService => false;
    }

    private sealed class IgnoresCluster : IdentityRules
    {
        public override bool ChecksCluster => false;
    }

    private sealed class AlwaysFounds : IdentityRules
    {
        public override bool ChecksFounding => false;
    }

    private sealed class IgnoresName : IdentityRules
    {
        public override bool ChecksName => false;
    }

    private sealed class IgnoresClusterId : IdentityRules
    {
        public override bool ChecksClusterId => false;
    }

    private sealed class IgnoresCopies : IdentityRules
    {
        public override bool ChecksCopies => false;
    }

    private sealed class TrustsPath : StorageDuties
    {
        public override IStorageFiles Guard(IStorageFiles files) => files;
    }

    private sealed class DropsAnyDisk : KeeperRules
    {
        public override bool MayDropDisk(bool hasSuccessors) => true;
    }

    private sealed class KeepsLatestDisks : StorageDuties
    {
        public override int PlaceAmong(int?[] owners) => Array.IndexOf(owners, owners.Contains(null) ? null : owners.Min());
    }

    private sealed class UndoesFromAny : BackupRules
    {
        public override bool MayUndo(bool hasMajority) => true;
    }

    private sealed class IgnoresRoom : BackupRules
    {
        public override bool ChecksRoom() => false;
    }
}
