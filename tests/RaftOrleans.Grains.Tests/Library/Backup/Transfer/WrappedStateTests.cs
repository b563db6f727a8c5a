using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using Orleans.EventSourcing;
using Orleans.EventSourcing.LogStorage;
using Orleans.EventSourcing.StateStorage;
using Orleans.Providers;
using Orleans.Storage;
using Orleans.Transactions;
using Orleans.Transactions.Abstractions;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Transfer;

/// <summary>Orleans wraps transactional and event-sourced state in classes of its own. The manual names them for the copy.</summary>
[Tier(Tier.Gate)]
public sealed class WrappedStateTests
{
    [Fact]
    public async Task Transactional_and_event_sourced_grains_continue_after_the_copy()
    {
        await using RaftTestCluster old = await DeployAsync(static silo => silo.AddMemoryGrainStorageAsDefault());
        await using RaftTestCluster raft = await DeployAsync(
            static silo => silo.AddRaftGrainStorageAsDefault(static storage => (storage.Groups, storage.Nodes) = (1, 1)));
        await DepositAsync(old, 7);

        await CopyAsync<TransactionalStateRecord<Savings>, ITransactionalSavings>("balance");
        await CopyAsync<LogStateWithMetaData<SavingsDeposit>, ILoggedSavings>(typeof(LoggedSavings).FullName!);
        await CopyAsync<GrainStateWithMetaData<Savings>, IFoldedSavings>(typeof(FoldedSavings).FullName!);

        Assert.Equal((8, 8, 8), await DepositAsync(raft, 1));

        Task CopyAsync<TState, TGrain>(string name)
            where TGrain : IGrainWithStringKey => raft.Host.Silos[0].ServiceProvider.GetRequiredService<IRaftTransfer>()
            .CopyAsync<TState>(StorageOf(old), StorageOf(raft), name, [raft.Client.GetGrain<TGrain>("eve").GetGrainId()]);
    }

    private static Task<RaftTestCluster> DeployAsync(Func<ISiloBuilder, ISiloBuilder> addStorage) =>
        RaftTestCluster.DeployAsync(1, silo => addStorage(silo).UseTransactions()
            .AddLogStorageBasedLogConsistencyProvider().AddStateStorageBasedLogConsistencyProvider());

    private static IGrainStorage StorageOf(RaftTestCluster cluster) =>
        cluster.Host.Silos[0].ServiceProvider.GetRequiredKeyedService<IGrainStorage>("Default");

    private static async Task<(int, int, int)> DepositAsync(RaftTestCluster cluster, int cents)
    {
        IGrainFactory grains = cluster.Host.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>();
        return (
            await grains.GetGrain<ITransactionalSavings>("eve").DepositAsync(cents),
            await grains.GetGrain<ILoggedSavings>("eve").DepositAsync(cents),
            await grains.GetGrain<IFoldedSavings>("eve").DepositAsync(cents));
    }
}

[GenerateSerializer]
public sealed record SavingsDeposit(int Cents);

[GenerateSerializer]
public sealed class Savings
{
    [Id(0)]
    public int Cents { get; set; }
}

public interface ITransactionalSavings : IGrainWithStringKey
{
    [Transaction(TransactionOption.Create)]
    Task<int> DepositAsync(int cents);
}

public interface ILoggedSavings : IGrainWithStringKey
{
    Task<int> DepositAsync(int cents);
}

public interface IFoldedSavings : IGrainWithStringKey
{
    Task<int> DepositAsync(int cents);
}

[Reentrant]
public sealed class TransactionalSavings([TransactionalState("balance")] ITransactionalState<Savings> state) : Grain, ITransactionalSavings
{
    public Task<int> DepositAsync(int cents) => state.PerformUpdate(savings => savings.Cents += cents);
}

public abstract class JournaledSavings : JournaledGrain<Savings, SavingsDeposit>
{
    public async Task<int> DepositAsync(int cents)
    {
        RaiseEvent(new SavingsDeposit(cents));
        await ConfirmEvents();
        return State.Cents;
    }

    protected override void TransitionState(Savings state, SavingsDeposit @event) => state.Cents += @event.Cents;
}

[LogConsistencyProvider(ProviderName = "LogStorage")]
public sealed class LoggedSavings : JournaledSavings, ILoggedSavings;

[LogConsistencyProvider(ProviderName = "StateStorage")]
public sealed class FoldedSavings : JournaledSavings, IFoldedSavings;
