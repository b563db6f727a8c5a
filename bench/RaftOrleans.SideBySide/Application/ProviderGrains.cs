using Orleans.Concurrency;
using Orleans.EventSourcing;
using Orleans.Placement;
using Orleans.Providers;
using Orleans.Transactions.Abstractions;

namespace RaftOrleans.SideBySide;

public interface IJournalGrain : IGrainWithIntegerKey
{
    Task AppendAsync(string text);
}

public interface IRevisionGrain : IGrainWithIntegerKey
{
    [Transaction(TransactionOption.Join)]
    Task RaiseAsync();
}

public interface IAlarmGrain : IGrainWithIntegerKey
{
    Task SetAsync();
}

/// <summary>Its provider stores the state after each event, so a record does not grow during a run.</summary>
[PreferLocalPlacement]
[LogConsistencyProvider]
public sealed class JournalGrain : JournaledGrain<Document, string>, IJournalGrain
{
    public Task AppendAsync(string text)
    {
        RaiseEvent(text);
        return ConfirmEvents();
    }

    protected override void TransitionState(Document state, string @event) => (state.Text, state.Revision) = (@event, state.Revision + 1);
}

[PreferLocalPlacement]
[Reentrant]
public sealed class RevisionGrain([TransactionalState("revision")] ITransactionalState<Document> document) : Grain, IRevisionGrain
{
    public Task RaiseAsync() => document.PerformUpdate(static state => state.Revision++);
}

/// <summary>Its reminder is never due during a run.</summary>
[PreferLocalPlacement]
public sealed class AlarmGrain : Grain, IAlarmGrain, IRemindable
{
    private static readonly TimeSpan Period = TimeSpan.FromDays(1);

    public Task SetAsync() => this.RegisterOrUpdateReminder("alarm", Period, Period);

    public Task ReceiveReminder(string reminderName, TickStatus status) => Task.CompletedTask;
}
