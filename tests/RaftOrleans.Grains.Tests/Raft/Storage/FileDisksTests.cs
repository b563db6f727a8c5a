using System.Text;
using NSubstitute;
using static RaftOrleans.Grains.Tests.Storage.DiskSamples;

namespace RaftOrleans.Grains.Tests.Storage;

/// <summary>Disks in the files of several silos, and what the silos know together of them.</summary>
[Tier(Tier.Gate)]
public sealed class FileDisksTests : IDisposable
{
    private const string Node = "default/n1";

    private readonly TemporaryDirectory _directory = new();
    private readonly List<WriteAheadLog> _logs = [];

    public void Dispose()
    {
        _logs.ForEach(log => log.Dispose());
        _directory.Dispose();
    }

    [Fact]
    public async Task A_snapshot_is_written_before_its_batch_so_that_no_entry_waits_for_it()
    {
        INodeStorage disk = Silo("one", Shared("storage")).Of(Node, 0);
        await disk.OpenAsync();
        await disk.WriteAsync(Batch(Write(1, Entries(1, 3, term: 1))));
        StorageBatch batch = Batch(SnapshotTo(2));

        await disk.PrepareAsync(batch.Snapshot!);
        string prepared = Assert.Single(Directory.GetFiles(_logs[0].Path, "*.snapshot"));
        await disk.WriteAsync(batch);

        Assert.Equal([prepared], Directory.GetFiles(_logs[0].Path, "*.snapshot"));
        Assert.Equal(2, (await disk.ReadAsync()).Snapshot!.Last.Index);
    }

    [Theory]
    [InlineData("directory")]
    [InlineData("log")]
    [InlineData("storage")]
    [InlineData("storage that keeps cleared records")]
    public async Task A_node_stands_still_on_files_that_do_not_know_it(string kind)
    {
        IDocuments shared = Shared(kind);
        FileDisks one = Silo("one", shared);
        FileDisks other = Silo("other", shared);
        INodeStorage disk = one.Of(Node, 0);
        await disk.OpenAsync();
        await disk.WriteAsync(Batch(Write(1, Entries(1, 3, term: 1))));

        StorageDamagedException refusal = await Assert.ThrowsAsync<StorageDamagedException>(other.Of(Node, 0).OpenAsync);
        Assert.Contains("the files of this silo know nothing of it", refusal.Message, StringComparison.Ordinal);

        // As a new member it may begin anew there, and then the old disk is none any more.
        Assert.Empty((await other.Of(Node, 1).OpenAsync()).Entries);
        await Assert.ThrowsAsync<StorageDamagedException>(one.Of(Node, 0).OpenAsync);
        Assert.Empty((await other.Of(Node, 1).OpenAsync()).Entries);

        // A group that was deleted may be made again.
        await other.Of(Node, 1).ClearAsync();
        Assert.Empty((await other.Of(Node, 0).OpenAsync()).Entries);
    }

    [Fact]
    public async Task An_old_copy_of_a_disk_is_not_the_disk()
    {
        IDocuments shared = Shared("directory");
        FileDisks one = Silo("one", Shared("log"));
        await one.Of(Node, 0).OpenAsync();
        FileDisks sameFiles = new(_logs[^1], shared, Details("one"));
        await Silo("other", shared).Of(Node, 0).OpenAsync();

        await Assert.ThrowsAsync<StorageDamagedException>(sameFiles.Of(Node, 0).OpenAsync);
    }

