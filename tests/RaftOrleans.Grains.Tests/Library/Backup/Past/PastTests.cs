using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using Xunit.Abstractions;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>
/// Real directories get a seeded past of backups, restores, deleted groups, snapshots and copies, and then an accident. No silo may serve
/// a wrong value, and a recovery must find the last copy.
/// </summary>
[Tier(Tier.Long)]
public sealed class PastTests(ITestOutputHelper output)
{
    public static TheoryData<int, int> Runs(int[] sizes, int firstSeed)
    {
        int[] seeds = LongTests.Seeds(1, 1, 6);
        TheoryData<int, int> runs = [];
        Array.ForEach(sizes, silos => Array.ForEach(seeds, seed => runs.Add(silos, firstSeed + (silos / 3) + seed - 1)));
        return runs;
    }

    [Theory]
    [Tier(Tier.Gate)]
    [MemberData(nameof(Runs), new[] { 1 }, 100)]
    public async Task A_damaged_log_outlives_a_restore(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        (string, long) today = past.Expected;
        await past.Silos.StopAsync();
        string damaged = Damage(past, silo: 0);

        await past.Silos.StartAsync(0);
        await past.RestoreAsync();

        // A backup has no grain directory. Without that lost group, every group has a majority again.
        IRaftGroups groups = past.Silos.Any.Get<IRaftGroups>();
        foreach (string lost in (await groups.GetGroupsAsync()).Where(static group => !BackupSites.IsSaved(group)))
        {
            await groups.DeleteGroupAsync(lost);
        }

        await RecoverKeptAsync(past, damaged, today);
    }

    [Theory]
    [Tier(Tier.Gate)]
    [MemberData(nameof(Runs), new[] { 1 }, 201)]
    public async Task A_damaged_log_outlives_an_older_directory_that_overtakes_it(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        await past.CopyAsync();
        (string, long) yesterday = past.Expected;
        await past.WriteAsync();
        (string, long) today = past.Expected;
        await past.Silos.StopAsync();
        string damaged = Damage(past, silo: 0);

        PutOlderDirectoryBack(past);
        past.Expected = yesterday;
        await past.Silos.StartAsync();
        await past.WriteAsync();
        await past.WriteAsync();
        await RecoverKeptAsync(past, damaged, today);
    }

    [Theory]
    [Tier(Tier.Gate)]
    [MemberData(nameof(Runs), new[] { 3 }, 800)]
    public async Task A_damaged_log_outlives_older_directories_whose_snapshots_overtake_it(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        await past.CopyAsync();
        (string, long) yesterday = past.Expected;
        await past.WriteAsync();
        await past.UntilAllIsStoredAsync();
        (string, long) today = past.Expected;
        await past.Silos.StopAsync();
        string damaged = Damage(past, silo: 0);

        past.Expected = yesterday;
        await OvertakeAsync(past, [1, 2]);
        await past.Silos.StartAsync(0);

        await RecoverKeptAsync(past, damaged, today);
    }

    [Theory]
    [MemberData(nameof(Runs), new[] { 3 }, 901)]
    [InlineData(3, 148_239_177)]
    public async Task A_damaged_log_is_deleted_if_the_snapshots_that_overtake_it_have_its_writes(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        await past.Silos.UntilHealthyAsync();
        await past.SweepStoresAsync(silo: 0);
        await past.Silos.StopAsync(0);
        string damaged = Damage(past, silo: 0);
        await past.WriteAsync();
        await past.SnapshotAsync();

        await past.Silos.StartAsync(0);

        await UntilComparedAsync(past, damaged);
        Assert.Null(DamagedLog.WhyKept(damaged));
        await past.CheckAsync();
    }

