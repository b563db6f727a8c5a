using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Backup;

public sealed class BackupFileTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_failed_backup_leaves_the_earlier_file_and_nothing_else()
    {
        string path = _directory.At("a.backup");
        await BackupFile.WriteAsync(path, static async file => await WriteAsync(file, 1));

        await Assert.ThrowsAsync<TimeoutException>(() => BackupFile.WriteAsync<bool>(path, static async file => await WriteAsync(file, 2) ? throw new TimeoutException() : false));

        Assert.Equal([1], await File.ReadAllBytesAsync(Assert.Single(Directory.GetFiles(_directory.Path))));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(path) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));

        static async Task<bool> WriteAsync(Stream file, byte value)
        {
            await file.WriteAsync(new[] { value });
            return true;
        }
    }

    [Fact]
    public async Task A_recovery_that_was_interrupted_ends_before_the_log_opens()
    {
        string data = await WriteLogAsync("data", entries: 2);
        string[] log = [.. Directory.GetFiles(data, "*.log").Select(static path => Path.GetFileName(path))];
        await (await RaftRecovery.PlanAsync([data])).SaveAsync(Path.Combine(data, RecoveryFiles.PendingName));

        using WriteAheadLog opened = DataDirectory.Open(new RaftSiloOptions { Data = data }, TestApplication.Builder().Configuration);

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

    [Fact]
    public async Task A_silo_whose_backup_is_missing_stops_and_creates_no_group()
    {
        await using BackedUpCluster cluster = new(1);
        await cluster.StartAsync(0, [("Raft:Backup:Restore", _directory.At("none.backup"))]);

        CancellationToken stopping = cluster.Any.Get<IHostApplicationLifetime>().ApplicationStopping;
        await BackedUpCluster.UntilAsync(() => Task.FromResult(stopping.IsCancellationRequested), "the application stops");
        Assert.False(cluster.Any.Get<GroupMaker>().WhenMade("sum").IsCompleted);
    }

    [Fact]
    public async Task A_cluster_that_has_not_finished_its_upgrade_saves_no_backup()
    {
        await using BackedUpCluster cluster = new(1)
        {
            AddSum = static services => services.PostConfigure<RaftGrainsOptions>(static options => options.Versions = new(ClusterVersions.First, ClusterVersions.First)),
        };
        await cluster.StartAsync(0, []);

        Assert.EndsWith("run: raft upgrade finish", (await Assert.ThrowsAsync<LabException>(() => cluster.Backups.SaveAsync(_directory.At("a.backup")))).Message, StringComparison.Ordinal);
    }

    private async Task<string> WriteLogAsync(string name, int entries)
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.At(name));
        FileNodeStorage disk = new(log, "a/n1");
        await disk.OpenAsync();
        for (int index = 1; index <= entries; index++)
        {
            StorageBatch batch = new();
            LogEntry entry = new(index, 1, default, EntryKind.Command, Encoding.ASCII.GetBytes($"command {index}"));
            batch.Add(new StorageWrite(index, new HardState(1, NodeId.None), 0, [new[] { entry }]));
            await disk.WriteAsync(batch);
        }

        return log.Path;
    }
}
