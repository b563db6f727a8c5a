using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Storage;
using RaftOrleans.Grains.Tests.Providers;
using static RaftOrleans.Grains.Tests.Transfer.TransferCluster;

namespace RaftOrleans.Grains.Tests.Transfer;

/// <summary>Copies between a Raft storage and Orleans' memory storage, which checks ETags of its own.</summary>
[Collection(nameof(TransferCluster))]
[Tier(Tier.Gate)]
public sealed class CopyTests(TransferCluster cluster)
{
    [Fact]
    public async Task Grains_continue_with_the_states_that_another_provider_had()
    {
        (IServiceProvider services, IGrainFactory grains) = (cluster.Silo, cluster.Grains);
        string[] keys = [.. Enumerable.Range(0, 40).Select(static number => $"copied {number}")];
        await Task.WhenAll(keys.Select(key => cluster.WriteAsync("old", GrainId.Create("notebook", key), key, "notes")));

        IGrainStorage source = services.GetRequiredKeyedService<IGrainStorage>("old");
        IGrainStorage target = services.GetRequiredKeyedService<IGrainStorage>("Default");
        IEnumerable<GrainId> ids = keys.Select(key => grains.GetGrain<INotebook>(key).GetGrainId());
        RaftTransferSummary summary = await services.GetRequiredService<IRaftTransfer>().CopyAsync<Notes>(source, target, "notes", ids);

        Assert.Equal((40, 40), (summary.States, summary.Written));
        await grains.GetGrain<INotebook>(keys[^1]).WriteAsync("more");
        Assert.Equal([keys[^1], "more"], await grains.GetGrain<INotebook>(keys[^1]).ReadAsync());
    }

    [Theory]
    [InlineData("old", "binary")]
    [InlineData("binary", "old")]
    public async Task A_copy_replaces_a_different_state_only_if_asked_and_leaves_the_source_alone(string from, string to)
    {
        GrainId[] ids = [.. ((string[])["absent", "same", "different", "cleared", "missing"]).Select(key => Id($"{key} {from}"))];
        await Task.WhenAll(ids[..4].Select(id => cluster.WriteAsync(from, id, "new")));
        await Task.WhenAll(ids[1..].Select(id => cluster.WriteAsync(to, id, id == ids[1] ? "new" : "old")));
        await cluster.WriteAsync(to, ids[3], null);
        string? tag = (await cluster.ReadAsync(from, ids[0])).ETag;

        RaftTransferSummary first = await cluster.Transfer.CopyAsync<Notes>(cluster.Storage(from), cluster.Storage(to), "s", ids);
        Assert.Equal(((2, 1, 1), 4, 1), (Counts(first), first.States, first.Missing));
        Assert.Equal([$"state 's' of grain 't/different {from}'"], first.FirstKept);
        Assert.Equal("old", (await cluster.ReadAsync(to, ids[2])).State);

        Assert.Equal((1, 3, 0), Counts(await cluster.Transfer.CopyAsync<Notes>(cluster.Storage(from), cluster.Storage(to), "s", ids, new() { Overwrite = true })));
        Assert.Equal(["new", "new", "new", "new", "old"], (await Task.WhenAll(ids.Select(id => cluster.ReadAsync(to, id)))).Select(static read => read.State));
        Assert.Equal(tag, (await cluster.ReadAsync(from, ids[0])).ETag);
    }

    [Fact]
    public async Task A_state_that_a_grain_writes_during_the_copy_is_kept()
    {
        GrainId id = Id("raced");
        await cluster.WriteAsync("old", id, "copied");
        Interfering target = new(cluster.Storage("Default"), () => cluster.WriteAsync("Default", id, "written"));

        Assert.Equal((0, 0, 1), Counts(await cluster.Transfer.CopyAsync<Notes>(cluster.Storage("old"), target, "s", [id])));
        Assert.Equal("written", (await cluster.ReadAsync("Default", id)).State);
    }

    [Fact]
    public async Task A_failure_names_the_grain()
    {
        await cluster.WriteAsync("old", Id("failing"), "x");
        Interfering target = new(cluster.Storage("Default"), static () => throw new IOException("the database is down"));

        TransferStoppedException stop = await Assert.ThrowsAsync<TransferStoppedException>(
            () => cluster.Transfer.CopyAsync<Notes>(cluster.Storage("old"), target, "s", [Id("failing")]));

        Assert.Equal("state 's' of grain 't/failing': the database is down", stop.Message);
    }

    [Fact]
    public async Task A_client_opens_a_storage_and_copies_to_it()
    {
        await cluster.WriteAsync("old", Id("by client"), "x");
        IGrainStorage target = await cluster.Transfer.OpenStorageAsync("binary", new OrleansGrainStorageSerializer(cluster.Client.GetRequiredService<Serializer>()));

        await cluster.Transfer.CopyAsync<Notes>(cluster.Storage("old"), target, "s", [Id("by client")]);

        Assert.Equal("x", (await cluster.ReadAsync("binary", Id("by client"))).State);
        Assert.Contains("\"key\":\"by client\",\"base64\":", await cluster.ExportAsync("binary"), StringComparison.Ordinal);
    }

    private sealed class Interfering(IGrainStorage storage, Func<Task> beforeWrite) : IGrainStorage
    {
        public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) => storage.ReadStateAsync(stateName, grainId, grainState);

        public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) => storage.ClearStateAsync(stateName, grainId, grainState);

        public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
        {
            await beforeWrite();
            await storage.WriteStateAsync(stateName, grainId, grainState);
        }
    }
}
