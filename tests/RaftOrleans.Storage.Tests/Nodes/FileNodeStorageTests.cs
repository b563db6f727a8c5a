using System.Runtime.InteropServices;
using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Storage.Tests;

[Tier(Tier.Gate)]
public sealed class FileNodeStorageTests : IDisposable
{
    private static readonly WriteAheadLogOptions Small = new() { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes };
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Written_data_is_there_after_the_next_opening()
    {
        DiskModel model = new();
        RandomDiskWrites writes = new(new DeterministicRandom(3));
        for (int life = 1; life <= 5; life++)
        {
            using WriteAheadLog log = WriteAheadLog.Open(_directory.Path, Small);
            FileNodeStorage disk = new(log, "default/n1");
            PersistentState found = await disk.OpenAsync();
            Assert.True(model.Equals(found), $"life {life}: {DiskModel.Describe(found)}, not {model}");
            Assert.Equal(life, disk.Incarnation);
            for (int i = 0; i < 40; i++)
            {
                await disk.WriteAsync(writes.Batch(model));
            }

            Assert.Equal((model.HardState, model.LastIndex), await new FileNodeStorage(log, "default/n1").PeekAsync());
            Assert.True(model.Equals(await new FileNodeStorage(log, "default/n1").ReadAsync()));
        }
    }

    [Fact]
    public async Task An_entry_that_was_read_does_not_keep_its_file_in_memory()
    {
        using (WriteAheadLog written = WriteAheadLog.Open(_directory.Path))
        {
            FileNodeStorage disk = new(written, "default/n1");
            await disk.OpenAsync();
            StorageBatch batch = new();
            batch.Add(new StorageWrite(1, null, 0, [new[] { new LogEntry(1, 1, TimeSpan.Zero, EntryKind.Command, new byte[8]) }]));
            await disk.WriteAsync(batch);
        }

        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        LogEntry entry = Assert.Single((await new FileNodeStorage(log, "default/n1").OpenAsync()).Entries);

        Assert.True(MemoryMarshal.TryGetArray(entry.Command, out ArraySegment<byte> command));
        Assert.InRange(command.Array!.Length, 8, 64);
    }

    [Fact]
    public async Task A_new_owner_takes_the_disk_from_the_old_one()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        FileNodeStorage first = new(log, "default/n1");
        FileNodeStorage other = new(log, "default/n2");
        await first.OpenAsync();
        await other.OpenAsync();
        await first.WriteAsync(Vote(1));

        FileNodeStorage second = new(log, "default/n1");
        Assert.Equal(1, (await second.OpenAsync()).HardState.Term);