    [Fact]
    public async Task A_group_that_the_silos_do_not_know_does_not_begin_on_a_disk_with_data()
    {
        FileDisks before = Silo("one", Shared("directory"));
        await before.Of(Node, 0).OpenAsync();
        FileDisks elsewhere = new(_logs[^1], Shared("log"), Details("one"));
        await elsewhere.Of(Node, 0).OpenAsync();

        INodeStorage disk = before.Of(Node, 0);
        await disk.OpenAsync();
        await disk.WriteAsync(Batch(Write(1, Entries(1, 3, term: 1))));

        StorageDamagedException refusal = await Assert.ThrowsAsync<StorageDamagedException>(
            new FileDisks(_logs[0], Shared("log"), Details("one")).Of(Node, 0).OpenAsync);
        Assert.Contains("that the cluster does not know", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Notes_of_earlier_versions_count_and_get_to_know_where_the_disk_is()
    {
        IDocuments shared = Shared("directory");
        await shared.WriteAsync($"disk/{Node}", 0, Encoding.ASCII.GetBytes("0"));
        FileDisks one = Silo("one", shared);
        await Assert.ThrowsAsync<StorageDamagedException>(one.Of(Node, 0).OpenAsync);
        await new FileNodeStorage(_logs[^1], Node).OpenAsync();

        await one.Of(Node, 0).OpenAsync();

        Assert.Equal("one", await one.FindSiloAsync(Node, 0));
        Assert.Null(await one.FindSiloAsync(Node, 1));
    }

    [Fact]
    public async Task A_silo_with_another_name_is_found_by_its_files()
    {
        IDocuments shared = Shared("directory");
        FileDisks other = Silo("other", shared);
        FileDisks one = Silo("one", shared);
        await one.Of(Node, 0).OpenAsync();
        await one.AnnounceAsync();
        Assert.Equal("one", await other.FindSiloAsync(Node, 0));

        FileDisks renamed = new(_logs[^1], shared, Details("renamed"));
        Assert.Equal("renamed", await renamed.FindSiloAsync(Node, 0));
        await renamed.AnnounceAsync();

        Assert.Equal("renamed", await other.FindSiloAsync(Node, 0));
    }

    /// <summary>The group is in life 7, and a restore has replaced life 6. An earlier release writes 0.</summary>
    [Theory]
    [InlineData(7, false)]
    [InlineData(6, false)]
    [InlineData(5, true)]
    [InlineData(0, true)]
    public async Task A_node_that_moves_away_deletes_only_a_disk_that_its_group_covers(long life, bool isKept)
    {
        GroupRecord group = new() { Group = new() { Name = "default" }, Identity = 7, ReplacedLives = [6] };
        FileDisks silo = new(NewLog(), Shared("storage"), Details("one")) { HistoryOf = _ => Task.FromResult(group.History) };
        await FillAsync(silo.Of(Node, 0, life: life));

        await silo.DropAsync(Node, 0);
        await silo.DropAsync(Node, 1);

        Assert.Equal(isKept ? [$"kept@1@{Node}"] : [], LogInspection.Of(_logs[0].Path).Nodes.Select(static node => node.Name));
        if (isKept)
        {
            Assert.Equal(3, Assert.Single((await RaftRecovery.PlanAsync([_logs[0].Path])).Groups).Index);
        }
    }

    [Fact]
    public async Task A_member_does_not_run_on_the_disk_of_another_life_and_its_successor_keeps_that()
    {
        FileDisks silo = Silo("one", Shared("storage"));
        await FillAsync(silo.Of(Node, 0, life: 5));
        await FillAsync(silo.Plain(Node, 2, life: 5));

        Assert.True((await Assert.ThrowsAsync<StorageDamagedException>(silo.Of(Node, 0, life: 7).OpenAsync)).IsMissing);

        Assert.Empty((await silo.Of(Node, 1, life: 7).OpenAsync()).Entries);
        Assert.Equal($"kept@1@{Node}", Assert.Single(SetAsideFiles.List(_logs[0].Path)).Name);
    }

    [Fact]
    public async Task A_fourth_earlier_disk_takes_the_place_of_the_third_which_is_kept()
    {
        FileDisks silo = Silo("one", Shared("storage"));
        for (int member = 0; member < 5; member++)
        {
            await FillAsync(silo.Of(Node, member, life: 7));
        }

        Assert.Equal([0, 1, 2, 3, 4], LogInspection.Of(_logs[0].Path).Nodes.Select(static disk => disk.Owner).Order());
        Assert.Equal($"kept@1@{Node}", Assert.Single(SetAsideFiles.List(_logs[0].Path)).Name);
    }

    [Fact]
    public async Task The_disk_of_an_earlier_release_gets_its_life_only_when_it_opens_without_damage()
    {
        FileDisks silo = Silo("one", Shared("storage"));
        await FillAsync(silo.Of(Node, 0));
        string snapshot = Assert.Single(Directory.GetFiles(_logs[0].Path, "*.snapshot"));

        File.Move(snapshot, _directory.At("away"));
        await Assert.ThrowsAsync<StorageDamagedException>(silo.Of(Node, 0, life: 7).OpenAsync);
        Assert.Equal(Coverage.UnknownLife, await silo.Plain(Node, 0).FindLifeAsync());

        File.Move(_directory.At("away"), snapshot);
        Assert.Equal(3, (await silo.Of(Node, 0, life: 7).OpenAsync()).LastIndex);
        Assert.Equal(7, await silo.Plain(Node, 0).FindLifeAsync());
    }

    private static async Task FillAsync(INodeStorage disk)
    {
        await disk.OpenAsync();
        await disk.WriteAsync(Batch(Write(1, Entries(1, 3, term: 1)), SnapshotTo(2)));
    }

    private static ILocalSiloDetails Details(string name)
    {
        ILocalSiloDetails details = Substitute.For<ILocalSiloDetails>();
        details.Name.Returns(name);
        return details;
    }

    private FileDisks Silo(string name, IDocuments shared) => new(NewLog(), shared, Details(name));

    private IDocuments Shared(string kind) => kind switch
    {
        "directory" => new SharedDocuments(_directory.At("shared")),
        "log" => new LogDocuments(NewLog()),
        "storage" => new StorageDocuments(new FaultyStorage(), TimeProvider.System),
        _ => new StorageDocuments(new FaultyStorage { Cleared = ClearedRecord.HasTag }, TimeProvider.System),
    };

    private WriteAheadLog NewLog()
    {
        _logs.Add(WriteAheadLog.Open(_directory.At($"log{_logs.Count}"), new WriteAheadLogOptions { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes }));
        return _logs[^1];
    }
}
