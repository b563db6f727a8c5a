using RaftOrleans.RocksDb;
using RaftOrleans.Storage;

namespace RaftOrleans.SystemTests.Storage;

[Tier(Tier.Gate)]
public sealed class RocksDbFullDiskTests
{
    [SmallDiskFact]
    public async Task A_full_disk_is_no_damage_and_the_store_opens_again_when_there_is_room()
    {
        await using SmallDisk disk = await SmallDisk.MountAsync(megabytes: 8);
        using RocksDbEngine engine = new(new EngineSetup(Path.Combine(disk.Path, "states"), 32 << 20, IsReadOnly: false));
        IStateStore store = engine.Create();
        store.Write(static batch => batch.Put("early"u8, "1"u8));
        store.Flush();

        disk.Fill();
        store.Write(static batch => batch.Put("late"u8, new byte[1 << 20]));
        Assert.Throws<IOException>(store.Flush);
        Assert.Equal("1"u8.ToArray(), store.View().Find("early"u8));
        store.Dispose();
        disk.MakeRoom();
        disk.Fill();
        Assert.Throws<IOException>(() => engine.Open(store.Name));
        Assert.Throws<IOException>(engine.Create);
        Assert.Equal([store.Name], engine.List());

        disk.MakeRoom();
        using IStateStore again = engine.Open(store.Name);
        again.Write(static batch => batch.Put("late"u8, "2"u8));
        again.Flush();
        Assert.Equal("1"u8.ToArray(), again.View().Find("early"u8));
        Assert.Equal("2"u8.ToArray(), again.View().Find("late"u8));
    }

    [SmallDiskFact]
    public async Task A_write_fails_instead_of_waiting_for_compactions_that_have_no_room()
    {
        await using SmallDisk disk = await SmallDisk.MountAsync(megabytes: 8);
        using RocksDbEngine engine = new(new EngineSetup(Path.Combine(disk.Path, "states"), 32 << 20, IsReadOnly: false));
        using IStateStore store = engine.Create();
        int written = 0;

        // The first merge needs the size of all files once more, and the later files still fit. A second compaction merges those
        // for as long as the first one runs, so any number of writes may succeed.
        Task writing = Task.Run(() =>
        {
            for (; ; written++)
            {
                store.Write(batch =>
                {
                    batch.Put("head"u8, []);
                    batch.Put([(byte)written], new byte[written < 10 ? 500_000 : 1]);
                });
                store.Flush();
            }
        });

        await Assert.ThrowsAsync<IOException>(() => writing.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.True(written >= 10, $"only {written} writes had room");
    }
}
