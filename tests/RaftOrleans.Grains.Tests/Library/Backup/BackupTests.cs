using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Backup;

[Tier(Tier.Gate)]
public sealed class BackupTests
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    [Fact]
    public async Task A_backup_a_restore_and_a_recovery_of_many_bytes_say_how_far_they_are()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1, ("Orleans:GrainStorage:Default:Nodes", "1")).StartAsync();
        Lines lines = [];
        IRaftBackup backups = cluster.Backups.WithProgress(lines);
        await backups.SaveAsync(cluster.PathOf("a.backup"));
        Assert.Empty(lines);
        await cluster.FillAsync(states: 36, times: 1, bytes: 500_000);

        await backups.SaveAsync(cluster.PathOf("a.backup"));
        await backups.RestoreAsync(cluster.PathOf("a.backup"), new RestoreOptions { Replace = true });
        await cluster.UntilAsync(() => LogInspection.Of(cluster.DataOf(0)).Nodes.All(static node => !node.Name.Contains('@')), "the earlier disks are dropped");
        RaftRecovery recovery = await RaftRecovery.PlanAsync([cluster.DataOf(0)]);
        recovery.Progress = lines;
        await recovery.SaveAsync(cluster.PathOf("b.backup"));

        Assert.Equal(
            ["saved 16 of 17 MiB", "verified 16 of 17 MiB", "restored 16 of 17 MiB", "wrote 16 of 17 MiB"],
            lines.Where(static line => !line.Contains(';')).Select(static line => line.Replace("17 of", "16 of", StringComparison.Ordinal)));
        Assert.Contains("restored 17 of 17 MiB; a silo builds the state of group 'orleans-storage-Default-2'", lines);
    }

    [Fact]
    public async Task A_backup_of_one_silo_is_restored_on_three_with_more_storage_groups_and_these_recover_from_one_directory()
    {
        await using BackedUpCluster old = await new BackedUpCluster(1).StartAsync();
        await old.WriteAsync(1);
        await using IRaftLockHandle held = await old.Any.Get<IRaftLocks>().AcquireAsync("job");
        string file = old.PathOf("a.backup");
        BackupInfo saved = await old.Backups.SaveAsync(file);
        long highest = Math.Max(held.Token, await old.WriteAsync(2));
        await held.DisposeAsync();
        await old.StopAsync();
        Assert.Equal(["orleans-storage-Default-1", "orleans-storage-Default-2", "raft-locks", "sum"], saved.Groups.Select(static group => group.Name));
        Assert.Equal(saved.Groups, (await BackupInfo.InspectAsync(file)).Groups);

        await using BackedUpCluster restored = await new BackedUpCluster(3, ("Orleans:GrainStorage:Default:Groups", "3")).StartAsync(("Raft:Backup:Restore", file));
        Assert.Equal((1, "1"), await restored.ValuesAsync());
        Assert.True(DocumentGrainStorage.VersionOf((await restored.ReadAsync(0)).ETag) > highest);
        await using (IRaftLockHandle? free = await restored.Any.Get<IRaftLocks>().TryAcquireAsync("job"))
        {
            Assert.True(free?.Token > highest);
        }

        highest = await restored.WriteAsync(3);
        await restored.UntilAsync(() => HaveAllNodesAllEntriesAsync(restored), "the last silo has all writes");
        await restored.StopAsync();
        WriteAheadLog.Open(Path.Combine(restored.DataOf(2), DamagedLog.DirectoryName)).Dispose();
        RaftRecovery recovery = await RaftRecovery.PlanAsync([restored.DataOf(2)]);
        Assert.True(recovery.KnowsAllGroups);
        Assert.All(recovery.Groups, static group => Assert.NotNull(group.StateMachine));
        string aside = await recovery.ApplyAsync();
        Directory.Move(restored.DataOf(0), restored.PathOf("lost-0"));
        Directory.Move(restored.DataOf(1), restored.PathOf("lost-1"));

        // The setting for the older backup is still there.
        await restored.StartAsync(("Raft:Backup:Restore", file));
        Assert.Equal((3, "3"), await restored.ValuesAsync());
        Assert.True(DocumentGrainStorage.VersionOf((await restored.ReadAsync(0)).ETag) > highest);
        Assert.NotEmpty(Directory.GetFiles(aside, "*.log"));
    }

    [Fact]
    public async Task Groups_with_data_are_replaced_only_on_request_and_a_watcher_notices()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1) { HasMore = true }.StartAsync();
        await cluster.Any.Get<IRaftConfiguration>().SetAsync("Mail", "saved");
        await cluster.WriteAsync(1);
        INotebook notebook = cluster.Any.Get<IGrainFactory>().GetGrain<INotebook>("restored");
        await notebook.WriteAsync("saved");
        using MemoryStream backup = new();
        await cluster.Backups.SaveToStreamAsync(backup);
        await cluster.WriteAsync(2);
        await notebook.WriteAsync("later");
        INotebook unsaved = cluster.Any.Get<IGrainFactory>().GetGrain<INotebook>("saves on deactivation");
        await unsaved.DraftAsync("later");
        await notebook.RemindAsync(TimeSpan.FromHours(1));
        await cluster.Any.Get<IRaftConfiguration>().SetAsync("Mail", "later");
        await cluster.UntilAsync(() => cluster.Any.Get<IConfiguration>()["Mail"] == "later", "the silo has the later value");
        await using IAsyncEnumerator<long> watch = cluster.Group.WatchAsync(new BackedUpCluster.Get()).GetAsyncEnumerator();
        Assert.True(await watch.MoveNextAsync());

        Assert.Contains("the cluster has data in groups", (await RefusalAsync(cluster, backup, new())).Message, StringComparison.Ordinal);
        Assert.Contains("has nothing for group 'sun'", (await RefusalAsync(cluster, backup, new() { Groups = ["sun"] })).Message, StringComparison.Ordinal);
        using MemoryStream damaged = new(backup.ToArray());
        damaged.Position = 50;
        damaged.WriteByte((byte)~backup.GetBuffer()[50]);
        Assert.Equal(LabFailure.Invalid, (await RefusalAsync(cluster, damaged, new() { Replace = true })).Reason);
        Assert.Equal((2, "2"), await cluster.ValuesAsync());

        Assert.Equal(["sum"], (await cluster.Backups.RestoreFromStreamAsync(backup, new RestoreOptions { Groups = ["sum"], Replace = true })).Restored);
        Assert.True(await watch.MoveNextAsync());
        Assert.Equal(1, watch.Current);
        Assert.Equal((1, "2"), await cluster.ValuesAsync());

        await using IRaftLockHandle held = await cluster.Any.Get<IRaftLocks>().AcquireAsync("job");
        await cluster.Backups.RestoreFromStreamAsync(backup, new RestoreOptions { Replace = true });
        Assert.Equal("saved", cluster.Any.Get<IConfiguration>()["Mail"]);
        Assert.Equal(["saved"], await notebook.ReadAsync());
        Assert.Empty(await unsaved.ReadAsync());
        Assert.Single((await cluster.Any.Get<IReminderTable>().ReadRows(notebook.GetGrainId())).Reminders);
        await cluster.UntilAsync(() => held.Lost.IsCancellationRequested, "the holder notices");
        await cluster.StopAsync();
        await cluster.StartAsync();
        Assert.Equal((1, "1"), await cluster.ValuesAsync());
    }

    [Fact]
    public async Task An_interrupted_restore_shows_in_the_health_and_its_repetition_keeps_later_writes()
    {
        await using BackedUpCluster old = await new BackedUpCluster(1).StartAsync();
        await old.WriteAsync(1);
        string file = old.PathOf("a.backup");
        BackupInfo saved = await old.Backups.SaveAsync(file);
        await old.StopAsync();

        await using BackedUpCluster cluster = await new BackedUpCluster(1).StartAsync();
        await cluster.Backups.RestoreAsync(file, new RestoreOptions { Groups = ["sum"] });
        await cluster.Group.SendAsync(new BackedUpCluster.Set(5));
        GrainBackupCluster calls = new(cluster.Any.Get<IGrainFactory>(), TimeProvider.System, CancellationToken.None);
        GroupSpecification first = cluster.Any.Services.GetServices<GroupSpecification>().First(group => group.Name == saved.Groups[0].Name);
        await calls.BeginAsync(new RestoreOrder(first, saved.Id, (await calls.FindAsync("sum"))!.Mark!.Run, (await calls.FindAsync(first.Name))!.Identity));
        await cluster.UntilAsync(static report => report.Warnings.Any(static warning => warning.Contains("repeat it", StringComparison.Ordinal)), "health says so");
        IReadOnlyDictionary<string, HealthReportEntry> checks = (await cluster.Any.Get<HealthCheckService>().CheckHealthAsync()).Entries;
        Assert.Contains("restore", checks[RaftHealthChecks.Cluster].Description, StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Healthy, checks[RaftHealthChecks.Ready].Status);
        IRaftGroups groups = cluster.Any.Get<IRaftGroups>();
        GroupCondition condition = await GroupCondition.FindAsync(groups.Group(first.Name), null, TimeProvider.System, CancellationToken.None);
        Assert.Contains("wait for a restore", condition.Reason, StringComparison.Ordinal);
        Assert.StartsWith(
            "none of its running nodes has its data", (await cluster.Any.Get<ClusterWatch>().SurveyAsync()).Find(first.Name)!.Trouble(mustSurviveLoss: false),
            StringComparison.Ordinal);

        RestoreResult result = await cluster.Backups.RestoreAsync(file);
        Assert.Equal((3, "sum"), (result.Restored.Count, Assert.Single(result.Unchanged)));
        Assert.Equal((5, "1"), await cluster.ValuesAsync());
        await cluster.UntilHealthyAsync();

        await cluster.StopAsync();
        await using BackedUpCluster foreign = await new BackedUpCluster(1) { AddSum = static services => services.AddRaftGroup(new() { Name = "sum" }) }.StartAsync();
        LabException refused = await Assert.ThrowsAsync<LabException>(() => foreign.Backups.RestoreAsync(file));
        Assert.Matches("of another application.* Name the groups to restore if you want the others", refused.Message);
        Assert.False((await foreign.ReadAsync(0)).RecordExists);
        await foreign.Backups.RestoreAsync(file, new() { Groups = result.Restored });
        Assert.Equal([1], (await foreign.ReadAsync(0)).State);
    }

    [Fact]
    public async Task With_another_number_of_storage_groups_a_restore_of_some_names_the_new_ones()
    {
        await using BackedUpCluster old = await new BackedUpCluster(1).StartAsync();
        await old.WriteAsync(1);
        await old.Backups.SaveAsync(old.PathOf("a.backup"));
        await old.StopAsync();
        await using BackedUpCluster cluster = await new BackedUpCluster(1, ("Orleans:GrainStorage:Default:Groups", "3")).StartAsync();

        Assert.Equal(["orleans-storage-Default-3"], await RestoreAsync("orleans-storage-Default-3"));
        Assert.Equal((0, "0,1"), await cluster.ValuesAsync());
        await RestoreAsync("orleans-storage-Default-1", "orleans-storage-Default-2");
        Assert.Equal((0, "1"), await cluster.ValuesAsync());

        async Task<IReadOnlyList<string>> RestoreAsync(params string[] groups) =>
            (await cluster.Backups.RestoreAsync(old.PathOf("a.backup"), new RestoreOptions { Groups = groups })).Restored;
    }

    [Fact]
    public async Task A_cluster_with_data_runs_without_the_backup_of_its_settings_and_logs_an_error()
    {
        using WatchedLog log = new();
        await using BackedUpCluster cluster = await new BackedUpCluster(1) { Application = host => host.Logging.AddProvider(log) }.StartAsync();
        string file = cluster.PathOf("a.backup");
        await cluster.WriteAsync(1);
        await cluster.Backups.SaveAsync(file);
        await cluster.WriteAsync(2);
        await cluster.StopAsync();

        await cluster.StartAsync(("Raft:Backup:Restore", file));

        Assert.StartsWith(
            $"Error: The backup {file} is not restored, because the cluster has data",
            await log.UntilAsync("is not restored"),
            StringComparison.Ordinal);
        Assert.Equal((2, "2"), await cluster.ValuesAsync());
    }

    [Fact]
    public async Task A_restored_reminder_fires()
    {
        (string, string) reminders = ("Orleans:Reminders:ProviderType", "Raft");
        await using BackedUpCluster old = await new BackedUpCluster(1, reminders).StartAsync();
        string key = Guid.NewGuid().ToString("N");
        await old.Any.Get<IReminderTable>().UpsertRow(new ReminderEntry
        {
            GrainId = old.Any.Get<IGrainFactory>().GetGrain<INotebook>(key).GetGrainId(),
            ReminderName = "r",
            StartAt = DateTime.UtcNow,
            Period = TimeSpan.FromMilliseconds(200),
        });
        await old.Backups.SaveAsync(old.PathOf("a.backup"));
        await old.StopAsync();
        int before = Notebook.Reminders.GetValueOrDefault(key);

        await using BackedUpCluster restored = await new BackedUpCluster(1, reminders).StartAsync(("Raft:Backup:Restore", old.PathOf("a.backup")));

        await restored.UntilAsync(() => Notebook.Reminders.GetValueOrDefault(key) > before + 1, "the reminder fires");
    }

    [Fact]
    public async Task A_restore_ends_the_newer_reminders_and_starts_the_saved_ones()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1, ("Orleans:Reminders:ProviderType", "Raft"))
        {
            AddSum = static services => services.AddRaftGroup<BackedUpCluster.Sum>("sum")
                .Configure<ReminderOptions>(static reminders => reminders.MinimumReminderPeriod = Period),
        }.StartAsync();
        IGrainFactory grains = cluster.Any.Get<IGrainFactory>();
        (string saved, string later) = ($"{Guid.NewGuid()}", $"{Guid.NewGuid()}");
        await grains.GetGrain<INotebook>(saved).RemindAsync(Period);
        await cluster.Backups.SaveAsync(cluster.PathOf("a.backup"));
        await grains.GetGrain<INotebook>(saved).ForgetReminderAsync();
        await grains.GetGrain<INotebook>(later).RemindAsync(Period);

        await cluster.Backups.RestoreAsync(cluster.PathOf("a.backup"), new RestoreOptions { Replace = true });

        (int ofSaved, int ofLater) = (Notebook.Reminders.GetValueOrDefault(saved), Notebook.Reminders.GetValueOrDefault(later));
        await cluster.UntilAsync(() => Notebook.Reminders.GetValueOrDefault(saved) > ofSaved + 3, "the saved reminder fires");
        Assert.Equal(ofLater, Notebook.Reminders.GetValueOrDefault(later));
        Assert.Equal(saved, $"{Assert.Single((await cluster.Any.Get<IReminderTable>().ReadRows(0, 0)).Reminders).GrainId.Key}");
    }

    [Fact]
    public async Task A_second_save_to_one_name_fails_and_names_the_first()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1).StartAsync();
        string file = cluster.PathOf("a.backup");

        IOException refusal = await WholeFile.WriteAsync(file, _ => Assert.ThrowsAsync<IOException>(() => cluster.Backups.SaveAsync(file)));

        Assert.StartsWith($"another backup or export is writing '{file}'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_silo_whose_backup_is_missing_does_not_start()
    {
        await using BackedUpCluster cluster = new(1);

        Exception refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => cluster.StartAsync(0, [("Raft:Backup:Restore", cluster.PathOf("none.backup"))]));
        Assert.Contains("none.backup' cannot be restored", refusal.Message, StringComparison.Ordinal);
    }

    private static Task<LabException> RefusalAsync(BackedUpCluster cluster, Stream backup, RestoreOptions options) =>
        Assert.ThrowsAsync<LabException>(() => cluster.Backups.RestoreFromStreamAsync(backup, options));

    private static async Task<bool> HaveAllNodesAllEntriesAsync(BackedUpCluster cluster)
    {
        IRaftGroups groups = cluster.Any.Get<IRaftGroups>();
        GroupStatus[] all = await Task.WhenAll((await groups.GetGroupsAsync()).Where(BackupSites.IsSaved).Select(name => groups.Group(name).GetStatusAsync()));
        return all.All(static group =>
            group.Nodes.All(node => node.Health == NodeHealth.Running && node.DurableIndex >= group.Nodes.Max(static other => other.CommitIndex)));
    }

    private sealed class Lines : List<string>, IProgress<string>
    {
        public void Report(string value) => Add(value);
    }
}
