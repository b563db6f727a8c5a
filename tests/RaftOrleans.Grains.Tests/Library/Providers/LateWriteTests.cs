using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Storage;
using Orleans.Transactions;
using RaftOrleans.Grains.Tests.Transfer;
using RaftOrleans.RegisterSilo;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>The write of an activation waits in a split, and arrives after the next activation has loaded the state.</summary>
[Tier(Tier.Gate)]
public sealed class LateWriteTests
{
    private readonly TaskCompletionSource<Func<IGrainStorage, Task>> _held = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<IGrainContext> _loads = new();
    private Func<object?, bool> _holds = static _ => false;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_commit_that_arrives_after_its_abort_is_refused(bool hasRaftDirectory)
    {
        await using RaftTestSilos silos = await StartAsync(3, hasRaftDirectory);
        await silos[0].PlaceAsync<IBankAccount>("0-0");
        await silos[1].PlaceAsync<IBankAccount>("0-1");
        Bank bank = silos[1].Services.GetRequiredService<Bank>();
        Func<IGrainStorage, Task> commit = await HoldAsync(
            () => bank.TransferAsync("0-0", "0-1", 10),
            static state => state is TransactionalStateRecord<Books> { Metadata.CommitRecords.Count: > 0 });
        await silos.PartitionAsync([silos[0]]);

        // Only the participant's question activates the manager again.
        await Repeated.UntilAsync(PeekAtParticipantAsync, static state => state.State!.PendingStates.Count == 0);

        await Assert.ThrowsAsync<InconsistentStateException>(() => commit(StorageOf(silos[1])));
        await silos.HealAsync();
        Books books = (await Repeated.UntilAsync(() => bank.AuditAsync(0), static books => books is not null))!;
        Assert.Equal((0, 0), (books.Balance, books.Deposits));

        // Orleans deactivates the participant if the dead silo had its directory entry, and it would then never ask.
        async Task<GrainState<TransactionalStateRecord<Books>>> PeekAtParticipantAsync()
        {
            await silos[1].PlaceAsync<IBankAccount>("0-1");
            return await PeekAsync(silos[1], "0-1");
        }
    }

    [Fact]
    public Task A_journal_as_a_log_keeps_its_confirmed_events() => CheckJournalAsync<ILoggedSavings>(static one => one.DepositAsync);

    [Fact]
    public Task A_journal_as_a_state_keeps_its_confirmed_events() => CheckJournalAsync<IFoldedSavings>(static one => one.DepositAsync);

    [Fact]
    public async Task A_silo_that_does_not_know_of_its_death_takes_no_record_back()
    {
        // A silo that reads the list learns of its death, and stops.
        await using RaftTestSilos silos = await StartAsync(1, configure: static services =>
            services.PostConfigure<ClusterMembershipOptions>(static membership =>
                membership.TableRefreshTimeout = membership.IAmAliveTablePublishTimeout = TimeSpan.FromDays(1)));
        (IServiceProvider services, IGrainStorage storage) = (silos[0].Services, StorageOf(silos[0]));
        GrainState<TransactionalStateRecord<Books>> successor = await ReadAsync<TransactionalStateRecord<Books>>(storage);
        IMembershipTable table = services.GetRequiredService<IMembershipTable>();
        await Repeated.UntilAsync(DeclareDeadAsync, static isDone => isDone);

        await Assert.ThrowsAsync<SiloUnavailableException>(() => ReadAsync<TransactionalStateRecord<Books>>(storage));

        await storage.WriteStateAsync("books", Ada, successor);

        async Task<bool> DeclareDeadAsync()
        {
            MembershipTableData list = await table.ReadAllAsync(default);
            (MembershipEntry row, string tag) = list.Members.Single();
            row.Status = SiloStatus.Dead;
            return await table.UpdateRowAsync(row, tag, list.Version.Next(), default);
        }
    }

    [Fact]
    public async Task An_activation_that_has_lost_its_record_leaves_it_to_its_successor_and_ends()
    {
        await using RaftTestSilos silos = await StartAsync(1);
        IBankAccount account = silos[0].Grains.GetGrain<IBankAccount>("0-0");
        await account.ReadAsync();
        IGrainContext earlier = Assert.Single(_loads);
        await StorageOf(silos[0]).ReadStateAsync("books", account.GetGrainId(), new GrainState<TransactionalStateRecord<Books>>());

        await Assert.ThrowsAnyAsync<OrleansTransactionException>(() => account.AddAsync(1));

        await earlier.Deactivated.WaitAsync(TestGroup.Patience);
        Assert.Single(_loads, earlier.Equals);
        await account.AddAsync(2);
        Assert.Equal(2, (await account.ReadAsync()).Balance);
    }

