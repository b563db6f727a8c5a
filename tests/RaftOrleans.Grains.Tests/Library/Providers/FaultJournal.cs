using Microsoft.Extensions.DependencyInjection;
using Orleans.EventSourcing;
using Orleans.Providers;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>What a journaled grain awaits before it raises an event.</summary>
internal delegate Task SlowService(int number);

[Alias("FaultJournal")]
public interface IFaultJournal : IGrainWithStringKey
{
    [Alias("Add")]
    Task Add(int number);

    [Alias("Read")]
    Task<int[]> Read();

    [Alias("Clear")]
    Task Clear();
}

[GenerateSerializer]
[Alias("JournalEvent")]
public sealed record JournalEvent(int Number);

public abstract class FaultJournal : JournaledGrain<List<int>, JournalEvent>, IFaultJournal
{
    public static ISiloBuilder AddTo(ISiloBuilder silo) =>
        silo.AddLogStorageBasedLogConsistencyProvider().AddStateStorageBasedLogConsistencyProvider();

    public static string ClassOf(bool isLog) => (isLog ? typeof(LoggedJournal) : typeof(FoldedJournal)).FullName!;

    public static IFaultJournal Of(IGrainFactory grains, string key, bool isLog) => grains.GetGrain<IFaultJournal>(key, ClassOf(isLog));

    public async Task Add(int number)
    {
        if (ServiceProvider.GetService<SlowService>() is { } service)
        {
            await service(number);
        }

        RaiseEvent(new JournalEvent(number));
        await ConfirmEvents();
    }

    public async Task<int[]> Read()
    {
        await RefreshNow();
        return [.. State];
    }

    public Task Clear() => ClearLogAsync();

    protected override void TransitionState(List<int> state, JournalEvent @event) => state.Add(@event.Number);
}

[LogConsistencyProvider(ProviderName = "LogStorage")]
public sealed class LoggedJournal : FaultJournal;

[LogConsistencyProvider(ProviderName = "StateStorage")]
public sealed class FoldedJournal : FaultJournal;
