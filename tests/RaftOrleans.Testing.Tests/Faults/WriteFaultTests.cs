using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using Orleans.Transactions;

namespace RaftOrleans.Testing.Tests;

[Tier(Tier.Gate)]
public sealed class WriteFaultTests : IAsyncLifetime
{
    /// <summary>For each write that has timed out, whether it was stored.</summary>
    private readonly ConcurrentBag<bool> _failed = [];
    private readonly List<int> _failedAtChecks = [];
    private RaftTestSilos _silos = null!;

    public async Task InitializeAsync() => _silos = await RaftTestSilos.StartAsync(1, static silo => silo.AddRaftGrainStorageAsDefault());

    public async Task DisposeAsync() => await _silos.DisposeAsync();

    [Fact]
    public async Task In_the_second_half_of_a_run_stored_and_lost_writes_time_out()
    {
        await RunAsync<int>(rounds: 2, RaftTestFaults.Pause | RaftTestFaults.Split);
        await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => WriteAsync<int>(_silos[0])));

        Assert.Equal([0, 0, _failed.Count], _failedAtChecks);
        Assert.Equal([false, true], _failed.Distinct().Order());
    }

    [Fact]
    public async Task No_write_fails_without_splits_or_in_a_transaction()
    {
        await RunAsync<int>(rounds: 1, RaftTestFaults.Pause);
        await RunAsync<TransactionalStateRecord<List<int>>>(rounds: 1, RaftTestFaults.Pause | RaftTestFaults.Split);

        Assert.Empty(_failed);
    }

    private Task<RaftTestCalls> RunAsync<T>(int rounds, RaftTestFaults faults)
        where T : new() => _silos.RunUnderFaultsAsync((silo, _) => WriteAsync<T>(silo), CheckAsync, seed: 1, rounds, faults);

    private Task CheckAsync(RaftTestSilo silo, RaftTestCalls calls)
    {
        _failedAtChecks.Add(_failed.Count);
        return Task.CompletedTask;
    }

    private async Task WriteAsync<T>(RaftTestSilo silo)
        where T : new()
    {
        IGrainStorage storage = silo.Services.GetRequiredService<IGrainStorage>();
        (GrainId grain, GrainState<T> state) = (GrainId.Create("page", $"{Guid.NewGuid()}"), new(new T()));
        try
        {
            await storage.WriteStateAsync("text", grain, state);
        }
        catch (TimeoutException)
        {
            Assert.Null(state.ETag);
            await storage.ReadStateAsync("text", grain, state);
            _failed.Add(state.RecordExists);
        }
    }
}