    [Theory]
    [MemberData(nameof(Runs), new[] { 1, 3 }, 1000)]
    public async Task A_recovery_tells_two_pasts_apart_after_snapshots_have_replaced_their_entries(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        await past.CopyAsync();
        (string, long) yesterday = past.Expected;
        await past.WriteAsync();
        await past.SnapshotAsync();
        (string, long) abandoned = past.Expected;
        await past.Silos.StopAsync();
        string other = past.CopyStopped()[^1];

        past.Expected = yesterday;
        await OvertakeAsync(past, [.. Enumerable.Range(0, silos)]);
        await past.Silos.StopAsync();

        string[] both = [past.Directories[0], other];
        LabException refusal = await Assert.ThrowsAsync<LabException>(() => RaftRecovery.PlanAsync(both, past.Shared));
        Assert.Contains("different histories", refusal.Message, StringComparison.Ordinal);
        past.Expected = abandoned;
        await past.ApplyAsync(await RaftRecovery.PlanPreferringAsync(other, both, past.Shared));
    }

    [Theory]
    [MemberData(nameof(Runs), new[] { 1, 3 }, 1101)]
    public async Task A_recovery_has_no_doubt_about_an_older_copy_that_later_snapshots_include(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        await past.UntilAllIsStoredAsync();

        // The others commit the last entries of its founder. The next test has the other outcome of a joint stop.
        await past.Silos.StopAsync(silos - 1);
        await past.CopyAsync();
        await past.WriteAsync();
        await past.SnapshotAsync();
        await past.Silos.StopAsync();

        RaftRecovery recovery = await RaftRecovery.PlanAsync([past.Directories[0], past.LastCopies[^1]], past.Shared);

        Assert.Empty(recovery.Losses);
        Assert.DoesNotContain(recovery.Unused, static line => line.Contains("a later snapshot", StringComparison.Ordinal));
        await past.ApplyAsync(recovery);
    }

    /// <remarks>The files would be the same if that entry was committed, and copies from just before it were put back.</remarks>
    [Theory]
    [MemberData(nameof(Runs), new[] { 3 }, 1101)]
    public async Task A_recovery_names_an_older_copy_whose_last_entry_the_founders_have_replaced(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        await past.CopyAsync();
        int last = Enumerable.Range(0, silos).MaxBy(silo => EndOfFounder(past.LastCopies[silo]));
        (string older, int survivor) = (past.LastCopies[last], (last + 1) % silos);
        await AppendUncommittedAsync(older, $"{ClusterView.Founders}/n{last + 1}");
        await past.WriteAsync();
        await past.SnapshotAsync();
        await past.Silos.StopAsync();

        RaftRecovery recovery = await RaftRecovery.PlanAsync([past.Directories[survivor], older]);

        Assert.Empty(recovery.Losses);
        Assert.Contains(recovery.Unused, line =>
            line.Contains(older, StringComparison.Ordinal) && line.Contains("a later snapshot", StringComparison.Ordinal));

        // The same doubt about a log that its silo has kept is a loss.
        string[] twin = [past.CopyStopped()[survivor]];
        string damaged = Path.Combine(twin[0], DamagedLog.DirectoryName);
        WrittenDirectory.Copy(older, damaged);
        RaftRecovery withKept = await RaftRecovery.PlanAsync(twin);
        withKept.CloseFiles();
        Assert.Contains(withKept.Losses, line => line.Contains(damaged, StringComparison.Ordinal));
        await past.ApplyAsync(recovery, survivor);
    }

    [Theory]
    [Tier(Tier.Gate)]
    [MemberData(nameof(Runs), new[] { 1, 3 }, 300)]
    public async Task A_recovery_does_not_take_a_deleted_group_for_the_present_one(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        await past.CopyAsync();
        await past.RecreateAsync();
        await past.WriteAsync();
        await past.Silos.StopAsync();
        string[] all = [.. past.Directories, .. past.Copies];

        string[] shuffled = [.. all.OrderBy(_ => past.Random.Next())];
        LabException refusal = await Assert.ThrowsAsync<LabException>(() => RaftRecovery.PlanAsync(shuffled, past.Shared));

        Assert.Contains("different histories of group 'shop'", refusal.Message, StringComparison.Ordinal);
        await past.ApplyAsync(await RaftRecovery.PlanPreferringAsync(all[0], all, past.Shared));
    }

