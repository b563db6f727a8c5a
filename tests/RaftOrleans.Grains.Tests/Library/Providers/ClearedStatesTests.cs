using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>Short-lived grains fill the quota of a storage with cleared states.</summary>
[Tier(Tier.Gate)]
public sealed class ClearedStatesTests
{
    private const string Group = "orleans-storage-Default-1";

    private readonly SkippingTime _time = new();
    private IGrainStorage _storage = null!;

    [Fact]
    public async Task Cleared_states_give_their_room_back_and_fence_only_older_activations()
    {
        using IHost host = await StartAsync();
        (GrainState<List<string>> unwritten, GrainState<List<string>> olderWithoutTag) = (await ReadAsync("unwritten"), await ReadAsync("taken"));
        GrainState<List<string>> cleared = await VisitAsync("cleared");
        GrainState<List<string>> olderWithTag = await VisitAsync("twice");
        await VisitAsync("taken");
        await VisitAsync("twice");
        await FillAsync();

        await _time.SkipUntilAsync(TimeSpan.FromSeconds(11), async () => (await ReadAsync("twice")).ETag is null, "the states are collected");

        await Assert.ThrowsAsync<InconsistentStateException>(() => WriteAsync("taken", olderWithoutTag));
        await Assert.ThrowsAsync<InconsistentStateException>(() => WriteAsync("twice", olderWithTag));
        long before = DocumentGrainStorage.VersionOf(cleared.ETag);
        await WriteAsync("unwritten", unwritten);
        await WriteAsync("cleared", cleared);
        Assert.InRange(DocumentGrainStorage.VersionOf(cleared.ETag), before + 1, long.MaxValue);
        await host.StopAsync();
    }

    /// <summary>Long names let few grains fill the quota.</summary>
    private Task<RaftQuotaExceededException> FillAsync() => Assert.ThrowsAsync<RaftQuotaExceededException>(async () =>
    {
        for (int visit = 0; visit < 100; visit++)
        {
            await VisitAsync($"{visit}".PadLeft(900, '0'));
        }
    });

    private async Task<GrainState<List<string>>> ReadAsync(string key)
    {
        GrainState<List<string>> state = new([]);
        await _storage.ReadStateAsync("s", GrainId.Create("t", key), state);
        return state;
    }

    private Task WriteAsync(string key, GrainState<List<string>> state)
    {
        state.State = [new string('x', 1_000)];
        return _storage.WriteStateAsync("s", GrainId.Create("t", key), state);
    }

    private async Task<GrainState<List<string>>> VisitAsync(string key)
    {
        GrainState<List<string>> state = await ReadAsync(key);
        await WriteAsync(key, state);
        await _storage.ClearStateAsync("s", GrainId.Create("t", key), state);
        return state;
    }

    private async Task<IHost> StartAsync()
    {
        HostApplicationBuilder builder = TestApplication.Lone();
        builder.AddRaftSilo();
        builder.UseOrleans(static silo => silo.AddRaftGrainStorageAsDefault(static storage => (storage.Groups, storage.Nodes, storage.QuotaBytes) = (1, 1, 65_536)));
        _time.AddTo(builder.Services);
        IHost host = builder.Build();
        await host.StartAsync();
        _storage = host.Services.GetRequiredKeyedService<IGrainStorage>("Default");
        return host;
    }
}
