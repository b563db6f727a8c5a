using System.Diagnostics.Metrics;
using System.Globalization;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Backup;

[Tier(Tier.Gate)]
public sealed class BackupScheduleTests
{
    [Fact]
    public async Task Silos_that_share_a_directory_keep_one_series()
    {
        using TemporaryDirectory directory = new();
        await using BackedUpCluster cluster = await new BackedUpCluster(3, ("Raft:Backup:Directory", directory.Path)).StartAsync();
        TimeSpan interval = new RaftBackupOptions().Interval;
        foreach (int saved in Enumerable.Range(1, 3))
        {
            await cluster.Time.SkipUntilAsync(
                interval, () => Task.FromResult(Directory.GetFiles(directory.Path, "*.backup").Length >= saved), $"{saved} backups are saved");
        }

        await cluster.StopAsync();

        DateTime[] times =
        [
            .. Directory.GetFiles(directory.Path, "*.backup")
                .Select(static path => DateTime.ParseExact(path[^23..^8], "yyyyMMdd'T'HHmmss", CultureInfo.InvariantCulture)).Order(),
        ];
        Assert.All(times.Zip(times[1..]), pair => Assert.True(pair.Second - pair.First >= interval, $"{pair}"));
    }

    [Fact]
    public async Task A_schedule_keeps_the_last_backups_of_its_own_cluster_and_reports_their_age()
    {
        using TemporaryDirectory directory = new();
        string foreign = directory.At("raft-00000000-20200101T000000Z.backup");
        await File.WriteAllTextAsync(foreign, "of a cluster that is lost");
        await using BackedUpCluster cluster =
            await new BackedUpCluster(1, ("Raft:Backup:Directory", directory.Path), ("Raft:Backup:Interval", "1s"), ("Raft:Backup:Keep", "2")).StartAsync();
        HashSet<string> seen = [];
        await cluster.UntilAsync(
            () =>
            {
                seen.UnionWith(Own());
                return seen.Count >= 3 && Own().Length == 2;
            },
            "the first backup is deleted");

        using MeterListener listener = new();
        Dictionary<string, long> measured = [];
        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => measured[instrument.Name] = value);
        cluster.Any.Get<ClusterMetrics>().Instruments.ToList().ForEach(instrument => listener.EnableMeasurementEvents(instrument));
        listener.RecordObservableInstruments();
        await cluster.StopAsync();
        Assert.Equal(1, measured["raft.backup.interval"]);
        Assert.Equal(1, measured["raft.backup.found"]);
        Assert.InRange(measured["raft.backup.age"], 0, 180);
        Assert.True(File.Exists(foreign));
        string newest = Own().Max(StringComparer.Ordinal)!;
        Guid identity = (await BackupInfo.InspectAsync(newest)).Cluster;
        string prefix = $"raft-{identity.ToString("N")[..8]}-";
        Assert.NotEqual(Guid.Empty, identity);
        Assert.StartsWith(directory.At(prefix), newest, StringComparison.Ordinal);
        Assert.Equal(0, new FileInfo(directory.At($"{prefix}lock")).Length);

