using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>Follows the first hint of each refusal. <see cref="SmallCluster.ServeAsync"/> then checks all acknowledged writes.</summary>
[Tier(Tier.Gate)]
public sealed class AdviceTests
{
    private const string RecoverAgain = "Stop all silos, run raft recover once with all directories that have survived";

    [Fact]
    public async Task Three_silos_keep_their_writes_after_a_founder_with_old_files_and_an_archive_that_is_back()
    {
        await using SmallCluster cluster = new(founders: 3);
        string[] all = [.. Enumerable.Range(0, 3).Select(cluster.DataOf)];
        await cluster.ServeAsync();
        await SmallCluster.RecoverAsync(all);
        Directory.Move(all[1], cluster.PathOf("lost"));

        string aside = await FollowAsync("a founding silo has the files of an earlier one");
        SmallCluster.PutArchiveBack(cluster.Data, aside);
        await FollowAsync("the cluster has other data by now");

        async Task<string> FollowAsync(string cause)
        {
            cluster.StartAsync(1, 2).Ignore();
            await cluster.RefusesAsync($"{cause}. {RecoverAgain}");
            cluster.Kill([1, 2]);
            await Task.WhenAll(cluster.ProcessOf(1)!.Ended, cluster.ProcessOf(2)!.Ended);
            string old = await SmallCluster.RecoverAsync(all);
            Array.ForEach(all[1..], data => Directory.Move(data, $"{data}-{cluster.Writes}"));
            await cluster.ServeAsync();
            return old;
        }
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Founders_that_wait_with_damaged_logs_advise_a_recovery_first()
    {
        await using SmallCluster cluster = new(founders: 3);
        string[] all = [.. Enumerable.Range(0, 3).Select(cluster.DataOf)];
        await cluster.ServeAsync();
        Array.ForEach(all, static data => FileHarm.Flip(Directory.GetFiles(data, "*.log").Min()!, share: 0));

        cluster.StartAsync(0, 1, 2).Ignore();
        await cluster.UntilAsync(() => FindAdvice() is not null, "a silo says why it waits");
        Assert.Matches(@"hide that loss\. [^.]*raft recover once with all their directories", FindAdvice());
        cluster.Kill(cluster.Silos);
        await Task.WhenAll(cluster.Silos.Select(silo => cluster.ProcessOf(silo)!.Ended));
        await SmallCluster.RecoverAsync(all);
        Array.ForEach(all[1..], static data => Directory.Move(data, $"{data}-old"));

        await cluster.ServeAsync();

        string? FindAdvice() => cluster.Logged.FirstOrDefault(static line => line.Contains("hide that loss", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_damaged_archive_is_written_again_and_a_damaged_backup_is_replaced(bool isTruncated)
    {
        await using SmallCluster cluster = new();
        await cluster.ServeAsync();
        await SmallCluster.RecoverAsync(cluster.Data);
        Damage(RecoveryFiles.FindArchive(cluster.Data)!);
        await cluster.RefusesAsync($"damaged.*{RecoverAgain}");
        await SmallCluster.RecoverAsync(cluster.Data);
        await cluster.ServeAsync();

        (string intact, string damaged) = (cluster.PathOf("intact"), cluster.PathOf("damaged"));
        await (await RaftRecovery.PlanAsync([cluster.Data])).SaveAsync(intact);
        File.Copy(intact, damaged);
        Damage(damaged);
        Directory.Move(cluster.Data, cluster.PathOf("lost"));
        await cluster.RefusesAsync("; name one intact backup file in Raft:Backup:Restore", ("Raft:Backup:Restore", damaged));
        await cluster.ServeAsync(("Raft:Backup:Restore", intact));

        void Damage(string path)
        {
            byte[] bytes = File.ReadAllBytes(path);
            bytes[60] ^= 0xff;
            File.WriteAllBytes(path, isTruncated ? bytes[..100] : bytes);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_silo_whose_shared_directory_is_lost_is_recovered_and_asks_for_unknown_groups(bool leavesOut)
    {
        await using SmallCluster cluster = new();
        (string, string Path) shared = ("Raft:Cluster", cluster.PathOf("shared"));
        await cluster.ServeAsync(shared);
        await cluster.RefusesAsync("neither Raft:Members nor Raft:Cluster. Give it the settings of that cluster");
        await cluster.RefusesAsync("another cluster.*Give it the settings of its own cluster", ("Raft:Cluster", cluster.PathOf("typo")));
        await cluster.ServeAsync(shared);

        Directory.Delete(shared.Path, recursive: true);
        await cluster.RefusesAsync("If that is lost, run raft recover on the directory", shared);
        Assert.Matches("; leave it out", await RefusalAsync(RaftRecovery.PlanAsync([cluster.Data], cluster.PathOf(""))));
        await SmallCluster.RecoverAsync(cluster.Data);
        cluster.Registered = ["a"];
        await cluster.RefusesAsync("unknown: b; add them to the application's groups.*To leave them out, move the file away", shared);
        Assert.Empty(LogInspection.Of(cluster.Data).Nodes);
        if (leavesOut)
        {
            File.Move(RecoveryFiles.FindArchive(cluster.Data)!, cluster.PathOf("moved"));
            Assert.Equal(["b"], (await StartAndRestoreAsync()).Skipped);
            cluster.Registered = ["a", "b"];
            Assert.Equal(["b"], (await StartAndRestoreAsync()).Restored);
        }

        cluster.Registered = ["a", "b"];
        await cluster.ServeAsync(shared);

        async Task<RestoreResult> StartAndRestoreAsync()
        {
            await cluster.StartAsync(0, [shared]);
            await cluster.UntilGroupsExistAsync();
            RestoreResult result = await cluster.Any.Get<IRaftBackup>().RestoreAsync(cluster.PathOf("moved"));
            await cluster.StopAsync();
            return result;
        }
    }

    [Fact]
    public async Task A_damaged_log_is_recovered_after_each_refusal_of_the_recovery()
    {
        await using SmallCluster cluster = new(), other = new();
        await Task.WhenAll(cluster.ServeAsync(), other.ServeAsync());
        Assert.Matches("; name the directory of the setting Raft:Data", await RefusalAsync(RaftRecovery.PlanAsync([cluster.PathOf("")])));
        Assert.Matches("; name only those of the cluster", await RefusalAsync(RaftRecovery.PlanAsync([cluster.Data, other.Data])));
        RaftRecovery outdated = await RaftRecovery.PlanAsync([cluster.Data]);
        await cluster.RefusesAsync("To use that data, set Orleans:ServiceId .* to 'default'", ("Orleans:ServiceId", "typo"));
        await cluster.ServeAsync(("Orleans:ServiceId", "default"));
        Assert.Matches("; repeat the recovery", (await Assert.ThrowsAsync<IOException>(() => outdated.ApplyAsync())).Message);

        string log = Path.Combine(cluster.Data, "00000001.log");
        byte[] bytes = await File.ReadAllBytesAsync(log);
        bytes[bytes.AsSpan().IndexOf("ClusterId"u8)] ^= 1;
        await File.WriteAllBytesAsync(log, bytes);
        await cluster.RefusesAsync("; run raft recover to save what is readable");
        RaftRecovery recovery = await RaftRecovery.PlanAsync([cluster.Data]);
        recovery.Space = (0, 1 << 30);
        Assert.Matches("free. Enlarge it", (await Assert.ThrowsAsync<IOException>(() => recovery.ApplyAsync())).Message);
        Assert.Empty(Directory.GetFileSystemEntries(cluster.Data, "*recovery*"));
        await SmallCluster.RecoverAsync(cluster.Data);
        await cluster.ServeAsync();
    }

    [Fact]
    public async Task A_silo_that_has_served_without_its_recovery_keeps_both_histories()
    {
        await using SmallCluster cluster = new();
        await cluster.ServeAsync();
        await cluster.ServeAsync();
        string aside = await SmallCluster.RecoverAsync(cluster.Data), archive = RecoveryFiles.FindArchive(cluster.Data)!;
        File.Move(archive, cluster.PathOf("moved"));
        cluster.Writes = 0;
        await cluster.ServeAsync();
        File.Move(cluster.PathOf("moved"), archive);
        await cluster.RefusesAsync(RecoverAgain);

        Assert.EndsWith(
            $"save the newer one with --prefer '{cluster.Data}' --to <file>, and then recover this directory alone with --prefer '{aside}'",
            await RefusalAsync(RaftRecovery.PlanAsync([cluster.Data])),
            StringComparison.Ordinal);
        RaftRecovery newer = await RaftRecovery.PlanPreferringAsync(cluster.Data, [cluster.Data]);
        await newer.SaveAsync(cluster.PathOf("newer"));
        newer.CloseFiles();
        await (await RaftRecovery.PlanPreferringAsync(aside, [cluster.Data])).ApplyAsync();

        Assert.All(newer.Groups, group => Assert.Equal(cluster.Data, group.Directory));
        await SmallCluster.RequireWritesAsync(cluster.PathOf("newer"), writes: 2);
        cluster.Writes = 4;
        await cluster.ServeAsync();
    }

    [Fact]
    public async Task Two_recovered_silos_are_recovered_as_one()
    {
        await using SmallCluster cluster = new();
        await cluster.ServeAsync();
        WrittenDirectory.Copy(cluster.Data, cluster.DataOf(1));
        await cluster.ServeAsync();
        await SmallCluster.RecoverAsync(cluster.Data);
        await SmallCluster.RecoverAsync(cluster.DataOf(1));
        (string, string)[] both = [("Raft:Cluster", cluster.PathOf("shared")), ("Raft:Silos", "2")];
        await cluster.StartAsync(1, both);

        await cluster.RefusesAsync($"has a recovery too. {RecoverAgain}", both);

        await cluster.StopAsync();
        await SmallCluster.RecoverAsync(cluster.Data, cluster.DataOf(1));
        await cluster.ServeAsync(("Raft:Cluster", cluster.PathOf("new")));
    }

    [Fact]
    public async Task A_silo_that_was_alone_saves_its_groups_and_joins_with_its_own_name_and_the_clusters_ID()
    {
        await using SmallCluster cluster = new(founders: 1), alone = new();
        await Task.WhenAll(cluster.ServeAsync(), alone.ServeAsync());
        await alone.ServeAsync();
        await cluster.StartAndCheckAsync();
        (string, string)[] joins = [("Raft:Members", cluster.Members), ("Raft:Self", "none"), ("Raft:Name", "new")];
        (string, string) empty = ("Raft:Data", alone.PathOf("empty"));

        await alone.RefusesAsync("To add one, give it a new name and an empty directory", [.. joins[..2], empty]);
        await alone.RefusesAsync("To join this one, set Orleans:ClusterId to 'raft'", [.. joins, empty, ("Orleans:ClusterId", "typo")]);
        await alone.RefusesAsync("is that member, set Raft:Self=none", [.. joins, empty, ("Raft:Self", cluster.Members)]);
        string seat = $"127.0.0.1:{TestPorts.Take(1)[0]}";
        joins = [.. joins, ("Raft:Members", $"{cluster.Members},{seat}"), ("Raft:Self", seat)];
        await alone.RefusesAsync("; save them with raft recover --to <file>. Then move its files away", joins);

        await (await RaftRecovery.PlanAsync([alone.Data])).SaveAsync(alone.PathOf("saved"));
        await SmallCluster.RequireWritesAsync(alone.PathOf("saved"), writes: 4);
        alone.Writes = cluster.Writes;
        await alone.StartAndCheckAsync([.. joins, empty]);
        await Task.WhenAll(alone.StopAsync(), cluster.StopAsync());
    }

    private static async Task<string> RefusalAsync(Task plan) => (await Assert.ThrowsAsync<LabException>(() => plan)).Message;
}
