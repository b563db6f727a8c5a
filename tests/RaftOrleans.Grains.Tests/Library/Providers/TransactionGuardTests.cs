using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Core.Internal;
using Orleans.Storage;
using Orleans.Transactions;
using Orleans.Transactions.Abstractions;
using RaftOrleans.RegisterSilo;
using RaftOrleans.Testing;
using Account = Orleans.GrainState<Orleans.Transactions.TransactionalStateRecord<RaftOrleans.RegisterSilo.Books>>;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>An account pays 10 to another, and one of them is asked about a transaction that it does not know.</summary>
[Tier(Tier.Gate)]
public sealed class TransactionGuardTests
{
    private const string Payer = "0-0";
    private const string Payee = "0-1";

    private readonly TaskCompletionSource _cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The first case shows Orleans alone. If a later Orleans fails it, the guard can lose this duty.</summary>
    [Theory]
    [InlineData(false, -10)]
    [InlineData(true, 0)]
    public async Task A_question_that_overtakes_the_commit_request_splits_a_transaction_only_on_other_storage(bool isRaft, long balance)
    {
        await using RaftTestSilos silos = await StartAsync(silo =>
            (isRaft ? silo.AddRaftGrainStorageAsDefault() : silo.AddMemoryGrainStorageAsDefault())
                .Services.Insert(0, ServiceDescriptor.Singleton<IIncomingGrainCallFilter>(new LateCommit(_cancelled))));
        Bank bank = silos[0].Services.GetRequiredService<Bank>();

        Exception? failure = await Record.ExceptionAsync(() => bank.TransferAsync(Payer, Payee, 10));

        Assert.Equal(isRaft, failure is OrleansTransactionAbortedException);
        Assert.Equal(balance, (await AuditAsync(bank)).Balance);
    }

    /// <summary>The test writes what a second activation of each account would, as Orleans' own directory allows it.</summary>
    [Theory]
    [InlineData(Payer, Payee)]
    [InlineData(Payee, Payer)]
    public async Task An_earlier_activation_does_not_answer_for_a_transaction_of_its_successor(string earlier, string other)
    {
        await using RaftTestSilos silos = await StartAsync(static silo => silo.AddRaftGrainStorageAsDefault());
        DocumentGrainStorage storage = (DocumentGrainStorage)silos[0].Services.GetRequiredService<IGrainStorage>();
        await AccountOf(earlier).ReadAsync();
        await CommitWithoutConfirmationAsync(storage, AccountOf(Payer), AccountOf(Payee));

        // Its activation confirms the transaction, or asks for the outcome.
        await silos[0].PlaceAsync(AccountOf(other));
        await Repeated.UntilAsync(PeekAsync, static record => record is { PendingStates: [], Metadata.CommitRecords.Count: 0 });

        Books books = await AuditAsync(silos[0].Services.GetRequiredService<Bank>());
        Assert.Equal((0, 1), (books.Balance, books.Deposits));

        IBankAccount AccountOf(string name) => silos[0].Grains.GetGrain<IBankAccount>(name);

        async Task<TransactionalStateRecord<Books>> PeekAsync()
        {
            Account state = new();
            await storage.PeekAsync("books", AccountOf(other).GetGrainId(), state);
            return state.State!;
        }
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_grain_is_deactivated_although_a_confirmation_waits_for_an_earlier_transaction()
    {
        await using RaftTestSilos silos = await StartAsync(static silo => silo.AddRaftGrainStorageAsDefault());
        IGrainStorage storage = silos[0].Services.GetRequiredService<IGrainStorage>();
        IBankAccount payee = silos[0].Grains.GetGrain<IBankAccount>(Payee);
        ITransactionalResourceExtension participant = payee.AsReference<ITransactionalResourceExtension>();

        // A manager without that state answers no question, so both transactions stay prepared.
        ParticipantId silent = IdOf(silos[0].Grains.GetGrain<IBankAccount>(Payer), "missing");
        (Guid second, DateTime time) = (Guid.NewGuid(), DateTime.UtcNow);
        await ChangeAsync(storage, payee, record => record.PendingStates =
            [Prepared(1, Guid.NewGuid(), time.AddSeconds(-1), silent), Prepared(2, second, time, silent)]);
        await participant.Confirm("books", Guid.NewGuid(), time.AddSeconds(1));
        Task waiting = participant.Confirm("books", second, time);

        await payee.AsReference<IGrainManagementExtension>().DeactivateOnIdle();

        await Assert.ThrowsAsync<TimeoutException>(() => waiting);
        await participant.Confirm("books", Guid.NewGuid(), time.AddSeconds(1));
    }

    /// <summary>The defaults would repeat a question after a minute, and a confirmation after half of one.</summary>
    private static Task<RaftTestSilos> StartAsync(Action<ISiloBuilder> addStorage) => RaftTestSilos.StartAsync(
        1,
        addStorage + (static silo => silo.UseTransactions().Services.AddSingleton<Bank>().Configure<TransactionalStateOptions>(Hurry)));

    private static void Hurry(TransactionalStateOptions options)
    {
        options.RemoteTransactionPingFrequency = options.ConfirmationRetryDelay = TimeSpan.FromSeconds(0.5);

        // On a busy machine, the lock must outlast the question.
        options.LockTimeout = TestGroup.Patience;
    }

    private static async Task<Books> AuditAsync(Bank bank) =>
        (await Repeated.UntilAsync(() => bank.AuditAsync(0), static books => books is not null))!;

    private static async Task CommitWithoutConfirmationAsync(IGrainStorage storage, IBankAccount payer, IBankAccount payee)
    {
        (Guid transaction, DateTime now) = (Guid.NewGuid(), DateTime.UtcNow);
        await ChangeAsync(
            storage, payee, record => record.PendingStates.Add(Prepared(record.CommittedSequenceId + 1, transaction, now, IdOf(payer))));
        await ChangeAsync(storage, payer, record =>
        {
            (record.CommittedState, record.CommittedSequenceId) = (new Books { Balance = -10 }, record.CommittedSequenceId + 1);
            record.Metadata.CommitRecords[transaction] = new CommitRecord { Timestamp = now, WriteParticipants = [IdOf(payee)] };
        });
    }

    private static PendingTransactionState<Books> Prepared(long number, Guid transaction, DateTime time, ParticipantId manager) => new()
    {
        SequenceId = number,
        TransactionId = $"{transaction}",
        TimeStamp = time,
        TransactionManager = manager,
        State = new Books { Balance = 10, Deposits = 1 },
    };

    private static ParticipantId IdOf(IBankAccount account, string state = "books") =>
        new(state, (GrainReference)account, ParticipantId.Role.Resource | ParticipantId.Role.Manager);

    private static async Task ChangeAsync(IGrainStorage storage, IBankAccount account, Action<TransactionalStateRecord<Books>> change)
    {
        Account state = new();
        await storage.ReadStateAsync("books", account.GetGrainId(), state);
        change(state.State!);
        await storage.WriteStateAsync("books", account.GetGrainId(), state);
    }

    /// <summary>Holds the commit request back, as a cut link does, until the participant has been told to abort.</summary>
    private sealed class LateCommit(TaskCompletionSource cancelled) : IIncomingGrainCallFilter
    {
        public async Task Invoke(IIncomingGrainCallContext context)
        {
            if (context.MethodName == "PrepareAndCommit")
            {
                await cancelled.Task;
            }

            await context.Invoke();
            if (context.MethodName == "Cancel")
            {
                cancelled.TrySetResult();
            }
        }
    }
}