        await Assert.ThrowsAsync<StorageTakenException>(() => first.WriteAsync(Vote(2)));
        await Assert.ThrowsAsync<InvalidOperationException>(() => first.WriteAsync(Vote(2)));
        await second.WriteAsync(Vote(3));
        await other.WriteAsync(Vote(4));
        Assert.Equal(3, (await second.PeekAsync()).HardState.Term);
    }

    [Fact]
    public async Task Clearing_a_disk_removes_its_data_and_its_owner()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        FileNodeStorage disk = new(log, "default/n1");
        await disk.OpenAsync();
        await disk.WriteAsync(Vote(7));

        await new FileNodeStorage(log, "default/n1").ClearAsync();

        await Assert.ThrowsAsync<StorageTakenException>(() => disk.WriteAsync(Vote(8)));
        Assert.Equal(default, await disk.PeekAsync());
        FileNodeStorage next = new(log, "default/n1");
        Assert.True(new DiskModel().Equals(await next.OpenAsync()));
        await next.WriteAsync(Vote(9));
        await Assert.ThrowsAsync<InvalidOperationException>(() => disk.WriteAsync(Vote(10)));
    }

    [Fact]
    public async Task A_member_ignores_the_data_of_an_earlier_one_and_cannot_open_that_of_a_later_one()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        FileNodeStorage lost = new(log, "default/n3");
        await lost.OpenAsync();
        await lost.WriteAsync(Vote(7));

        FileNodeStorage reborn = new(log, "default/n3", owner: 1);
        Assert.Equal(default, await reborn.PeekAsync());
        Assert.True(new DiskModel().Equals(await reborn.OpenAsync()));
        await reborn.WriteAsync(Vote(9));

        await Assert.ThrowsAsync<StorageTakenException>(() => lost.WriteAsync(Vote(8)));
        await Assert.ThrowsAsync<StorageTakenException>(new FileNodeStorage(log, "default/n3").OpenAsync);
        Assert.Equal(9, (await reborn.PeekAsync()).HardState.Term);
    }

    [Fact]
    public async Task A_directory_has_one_owner_at_a_time_but_can_always_be_inspected()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        FileNodeStorage disk = new(log, "default/n1");
        await disk.OpenAsync();
        await disk.WriteAsync(Vote(7));

        StorageInUseException refusal = Assert.Throws<StorageInUseException>(() => WriteAheadLog.Open(_directory.Path));
        Assert.Contains(_directory.Path, refusal.Message, StringComparison.Ordinal);
        using DirectoryFiles files = DirectoryFiles.LookAt(_directory.Path);
        Assert.Equal(7, LogRecovery.Run(files).Streams["default/n1"].Head.HardState.Term);
        Assert.Throws<InvalidOperationException>(() => files.Delete("00000001.log"));
    }

    [UnixFact("links that everyone may create")]
    public void A_lock_file_that_cannot_be_opened_is_not_blamed_on_another_process()
    {
        string file = Path.Combine(_directory.Path, DirectoryFiles.LockName);
        File.CreateSymbolicLink(file, file);

        Assert.Contains(file, Assert.Throws<IOException>(() => WriteAheadLog.Open(_directory.Path)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Writes_that_arrive_during_a_synchronisation_share_the_next_one()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        FileNodeStorage[] disks = [.. Enumerable.Range(1, 64).Select(number => new FileNodeStorage(log, $"group/n{number}"))];
        await Task.WhenAll(disks.Select(disk => disk.OpenAsync()));
        long before = await log.AskAsync(files => files.Syncs);

        for (int term = 1; term <= 20; term++)
        {
            int current = term;
            await Task.WhenAll(disks.Select(disk => disk.WriteAsync(Vote(current))));
        }

        // Each round could take one or two synchronisations; 64 would mean that there is no group commit.
        long syncs = await log.AskAsync(files => files.Syncs) - before;
        Assert.InRange(syncs, 20, 20 * 16);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task After_a_failure_an_owner_must_open_its_disk_again()
    {
        CrashingFiles files = new() { GoesOn = true };
        using WriteAheadLog log = WriteAheadLog.Open(files);
        FileNodeStorage one = new(log, "default/n1");
        FileNodeStorage two = new(log, "default/n2");
        await one.OpenAsync();
        await two.OpenAsync();
        await one.WriteAsync(Vote(1));
        await two.WriteAsync(Vote(1));

        files.CallsLeft = 0;
        await Assert.ThrowsAsync<StorageFailedException>(() => one.WriteAsync(Vote(2)));
        await Assert.ThrowsAsync<StorageFailedException>(() => two.WriteAsync(Vote(2)));

        Assert.Equal(1, (await one.OpenAsync()).HardState.Term);
        await one.WriteAsync(Vote(3));
        Assert.Equal(1, (await two.OpenAsync()).HardState.Term);
    }

    [Fact]
    public async Task Only_the_snapshot_in_use_stays_of_those_written_before_their_change()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        FileNodeStorage disk = new(log, "default/n1");
        await disk.OpenAsync();
        StorageBatch older = Taken(5);
        StorageBatch newer = Taken(6);
        await disk.PrepareAsync(older.Snapshot!);
        await disk.PrepareAsync(newer.Snapshot!);
        Assert.Equal(2, Directory.GetFiles(_directory.Path, "*.snapshot").Length);

        await disk.WriteAsync(newer);

        Assert.Single(Directory.GetFiles(_directory.Path, "*.snapshot"));
        Assert.Equal(6, (await new FileNodeStorage(log, "default/n1").ReadAsync()).Snapshot!.Last.Index);
    }

    [Fact]
    public async Task The_next_opening_deletes_a_snapshot_whose_writer_ended_before_its_change()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        FileNodeStorage ended = new(log, "default/n1");
        await ended.OpenAsync();
        await ended.WriteAsync(Taken(5));
        await ended.PrepareAsync(Taken(6).Snapshot!);

        PersistentState found = await new FileNodeStorage(log, "default/n1").OpenAsync();

        Assert.Equal(5, found.Snapshot!.Last.Index);
        Assert.Single(Directory.GetFiles(_directory.Path, "*.snapshot"));
    }

    [Fact]
    public async Task A_corrupt_snapshot_is_rejected_and_harms_no_other_node()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        FileNodeStorage one = new(log, "default/n1");
        FileNodeStorage two = new(log, "default/n2");
        await one.OpenAsync();
        await two.OpenAsync();
        StorageBatch batch = new();
        LogPosition last = new(5, 1);
        batch.Add(new StorageWrite(
            1, null, new Snapshot(last, Membership.Of(NodeId.Of(1)), 0, new byte[200_000]), new LogStart(last, IsReset: true), 0, []));
        await one.WriteAsync(batch);
        string file = Assert.Single(Directory.GetFiles(_directory.Path, "*.snapshot"));
        byte[] bytes = await File.ReadAllBytesAsync(file);
        bytes[150_000] ^= 1;
        await File.WriteAllBytesAsync(file, bytes);

        StorageDamagedException refusal = await Assert.ThrowsAsync<StorageDamagedException>(new FileNodeStorage(log, "default/n1").OpenAsync);

        Assert.Contains($"{file} is damaged at byte 131", refusal.Message, StringComparison.Ordinal);
        await two.WriteAsync(Vote(2));
    }

    [Fact]
    public void Invalid_options_are_rejected_and_release_the_directory()
    {
        foreach (WriteAheadLogOptions options in new WriteAheadLogOptions[]
        {
            new() { SegmentBytes = 1 }, new() { FsyncInterval = TimeSpan.Zero }, new() { Fsync = (FsyncPolicy)9 },
        })
        {
            Assert.Throws<ArgumentException>(() => WriteAheadLog.Open(_directory.Path, options));
        }

        WriteAheadLog.Open(_directory.Path).Dispose();
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(FsyncPolicy.Interval)]
    [InlineData(FsyncPolicy.Never)]
    public async Task Closing_makes_everything_durable_with_any_policy(FsyncPolicy policy)
    {
        CrashingFiles files = new();
        using (WriteAheadLog log = WriteAheadLog.Open(files, new WriteAheadLogOptions { Fsync = policy, FsyncInterval = TimeSpan.FromHours(1) }))
        {
            FileNodeStorage disk = new(log, "default/n1");
            await disk.OpenAsync();
            await disk.WriteAsync(Vote(5));
        }

        LogRecovery found = LogRecovery.Run(files.AfterPowerLoss(new DeterministicRandom(1)));
        Assert.Equal(5, found.Streams["default/n1"].Head.HardState.Term);
    }

    private static StorageBatch Taken(long index)
    {
        LogPosition last = new(index, 1);
        StorageBatch batch = new();
        batch.Add(new StorageWrite(
            1, null, new Snapshot(last, Membership.Of(NodeId.Of(1)), 0, new byte[1_000]), new LogStart(last, IsReset: true), 0, []));
        return batch;
    }

    private static StorageBatch Vote(long term)
    {
        StorageBatch batch = new();
        batch.Add(new StorageWrite(1, new HardState(term, NodeId.Of(1)), 0, []));
        return batch;
    }
}
