using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>Orleans copies and migrates the object that has read, so a write learns of its read from the ETag alone.</summary>
[Tier(Tier.Gate)]
public sealed class StateTagTests : IAsyncLifetime, IDisposable
{
    private static readonly GrainId Grain = GrainId.Create("account", "eve");

    private readonly ApplicationBuild _first = new("none") { Account = typeof(OpenAccount) };
    private readonly ApplicationBuild _second = new("none") { Account = typeof(GrownAccount) };
    private RaftTestSilos _silos = null!;

    public async Task InitializeAsync() => _silos = await RaftTestSilos.StartAsync(1, static silo => silo.AddRaftGrainStorageAsDefault());

    public async Task DisposeAsync() => await _silos.DisposeAsync();

    [Fact]
    public async Task A_write_keeps_an_added_member_whichever_build_has_read_the_state()
    {
        string? written = await WriteAsync(_second, new GrownAccount { Balance = 100, Payments = [100] }, etag: null);
        string? migrated = await WriteAsync(_first, new OpenAccount { Balance = 105 }, written);
        GrainState<OpenAccount> read = await ReadAsync<OpenAccount>(_first);
        await WriteAsync(_first, new OpenAccount { Balance = 110 }, read.ETag);

        GrownAccount last = (await ReadAsync<GrownAccount>(_second)).State!;

        Assert.Equal(migrated, read.ETag);
        Assert.Equal((110, 100), (last.Balance, Assert.Single(last.Payments)));
    }

    [Fact]
    public async Task A_build_does_not_write_a_member_that_the_read_has_not_seen()
    {
        using ApplicationBuild binary = new("key=binary") { Account = typeof(OpenAccount) };
        string? written = await WriteAsync(_second, new GrownAccount { Payments = [100] }, etag: null);
        string? partial = (await ReadAsync<OpenAccount>(_first)).ETag;

        await Assert.ThrowsAsync<InconsistentStateException>(() => WriteAsync(_second, new GrownAccount(), partial));
        await Assert.ThrowsAsync<InvalidOperationException>(() => WriteAsync(binary, new OpenAccount(), partial));

        Assert.Equal(written, (await ReadAsync<GrownAccount>(_second)).ETag);
    }

    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
    }

    private DocumentGrainStorage Open(ApplicationBuild build) => new(
        _silos[0].Services.GetRequiredService<StorageLayout>().Documents!,
        build.Open(),
        build.Services.GetRequiredService<IActivatorProvider>(),
        StorageGroups.NameOf);

    private async Task<GrainState<T>> ReadAsync<T>(ApplicationBuild build)
    {
        GrainState<T> state = new();
        await Open(build).ReadStateAsync("account", Grain, state);
        return state;
    }

    private async Task<string?> WriteAsync<T>(ApplicationBuild build, T account, string? etag)
    {
        GrainState<T> state = new(account) { ETag = etag };
        await Open(build).WriteStateAsync("account", Grain, state);
        return state.ETag;
    }
}