    [Theory]
    [Tier(Tier.Gate)]
    [MemberData(nameof(Runs), new[] { 1 }, 400)]
    public async Task A_recovery_accepts_older_copies_from_before_and_after_a_restore(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        await past.CopyAsync();
        await past.RestoreAsync();
        await past.CopyAsync();
        await past.WriteAsync();
        await past.Silos.StopAsync();

        RaftRecovery recovery = await RaftRecovery.PlanAsync([.. past.Directories, .. past.Copies[^2..]], past.Shared);

        Assert.Empty(recovery.Losses);
        await past.ApplyAsync(recovery);
    }

    [Theory]
    [MemberData(nameof(Runs), new[] { 1, 3 }, 501)]
    public async Task A_recovery_finds_the_latest_write_in_the_logs_that_are_set_aside(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        int[] majority = await LeaveOneBehindAsync(past);
        await past.WriteAsync();
        await past.Silos.StopAsync();

        Array.ForEach(majority, silo => Damage(past, silo));

        await past.ApplyAsync(await RaftRecovery.PlanAsync(past.Directories, past.Shared));
    }

    [Theory]
    [MemberData(nameof(Runs), new[] { 1, 3 }, 600)]
    public async Task An_older_log_does_not_vote_and_a_recovery_reads_the_newer_snapshots(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        await past.SnapshotAsync();
        int[] majority = await LeaveOneBehindAsync(past);
        (string Path, byte[] Bytes)[][] older =
            await Task.WhenAll(majority.Select(silo => CopyLogAsync(past.Silos[silo].Get<WriteAheadLog>())));
        await past.WriteAsync();
        await past.SnapshotAsync(shopNodes: 2);
        await past.Silos.StopAsync();

        older.SelectMany(static log => log).ToList().ForEach(static file => File.WriteAllBytes(file.Path, file.Bytes));

        Assert.All(majority, silo => Assert.Contains("is an older copy", Open(past, silo), StringComparison.Ordinal));
        RaftRecovery recovery = await RaftRecovery.PlanAsync(past.Directories, past.Shared);
        Assert.All(recovery.Groups, static group => Assert.True(group.HasLosses));
        await past.ApplyAsync(recovery);
    }

    [Theory]
    [Tier(Tier.Gate)]
    [MemberData(nameof(Runs), new[] { 3 }, 701)]
    public async Task A_silo_that_returns_with_a_deleted_group_is_repaired_and_keeps_that_disk(int silos, int seed)
    {
        await using ClusterWithPast past = new(silos, seed, output.WriteLine);
        await past.LiveAsync();
        await past.CopyAsync();
        await past.RecreateAsync();
        await past.WriteAsync();
        await past.SnapshotAsync();
        await past.Silos.StopAsync(0);

        PutOlderDirectoryBack(past);
        await past.Silos.StartAsync(0);

        await past.Silos.UntilAsync(static report => report is { Health: ClusterHealth.Healthy, Repairs: [] }, "the silo is repaired");
        await past.CheckAsync();
        await past.Silos.StopAsync();
        RaftRecovery recovery = await RaftRecovery.PlanAsync(past.Directories);
        Assert.Contains(recovery.Losses, static loss => loss.StartsWith("group 'shop': the data in", StringComparison.Ordinal));
        await past.ApplyAsync(recovery);
    }

    private static Task<(string Path, byte[] Bytes)[]> CopyLogAsync(WriteAheadLog log) => log.AskAsync(live => live.Segments
        .Select(static segment => segment.Name).Append(LogEnd.Name)
        .Select(name => (Path.Combine(log.Path, name), log.Files.Read(name))).ToArray());

    private static (long Term, long Index) EndOfFounder(string directory)
    {
        using DirectorySalvage files = new([directory], ReadableFile.OpenShared);
        files.Read();
        LogEntry last = files.OwnCopyOf(ClusterView.Founders)!.Runs[^1][^1];
        return (last.Term, last.Index);
    }

