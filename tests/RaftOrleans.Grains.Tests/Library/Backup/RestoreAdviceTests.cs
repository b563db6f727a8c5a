using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Grains.Tests.Interruptions;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>Follows the first hint of each refused restore. The refusal itself must have changed nothing.</summary>
[Tier(Tier.Gate)]
public sealed class RestoreAdviceTests
{
    private static readonly RestoreOptions Replacing = new() { Replace = true };

    [Fact]
    public async Task A_cluster_with_data_is_saved_first_gets_room_and_is_restored()
    {
        RaftGrainsOptions? silo = null;
        await using BackedUpCluster cluster = await new BackedUpCluster(1)
        {
            Application = host => host.Services.Configure<RaftGrainsOptions>(options => silo = options),
        }.StartAsync();
        (string older, string newer) = (cluster.PathOf("older"), cluster.PathOf("newer"));
        await cluster.WriteAsync(1);
        await cluster.FillAsync(states: 10, times: 1, bytes: 100_000);
        await cluster.Backups.SaveAsync(older);
        await cluster.WriteAsync(2);

        await RefusesAsync(new(), "; save a backup if you may need that data, and then restore with --replace");
        await cluster.Backups.SaveAsync(newer);
        await RefusesAsync(new() { Groups = ["Sum"], Replace = true }, "; list its groups with `raft backup inspect`");
        string[] listed = [.. (await BackupInfo.InspectAsync(older)).Groups.Select(static group => group.Name)];
        (long memory, silo!.MemoryBytes) = (silo.MemoryBytes, 4_000_000);
        await RefusesAsync(Replacing, "; give the silos more memory");
        (silo.MemoryBytes, silo.FreeDiskBytes) = (memory, 1_000_000);
        await RefusesAsync(Replacing, "; make room for the backup");
        silo.FreeDiskBytes = null;

        await cluster.Backups.RestoreAsync(older, new() { Groups = listed, Replace = true });
        Assert.Equal((1, "1"), await cluster.ValuesAsync());
        await cluster.Backups.RestoreAsync(newer, Replacing);
        Assert.Equal((2, "2"), await cluster.ValuesAsync());

        await cluster.Any.Get<IRaftGroups>().DeleteGroupAsync("sum");
        await RequireHintAsync(cluster.Backups.RestoreAsync(older), "; name the missing group 'sum' with --only");
        await cluster.Backups.RestoreAsync(older, new() { Groups = ["sum"] });
        Assert.Equal((1, "2"), await cluster.ValuesAsync());

        async Task RefusesAsync(RestoreOptions options, string hint)
        {
            await RequireHintAsync(cluster.Backups.RestoreAsync(older, options), hint);
            Assert.Equal((2, "2"), await cluster.ValuesAsync());
        }
    }

    [Fact]
    public async Task A_restore_that_is_in_the_way_is_repeated()
    {
        await using OperatedCluster cluster = new(VersionRange.Current);
        await cluster.StartAsync();
        (IRaftBackup backups, string latest) = (cluster.Silos.Backups, cluster.Silos.PathOf("latest"));
        await backups.SaveAsync(latest);
        await cluster.BreakOffAsync(new Step("before IBackupGrain.Seed", 1), stop => backups.RestoreAsync(latest, Replacing, stop));

        await RequireHintAsync(backups.RestoreFromStreamAsync(cluster.Backup), "has not ended; repeat that one");
        await backups.RestoreAsync(latest, Replacing);
        Assert.Equal((2, "2"), await cluster.Silos.ValuesAsync());
    }

    [Fact]
    public async Task A_cluster_finishes_its_upgrade_and_is_restored()
    {
        await using BackedUpCluster old = await new BackedUpCluster(1).StartAsync();
        await old.WriteAsync(1);
        await old.Backups.SaveAsync(old.PathOf("saved"));
        await old.StopAsync();
        await using BackedUpCluster cluster = new(1);
        cluster.Application = static host => host.Services.PostConfigure<RaftGrainsOptions>(static silo => silo.Versions = new(9, 9));
        await cluster.StartAsync();

        await RequireHintAsync(cluster.Backups.RestoreAsync(old.PathOf("saved")), "Upgrade all silos, and run: raft upgrade finish");
        await cluster.StopAsync();
        cluster.Application = null;
        await cluster.StartAsync(0, []);
        await cluster.UntilAsync(static report => report is { Groups: > 0, GroupsWithoutLeader: 0, NodesDown: 0 }, "the nodes run");
        await cluster.Cluster.FinishUpgradeAsync();
        await cluster.UntilAsync(static report => report.ActiveVersion == VersionRange.Current.Max, "the version has risen");

        await cluster.Backups.RestoreAsync(old.PathOf("saved"));
        Assert.Equal((1, "1"), await cluster.ValuesAsync());
    }

    [Fact]
    public async Task A_restore_whose_group_is_deleted_after_its_check_leaves_no_name_and_is_repeated()
    {
        await using BackedUpCluster cluster = new(1);
        Task? deletion = null;
        cluster.Application = host => host.UseOrleans(silo => silo.AddOutgoingGrainCallFilter(async call =>
        {
            if (call.MethodName == nameof(IGroupDirectoryGrain.BeginRestore))
            {
                await (deletion ??= cluster.Any.Get<IRaftGroups>().DeleteGroupAsync("sum"));
            }

            await call.Invoke();
        }));
        await cluster.StartAsync();
        await cluster.WriteAsync(1);
        await cluster.Backups.SaveAsync(cluster.PathOf("saved"));
        RestoreOptions one = new() { Groups = ["sum"], Replace = true };

        await RequireHintAsync(cluster.Backups.RestoreAsync(cluster.PathOf("saved"), one), "; repeat the restore");
        Assert.DoesNotContain("sum", await cluster.Any.Get<IRaftGroups>().GetGroupsAsync());

        await cluster.Backups.RestoreAsync(cluster.PathOf("saved"), one);
        Assert.Equal((1, "1"), await cluster.ValuesAsync());
    }

    [Fact]
    public async Task A_restore_needs_no_repetition_when_the_shared_records_fail_once_at_each_step()
    {
        await using BackedUpCluster cluster = new(1);
        ConcurrentDictionary<string, bool> failing = new(StringComparer.Ordinal);
        cluster.Application = host => host.UseOrleans(silo => silo.AddIncomingGrainCallFilter(call =>
            failing.TryRemove(call.MethodName, out _) ? throw new IOException("the founders do not answer") : call.Invoke()));
        await cluster.StartAsync();
        await cluster.WriteAsync(1);
        await cluster.Backups.SaveAsync(cluster.PathOf("saved"));
        await cluster.WriteAsync(2);
        string[] steps = ["DescribeForBackup", "GetStanding", "BeginRestore", "FollowRestore", "ReleaseEarlier"];
        Array.ForEach(steps, step => failing[step] = true);

        await cluster.Backups.RestoreAsync(cluster.PathOf("saved"), Replacing);

        Assert.Empty(failing);
        Assert.Equal((1, "1"), await cluster.ValuesAsync());
    }

    private static async Task RequireHintAsync(Task restore, string hint) =>
        Assert.Contains(hint, (await Assert.ThrowsAsync<LabException>(() => restore)).Message, StringComparison.Ordinal);
}