    [Fact]
    public async Task A_copy_takes_no_record_from_its_activation()
    {
        await using RaftTestSilos silos = await StartAsync(1);
        IGrainStorage storage = StorageOf(silos[0]);
        GrainState<TransactionalStateRecord<Books>> active = await ReadAsync<TransactionalStateRecord<Books>>(storage);
        Assert.False(active.RecordExists);
        await storage.WriteStateAsync("books", Ada, active);

        await silos[0].Services.GetRequiredService<IRaftTransfer>()
            .CopyAsync<TransactionalStateRecord<Books>>(storage, storage, "books", [Ada]);

        await storage.WriteStateAsync("books", Ada, active);
        await ReadAsync<TransactionalStateRecord<Books>>(storage);
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.ClearStateAsync("books", Ada, active));
    }

    [Fact]
    public async Task Of_two_activations_with_plain_state_only_the_first_write_or_clear_succeeds()
    {
        await using RaftTestSilos silos = await StartAsync(1);
        IGrainStorage storage = StorageOf(silos[0]);
        Func<string, GrainId, IGrainState<Books>, Task>[] changes = [storage.WriteStateAsync, storage.ClearStateAsync];
        for (int pair = 0; pair < 4; pair++)
        {
            (GrainState<Books> earlier, GrainState<Books> later) = (await ReadAsync<Books>(storage), await ReadAsync<Books>(storage));
            Assert.Equal(earlier.ETag, later.ETag);

            await changes[pair / 2]("books", Ada, earlier);

            await Assert.ThrowsAsync<InconsistentStateException>(() => changes[pair % 2]("books", Ada, later));
        }
    }

    [Fact]
    public async Task A_late_removal_of_a_reminder_is_refused_and_a_late_registration_wins()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(1, static silo => silo.UseRaftReminders());
        IReminderTable table = silos[0].Services.GetRequiredService<IReminderTable>();
        ReminderEntry earlier = Every(days: 1);
        earlier.ETag = await table.UpsertRow(earlier);
        await table.UpsertRow(Every(days: 2));

        Assert.False(await table.RemoveRow(Ada, "bill", earlier.ETag!));
        await table.UpsertRow(earlier);

        Assert.Equal(earlier.Period, (await table.ReadRow(Ada, "bill"))!.Period);

        static ReminderEntry Every(int days) =>
            new() { GrainId = Ada, ReminderName = "bill", StartAt = DateTime.UtcNow.AddDays(1), Period = TimeSpan.FromDays(days) };
    }

    private static GrainId Ada => GrainId.Create("account", "ada");

    private static IGrainStorage StorageOf(RaftTestSilo silo) => silo.Services.GetRequiredKeyedService<IGrainStorage>("raft");

    private static async Task<GrainState<T>> ReadAsync<T>(IGrainStorage storage)
    {
        GrainState<T> state = new();
        await storage.ReadStateAsync("books", Ada, state);
        return state;
    }

    private static async Task<GrainState<TransactionalStateRecord<Books>>> PeekAsync(RaftTestSilo silo, string account)
    {
        GrainState<TransactionalStateRecord<Books>> state = new();
        await ((DocumentGrainStorage)StorageOf(silo)).PeekAsync("books", silo.Grains.GetGrain<IBankAccount>(account).GetGrainId(), state);
        return state;
    }

    private async Task CheckJournalAsync<TGrain>(Func<TGrain, Func<int, Task<int>>> deposit)
        where TGrain : IGrainWithStringKey
    {
        await using RaftTestSilos silos = await StartAsync(3);
        TGrain earlier = await silos[0].PlaceAsync<TGrain>("ada");
        await deposit(earlier)(1);
        Func<IGrainStorage, Task> write = await HoldAsync(() => deposit(earlier)(10), static _ => true);
        await silos.PartitionAsync([silos[0]]);
        TGrain later = await silos[1].PlaceAsync<TGrain>("ada");

        await write(StorageOf(silos[1])).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await deposit(later)(100);

        Assert.Equal(1101, await deposit(later)(1000));
    }

    private Task<RaftTestSilos> StartAsync(
        int count, bool hasRaftDirectory = false, Action<IServiceCollection>? configure = null) => RaftTestSilos.StartAsync(
        count,
        silo =>
        {
            configure?.Invoke(silo.Services);
            BankTests.AddBank(silo.AddRaftGrainStorage("raft"), hasRaftDirectory);
            silo.AddLogStorageBasedLogConsistencyProvider().AddStateStorageBasedLogConsistencyProvider();
            silo.Services.AddSingleton<IGrainStorage>(services => new Delaying(
                this, services.GetRequiredKeyedService<IGrainStorage>("raft"), services.GetRequiredService<IGrainContextAccessor>()));
        });

    /// <returns>The write of a call, which the test delivers.</returns>
    private Task<Func<IGrainStorage, Task>> HoldAsync(Func<Task> call, Func<object?, bool> isMeant)
    {
        _holds = isMeant;
        call().Ignore();
        return _held.Task.WaitAsync(TestGroup.Patience);
    }

    private sealed class Delaying(LateWriteTests test, IGrainStorage raft, IGrainContextAccessor caller) : IGrainStorage
    {
        public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
        {
            await raft.ReadStateAsync(stateName, grainId, grainState);
            test._loads.Enqueue(caller.GrainContext);
        }

        public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
            raft.ClearStateAsync(stateName, grainId, grainState);

        public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
            test._holds(grainState.State) && test._held.TrySetResult(storage => storage.WriteStateAsync(stateName, grainId, grainState))
                ? new TaskCompletionSource().Task
                : raft.WriteStateAsync(stateName, grainId, grainState);
    }
}
