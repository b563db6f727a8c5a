using RaftOrleans.Consensus;
using RaftOrleans.Storage;

namespace RaftOrleans.SystemTests.Storage;

/// <summary>A file that was not finished must not be what keeps a disk full.</summary>
[Tier(Tier.Gate)]
public sealed class UnfinishedFileTests
{
    [SmallDiskFact]
    public async Task A_snapshot_without_room_leaves_no_file()
    {
        await using SmallDisk disk = await SmallDisk.MountAsync(megabytes: 48);
        using WriteAheadLog log = WriteAheadLog.Open(disk.Path);
        FileNodeStorage storage = new(log, "default/n1");
        await storage.OpenAsync();

        await Assert.ThrowsAsync<IOException>(() => storage.PrepareAsync(new Snapshot(new LogPosition(1, 1), Membership.Of(NodeId.Of(1)), 0, new byte[49 << 20])));

        Assert.Empty(Directory.GetFiles(disk.Path, "*.snapshot*"));
    }

    [SmallDiskFact]
    public async Task A_log_opens_on_a_disk_that_an_unfinished_snapshot_has_filled()
    {
        await using SmallDisk disk = await SmallDisk.MountAsync(megabytes: 48);
        WriteAheadLog.Open(disk.Path).Dispose();
        string unfinished = Path.Combine(disk.Path, "000000000001.snapshot.tmp");
        await File.WriteAllBytesAsync(unfinished, new byte[24 << 20]);
        disk.Fill();

        WriteAheadLog.Open(disk.Path).Dispose();

        Assert.False(File.Exists(unfinished));
    }
}