        string[] Own() => [.. Directory.GetFiles(directory.Path, "*.backup").Except([foreign], StringComparer.Ordinal)];
    }

    [Fact]
    public async Task A_schedule_keeps_saving_and_keeps_the_latest_backup_while_the_clock_jumps()
    {
        using TemporaryDirectory directory = new();
        await using BackedUpCluster cluster = await new BackedUpCluster(
            1, ("Raft:Backup:Directory", directory.Path), ("Raft:Backup:Interval", "1s"), ("Raft:Backup:Keep", "1")).StartAsync();

        foreach (TimeSpan offset in (TimeSpan[])[TimeSpan.FromHours(2), TimeSpan.FromHours(-2), DateTime.UnixEpoch - DateTime.UtcNow])
        {
            cluster.Time.WallOffset = offset;
            await Repeated.UntilAsync(ReadKeptTimeAsync, saved => (cluster.Time.GetUtcNow() - saved)?.Duration() < TimeSpan.FromHours(1));
        }

        await cluster.StopAsync();

        async Task<DateTimeOffset?> ReadKeptTimeAsync()
        {
            try
            {
                return Directory.GetFiles(directory.Path, "*.backup") is [var only] ? (await BackupInfo.InspectAsync(only)).Time : null;
            }
            catch (FileNotFoundException)
            {
                return null;
            }
        }
    }

    [Fact]
    public void A_backup_from_the_future_counts_only_if_the_schedule_has_seen_it_appear()
    {
        (ManualTime time, TimeSpan interval) = (new(), TimeSpan.FromHours(1));
        (BackupAges ages, BackupTimes times) = (new(time, interval), new(interval));

        ages.Note(time.GetUtcNow().AddHours(8));
        Assert.True(times.IsDue(time.GetUtcNow(), ages.Newest));

        ages.Note(ages.NextName);
        Assert.False(times.IsDue(time.GetUtcNow(), ages.Newest));
        time.Advance(interval);
        Assert.True(times.IsDue(time.GetUtcNow(), ages.Newest));
    }

    [Fact]
    public async Task Overdue_backups_degrade_the_cluster_until_one_is_saved_and_hold_neither_traffic_nor_a_rollout()
    {
        using TemporaryDirectory directory = new();
        await File.WriteAllTextAsync(directory.At("backups"), "a file is in the way");
        await using BackedUpCluster cluster = await new BackedUpCluster(1, ("Raft:Backup:Directory", directory.At("backups"))).StartAsync();
        TimeSpan interval = new RaftBackupOptions().Interval;

        await cluster.Time.SkipUntilAsync(
            interval,
            async () => await cluster.Any.Get<IRaftCluster>().GetReportAsync() is { Health: ClusterHealth.Degraded, MayStopSilo: true, Warnings: [var warning] }
                && warning.Contains("its backups are overdue", StringComparison.Ordinal),
            "the cluster is degraded");
        Assert.Equal(HealthStatus.Healthy, (await cluster.Any.Get<HealthCheckService>().CheckHealthAsync(static check => check.Name == RaftHealthChecks.Ready)).Status);

        File.Delete(directory.At("backups"));
        await cluster.Time.SkipUntilAsync(BackupTimes.MaxPeriod, async () => (await cluster.Any.Get<IRaftCluster>().GetReportAsync()).Warnings.Count == 0, "a backup is saved");
        await cluster.StopAsync();
    }

    [Fact]
    public async Task The_first_backup_waits_for_the_groups_of_the_application()
    {
        using TemporaryDirectory directory = new();
        HeldCreation creation = new();
        await using FoundedCluster cluster = new(founders: 0, TestPorts.Take);
        await cluster.StartAsync(0, creation.Build(TestApplication.Lone(("Raft:Backup:Directory", directory.At("backups")), ("Raft:Backup:Interval", "1s"))));

        // The schedule creates its directory in every round, and would save in its second.
        for (int round = 0; round < 4; round++)
        {
            await cluster.UntilAsync(() => Directory.Exists(directory.At("backups")), "a round has begun");
            Directory.Delete(directory.At("backups"));
        }

        creation.Allow();
        await cluster.UntilAsync(() => Saved().Length > 0, "a backup is saved");
        await cluster.StopAsync();
        Assert.Equal(HeldCreation.Group, Assert.Single((await BackupInfo.InspectAsync(Saved().Min(StringComparer.Ordinal)!)).Groups).Name);

        string[] Saved() => Directory.GetFiles(directory.Path, "*.backup", SearchOption.AllDirectories);
    }

    [Theory]
    [InlineData("Raft:Backup:Keep", "0", "Raft:Backup:Keep is 0; it must be 1 to 10000")]
    [InlineData("Raft:Backup:Every", "1h", "Raft:Backup:Every is not a setting; Raft:Backup has Directory, Interval, Keep, Restore")]
    [InlineData("Raft:Backup", "backups", "Raft:Backup is not a setting")]
    public void A_wrong_setting_is_named(string key, string value, string message) =>
        Assert.Contains(
            message, Assert.Throws<OrleansConfigurationException>(() => TestApplication.Lone((key, value)).AddRaftSilo()).Message, StringComparison.Ordinal);
}
