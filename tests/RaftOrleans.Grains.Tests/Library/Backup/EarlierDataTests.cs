using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>Nothing goes before its successor is safe.</summary>
[Tier(Tier.Gate)]
public sealed class EarlierDataTests
{
    [Fact]
    public async Task A_restore_that_breaks_off_is_undone_after_a_restart_and_leaves_no_earlier_disks()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(3).StartAsync();
        await cluster.WriteAsync(1);
        using MemoryStream backup = new();
        await cluster.Backups.SaveToStreamAsync(backup);
        long highest = await cluster.WriteAsync(2);
        Assert.Equal(LabFailure.Conflict, (await Assert.ThrowsAsync<LabException>(() => cluster.Backups.UndoRestoreAsync())).Reason);

        await BreakRestoreOffAsync(cluster, backup);
        await cluster.UntilAsync(static report => report.GroupsWithoutLeader == 1, "all groups but the last are restored");
        await cluster.StopAsync();
        Assert.All((await RaftRecovery.PlanAsync([cluster.DataOf(0), cluster.DataOf(1)])).Groups, static group => Assert.NotNull(group.Directory));
        await cluster.StartAsync(0, 1, 2);

        Assert.Equal(4, (await cluster.Backups.UndoRestoreAsync()).Count);
        Assert.Equal((2, "2"), await cluster.ValuesAsync());
        Assert.True(await cluster.WriteAsync(3) > highest);
        await cluster.UntilAsync(() => Enumerable.Range(0, 3).All(silo => EarlierDisksIn(cluster, silo) == 0), "the earlier disks are dropped");
    }

    [Fact]
    public async Task An_undo_does_not_go_back_behind_a_restore_whose_caller_has_missed_only_its_last_step()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1).StartAsync();
        await cluster.WriteAsync(1);
        using MemoryStream backup = new();
        await cluster.Backups.SaveToStreamAsync(backup);
        await cluster.WriteAsync(2);
        await BreakRestoreOffAsync(cluster, backup, lastGroup: null);
        await cluster.WriteAsync(3);

        await BreakRestoreOffAsync(cluster, backup);
        await cluster.Backups.UndoRestoreAsync();

        Assert.Equal((3, "3"), await cluster.ValuesAsync());
    }

    [Fact]
    public async Task An_undo_reads_earlier_snapshots_after_the_restored_groups_have_taken_their_own()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1, ("Raft:SnapshotBytes", "65536")).StartAsync();
        await cluster.WriteAsync(1);
        using MemoryStream backup = new();
        await cluster.Backups.SaveToStreamAsync(backup);
        await cluster.WriteAsync(2);
        await FillUntilSnapshotsAsync();
        await BreakRestoreOffAsync(cluster, backup);
        await FillUntilSnapshotsAsync();

        await cluster.Backups.UndoRestoreAsync();

        Assert.Equal((2, "2"), await cluster.ValuesAsync());

        async Task FillUntilSnapshotsAsync()
        {
            long[] before = await SnapshotsAsync();
            await cluster.FillAsync(states: 10, times: 2, bytes: 40_000);
            await cluster.UntilAsync(async () => (await SnapshotsAsync()).Zip(before).All(static one => one.First > one.Second), "all nodes of the storage have a new snapshot");
        }

        async Task<long[]> SnapshotsAsync()
        {
            await cluster.ReadAsync(0);
            return [.. cluster.Any.Get<SiloNodes>().All.Where(static node => node.Group.StartsWith(ProviderNames.StoragePrefix, StringComparison.Ordinal))
                .Select(static node => node.Core?.Snapshot?.Last.Index ?? 0)];
        }
    }

    [Theory]
    [InlineData(true, "no silo has the earlier data of group 'sum'")]
    [InlineData(false, "has no Raft:Data, so it has kept no earlier data")]
    public async Task An_undo_without_the_earlier_data_changes_nothing(bool hasFiles, string reason)
    {
        await using BackedUpCluster cluster = new(1)
        {
            Application = static host => host.Services.Configure<RaftGrainsOptions>(static options => options.Placement = NodePlacement.Home),
        };
        await cluster.StartAsync(0, hasFiles ? [] : [("Raft:Data", null!), ("Raft:AllowInMemory", "true")]);
        await cluster.WriteAsync(1);
        using MemoryStream backup = new();
        await cluster.Backups.SaveToStreamAsync(backup);
        await cluster.WriteAsync(2);
        await BreakRestoreOffAsync(cluster, backup);
        foreach (FormerMember disk in (await cluster.Any.Get<IGrainFactory>().GetControl("sum").GetStanding())!.Mark!.Earlier!.Disks)
        {
            await cluster.Any.Get<LocalSilo>().DropAsync("sum", disk.Node);
        }

        Assert.Contains(reason, (await Assert.ThrowsAsync<LabException>(() => cluster.Backups.UndoRestoreAsync())).Message, StringComparison.Ordinal);

        Assert.Contains("sum", (await cluster.Backups.RestoreFromStreamAsync(backup)).Restored);
        Assert.Equal((1, "1"), await cluster.ValuesAsync());
    }

    [Fact]
    public async Task A_restore_that_never_ends_keeps_the_earlier_data_of_its_finished_groups_for_a_day_of_running()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1).StartAsync();
        await cluster.WriteAsync(1);
        using MemoryStream backup = new();
        await cluster.Backups.SaveToStreamAsync(backup);
        await BreakRestoreOffAsync(cluster, backup);
        await cluster.UntilAsync(static report => report.GroupsWithoutLeader == 1, "all groups but the last are restored");
        Assert.Equal(4 * 3, EarlierDisksIn(cluster, 0));

        await cluster.StopAsync();
        cluster.Time.Skip(EarlierData.KeptFor);
        await cluster.StartAsync(0);

        await cluster.UntilAsync(static report => report.GroupsWithoutLeader == 1, "the restored groups run again");
        Assert.Equal(4 * 3, await SweepAsync());
        cluster.Time.WallOffset = 2 * EarlierData.KeptFor;
        Assert.Equal(4 * 3, await SweepAsync());

        await cluster.Time.SkipUntilAsync(
            EarlierData.KeptFor, () => Task.FromResult(EarlierDisksIn(cluster, 0) == 3), "only the waiting group has earlier disks");
        Assert.Equal(["sum"], await cluster.Backups.UndoRestoreAsync());
        Assert.Equal((1, "1"), await cluster.ValuesAsync());

        async Task<int> SweepAsync()
        {
            IReadOnlyList<string> groups = await cluster.Any.Get<IRaftGroups>().GetGroupsAsync();
            await Task.WhenAll(groups.Select(group => cluster.Any.Get<IGrainFactory>().GetControl(group).Wake()));
            return EarlierDisksIn(cluster, 0);
        }
    }

    [Fact]
    public async Task A_backup_that_does_not_fit_into_the_memory_changes_nothing_and_a_long_log_of_a_small_state_fits()
    {
        await using BackedUpCluster old = await new BackedUpCluster(1).StartAsync();
        await old.FillAsync(states: 1, times: 10, bytes: 100_000);
        await old.Backups.SaveAsync(old.PathOf("long.backup"));
        await old.FillAsync(states: 10, times: 1, bytes: 100_000);
        await old.Backups.SaveAsync(old.PathOf("large.backup"));
        await old.StopAsync();
        await using BackedUpCluster small = await new BackedUpCluster(1)
        {
            Application = static host => host.Services.Configure<RaftGrainsOptions>(static options => options.MemoryBytes = 4_000_000),
        }.StartAsync();
        await small.WriteAsync(7);

        LabException refusal = await Assert.ThrowsAsync<LabException>(() => small.Backups.RestoreAsync(old.PathOf("large.backup"), new RestoreOptions { Replace = true }));

        Assert.Matches("^the backup is too large for this cluster, and nothing has changed, because silo '.*' would need .* MiB of memory", refusal.Message);
        Assert.Equal((7, "7"), await small.ValuesAsync());
        Assert.Equal(4, (await small.Backups.RestoreAsync(old.PathOf("long.backup"), new RestoreOptions { Replace = true })).Restored.Count);
    }

    /// <summary>Three copies of the states take 3.0 MB. The budget is 2.2 MB of 6.5, and 2.5 MB of 7.5; the setting adds 0.2 MB.</summary>
    [Fact]
    public async Task A_restore_may_pass_the_default_quota_by_a_fifth_and_a_lower_setting_by_any_amount()
    {
        RaftGrainsOptions? silo = null;
        await using BackedUpCluster old = await new BackedUpCluster(1).StartAsync();
        await old.FillAsync(states: 10, times: 1, bytes: 100_000);
        await old.Backups.SaveAsync(old.PathOf("a.backup"));
        await old.StopAsync();
        await using BackedUpCluster small = await new BackedUpCluster(1, ("Orleans:GrainStorage:Default:QuotaBytes", "65536"))
        {
            Application = host => host.Services.Configure<RaftGrainsOptions>(options => silo = options),
        }.StartAsync();

        silo!.MemoryBytes = 6_500_000;
        await Assert.ThrowsAsync<LabException>(() => small.Backups.RestoreAsync(old.PathOf("a.backup")));
        silo.MemoryBytes = 7_500_000;
        Assert.Equal(4, (await small.Backups.RestoreAsync(old.PathOf("a.backup"))).Restored.Count);

        await small.UntilAsync(static report => report.Warnings.Any(static warning => warning.Contains("is near its quota", StringComparison.Ordinal)), "health names the quota");
        await Assert.ThrowsAsync<RaftQuotaExceededException>(() => small.FillAsync(states: 1, times: 1, bytes: 1));
    }

    [Fact]
    public async Task The_disks_of_wiped_nodes_stay_for_a_recovery_while_their_group_has_no_majority()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1, ("Raft:AllowFaults", "true")).StartAsync();
        await cluster.WriteAsync(5);
        IControlGrain control = cluster.Any.Get<IGrainFactory>().GetControl("sum");
        NodeId[] nodes = [.. Enumerable.Range(1, 3).Select(NodeId.Of)];
        await Task.WhenAll(nodes.Select(node => control.Inject(new FaultOrder([new ProcessFault.Crash(node)]))));
        await Task.WhenAll(nodes.Select(node => control.Inject(new FaultOrder([new ProcessFault.Wipe(node)]))));
        await Task.WhenAll(nodes.Select(node => control.Inject(new FaultOrder([new ProcessFault.Restart(node)]))));

        Assert.False(await control.Wake());
        Assert.Equal(3, EarlierDisksIn(cluster, 0));
        await (await RaftRecovery.PlanAsync([cluster.DataOf(0)])).SaveAsync(cluster.PathOf("rest.backup"));
        await cluster.Backups.RestoreAsync(cluster.PathOf("rest.backup"), new RestoreOptions { Groups = ["sum"], Replace = true });

        Assert.Equal((5, "5"), await cluster.ValuesAsync());
        await cluster.UntilAsync(() => EarlierDisksIn(cluster, 0) == 0, "the earlier disks are dropped");
    }

    private static int EarlierDisksIn(BackedUpCluster cluster, int silo) =>
        LogInspection.Of(cluster.DataOf(silo)).Nodes.Count(static node => node.Name.StartsWith("earlier@", StringComparison.Ordinal));

    /// <summary>The caller of a restore ends before it seeds the last group, or else before it releases the earlier data.</summary>
    private static Task<IOException> BreakRestoreOffAsync(BackedUpCluster cluster, Stream backup, string? lastGroup = "sum")
    {
        GrainBackupCluster calls = new(cluster.Any.Get<IGrainFactory>(), TimeProvider.System, CancellationToken.None);
        RestoreJob job = new(new EndingCaller(calls, lastGroup), Guid.NewGuid(), TimeProvider.System, BackupRules.Correct, CancellationToken.None);
        return Assert.ThrowsAsync<IOException>(() => job.RunAsync(backup, new RestoreOptions { Replace = true }));
    }

    private sealed class EndingCaller(IBackupCluster calls, string? lastGroup) : IBackupCluster
    {
        public Task<IReadOnlyList<string>> FindWithdrawnAsync() => calls.FindWithdrawnAsync();

        public Task<BackupSite> DescribeAsync() => calls.DescribeAsync();

        public IBackupSilo Silo(string address) => calls.Silo(address);

        public Task<GroupStanding?> FindAsync(string group) => calls.FindAsync(group);

        public Task<RestoreMark> BeginAsync(RestoreOrder order) => calls.BeginAsync(order);

        public Task<RestoreProgress> FollowAsync(string group, RestoreMark mark) => group == lastGroup ? throw new IOException("ended") : calls.FollowAsync(group, mark);

        public Task ReleaseAsync(string group, RestoreMark mark) => lastGroup is null ? throw new IOException("ended") : calls.ReleaseAsync(group, mark);
    }
}
