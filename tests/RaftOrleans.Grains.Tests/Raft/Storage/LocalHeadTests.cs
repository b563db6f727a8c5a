using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using RaftOrleans.Consensus;
using static RaftOrleans.Grains.Tests.Storage.DiskSamples;

namespace RaftOrleans.Grains.Tests.Storage;

/// <summary>A disk in the memory of its node's silo, as an owner that only has the provider finds it.</summary>
[Tier(Tier.Gate)]
public sealed class LocalHeadTests : IAsyncLifetime
{
    private static readonly GrainId Node = GrainId.Create("node", "group/n1");
    private static readonly SegmentLimits Small = new(Entries: 4, Bytes: 400);

    private RaftCluster _cluster = null!;

    private IServiceProvider Silo => _cluster.Host.Silos[0].ServiceProvider;

    private DocumentGrainStorage Provider => (DocumentGrainStorage)Silo.GetRequiredKeyedService<IGrainStorage>(RaftGrainsOptions.MemoryProvider);

    public async Task InitializeAsync() => _cluster = await RaftCluster.StartAsync(1);

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Every_write_is_found_whichever_way_the_owners_write()
    {
        DiskModel model = new();
        RandomDiskWrites writes = new(new DeterministicRandom(1));
        for (int life = 0; life < 30; life++)
        {
            GrainNodeStorage disk = life % 3 == 2 ? Remote() : Local();
            Assert.True(model.Equals(await disk.OpenAsync()), $"life {life}");
            Assert.NotEqual(false, disk.LocalHead?.IsHere);
            for (int change = 0; change < 20; change++)
            {
                await disk.WriteAsync(writes.Batch(model));
                Assert.True(model.Equals(await Remote().ReadAsync()), $"life {life}, change {change}");
            }
        }
    }

    [Fact]
    public async Task A_later_owner_fences_a_local_one()
    {
        GrainNodeStorage first = Local();
        await first.OpenAsync();
        await first.WriteAsync(Append(1));

        Assert.Single((await Remote().OpenAsync()).Entries);

        await Assert.ThrowsAsync<InconsistentStateException>(() => first.WriteAsync(Append(2)));
        await Assert.ThrowsAsync<InvalidOperationException>(() => first.WriteAsync(Append(2)));
        Assert.Single((await Remote().ReadAsync()).Entries);
    }

    [Fact]
    public async Task Writes_continue_by_calls_when_the_shelf_is_not_on_this_silo_any_more()
    {
        GrainNodeStorage disk = Local();
        await disk.OpenAsync();
        await disk.WriteAsync(Append(1));

        Array.Clear(Silo.GetRequiredService<MemoryDocuments>().Local);
        await disk.WriteAsync(Append(2));
        await disk.WriteAsync(Append(3));

        Assert.Equal([1, 2, 3], (await Remote().ReadAsync()).Entries.Select(static entry => entry.Index));
    }

    [Fact]
    public async Task A_log_beyond_the_limit_of_the_tail_is_whole()
    {
        GrainNodeStorage disk = Local();
        await disk.OpenAsync();
        for (int index = 1; index <= 7; index++)
        {
            await disk.WriteAsync(Append(index, LocalHead.Limits.Bytes / 3));
        }

        Assert.Equal(Enumerable.Range(1, 7), (await Remote().OpenAsync()).Entries.Select(static entry => (int)entry.Index));
    }

    private static StorageBatch Append(long index, int bytes = 8) =>
        Batch(Write(index, [new LogEntry(index, 1, TimeSpan.Zero, EntryKind.Command, new byte[bytes])]));

    private GrainNodeStorage Local() => new(Provider, Node, Small) { LocalHead = Provider.FindLocalHead(Node) };

    private GrainNodeStorage Remote() => new(Provider, Node, Small);
}
