using RaftOrleans.Consensus;

namespace RaftOrleans.Storage.Tests;

/// <summary>How the stores of RocksDB belong to the disks in a log.</summary>
[Tier(Tier.Gate)]
public sealed class StateStoresTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private WriteAheadLog _log;

    public StateStoresTests() => _log = WriteAheadLog.Open(_directory.At("data"));

    private string[] Stores => Directory.GetDirectories(_log.StoreDirectory);

    public void Dispose()
    {
        _log.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_node_starts_at_a_store_that_is_ahead_of_its_log_without_a_vote_in_that_term()
    {
        DocumentNode node = await SavedAsync();
        node.Term = 3;
        await node.Disk.PrepareAsync(node.Fill(5, 10).Seal());
        byte[] bytes = node.Bytes;

        DocumentNode again = await RestartAsync();

        Assert.Equal((new LogPosition(205, 3), 200, new HardState(3, NodeId.None)), (again.Found.Snapshot!.Last, again.Found.LogBase.Index, again.Found.HardState));
        Assert.Equal(bytes, again.Bytes);
    }

    [Theory]
    [InlineData(true, "older copy")]
    [InlineData(false, "its directory is missing")]
    public async Task A_store_that_is_older_than_its_log_or_missing_is_damage(bool isOlder, string text)
    {
        await SavedAsync();
        _log.Dispose();
        string store = Assert.Single(Stores);
        Dictionary<string, byte[]> older = Directory.GetFiles(store).ToDictionary(static file => file, File.ReadAllBytes, StringComparer.Ordinal);
        await (await RestartAsync()).Fill(1, 1).SaveAsync();
        _log.Dispose();
        Directory.Delete(store, recursive: true);
        foreach ((string file, byte[] bytes) in isOlder ? older : [])
        {
            Directory.CreateDirectory(store);
            await File.WriteAllBytesAsync(file, bytes);
        }

        Assert.Contains(text, (await Assert.ThrowsAsync<StorageDamagedException>(() => RestartAsync())).Message, StringComparison.Ordinal);
        Assert.Contains(text, Assert.Single(LogInspection.Of(_log.Path).Nodes).Damage, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(10_000)]
    public async Task A_state_moves_to_the_other_engine_and_back_when_its_disk_is_opened(int size)
    {
        DocumentNode node = (await DocumentNode.OpenAsync(_log, isOnDisk: false)).Fill(200, size);
        await node.SaveAsync();

        DocumentNode moved = await RestartAsync();
        Assert.Equal(node.Bytes, moved.Bytes);
        await SweepAsync();
        Assert.InRange(new FileInfo(Assert.Single(Directory.GetFiles(_log.Path, "*.snapshot"))).Length, 1, 200);
        Assert.Single(Stores);

        Assert.Equal(node.Bytes, (await RestartAsync(isOnDisk: false)).Bytes);
        await SweepAsync();
        Assert.Empty(Stores);
    }

    [Fact]
    public async Task A_store_stays_while_a_disk_that_is_set_aside_names_it()
    {
        byte[] bytes = (await SavedAsync()).Bytes;
        await (await RestartAsync(owner: 1)).Fill(1, 1).SaveAsync();
        await RestartAsync(owner: 1);

        await SweepAsync();
        Assert.Equal(bytes, (await new FileNodeStorage(_log, DocumentNode.Stream).ReadOwnAsync()).Snapshot!.Data.ToArray());

        await new FileNodeStorage(_log, DocumentNode.Stream).ClearAsync(lastOwner: 0);
        await SweepAsync();
        Assert.Single(Stores);
    }

    [Fact]
    public async Task A_store_that_no_file_names_stays_while_it_is_filled_or_belongs_to_a_restore()
    {
        using StateHome scratch = _log.Stores.NewHome(isScratch: true);
        using SnapshotIntake ofRestore = scratch.Begin(), ofTransfer = _log.Stores.NewHome().Begin();

        await SweepAsync(times: 2);
        Assert.Equal(2, Stores.Length);
        await SweepAsync();
        Assert.Single(Stores);
        scratch.Dispose();
        await SweepAsync(times: 1);
        Assert.Empty(Stores);
    }

    [Theory]
    [InlineData("*.snapshot")]
    [InlineData("*")]
    public async Task No_store_is_deleted_after_the_files_that_named_it_were(string pattern)
    {
        await SavedAsync();
        _log.Dispose();
        string store = Assert.Single(Stores);
        Array.ForEach(Directory.GetFiles(_log.Path, pattern), File.Delete);

        _log = WriteAheadLog.Open(_log.Path);
        await SweepAsync();

        Assert.True(Directory.Exists(store));
    }

    [Fact]
    public async Task An_earlier_life_of_the_node_cannot_write_to_the_store()
    {
        DocumentNode earlier = await SavedAsync();
        DocumentNode later = await DocumentNode.OpenAsync(_log);

        await Assert.ThrowsAsync<StorageTakenException>(() => earlier.Disk.PrepareAsync(earlier.Fill(1, 1).Seal()));
        await later.Fill(2, 2).SaveAsync();
        Assert.Equal(later.Bytes, (await RestartAsync()).Bytes);
    }

    [Fact]
    public async Task A_flipped_bit_stops_the_node_and_gives_no_answer()
    {
        await SavedAsync();
        _log.Dispose();
        string table = Assert.Single(Directory.GetFiles(Assert.Single(Stores), "*.sst"));
        byte[] bytes = await File.ReadAllBytesAsync(table);
        bytes[bytes.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(table, bytes);
        DocumentNode node = await RestartAsync();
        List<Exception> failures = [];
        node.Disk.Home!.Failed = failures.Add;

        Assert.Empty(new StoreVerifier(_log.Stores, static damage => Assert.Fail(damage)).ReadAll(StorePlace.Start));

        Assert.IsType<StorageDamagedException>(Assert.Single(failures));
        Assert.Throws<StorageDamagedException>(() => node.Ask(DocumentCommand.List()));
        await Assert.ThrowsAsync<StorageDamagedException>(() => DocumentNode.OpenAsync(_log));
    }

    [Fact]
    public async Task A_damaged_log_takes_its_stores_along_and_can_be_read_there()
    {
        byte[] bytes = (await SavedAsync()).Bytes;
        _log.Dispose();
        using (DirectoryFiles files = DirectoryFiles.Take(_log.Path))
        {
            DamagedLog.SetAside(files);
        }

        LogInspection aside = LogInspection.Of(Path.Combine(_log.Path, DamagedLog.DirectoryName));
        using StateStores? stores = aside.Stores;
        Assert.Equal(bytes, Assert.Single(aside.Nodes).State!.Snapshot!.Data.ToArray());
    }

    private async Task<DocumentNode> SavedAsync()
    {
        DocumentNode node = (await DocumentNode.OpenAsync(_log)).Fill(200, 1_000);
        await node.SaveAsync();
        return node;
    }

    private Task<DocumentNode> RestartAsync(bool isOnDisk = true, int owner = 0)
    {
        _log.Dispose();
        _log = WriteAheadLog.Open(_log.Path);
        return DocumentNode.OpenAsync(_log, isOnDisk, owner);
    }

    private async Task SweepAsync(int times = StateStores.IdleSweeps + 1)
    {
        for (int sweep = 0; sweep < times; sweep++)
        {
            await _log.AskAsync(static live => Waited(live.Remover));
            await _log.SweepStoresAsync();
        }

        static bool Waited(FileRemover? remover)
        {
            remover?.Wait();
            return true;
        }
    }
}
