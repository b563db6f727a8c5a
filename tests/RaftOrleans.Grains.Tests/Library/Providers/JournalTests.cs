using Microsoft.Extensions.DependencyInjection;
using Orleans.EventSourcing.LogStorage;
using Orleans.EventSourcing.StateStorage;
using Orleans.Storage;
using Orleans.Transactions;
using RaftOrleans.RegisterSilo;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>The test reads and writes what a second activation of a journaled grain would.</summary>
[Tier(Tier.Gate)]
public sealed class JournalTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_confirmed_event_is_stored_or_its_call_fails(bool hasRaftDirectory)
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            1, silo => FaultJournal.AddTo(hasRaftDirectory ? silo.AddRaftGrainDirectoryAsDefault() : silo).AddRaftGrainStorageAsDefault());

        await Task.WhenAll(
            CheckAsync<LogStateWithMetaData<JournalEvent>>(silos[0], isLog: true),
            CheckAsync<GrainStateWithMetaData<List<int>>>(silos[0], isLog: false));
    }

    [Fact]
    public async Task Reading_missing_journals_and_accounts_does_not_fill_the_quota()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(1, static silo => FaultJournal.AddTo(silo).UseTransactions()
            .AddRaftGrainStorageAsDefault(static storage => (storage.Groups, storage.QuotaBytes) = (1, 65_536)));
        IGrainStorage storage = silos[0].Services.GetRequiredService<IGrainStorage>();

        // The names of each kind alone would exceed the quota.
        string[] keys = [.. Enumerable.Range(0, 90).Select(static number => $"{number}".PadLeft(800, '0'))];
        await Task.WhenAll(keys.Select(async key =>
        {
            Assert.Empty(await FaultJournal.Of(silos[0].Grains, key, isLog: true).Read());
            Assert.Empty(await FaultJournal.Of(silos[0].Grains, key, isLog: false).Read());
            await silos[0].PlaceAsync<IBankAccount>(key);
        }));
        foreach (string key in keys)
        {
            await storage.ReadStateAsync("books", GrainId.Create("direct", key), new GrainState<TransactionalStateRecord<Books>>());
        }

        GrainState<string> large = new(new string('x', 30_000));
        await storage.WriteStateAsync("large", GrainId.Create("direct", "a"), large);
        Assert.True(large.RecordExists);
    }

    private static async Task CheckAsync<T>(RaftTestSilo silo, bool isLog)
    {
        IGrainStorage storage = silo.Services.GetRequiredService<IGrainStorage>();
        (IFaultJournal journal, IFaultJournal twin) = (FaultJournal.Of(silo.Grains, "a", isLog), FaultJournal.Of(silo.Grains, "b", isLog));
        Assert.Empty(await journal.Read());

        await AddAsSuccessorAsync(1);
        await Assert.ThrowsAsync<InconsistentStateException>(() => journal.Add(9));
        Assert.Equal((int[])[1], await journal.Read());

        // Both write the same bytes, but two events are not one.
        await AddAsSuccessorAsync(2);
        await Assert.ThrowsAsync<InconsistentStateException>(() => journal.Add(2));
        Assert.Equal((int[])[1, 2], await journal.Read());

        // A change that a refresh finds fails no call, and neither does another reader.
        await AddAsSuccessorAsync(3);
        Assert.Equal((int[])[1, 2, 3], await journal.Read());
        await journal.Add(4);
        await LoadAsync(journal);
        await journal.Add(5);
        Assert.Equal((int[])[1, 2, 3, 4, 5], await journal.Read());
        await journal.Clear();
        await LoadAsync(journal);
        await journal.Add(6);
        Assert.Equal((int[])[6], await journal.Read());

        async Task AddAsSuccessorAsync(int number)
        {
            await twin.Add(number);
            GrainState<T> taken = await LoadAsync(journal);
            taken.State = (await LoadAsync(twin)).State;
            await storage.WriteStateAsync(FaultJournal.ClassOf(isLog), journal.GetGrainId(), taken);
        }

        async Task<GrainState<T>> LoadAsync(IFaultJournal grain)
        {
            GrainState<T> state = new();
            await storage.ReadStateAsync(FaultJournal.ClassOf(isLog), grain.GetGrainId(), state);
            return state;
        }
    }
}