    /// <summary>Leaves what a leader leaves that stops last: a repeated command that no follower has got.</summary>
    private static async Task AppendUncommittedAsync(string directory, string node)
    {
        using WriteAheadLog log = WriteAheadLog.Open(directory);
        FileNodeStorage disk = new(log, node);
        IReadOnlyList<LogEntry> entries = (await disk.OpenAsync()).Entries;
        LogEntry write = entries.Last(static entry => entry.Kind is EntryKind.Command or EntryKind.SessionCommand);
        LogEntry[] added = [new(entries[^1].Index + 1, entries[^1].Term, entries[^1].Timestamp, write.Kind, write.Command)];
        StorageBatch batch = new();
        batch.Add(new StorageWrite(1, null, 0, [added]));
        await disk.WriteAsync(batch);
    }

    /// <returns>The silos that still run.</returns>
    private static async Task<int[]> LeaveOneBehindAsync(ClusterWithPast past)
    {
        if (past.Directories.Length > 1)
        {
            await past.Silos.UntilHealthyAsync();
            await past.Silos.StopAsync(past.Random.Next(past.Directories.Length));
        }

        return [.. past.Silos.Running];
    }

    private static Task UntilComparedAsync(ClusterWithPast past, string damaged) =>
        past.Silos.UntilAsync(() => !Directory.Exists(damaged) || File.Exists(Path.Combine(damaged, "kept")), "the log is compared");

    private static async Task RecoverKeptAsync(ClusterWithPast past, string damaged, (string, long) data)
    {
        await UntilComparedAsync(past, damaged);
        await past.Silos.StopAsync();
        Assert.Contains(SetAsideFiles.List(past.Directories[0]), static item => item is { Name: "damaged", Bytes: > 0 });

        RaftRecovery present = await RaftRecovery.PlanAsync(past.Directories, past.Shared);
        present.CloseFiles();
        Assert.Contains(present.Losses, loss => loss.Contains(damaged, StringComparison.Ordinal));

        past.Expected = data;
        await past.ApplyAsync(await RaftRecovery.PlanPreferringAsync(damaged, past.Directories, past.Shared));
    }

    /// <summary>The bad bit is in a frame without data, so all writes stay readable.</summary>
    private static string Damage(ClusterWithPast past, int silo)
    {
        FileHarm.Flip(past.Random.GetItems([.. Directory.GetFiles(past.Directories[silo], "*.log").Order()], 1)[0], share: 0);
        Assert.NotNull(Open(past, silo));
        return Path.Combine(past.Directories[silo], DamagedLog.DirectoryName);
    }

    /// <summary>Opens the log as a start does, which would then wait for a majority.</summary>
    /// <returns>Why it is set aside, or null.</returns>
    private static string? Open(ClusterWithPast past, int silo)
    {
        using WriteAheadLog log = WriteAheadLog.Open(past.Directories[silo], options: null, replacesDamaged: true);
        return log.EarlierDamage;
    }

    private static void PutOlderDirectoryBack(ClusterWithPast past, int silo = 0)
    {
        Array.ForEach(Directory.GetFiles(past.Directories[silo]), File.Delete);
        Array.ForEach(StateEngines.AllIn(past.Directories[silo]), static stores => Directory.Delete(stores, recursive: true));
        WrittenDirectory.Copy(past.LastCopies[silo], past.Directories[silo]);
    }

    /// <summary>Lets some silos continue from their older copies, beyond the term and the index of the writes that these lack.</summary>
    private static async Task OvertakeAsync(ClusterWithPast past, int[] silos)
    {
        Array.ForEach(silos, silo => PutOlderDirectoryBack(past, silo));
        await past.Silos.StartAsync(silos);
        await past.WriteAsync();
        await past.Silos.StopAsync();
        await past.Silos.StartAsync(silos);
        await past.WriteAsync();
        await past.SnapshotAsync();
    }
}
