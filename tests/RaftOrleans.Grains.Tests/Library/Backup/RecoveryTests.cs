using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Consensus;
using RaftOrleans.Grains.Tests.Founders;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Backup;

[Tier(Tier.Gate)]
public sealed class RecoveryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_recovery_that_was_interrupted_ends_before_the_log_opens()
    {
        string data = await WriteLogAsync("data", entries: 2);
        string[] log = [.. Directory.GetFiles(data, "*.log").Select(static path => Path.GetFileName(path))];
        await (await RaftRecovery.PlanAsync([data])).SaveAsync(Path.Combine(data, RecoveryFiles.PendingName));

        using WriteAheadLog opened = DataDirectory.Open(data, new RaftSiloOptions(), TestApplication.Builder().Configuration);

        Assert.Equal(default, await new FileNodeStorage(opened, "a/n1").PeekAsync());
        Assert.Equal(2, (await BackupInfo.InspectAsync(RecoveryFiles.FindArchive(data)!)).Groups[0].Index);
        Assert.Equal(log, Directory.GetFiles(Assert.Single(Directory.GetDirectories(data)), "*.log").Select(static path => Path.GetFileName(path)));
    }

    [Fact]
    public async Task The_newest_copy_wins_and_a_damaged_log_counts_up_to_its_damage()
    {
        (string older, string newer) = (await WriteLogAsync("older", entries: 1), await WriteLogAsync("newer", entries: 3));
        Assert.Equal(new RecoveredGroup("a", null, newer, 3), Assert.Single((await RaftRecovery.PlanAsync([older, newer])).Groups));

        string file = Assert.Single(Directory.GetFiles(newer, "*.log"));
        byte[] bytes = await File.ReadAllBytesAsync(file);
        bytes[bytes.AsSpan().IndexOf("command 2"u8)] ^= 1;
        await File.WriteAllBytesAsync(file, bytes);
        RaftRecovery recovery = await RaftRecovery.PlanAsync([newer]);

        Assert.Equal((1, 1), (recovery.Groups[0].Index, recovery.Damages.Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Snapshots_whose_log_was_deleted_are_named_as_the_cause(bool hasRestarted)
    {
        string data = await WriteLogAsync("data", entries: 1);
        await File.WriteAllTextAsync(Path.Combine(data, "000000000001.snapshot"), "state");
        Array.ForEach(Directory.GetFiles(data, "*.log"), File.Delete);
        if (hasRestarted)
        {
            DataDirectory.Open(data, new() { Cluster = _directory.At("shared") }, TestApplication.Builder().Configuration).Dispose();
        }

        LabException refusal = await Assert.ThrowsAsync<LabException>(() => RaftRecovery.PlanAsync([data]));

        Assert.StartsWith($"'{(hasRestarted ? Path.Combine(data, "damaged") : data)}' has snapshots, but their log is gone", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Directories_of_different_clusters_are_not_mixed()
    {
        Guid cluster = Guid.NewGuid();
        (string one, string two) = (await WriteLogAsync("one", entries: 1, cluster), await WriteLogAsync("two", entries: 1, cluster));
        string other = await WriteLogAsync("other", entries: 1, Guid.NewGuid());

        LabException refusal = await Assert.ThrowsAsync<LabException>(() => RaftRecovery.PlanAsync([one, other, two]));

        Assert.Contains("belong to different clusters; name only those of the cluster", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"['{one}', '{two}']", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"['{other}']", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_second_recovery_reads_the_files_from_before_the_first_and_not_those_of_a_failed_start()
    {
        string data = await WriteLogAsync("data", entries: 3);
        string aside = await (await RaftRecovery.PlanAsync([data])).ApplyAsync();
        await WriteLogAsync("data", entries: 0);

        Assert.Equal(aside, await (await RaftRecovery.PlanAsync([data])).ApplyAsync());
        Assert.Equal(3, (await BackupInfo.InspectAsync(RecoveryFiles.FindArchive(data)!)).Groups[0].Index);
        Assert.Empty(Directory.GetFiles(data, "*.log"));
        Assert.Equal(aside, Assert.Single(Directory.GetDirectories(data, "before-recovery-*")));
        Assert.NotEmpty(Directory.GetFiles(Assert.Single(Directory.GetDirectories(data, "failed-start-*")), "*.log"));
    }

    [Fact]
    public async Task A_recovered_silo_does_not_join_its_old_cluster_and_can_be_recovered_again()
    {
        (string, string)[] shared = [("Raft:Cluster", _directory.At("shared")), ("Raft:Silos", "1")];
        await using BackedUpCluster cluster = await new BackedUpCluster(1, shared).StartAsync();
        await cluster.WriteAsync(1);
        await cluster.StopAsync();
        await (await RaftRecovery.PlanAsync([cluster.DataOf(0)])).ApplyAsync();
        Assert.Contains("still the old cluster", await RefusalAsync(), StringComparison.Ordinal);
        Directory.Move(_directory.At("shared"), _directory.At("old"));
        Assert.Contains("run raft recover once", await RefusalAsync(), StringComparison.Ordinal);

        RaftRecovery again = await RaftRecovery.PlanAsync([cluster.DataOf(0)], _directory.At("old"));
        await again.ApplyAsync();
        await cluster.StartAsync();
        Assert.All(again.Groups, static group => Assert.NotNull(group.StateMachine));
        Assert.Equal((1, "1"), await cluster.ValuesAsync());

        async Task<string> RefusalAsync() => (await Assert.ThrowsAsync<OrleansConfigurationException>(() => cluster.StartAsync(0, []))).Message;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_group_that_is_not_registered_is_recovered_with_the_shared_directory(bool hasMoved)
    {
        (string, string)[] shared = [("Raft:Cluster", _directory.At("shared")), ("Raft:Silos", "1")];
        await using BackedUpCluster cluster = new(1, shared) { Application = static host => host.Services.AddSingleton<OrleansLab>() };
        await cluster.StartAsync();
        await Lab().CreateGroupAsync(new GroupSpecification { Name = "own", Nodes = 1 });
        TimeSpan timeout = TimeSpan.FromMinutes(1);
        ProposalAnswer written = await Lab().Group("own").ProposeAsync(KeyValueCommand.Set("x", "42"), within: timeout);
        Assert.Equal(ProposalOutcome.Applied, written.Outcome);
        await cluster.StopAsync();
        RaftRecovery recovery = await RaftRecovery.PlanAsync([cluster.DataOf(0)]);
        Directory.Move(_directory.At("shared"), _directory.At("old"));
        await (hasMoved ? await RaftRecovery.PlanAsync([cluster.DataOf(0)], _directory.At("old")) : recovery).ApplyAsync();
        await cluster.StartAsync();
        await cluster.WriteAsync(2);

        Assert.Equal("42", (await new KeyValueClient(Lab(), Lab().Group("own")).GetAsync("x", within: timeout)).Value);
        Assert.Equal((2, "2"), await cluster.ValuesAsync());

        OrleansLab Lab() => cluster.Any.Get<OrleansLab>();
    }

    [Fact]
    public async Task A_recovered_silo_does_not_wait_beside_a_founder_with_old_files()
    {
        await using TestFounders founders = new(3) { CallPatience = null };
        await founders.StartAsync(1, 2, 3);
        await Task.WhenAll(Enumerable.Range(1, 3).Select(founders.StopAsync));
        founders.LoseDisk(1);
        founders.LoseDisk(2);
        using (WriteAheadLog recovered = founders.OpenFiles(1))
        {
            await File.WriteAllTextAsync(Path.Combine(recovered.Path, RecoveryFiles.ArchiveName), "");
        }

        founders.StartAsync(2, 3).Ignore();
        Exception refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => founders.StartAsync(1));

        Assert.Contains("a founding silo has the files of an earlier one. Stop all silos", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_second_recovered_silo_does_not_start()
    {
        // The first silo restores only when another one has joined.
        await using BackedUpCluster first = new(1, ("Raft:Cluster", _directory.At("shared")), ("Raft:Silos", "2"), ("Raft:Data", await RecoverAsync("first")));
        await using BackedUpCluster second = new(1, ("Raft:Cluster", _directory.At("shared")), ("Raft:Silos", "2"), ("Raft:Data", await RecoverAsync("second")));
        await first.StartAsync(0, []);

        Exception refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => second.StartAsync(0, []));

        Assert.Contains("has a recovery too. Stop all silos, run raft recover once", refusal.Message, StringComparison.Ordinal);

        async Task<string> RecoverAsync(string name)
        {
            string data = await WriteLogAsync(name, entries: 1);
            await (await RaftRecovery.PlanAsync([data])).ApplyAsync();
            return data;
        }
    }

    [Fact]
    public async Task An_archive_that_is_copied_into_a_recovered_directory_does_not_hide_its_log()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1).StartAsync();
        string data = cluster.DataOf(0);
        await cluster.WriteAsync(1);
        await cluster.StopAsync();
        string aside = await (await RaftRecovery.PlanAsync([data])).ApplyAsync();
        await cluster.StartAsync();
        await cluster.WriteAsync(2);
        await cluster.StopAsync();

        File.Copy(Path.Combine(aside, SetAsideFiles.RestoredArchive), Path.Combine(data, SetAsideFiles.RecoveryArchive));
        await (await RaftRecovery.PlanAsync([data])).ApplyAsync();

        await cluster.StartAsync();
        Assert.Equal((2, "2"), await cluster.ValuesAsync());
    }

    /// <summary>These logs have no starts and no founders, so nothing says whether they have one past.</summary>
    [Fact]
    public async Task A_copy_that_only_a_later_snapshot_replaces_is_named_and_can_be_preferred()
    {
        string[] both = [await WriteLogAsync("ahead", entries: 5, life: 7), await WriteLogAsync("behind", 2, text: "other", life: 7)];
        using (WriteAheadLog log = WriteAheadLog.Open(both[0]))
        {
            FileNodeStorage disk = new(log, "a/n1");
            PersistentState state = await disk.OpenAsync();
            Snapshot snapshot = new(new LogPosition(4, 1), Membership.Of(NodeId.Of(1)), 0, new byte[] { 1 });
            StorageBatch batch = new();
            batch.Add(new StorageWrite(1, state.HardState, snapshot, new LogStart(snapshot.Last, IsReset: false), 0, []));
            await disk.WriteAsync(batch);
        }

        RaftRecovery newest = await RaftRecovery.PlanAsync(both), preferred = await RaftRecovery.PlanPreferringAsync(both[1], both);

        Assert.Equal((5, 2), (Assert.Single(newest.Groups).Index, Assert.Single(preferred.Groups).Index));
        Assert.Contains($"{both[1]}, up to entry 2, is left out", Assert.Single(newest.Unused), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_group_whose_only_write_is_unreadable_is_compared_before_its_log_is_deleted()
    {
        string data = await WriteLogAsync("data", entries: 1, text: "the only write", life: 7);
        string segment = Path.Combine(data, "00000001.log");
        byte[] bytes = await File.ReadAllBytesAsync(segment);
        bytes[bytes.AsSpan().IndexOf("the only write"u8)] ^= 1;
        await File.WriteAllBytesAsync(segment, bytes);

        Assert.Equal(("a", new CopyMark(7)), Assert.Single(DamagedLogWatch.Read(data).Copies));
    }

    /// <summary>These disks have no life, like those of an earlier release.</summary>
    [Fact]
    public async Task Logs_with_different_entries_are_not_joined_and_the_operator_chooses()
    {
        string[] both = [await WriteLogAsync("longer", entries: 3), await WriteLogAsync("present", entries: 2, text: "other")];

        LabException refusal = await Assert.ThrowsAsync<LabException>(() => RaftRecovery.PlanAsync(both));
        RaftRecovery recovery = await RaftRecovery.PlanPreferringAsync(both[1], both);

        Assert.Contains("different histories of group 'a'", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(new RecoveredGroup("a", null, both[1], 2) { HasLosses = true }, Assert.Single(recovery.Groups));
        Assert.Contains(both[0], Assert.Single(recovery.Losses), StringComparison.Ordinal);
    }

    /// <summary>Each digit is the term of an entry.</summary>
    [Theory]
    [InlineData("133", "1223", true)]
    [InlineData("122", "1333", false)]
    public async Task A_term_that_begins_twice_proves_two_histories_and_a_later_term_does_not(string one, string other, bool areTwo)
    {
        string[] both = [await WriteLogAsync("one", entries: 3, terms: one), await WriteLogAsync("other", entries: 4, terms: other)];

        Assert.Equal(areTwo, await Record.ExceptionAsync(() => RaftRecovery.PlanAsync(both)) is LabException);
        Assert.Equal(3, Assert.Single((await RaftRecovery.PlanPreferringAsync(both[0], both)).Groups).Index);
    }

    [Fact]
    public async Task Logs_of_other_clusters_that_are_set_aside_are_named_and_not_used()
    {
        string data = await WriteLogAsync("data", entries: 1, Guid.NewGuid());
        string before = await WriteLogAsync(Path.Combine("data", "before-recovery-1"), entries: 5, Guid.NewGuid());
        string damaged = await WriteLogAsync(Path.Combine("data", "damaged"), entries: 5, Guid.NewGuid());

        RaftRecovery recovery = await RaftRecovery.PlanAsync([data]);

        Assert.Equal(1, Assert.Single(recovery.Groups).Index);
        Assert.StartsWith(before, Assert.Single(recovery.Unused), StringComparison.Ordinal);
        Assert.StartsWith(damaged, Assert.Single(recovery.Losses), StringComparison.Ordinal);
    }

    private async Task<string> WriteLogAsync(
        string name, int entries, Guid? cluster = null, string text = "command", string terms = "11111", long life = 0)
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.At(name));
        await new LogDocuments(log).WriteAsync(SiloGate.SharedName, 0, JsonSerializer.SerializeToUtf8Bytes(new ClusterMark(cluster ?? Guid.Empty, 1)));
        FileNodeStorage disk = new(log, "a/n1") { Life = life };
        await disk.OpenAsync();
        for (int index = 1; index <= entries; index++)
        {
            StorageBatch batch = new();
            LogEntry entry = new(index, terms[index - 1] - '0', default, EntryKind.Command, Encoding.ASCII.GetBytes($"{text} {index}"));
            batch.Add(new StorageWrite(index, new HardState(1, NodeId.None), 0, [new[] { entry }]));
            await disk.WriteAsync(batch);
        }

        return log.Path;
    }
}
