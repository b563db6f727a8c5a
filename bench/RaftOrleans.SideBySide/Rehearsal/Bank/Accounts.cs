using Orleans.Concurrency;
using Orleans.Transactions.Abstractions;

namespace RaftOrleans.Rehearsal;

public interface IAccountGrain : IGrainWithStringKey
{
    /// <returns>The new balance.</returns>
    [Transaction(TransactionOption.Join)]
    Task<long> AddAsync(long amount);

    [Transaction(TransactionOption.Create)]
    Task<long> GetBalanceAsync();
}

[Reentrant]
public sealed class AccountGrain([TransactionalState("balance")] ITransactionalState<Counter> balance) : Grain, IAccountGrain
{
    public Task<long> AddAsync(long amount) => balance.PerformUpdate(state => state.Count += amount);

    public Task<long> GetBalanceAsync() => balance.PerformRead(static state => state.Count);
}
