using RaftOrleans.Consensus;

namespace RaftOrleans.Storage.Tests;

public sealed class EarlierDisksTests : IDisposable
{
    private const string Node = "default/n1";

    private static readonly WriteAheadLogOptions Small = new() { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes };
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Tier(Tier.Gate)]
    public async Task The_two_first_disks_and_the_latest_stay_through_restarts_until_they_are_dropped()
    {
        DiskModel[] models = new DiskModel[6];
        for (int owner = 0; owner < models.Length; owner++)
        {
            using WriteAheadLog written = WriteAheadLog.Open(_directory.Path, Small);
            models[owner] = await FillAsync(written, owner);
        }

        using (WriteAheadLog log = WriteAheadLog.Open(_directory.Path, Small))
        {
            Assert.Equal([0, 1, 4, 5], await KeptAsync(log));
            await new FileNodeStorage(log, Node).ClearAsync(lastOwner: 1);
            Assert.Equal([4, 5], await KeptAsync(log));
            await new FileNodeStorage(log, Node).ClearAsync();
        }

        // The disks that have lost their places go only if a command names them.
        Assert.Equal([2, 3], LogInspection.Of(_directory.Path).Nodes.Select(static disk => disk.Owner));
        foreach (KeptItem kept in SetAsideFiles.List(_directory.Path))
        {
            await SetAsideFiles.DeleteAsync(_directory.Path, kept);
        }

        Assert.Empty(LogInspection.Of(_directory.Path).Nodes);
        Assert.Empty(Directory.GetFiles(_directory.Path, "*.snapshot"));

        async Task<List<int>> KeptAsync(WriteAheadLog log)
        {
            PersistentState[] found = await Task.WhenAll(models.Select((_, owner) => new FileNodeStorage(log, Node, owner).ReadOwnAsync()));
            return [.. Enumerable.Range(0, models.Length).Where(owner => models[owner].Equals(found[owner]))];
        }
    }

    [Fact]
    public async Task A_member_that_has_stored_no_data_takes_no_place()
    {
        using (WriteAheadLog log = WriteAheadLog.Open(_directory.Path, Small))
        {
            await new FileNodeStorage(log, Node, owner: 0).OpenAsync();
            await new FileNodeStorage(log, Node, owner: 1).OpenAsync();
        }

        Assert.Equal(Node, Assert.Single(LogInspection.Of(_directory.Path).Nodes).Name);
    }

    /// <summary>Writes until the disk has a snapshot, and at least enough for several files.</summary>
    private static async Task<DiskModel> FillAsync(WriteAheadLog log, int owner)
    {
        (DiskModel model, RandomDiskWrites writes, FileNodeStorage disk) = (new(), new(new DeterministicRandom((ulong)owner + 1)), new(log, Node, owner));
        Assert.True(model.Equals(await disk.OpenAsync()));
        for (int batch = 0; batch < 40 || (await disk.ReadAsync()).Snapshot is null; batch++)
        {
            await disk.WriteAsync(writes.Batch(model));
        }

        return model;
    }
}
