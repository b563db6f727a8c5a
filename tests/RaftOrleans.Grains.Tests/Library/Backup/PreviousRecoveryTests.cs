namespace RaftOrleans.Grains.Tests.Backup;

[Tier(Tier.Gate)]
public sealed class PreviousRecoveryTests
{
    [Fact]
    public async Task Each_group_continues_from_the_newest_of_old_files_archive_and_new_logs()
    {
        await using SmallCluster cluster = new();
        (string older, string ahead, string served) = (cluster.PathOf("older"), cluster.PathOf("ahead"), cluster.PathOf("served"));
        await cluster.ServeAsync();
        WrittenDirectory.Copy(cluster.Data, older);
        await cluster.ServeAsync();
        Directory.Move(cluster.Data, ahead);
        Directory.Move(older, cluster.Data);
        await SmallCluster.RecoverAsync(cluster.Data, ahead);

        // Only the archive has the writes of the directory that is not named again.
        string aside = await SmallCluster.RecoverAsync(cluster.Data);
        WrittenDirectory.Copy(cluster.Data, older);
        await cluster.ServeAsync();

        // Only another silo has served, and the command is repeated.
        WrittenDirectory.Copy(cluster.Data, served);
        await SmallCluster.RecoverAsync(older, ahead, served);
        await SmallCluster.RecoverAsync(older, ahead, served);
        await SmallCluster.RequireWritesAsync(RecoveryFiles.FindArchive(older)!, writes: 6);

        // Only one group has reached this silo.
        await PutBackAsync(cluster.Data, aside, "b/n1");
        RaftRecovery recovery = await RaftRecovery.PlanAsync([cluster.Data, ahead]);
        Assert.Equal("group 'b': the writes since its last recovery are missing", Assert.Single(recovery.Losses));
        await recovery.ApplyAsync();
        await SmallCluster.RecoverAsync(cluster.Data);
        cluster.Writes = 5;
        await cluster.ServeAsync();
    }

    [Fact]
    public async Task A_repeated_recovery_leaves_out_a_directory_from_before_the_last_finished_one()
    {
        await using SmallCluster cluster = new();
        string first = cluster.PathOf("first");
        await cluster.ServeAsync();
        WrittenDirectory.Copy(cluster.Data, first);
        await SmallCluster.RecoverAsync(cluster.Data);
        await cluster.ServeAsync();
        await SmallCluster.RecoverAsync(cluster.Data);

        RaftRecovery recovery = await RaftRecovery.PlanAsync([cluster.Data, first]);
        await recovery.ApplyAsync();

        Assert.Contains(recovery.Unused, line => line.StartsWith(first, StringComparison.Ordinal));
        await SmallCluster.RequireWritesAsync(RecoveryFiles.FindArchive(cluster.Data)!, writes: 4);
    }

    [Fact]
    public async Task A_damaged_log_of_a_replaced_cluster_is_a_loss_only_if_no_recovery_has_read_it()
    {
        await using SmallCluster cluster = new();
        (string copy, string other) = (cluster.PathOf("copy"), cluster.PathOf("other"));
        (string read, string unread) = (Path.Combine(cluster.Data, "damaged"), Path.Combine(other, "damaged"));
        await cluster.ServeAsync();
        WrittenDirectory.Copy(cluster.Data, copy);
        Directory.Move(copy, read);
        string aside = await SmallCluster.RecoverAsync(cluster.Data);
        await cluster.ServeAsync();

        // This is the directory of a silo that the first recovery was not given.
        WrittenDirectory.Copy(cluster.Data, other);
        Directory.Delete(Path.Combine(other, Path.GetFileName(aside)), recursive: true);
        RaftRecovery recovery = await RaftRecovery.PlanAsync([other, cluster.Data]);
        recovery.CloseFiles();

        Assert.StartsWith(unread, Assert.Single(recovery.Losses), StringComparison.Ordinal);
        Assert.Contains(recovery.Unused, line => line.StartsWith(read, StringComparison.Ordinal));
    }

