namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>Cuts the power after each step of the operations on files, and then gives the same command again.</summary>
[Tier(Tier.Gate)]
public sealed class PowerCutTests
{
    private const string Need = "syncs of directories";

    private static readonly int Seed = LongTests.Seed;

    [UnixFact(Need)]
    public async Task A_recovery_its_first_start_and_further_recoveries_keep_all_acknowledged_writes()
    {
        await using SmallCluster cluster = new();
        await cluster.ServeAsync();
        using PowerCuts power = new(cluster.Data, Seed);
        await SmallCluster.RecoverAsync(cluster.Data);

        // A start that fails leaves a log without writes.
        WriteAheadLog.Open(cluster.Data, new() { SegmentBytes = 4 << 10 }).Dispose();
        await SmallCluster.RecoverAsync(cluster.Data);
        PowerCut[] cuts = await ServeAsync(cluster, power);

        await CheckAsync(cuts, RecoverAgainAsync);
        await CheckAsync(SomeOf(cuts), static after => after.ServeAsync());
    }

    [UnixFact(Need)]
    public async Task A_recovery_of_a_log_that_has_served_beside_its_archive_keeps_that_log()
    {
        await using SmallCluster cluster = new();
        await cluster.ServeAsync();
        string aside = await SmallCluster.RecoverAsync(cluster.Data);
        await cluster.ServeAsync();
        SmallCluster.PutArchiveBack(cluster.Data, aside);
        using PowerCuts power = new(cluster.Data, Seed);
        power.Acknowledge();
        power.Acknowledge();

        await SmallCluster.RecoverAsync(cluster.Data);

        await CheckAsync(power.End(), RecoverAgainAsync);
    }

    [UnixFact(Need)]
    public async Task A_restore_at_the_first_start_continues()
    {
        await using SmallCluster cluster = new();
        await cluster.ServeAsync();
        (string, string Path) restore = ("Raft:Backup:Restore", cluster.PathOf("a.backup"));
        await (await RaftRecovery.PlanAsync([cluster.Data])).SaveAsync(restore.Path);
        Directory.Move(cluster.Data, cluster.PathOf("lost"));
        using PowerCuts power = new(Directory.CreateDirectory(cluster.Data).FullName, Seed);

        await CheckAsync(SomeOf(await ServeAsync(cluster, power, restore)), after => after.ServeAsync(restore));
    }

    [UnixFact(Need)]
    public async Task A_recovery_moves_stores_and_snapshots_with_their_log()
    {
        using WrittenDirectory written = await WrittenDirectory.WriteAsync(RaftEngine.RocksDb, Seed);
        using PowerCuts power = new(written.Data, Seed);
        await SmallCluster.RecoverAsync(written.Data);

        await CheckAsync(power.End(), async after =>
        {
            string aside = await SmallCluster.RecoverAsync(after.Data);
            Assert.Empty((await BackupInfo.InspectAsync(RecoveryFiles.FindArchive(after.Data)!)).Losses);
            Assert.Empty((await RecoveryOutcome.OfAsync(written, [aside])).Losses);
        });
    }

    [UnixFact(Need)]
    public async Task A_backup_or_export_is_the_whole_old_file_or_the_whole_new_one()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1).StartAsync();
        await cluster.WriteAsync(1);
        Func<string, Task>[] commands =
        [
            path => cluster.Backups.SaveAsync(path),
            path => cluster.Any.Get<IRaftTransfer>().ExportAsync(path, new() { Overwrite = true }),
        ];
        foreach (Func<string, Task> save in commands)
        {
            using TemporaryDirectory directory = new();
            await File.WriteAllBytesAsync(directory.At("file"), [1]);
            using PowerCuts power = new(directory.Path, Seed);
            await save(directory.At("file"));
            power.Acknowledge();
            byte[] whole = await File.ReadAllBytesAsync(directory.At("file"));

            await CheckAsync(power.End(), async after =>
            {
                string path = Path.Combine(after.Data, "file");
                byte[] found = await File.ReadAllBytesAsync(path);
                Assert.True(found.SequenceEqual(whole) || (after.Writes == 0 && found is [1]));
                await save(path);
                Assert.Equal([path], Directory.GetFiles(after.Data));
            }, earlierWrites: 0);
        }
    }

    private static async Task<PowerCut[]> ServeAsync(SmallCluster cluster, PowerCuts power, params (string, string)[] settings)
    {
        await cluster.StartAndCheckAsync(settings);
        await cluster.WriteAsync();
        power.Acknowledge();
        await cluster.UntilAsync(async () => !await cluster.Any.Get<StartRestore>().IsPendingAsync(default), "the restore has ended");
        await cluster.WriteAsync();
        power.Acknowledge();
        PowerCut[] cuts = power.End();
        await cluster.StopAsync();
        return cuts;
    }

    private static async Task RecoverAgainAsync(SmallCluster after)
    {
        RaftRecovery recovery = await RaftRecovery.PlanAsync([after.Data]);
        Assert.Empty(recovery.Losses);
        await recovery.ApplyAsync();
        await SmallCluster.RequireWritesAsync(RecoveryFiles.FindArchive(after.Data)!, after.Writes);
    }

    /// <summary>A start takes a second, so only the longest run starts from every cut. The last cut loses all unsynced names.</summary>
    private static PowerCut[] SomeOf(PowerCut[] cuts)
    {
        PowerCut[] others = cuts[..^1];
        new Random(Seed).Shuffle(others);
        return [cuts[^1], .. others.Take(LongTests.Count(3, 12, int.MaxValue))];
    }

    private static async Task CheckAsync(PowerCut[] cuts, Func<SmallCluster, Task> check, int earlierWrites = 2)
    {
        Assert.InRange(cuts.Length, 3, int.MaxValue);
        foreach (PowerCut cut in cuts)
        {
            await using SmallCluster after = new() { Writes = earlierWrites + cut.Acknowledged };
            cut.WriteTo(after.Data);
            Exception? failure = await Record.ExceptionAsync(() => check(after));
            Assert.True(failure is null, $"{cut}\n{failure}\n{after.Describe()}");
        }
    }
}
