using Orleans.EventSourcing;
using Orleans.Providers;
using Orleans.Transactions.Abstractions;

namespace RaftOrleans.RolloutSilo;

/// <summary>The sums of an account after a payment, and the build that has made it.</summary>
[GenerateSerializer]
public sealed record Receipt(string Build, long Cents, long? Points);

public interface IAccount : IGrainWithStringKey
{
    Task<Receipt> PayAsync();
}

public interface ITransactionalAccount : IGrainWithStringKey
{
    [Transaction(TransactionOption.Create)]
    Task<Receipt> PayAsync();
}

public sealed class Plain([PersistentState("ledger")] IPersistentState<Ledger> ledger) : Grain, IAccount
{
    public async Task<Receipt> PayAsync()
    {
        ledger.State.Apply(Ledger.Payment());
        try
        {
            await ledger.WriteStateAsync();
        }
        catch
        {
            // The payment is in memory, and may not be stored.
            DeactivateOnIdle();
            throw;
        }

        return ledger.State.ToReceipt();
    }
}

public abstract class Journal : JournaledGrain<Ledger, Ledger>, IAccount
{
    public async Task<Receipt> PayAsync()
    {
        RaiseEvent(Ledger.Payment());
        await ConfirmEvents();
        return State.ToReceipt();
    }

    protected override void TransitionState(Ledger state, Ledger @event) => state.Apply(@event);
}

[LogConsistencyProvider(ProviderName = "LogStorage")]
public sealed class Logged : Journal;

[LogConsistencyProvider(ProviderName = "StateStorage")]
public sealed class Folded : Journal;

/// <summary>It is not reentrant, so that calls wait for it as for the others.</summary>
public sealed class Transactional([TransactionalState("ledger")] ITransactionalState<Ledger> ledger) : Grain, ITransactionalAccount
{
    public Task<Receipt> PayAsync() => ledger.PerformUpdate(static own =>
    {
        own.Apply(Ledger.Payment());
        return own.ToReceipt();
    });
}