    [Fact]
    public async Task All_that_is_set_aside_can_be_deleted_when_the_recovered_cluster_has_served()
    {
        await using SmallCluster cluster = new();
        await cluster.ServeAsync();
        WrittenDirectory.Copy(cluster.Data, cluster.PathOf("copy"));
        Directory.Move(cluster.PathOf("copy"), Path.Combine(cluster.Data, "damaged"));
        string aside = await SmallCluster.RecoverAsync(cluster.Data);
        await cluster.ServeAsync();

        KeptItem[] kept = SetAsideFiles.List(cluster.Data);
        foreach (KeptItem item in kept)
        {
            await SetAsideFiles.DeleteAsync(cluster.Data, item);
        }

        Assert.Equal(["damaged", Path.GetFileName(aside)], kept.Select(static item => item.Name));
        Assert.Empty(SetAsideFiles.List(cluster.Data));
        await cluster.ServeAsync();
    }

    [Fact]
    public async Task The_log_of_another_cluster_is_offered_only_if_it_has_a_group()
    {
        await using SmallCluster cluster = new(founders: 1), empty = new(founders: 1) { Registered = [] };
        await cluster.ServeAsync();
        string earlier = await SmallCluster.RecoverAsync(cluster.Data);
        await cluster.ServeAsync();
        await empty.StartAsync(0, []);
        await empty.StopAsync();
        string failed = Path.Combine(cluster.Data, "before-recovery-20200101T000000000Z");
        WrittenDirectory.Copy(empty.DataOf(0), failed);

        RaftRecovery recovery = await RaftRecovery.PlanAsync([cluster.Data]);
        recovery.CloseFiles();

        Assert.Matches("name it alone", Assert.Single(recovery.Unused, line => line.StartsWith(earlier, StringComparison.Ordinal)));
        Assert.DoesNotMatch("name it alone", Assert.Single(recovery.Unused, line => line.StartsWith(failed, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_recovery_after_the_clock_was_set_back_is_the_last_one()
    {
        await using SmallCluster cluster = new();
        await cluster.ServeAsync();
        Directory.Move(await SmallCluster.RecoverAsync(cluster.Data), Path.Combine(cluster.Data, "before-recovery-20371231T000000000Z"));
        await cluster.ServeAsync();

        await SmallCluster.RecoverAsync(cluster.Data);
        await SmallCluster.RecoverAsync(cluster.Data);

        await SmallCluster.RequireWritesAsync(RecoveryFiles.FindArchive(cluster.Data)!, writes: 4);
    }

    [Fact]
    public async Task A_storage_that_was_spread_anew_gets_no_old_group_back_unless_that_is_listed()
    {
        (string, string) fewer = ("Orleans:GrainStorage:Default:Groups", "1");
        await using BackedUpCluster cluster = await new BackedUpCluster(1, ("Orleans:GrainStorage:Default:Nodes", "1")).StartAsync();
        await cluster.WriteAsync(1);
        await cluster.StopAsync();
        string data = cluster.DataOf(0), aside = await SmallCluster.RecoverAsync(data), part = cluster.PathOf("part");
        await cluster.StartAsync(fewer);
        await cluster.WriteAsync(2);
        await cluster.UntilAsync(() => RecoveryFiles.FindArchive(data) is null, "the restore has ended");
        await cluster.StopAsync();
        WrittenDirectory.Copy(data, part);
        await PutBackAsync(data, aside);
        await PutBackAsync(part, Path.Combine(part, Path.GetFileName(aside)), "orleans-storage-Default-1/n1");

        await SmallCluster.RecoverAsync(part);
        await SmallCluster.RecoverAsync(data);

        Assert.Matches("may be missing or stale", (await BackupInfo.InspectAsync(RecoveryFiles.FindArchive(part)!)).Losses[0]);
        await cluster.StartAsync(fewer);
        Assert.Equal((2, "2"), await cluster.ValuesAsync());
    }

    /// <summary>Leaves the files of a silo that has stopped before the end of its restore.</summary>
    private static async Task PutBackAsync(string data, string aside, params string[] lostNodes)
    {
        SmallCluster.PutArchiveBack(data, aside);
        using WriteAheadLog log = WriteAheadLog.Open(data);
        await Task.WhenAll(lostNodes.Select(node => new FileNodeStorage(log, node).ClearAsync()));
    }
}
