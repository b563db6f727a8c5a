namespace RaftOrleans.Rehearsal;

public sealed record Increment : ICommand<long>;

public sealed record GetCount : IQuery<long>;

/// <summary>The state of each typed group, and of each grain.</summary>
[GenerateSerializer]
public sealed class Counter : IApply<Increment, long>, IAnswer<GetCount, long>
{
    [Id(0)]
    public long Count { get; set; }

    public long Apply(Increment command, long index) => ++Count;

    public long Answer(GetCount query) => Count;
}

public interface ICounterGrain : IGrainWithStringKey
{
    Task<long> IncrementAsync();

    Task<long> GetCountAsync();

    Task AddReminderAsync(string name);

    Task<bool> HasReminderAsync(string name);
}

public sealed class CounterGrain([PersistentState("counter")] IPersistentState<Counter> counter) : Grain, ICounterGrain, IRemindable
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(5);

    public async Task<long> IncrementAsync()
    {
        counter.State.Count++;
        await counter.WriteStateAsync();
        return counter.State.Count;
    }

    public Task<long> GetCountAsync() => Task.FromResult(counter.State.Count);

    public Task AddReminderAsync(string name) => this.RegisterOrUpdateReminder(name, Period, Period);

    public async Task<bool> HasReminderAsync(string name) => await this.GetReminder(name) is not null;

    public Task ReceiveReminder(string reminderName, TickStatus status) => Task.CompletedTask;
}
